import { lookup } from "node:dns/promises";
import { clusterUrl, type LeaderWatch, masterLocator, readMasterInfo } from "@mesolite/net";
import { readTextFile } from "@mesolite/runtime";
import { loginFromEnvironment, splitLogin, withLogin } from "../cluster/credentials.ts";
import { watchMasters } from "../cluster/watch-masters.ts";
import { CommandError } from "../report.ts";

export interface LookForMaster {
  readonly program: string;
  readonly timeoutMs: number;
  /** Hears what ZooKeeper does, one line each. */
  readonly tell?: (line: string) => void;
}

/** As the original: -1, unlike what is wrong with the address itself. */
const nobodyLeadsStatus = 255;

/**
 * `IP:port` of the leading master. One that is named by its own address is taken at its word: it need not run.
 * @param master `host:port`, `zk://…`, or `file://PATH` with one of these in it
 * @throws CommandError
 */
export async function leadingMaster(master: string, look: LookForMaster): Promise<string> {
  const text = master.startsWith("file://") ? readAddress(master) : master.trim();
  if (text.startsWith("zk://")) return electedMaster(text, look);
  const locator = masterLocator(text, { readFile: readTextFile });
  if (!locator.ok) throw new CommandError(`${look.program}: ${locator.error}`);
  const { hostname, port } = new URL(locator.value.current() ?? "");
  try {
    const { address, family } = await lookup(hostname.replace(/^\[|\]$/g, ""), { order: "ipv4first" });
    return `${family === 6 ? `[${address}]` : address}:${port === "" ? "80" : port}`;
  } catch {
    throw new CommandError(`${look.program}: cannot resolve the host name ${hostname} in "${text}"`);
  }
}

/** Its URL, with the name and password of `http://NAME:PASSWORD@HOST:PORT`, or of the environment. @throws CommandError */
export async function leadingMasterUrl(master: string, look: LookForMaster): Promise<string> {
  const { address, login = loginFromEnvironment() } = splitLogin(master);
  const resolved = await leadingMaster(address, look);
  // By the name that was typed: a certificate is for that.
  const typed = /^https:\/\/[^/\s]+/.exec(address)?.[0];
  return withLogin(typed === undefined ? clusterUrl(resolved) : new URL(typed).origin, login);
}

function readAddress(master: string): string {
  const path = master.slice("file://".length);
  try {
    return readTextFile(path).trim();
  } catch (error) {
    throw new CommandError(`Cannot read the master's address from ${path}: ${(error as Error).message}`);
  }
}

async function electedMaster(url: string, { program, timeoutMs, tell = () => {} }: LookForMaster): Promise<string> {
  const watch = await watchMasters(program, "master", url, tell);
  if (!watch.ok) throw new CommandError(watch.error);
  const pid = await firstLeader(watch.value, timeoutMs);
  if (pid !== undefined) return pid.replace(/^master@/, "");
  // A password stays out of logs and screens.
  const shown = url.replace(/^zk:\/\/[^/@]*@/, "zk://");
  const waited = `within ${timeoutMs / 1_000} s`;
  throw new CommandError(
    `No leading master found at ${shown} ${waited}. Check that ZooKeeper and a master are running, or wait longer with --timeout=30secs`,
    nobodyLeadsStatus,
  );
}

/** The pid of the first master that is seen leading; undefined when none is in time. */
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
