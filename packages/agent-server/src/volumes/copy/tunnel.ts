/**
 * An encrypted, two-way stream between two agents, in the bodies of one HTTP request and its response. Both agents prove that they
 * know the secret of a grant, which they never send to each other. On a TLS connection, the proofs are bound to the session, so they
 * do not depend on how certificates are verified. Otherwise the bodies carry a TLS session with the secret as its pre-shared key.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { addAbortSignal, Duplex, type Readable, type Writable } from "node:stream";
import type { TLSSocket } from "node:tls";
import { errorMessage, oneLine, type TransferRequest } from "@mesolite/base";
import { allowEndlessBody, clusterUrl, connectTo, hostAndPortOf, type HttpRequest } from "@mesolite/net";
import { releaseBuffers } from "../release-buffers.ts";
import { TransferError } from "../transfer-context.ts";

export type SourceAgent = NonNullable<TransferRequest["source"]>;

const proofHeader = "mesolite-grant-proof";
const handshakeTimeoutMs = 30_000;
const maxResponseLength = 8192;
const maxBufferedBytes = 128 * 1024;
const tlsRecordBytes = 16 * 1024;
/** TLS 1.3 would also accept a certificate instead of the key. */
const pskOptions = { ciphers: "ECDHE-PSK-CHACHA20-POLY1305", minVersion: "TLSv1.2", maxVersion: "TLSv1.2" } as const;

/** @throws TransferError */
export async function openTunnel(
  { address, grant }: SourceAgent,
  volumeIndex: number,
  command: "list" | "rsync" | "check",
  signal: AbortSignal,
): Promise<Duplex> {
  const [id = "", secret = ""] = grant.split(".");
  const path = `/volumes/grants/${encodeURIComponent(id)}/${volumeIndex}/${command}`;
  let socket: Socket | undefined;
  const timer = setTimeout(() => socket?.destroy(new Error("it did not respond")), handshakeTimeoutMs);
  try {
    const url = new URL(clusterUrl(address));
    const opened = (socket = addAbortSignal(signal, await connect(url, signal)).on("error", () => {}));
    const key = (purpose: string): string => derive(secret, purpose, path, opened);
    // Node's HTTP client would copy every byte of the response once more.
    socket.write(
      `POST ${path} HTTP/1.1\r\nHost: ${url.host}\r\nConnection: close\r\nContent-Length: ${Number.MAX_SAFE_INTEGER}\r\n${proofHeader}: ${key("target")}\r\n\r\n`,
    );
    const head = await readHead(socket);
    if (!head.includes(`\r\n${proofHeader}: ${key("source")}\r\n`)) throw new Error("it does not know the secret of the grant");
    if (isEncrypted(socket)) return socket;
    const tls = await import("node:tls");
    const psk = Buffer.from(key("session"), "hex");
    const session = tls.connect({
      ...pskOptions,
      socket,
      pskCallback: () => ({ psk, identity: id }),
      checkServerIdentity: () => undefined,
    });
    socket = addAbortSignal(signal, session).on("error", () => {});
    await once(session, "secureConnect");
    return session;
  } catch (error) {
    socket?.destroy();
    if (error instanceof TransferError) throw error;
    throw new TransferError(`Cannot connect to the source agent at ${address}: ${errorMessage(error)}`, true);
  } finally {
    clearTimeout(timer);
  }
}

function connect(url: URL, signal: AbortSignal): Promise<Socket> {
  const isSecure = url.protocol === "https:";
  const to = { ...hostAndPortOf(url), isSecure };
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const cancel = connectTo({ ...to, timeoutMs: handshakeTimeoutMs / 2 }, (error, socket) => {
      signal.removeEventListener("abort", onAbort);
      if (socket) resolve(socket);
      else reject(error as Error);
    });
    const onAbort = (): void => {
      cancel();
      reject(signal.reason as Error);
    };
    signal.addEventListener("abort", onAbort);
  });
}

/** Returns the head of a successful response, and leaves its body in the socket. */
async function readHead(socket: Socket): Promise<string> {
  let received = Buffer.alloc(0);
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    received = Buffer.concat([received, chunk as Buffer]);
    const end = received.indexOf("\r\n\r\n") + 4;
    if (end >= 4 && received.toString("latin1", 9, 12) === "200") {
      socket.unshift(received.subarray(end));
      return received.toString("latin1", 0, end);
    }
    if (received.length > maxResponseLength) break;
  }
  const [, status, body = ""] = /^HTTP\/1\.1 (\d+).*?\r\n\r\n(.*)/s.exec(received.toString()) ?? [];
  if (status === undefined) throw new Error("it closed the connection");
  throw new TransferError(oneLine(body.trim(), 500) || `The source agent responded with ${status}`, status !== "422");
}

export function knowsSecret({ headers, path, raw }: HttpRequest, secret: string): boolean {
  const given = Buffer.from(String(headers[proofHeader]));
  const expected = Buffer.from(derive(secret, "target", path, raw.socket));
  return given.length === expected.length && timingSafeEqual(given, expected);
}

/** The source's end of the tunnel. The caller has checked `knowsSecret`. */
export async function acceptTunnel(
  { raw, response, path }: HttpRequest,
  secret: string,
  signal: AbortSignal,
): Promise<{ readonly input: Readable; readonly output: Writable }> {
  const { socket } = raw;
  allowEndlessBody(raw);
  // The body has no framing and ends with the connection, so it can be written directly to the socket.
  response.removeHeader("Transfer-Encoding");
  response.writeHead(200, { Connection: "close", [proofHeader]: derive(secret, "source", path, socket) }).flushHeaders();
  if (isEncrypted(socket)) return { input: raw, output: socket };
  const tls = await import("node:tls");
  const psk = Buffer.from(derive(secret, "session", path, socket), "hex");
  const server = tls.createServer({ ...pskOptions, handshakeTimeout: handshakeTimeoutMs, pskCallback: () => psk });
  // @ts-expect-error The declarations of Node.js lack this documented form.
  const bodies = Duplex.from({ readable: raw, writable: socket }).on("error", () => socket.destroy());
  server.on("tlsClientError", () => socket.destroy()).emit("connection", bodies);
  const [session] = (await once(server, "secureConnection", { signal })) as [TLSSocket];
  session.on("error", () => socket.destroy());
  return { input: session, output: session };
}

/** Like `pipe`, but joins the small records of TLS into large writes, and also ends `to` if `from` fails. */
export function forward(from: Readable, to: Writable): void {
  from.on("data", (chunk: Buffer) => {
    if (!to.writable) return;
    if (!to.writableCorked && chunk.length <= tlsRecordBytes) {
      to.cork();
      setImmediate(() => to.uncork());
    }
    to.write(chunk);
    if (to.writableLength > maxBufferedBytes) from.pause();
    releaseBuffers(chunk);
  });
  for (const event of ["drain", "close"]) to.on(event, () => from.resume());
  for (const event of ["end", "close"]) from.on(event, () => to.end());
  if (from.destroyed) to.end();
  from.resume();
}

function isEncrypted(socket: Socket): socket is TLSSocket {
  return "exportKeyingMaterial" in socket;
}

function derive(secret: string, purpose: string, path: string, socket: Socket): string {
  const session = isEncrypted(socket) ? socket.exportKeyingMaterial(32, "EXPORTER-mesolite-volume", Buffer.from("copy")) : "";
  return createHmac("sha256", secret).update(`${purpose} ${path} `).update(session).digest("hex");
}
