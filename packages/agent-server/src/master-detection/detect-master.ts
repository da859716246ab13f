import { lookup } from "node:dns/promises";
import { leaderPidHeader } from "@mesolite/http-api";
import { askUrl, masterLocator } from "@mesolite/net";
import { readTextFile } from "@mesolite/runtime";

const timeoutMs = 2_000;
/** More than any master says of itself. */
const maxAnswerBytes = 1_000_000;

interface MasterInfo {
  readonly pid?: string;
  readonly hostname?: string;
}

/** What --master names, as far as it can be told now. */
export interface DetectedMaster {
  /** Undefined when nobody leads or the name can't be resolved. */
  readonly pid?: string | undefined;
  readonly hostname?: string | undefined;
  /** Why the master itself has not told its pid: then `pid` is the address that --master gives, and the master's own may be another. */
  readonly problem?: string | undefined;
}

/**
 * The leading master's pid for what --master names. The master is asked for it: one that listens on every address advertises one of them,
 * and its messages carry that.
 */
export async function detectMaster(master: string): Promise<DetectedMaster> {
  const locator = masterLocator(master, { readFile: readTextFile });
  if (!locator.ok) return { problem: locator.error };
  const url = locator.value.current();
  if (url === undefined) return { problem: "no leader is elected" };
  try {
    const { pid, hostname } = await askForInfo(url);
    return { pid, hostname };
  } catch (error) {
    return pidOf(url, `${url} ${problemOf(error)}`);
  }
}

async function askForInfo(url: string): Promise<MasterInfo & { readonly pid: string }> {
  const json = JSON.stringify({ type: "GET_MASTER" });
  const { status, text } = await askUrl(`${url}/api/v1`, { json, deadlineMs: timeoutMs, maxBytes: maxAnswerBytes });
  if (status === 401) return askForLeader(url);
  if (status !== 200) throw new Answer(`responded with ${status} ${text.slice(0, 100)}`.trim());
  const info = masterInfoIn(text);
  if (info?.pid === undefined) throw new Answer("responded, but is not a Mesos master");
  return { ...info, pid: info.pid };
}

/** Of a master whose API wants credentials: where it redirects to is for everybody. The original's doesn't tell the pid: it is at the address then. */
async function askForLeader(url: string): Promise<MasterInfo & { readonly pid: string }> {
  const { status, headers } = await askUrl(`${url}/redirect`, {
    deadlineMs: timeoutMs,
    maxBytes: maxAnswerBytes,
    maxRedirects: 0,
  });
  if (status !== 307 || headers.location === undefined) throw new Answer(`responded with ${status} to /redirect`);
  const pid = headers[leaderPidHeader.toLowerCase()];
  if (typeof pid === "string") return { pid, hostname: new URL(headers.location, url).hostname };
  const address = await pidAt(url);
  if (address === undefined) throw new Answer("cannot be resolved");
  return { pid: address };
}

/** What a server says that is not what a leading master says. */
class Answer extends Error {}

function masterInfoIn(text: string): MasterInfo | undefined {
  try {
    return (JSON.parse(text) as { get_master?: { master_info?: MasterInfo } } | null)?.get_master?.master_info;
  } catch {
    return undefined;
  }
}

function problemOf(error: unknown): string {
  if (error instanceof Answer) return error.message;
  return `is unreachable: ${(error as Error).message}`;
}

async function pidOf(url: string, problem: string): Promise<DetectedMaster> {
  const pid = await pidAt(url);
  return pid === undefined ? { problem } : { pid, problem };
}

async function pidAt(url: string): Promise<string | undefined> {
  const { hostname, port, protocol } = new URL(url);
  try {
    const { address } = await lookup(hostname, { family: 4 });
    return `master@${address}:${port || (protocol === "https:" ? "443" : "80")}`;
  } catch {
    return undefined;
  }
}
