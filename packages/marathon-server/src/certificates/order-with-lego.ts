/**
 * Orders a wildcard certificate with lego 4 or 5, which has the DNS providers for the DNS-01 challenge. lego keeps no state: each
 * order gets a private directory with Marathon's account and the previous certificate, so any leader can renew.
 */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { lstat, mkdir, mkdtemp, opendir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Log } from "@mesolite/runtime";
import type { AcmeDnsOptions, AcmeOptions } from "../acme-options.ts";
import { legoTimeoutMs, runLego } from "./run-lego.ts";

const dirPrefix = "mesolite-lego-";
/** For an account that is already registered, lego uses `--email` only as a file name. */
const accountName = "marathon";

export interface LegoOrder {
  readonly options: AcmeOptions;
  readonly dns: AcmeDnsOptions;
  readonly host: string;
  /** The key of a registered account. */
  readonly accountKey: string;
  /** The certificate to renew, in PEM format. */
  readonly replaces: string | undefined;
}

/** Returns the certificate chain and its key. */
export async function orderWithLego(order: LegoOrder, signal: AbortSignal, log: Log): Promise<string> {
  await removeAbandonedDirs();
  const dir = await mkdtemp(join(tmpdir(), dirPrefix));
  try {
    const caFile = order.options.ca === undefined ? undefined : join(dir, "ca.pem");
    const settings = { dir, caFile, environment: order.dns.environment, signal, log };
    // Debian's build reports its version as "dev".
    const isV5 = (await runLego(["run", "--help"], settings)).includes("--renew-force");
    for (const [path, text] of Object.entries(filesOf(order, isV5))) {
      await mkdir(dirname(join(dir, path)), { recursive: true });
      await writeFile(join(dir, path), text, { mode: 0o600 });
    }
    await runLego(argumentsOf(order, dir, isV5), settings);
    const read = (extension: string): Promise<string> => readFile(join(dir, certificatePath(order, extension)), "utf8");
    return `${await read("crt")}\n${await read("key")}`;
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

function certificatePath({ host }: LegoOrder, extension: string): string {
  return `certificates/${host.replace("*", "_")}.${extension}`;
}

function filesOf(order: LegoOrder, isV5: boolean): Record<string, string> {
  const { options, host, accountKey, replaces } = order;
  const account = `accounts/${new URL(options.directory).host.replaceAll(":", "_")}/${accountName}`;
  const key = String(createPrivateKey(accountKey).export({ type: "sec1", format: "pem" }));
  return {
    [`${account}/account.json`]: JSON.stringify({ email: accountName }), // lego looks the registration up by its key.
    [`${account}/${isV5 ? "" : "keys/"}${accountName}.key`]: key,
    ...(options.ca !== undefined && { "ca.pem": options.ca }),
    ...(replaces !== undefined && {
      [certificatePath(order, "crt")]: new X509Certificate(replaces).toString(),
      [certificatePath(order, "json")]: JSON.stringify({ id: host, domains: [host] }),
    }),
  };
}

function argumentsOf({ options, dns, host, replaces }: LegoOrder, dir: string, isV5: boolean): string[] {
  const common = [
    `--server=${new URL(options.directory).href}`,
    `--path=${dir}`,
    `--email=${accountName}`,
    `--domains=${host}`,
    `--dns=${dns.provider}`,
    ...dns.legoOptions,
  ];
  // Marathon has already decided that the renewal is due.
  if (isV5) return ["run", ...common, "--renew-force", "--no-random-sleep"];
  return replaces === undefined ? [...common, "run"] : [...common, "renew", "--days=99999", "--no-random-sleep"];
}

/** A Marathon that is killed during an order leaves its directory behind. */
async function removeAbandonedDirs(): Promise<void> {
  for await (const { name } of await opendir(tmpdir())) {
    if (!name.startsWith(dirPrefix)) continue;
    const path = join(tmpdir(), name);
    const found = await lstat(path).catch(() => undefined);
    if (found && found.uid === process.getuid?.() && found.mtimeMs < Date.now() - 2 * legoTimeoutMs)
      await rm(path, { recursive: true, force: true });
  }
}
