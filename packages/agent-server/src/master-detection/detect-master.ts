import { lookup } from "node:dns/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { leaderPidHeader } from "@mesolite/http-api";
import { fetchText, masterLocator } from "@mesolite/net";
import { readTextFile } from "@mesolite/runtime";

const timeoutMs = 2_000;
/** The size limit for the master's response. It is far larger than any real GET_MASTER response. */
const maxResponseBytes = 1_000_000;

interface MasterInfo {
  readonly pid?: string;
  readonly hostname?: string;
}

/** The result of one attempt to resolve --master. */
export interface DetectedMaster {
  /** Undefined if no leader is elected or the name cannot be resolved. */
  readonly pid?: string | undefined;
  readonly hostname?: string | undefined;
  /**
   * Why the master did not report its PID. If set, `pid` is derived from the --master address and may differ from the master's
   * real PID.
   */
  readonly problem?: string | undefined;
}

/**
 * Returns the PID of the leading master for a --master value. The PID is requested from the master and not derived from the
 * address, because a master that listens on all addresses advertises only one of them and puts that address in its messages.
 */
export async function detectMaster(master: string): Promise<DetectedMaster> {
  const locator = masterLocator(master, { readFile: readTextFile });
  if (!locator.ok) return { problem: locator.error };
  const url = locator.value.current();
  if (url === undefined) return { problem: "no leader is elected" };
  try {
    const { pid, hostname } = await fetchMasterInfo(url);
    return { pid, hostname };
  } catch (error) {
    return pidOf(url, `${url} ${problemOf(error)}`);
  }
}

async function fetchMasterInfo(url: string): Promise<MasterInfo & { readonly pid: string }> {
  const json = JSON.stringify({ type: "GET_MASTER" });
  const { status, text } = await fetchText(`${url}/api/v1`, { json, deadlineMs: timeoutMs, maxBytes: maxResponseBytes });
  if (status === 401 || status === 403) return fetchLeaderViaRedirect(url);
  if (status !== 200) throw new UnexpectedResponse(`responded with ${status} ${text.slice(0, 100)}`.trim());
  const info = masterInfoIn(text);
  if (info?.pid === undefined) throw new UnexpectedResponse("responded, but is not a Mesos master");
  return { ...info, pid: info.pid };
}

/**
 * Finds the leader through /redirect, which needs no credentials. This is the fallback for a master whose API requires
 * authentication, or refuses this address. An Apache Mesos master does not include its PID in the redirect, so its PID is derived from the address.
 */
async function fetchLeaderViaRedirect(url: string): Promise<MasterInfo & { readonly pid: string }> {
  const { status, headers, text } = await fetchText(`${url}/redirect`, {
    deadlineMs: timeoutMs,
    maxBytes: maxResponseBytes,
    maxRedirects: 0,
  });
  if (status === 403) throw new UnexpectedResponse(`responded with 403 ${text.slice(0, 200)}`.trim());
  if (status !== 307 || headers.location === undefined) throw new UnexpectedResponse(`responded with ${status} to /redirect`);
  const pid = headers[leaderPidHeader.toLowerCase()];
  if (typeof pid === "string") return { pid, hostname: new URL(headers.location, url).hostname };
  const address = await pidAt(url);
  if (address === undefined) throw new UnexpectedResponse("cannot be resolved");
  return { pid: address };
}

/** The server responded, but not as a leading master would. */
class UnexpectedResponse extends Error {}

function masterInfoIn(text: string): MasterInfo | undefined {
  try {
    return (JSON.parse(text) as { get_master?: { master_info?: MasterInfo } } | null)?.get_master?.master_info;
  } catch {
    return undefined;
  }
}

function problemOf(error: unknown): string {
  if (error instanceof UnexpectedResponse) return error.message;
  return `is unreachable: ${errorMessage(error)}`;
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
