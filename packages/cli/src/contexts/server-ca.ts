/** Decides which CA a new context trusts. No request in this module carries credentials. */
import { createHash, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { isIP } from "node:net";
import type { TLSSocket } from "node:tls";
import { errorMessage } from "@mesolite/base/error-message";
import { clusterTls, dialOutward, fetchText, hostAndPortOf, isTlsProblem, readResponseText } from "@mesolite/net";
import { overSocket } from "@mesolite/net/proxies";
import { CommandError } from "../report.ts";
import { ask, isInteractive } from "../terminal/ask.ts";
import { writeErr } from "../terminal/print.ts";
import { trustOnly } from "./apply-context.ts";

export interface CaOptions {
  readonly caFile?: string | undefined;
  readonly caHash?: string | undefined;
}

const timeoutMs = 10_000;
const maxCaBytes = 65_536;
const maxChainLength = 10;

/**
 * Verifies the server at an HTTPS URL, and makes this process trust its CA.
 * @param known the CA that an earlier login accepted for this URL
 * @returns the CA in PEM format, or undefined if one of the system's CAs has signed the server's certificate
 * @throws CommandError
 */
export async function verifyServer(url: string, options: CaOptions, known: string | undefined): Promise<string | undefined> {
  const expected = options.caHash === undefined ? undefined : parseHash(options.caHash);
  if (options.caFile === undefined && expected === undefined) {
    const fromVariable = clusterTls().settings.caFile?.path;
    const trusted = [known, fromVariable && readCaFile(fromVariable)].filter((ca) => ca !== undefined);
    for (const ca of [...trusted, undefined]) if ((await verificationProblem(url, ca)) === undefined) return ca;
  }
  const ca = options.caFile === undefined ? await findCa(url, expected) : readCaFile(options.caFile);
  if (expected !== undefined && caHash(ca) !== expected)
    throw new CommandError(
      `The CA of ${options.caFile ?? url} has the hash ${caHash(ca)}, but --ca-hash is ${expected}. Check the address and the hash. No credentials were sent`,
    );
  const problem = await verificationProblem(url, ca);
  if (problem !== undefined) throw new CommandError(`Cannot verify ${url}: ${problem}. No credentials were sent`);
  if (options.caFile === undefined && expected === undefined) await confirm(url, ca, known);
  return ca;
}

/** The SHA-256 hash of the first certificate, as `openssl x509 -fingerprint -sha256` computes it. */
export function caHash(pem: string): string {
  return `sha256:${createHash("sha256").update(new X509Certificate(pem).raw).digest("hex")}`;
}

function parseHash(text: string): string {
  const hex = text
    .trim()
    .toLowerCase()
    .replace(/^sha256:/, "")
    .replaceAll(":", "");
  if (!/^[\da-f]{64}$/.test(hex)) throw new CommandError(`--ca-hash: expected sha256: and 64 hexadecimal digits, got "${text}"`);
  return `sha256:${hex}`;
}

/** Returns only the certificates, because the file may also contain the CA's key. */
function readCaFile(path: string): string {
  try {
    const certificates = readFileSync(path, "utf8").match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
    if (certificates === null) throw new Error("expected certificates in PEM format");
    return certificates.map((pem) => new X509Certificate(pem).toString()).join("");
  } catch (error) {
    throw new CommandError(`Cannot read the CA file ${path}: ${errorMessage(error)}`);
  }
}

async function verificationProblem(url: string, ca: string | undefined): Promise<string | undefined> {
  trustOnly(ca);
  try {
    await fetchText(`${url}/v2/cluster/ca`, { deadlineMs: timeoutMs, maxBytes: maxCaBytes, maxRedirects: 0 });
    return undefined;
  } catch (error) {
    if (isTlsProblem(error)) return error.message;
    throw noResponse(url, error);
  }
}

function noResponse(url: string, error: unknown): CommandError {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === "EPROTO" || code === "ECONNRESET")
    return new CommandError(`${url} does not use TLS. For a cluster without TLS, use ${url.replace("https", "http")}`);
  const isUnreachable = code === "ABORT_ERR" || code === "ETIMEDOUT" || code === "EHOSTUNREACH" || code === "ENETUNREACH";
  const remedy = ". Check the firewall. From outside the server's network, use its public address with the same --ca-hash";
  return new CommandError(
    `No response from ${url}: ${code === "ABORT_ERR" ? "timed out" : message || code}${isUnreachable ? remedy : ""}`,
  );
}

/** The hash may be from before a key rotation. That CA still verifies the servers. */
async function findCa(url: string, hash: string | undefined): Promise<string> {
  const current = await downloadCa(url);
  if (hash === undefined || hash === caHash(current)) return current;
  return downloadCa(url, `?${hash.replace(":", "=")}`).catch(() => current);
}

/** Returns the CA from the cluster API, or else the self-signed root of the server's chain. The result is not yet trustworthy. */
async function downloadCa(url: string, query = ""): Promise<string> {
  const [{ host, port }, signal] = [hostAndPortOf(new URL(url)), AbortSignal.timeout(timeoutMs)];
  const socket = await dialOutward({ host, port }, signal).catch((error: unknown) => {
    throw noResponse(url, error);
  });
  const options = { ...overSocket({ socket, servername: isIP(host) ? "" : host, rejectUnauthorized: false }, signal), signal };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${url}/v2/cluster/ca${query}`, options, resolve).on("error", (error) => reject(noResponse(url, error)));
  });
  let root = (response.socket as TLSSocket).getPeerCertificate(true);
  for (let depth = 0; depth < maxChainLength && root.issuerCertificate; depth++) root = root.issuerCertificate;
  const text = await readResponseText(response, maxCaBytes).catch(() => "");
  try {
    // Parsing drops any further certificates, which the hash would not cover.
    return new X509Certificate(text).toString();
  } catch {
    if (root.issuerCertificate === root) return new X509Certificate(root.raw).toString();
  }
  throw new CommandError(`The certificate of ${url} is signed by an unknown CA. Pass the CA's certificate with --ca-file`);
}

async function confirm(url: string, ca: string, known: string | undefined): Promise<void> {
  const change = known === undefined ? "" : `Warning: the CA has changed since the last login, when it was ${caHash(known)}.\n`;
  const description = `${change}The certificate of ${url} is signed by a CA with this hash:\n\n  ${caHash(ca)}\n\nCompare it with the output of "sudo mesolite context show" on a machine of the cluster.`;
  if (!isInteractive()) throw new CommandError(`${description}\nThen pass it with --ca-hash, or use --ca-file.`);
  writeErr(`${description}\n`);
  if (!/^y(es)?$/i.test(await ask("Trust this CA? [y/N] "))) throw new CommandError("Cancelled. No credentials were sent.");
}
