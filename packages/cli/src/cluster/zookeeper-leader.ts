/** Finds the leader of a zk:// address for `--master` and `--marathon`. */
import { setTimeout as sleep } from "node:timers/promises";
import { clusterTls, fetchText, isClusterPassword, readMasterInfo } from "@mesolite/net";
import { CommandError } from "../report.ts";
import { type Login, withLogin } from "./credentials.ts";
import type { ServerGroupOptions } from "./server-group.ts";
import { watchMasters } from "./watch-masters.ts";

type Kind = "marathon" | "master";

const readTimeoutMs = 10_000;
/** The time for which ZooKeeper may still name a leader that has failed, plus an election. */
const staleTimeoutMs = 30_000;
const probeTimeoutMs = 3_000;
const retryDelayMs = 400;

/** @throws CommandError if there is no leader that responds */
export async function serversInZooKeeper(kind: Kind, address: string, login: Login | undefined): Promise<ServerGroupOptions> {
  const discover = async (): Promise<readonly string[] | undefined> => {
    const leader = await readLeader(kind, address);
    if (leader === undefined) return undefined;
    const url = await urlOf(kind, leader, isClusterPassword(login?.secret ?? ""));
    return url === undefined ? [] : [withLogin(url, login)];
  };
  const deadlineMs = performance.now() + staleTimeoutMs;
  for (let urls = await discover(); urls && performance.now() < deadlineMs; urls = await discover()) {
    if (urls.length > 0) return { kind, urls, discover };
    await sleep(retryDelayMs);
  }
  throw new CommandError(
    `No leading ${kind === "master" ? "master" : "Marathon"} that responds was found at ${address.replace(/\/\/.*@/, "//")}. Check --${kind}, and that ZooKeeper is running. For ZooKeeper with TLS, set MESOS_ZK_SSL_CA_FILE`,
  );
}

/** Returns `host:port`, or undefined after the timeout. The session is closed, so that it does not keep the command running. */
async function readLeader(kind: Kind, address: string): Promise<string | undefined> {
  const group = kind === "master" ? address : `${address.replace(/\/+$/, "")}/leader`;
  const watch = await watchMasters("mesolite", kind, group, () => {});
  if (!watch.ok) throw new CommandError(watch.error);
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      timer = setTimeout(() => resolve(undefined), readTimeoutMs);
      watch.value.watchLeader((data) => data && resolve(addressOf(kind, data))).catch(reject);
    });
  } finally {
    clearTimeout(timer);
    await watch.value.close();
  }
}

function addressOf(kind: Kind, data: Uint8Array): string | undefined {
  const address = kind === "master" ? readMasterInfo(data)?.pid?.replace(/^master@/, "") : new TextDecoder().decode(data);
  return address !== undefined && /^[\w.:[\]-]+:\d+$/.test(address) ? address : undefined;
}

/**
 * ZooKeeper does not record the scheme, so a plain request without credentials finds it out.
 * @param requiresTls ignores the result, which an attacker on the network can forge
 * @returns undefined if the server does not respond
 */
async function urlOf(kind: Kind, address: string, requiresTls: boolean): Promise<string | undefined> {
  const path = kind === "master" ? "/health" : "/ping";
  const isTls = await fetchText(`http://${address}${path}`, { deadlineMs: probeTimeoutMs, maxRedirects: 0 }).then(
    ({ status }) => status === 400,
    ({ code = "" }: NodeJS.ErrnoException) => (/^(ECONNRESET|HPE_)/.test(code) ? true : undefined),
  );
  if (isTls === undefined) return undefined;
  return `${isTls || requiresTls || (kind === "master" && clusterTls().settings.isEnabled) ? "https" : "http"}://${address}`;
}
