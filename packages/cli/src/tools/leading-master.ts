import { lookup } from "node:dns/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { bareHost, clusterUrl, displayUrl, type LeaderWatch, masterLocator, readMasterInfo } from "@mesolite/net";
import { readTextFile } from "@mesolite/runtime";
import { loginFromEnvironment, splitLogin, withLogin } from "../cluster/credentials.ts";
import { watchMasters } from "../cluster/watch-masters.ts";
import { CommandError } from "../report.ts";
import { fromContext, leaderOf, masterGroup } from "./tool-master.ts";

export interface MasterLookupOptions {
  readonly program: string;
  readonly timeoutMs: number;
  /** Receives one-line messages about ZooKeeper events. */
  readonly log?: (line: string) => void;
}

/**
 * The exit status if there is no leader. Apache Mesos exits with -1 in that case, which the OS reports as 255. An invalid address
 * causes a different exit status.
 */
const noLeaderStatus = 255;

/**
 * Returns `IP:port` of the leading master. A direct address is only resolved, without checking that a master runs there.
 * @param master `host:port`, a comma-separated list, `zk://…`, or `file://PATH` of a file that contains one of these
 * @throws CommandError
 */
export async function leadingMaster(master: string, options: MasterLookupOptions): Promise<string> {
  const typed = master.startsWith("file://") ? readAddress(master) : master.trim();
  const group = masterGroup(typed);
  const text = group === undefined ? typed : displayUrl(await leaderOf(group));
  if (text.startsWith("zk://")) return electedMaster(text, options);
  const locator = masterLocator(text, { readFile: readTextFile });
  if (!locator.ok) throw new CommandError(`${options.program}: ${locator.error}`);
  const { hostname, port } = new URL(locator.value.current() ?? "");
  try {
    const { address, family } = await lookup(bareHost(hostname), { order: "ipv4first" });
    return `${family === 6 ? `[${address}]` : address}:${port === "" ? "80" : port}`;
  } catch {
    throw new CommandError(`${options.program}: cannot resolve the host name ${hostname} in "${text}"`);
  }
}

/**
 * Returns the leading master's URL, with the credentials from the address or the environment.
 * @throws CommandError
 */
export async function leadingMasterUrl(master: string, options: MasterLookupOptions): Promise<string> {
  const group = masterGroup(master === fromContext ? undefined : master);
  if (group !== undefined) return group;
  const { address, login = loginFromEnvironment() } = splitLogin(master);
  const resolved = await leadingMaster(address, options);
  // Keep the given host name for HTTPS, because the certificate is issued for that name.
  const typed = /^https:\/\/[^/\s]+/.exec(address)?.[0];
  return withLogin(typed === undefined ? clusterUrl(resolved) : new URL(typed).origin, login);
}

function readAddress(master: string): string {
  const path = master.slice("file://".length);
  try {
    return readTextFile(path).trim();
  } catch (error) {
    throw new CommandError(`Cannot read the master's address from ${path}: ${errorMessage(error)}`);
  }
}

async function electedMaster(url: string, { program, timeoutMs, log = () => {} }: MasterLookupOptions): Promise<string> {
  const watch = await watchMasters(program, "master", url, log);
  if (!watch.ok) throw new CommandError(watch.error);
  const pid = await firstLeader(watch.value, timeoutMs);
  if (pid !== undefined) return pid.replace(/^master@/, "");
  // Keep the password out of the error message.
  const shown = url.replace(/^zk:\/\/[^/@]*@/, "zk://");
  const waited = `within ${timeoutMs / 1_000} s`;
  throw new CommandError(
    `No leading master found at ${shown} ${waited}. Check that ZooKeeper and a master are running, or wait longer with --timeout=30secs`,
    noLeaderStatus,
  );
}

/** Returns the PID of the first leader observed, or undefined after the timeout. */
function firstLeader(group: LeaderWatch, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    setTimeout(() => resolve(undefined), timeoutMs);
    group
      .watchLeader((data) => {
        const pid = data && readMasterInfo(data)?.pid;
        if (pid !== undefined) resolve(pid);
      })
      .catch(reject);
  });
}
