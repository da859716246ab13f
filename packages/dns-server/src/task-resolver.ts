import type { Ipv4Range } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { addRoutes, checkRangeIsFree, type Lock, resolverAddress, loadRestartGrace, tryLock } from "@mesolite/host-network/vips";
import { type Log, StartError } from "@mesolite/runtime";
import { OutageLog, settledSignature } from "@mesolite/service";
import { removePreviousRange } from "./open-virtual-ips.ts";
import type { VipFlags } from "./vips/vip-flags.ts";
import { publishResolver, suspendResolver } from "./resolver/resolver-files.ts";

export interface TaskResolverOptions {
  readonly flags: VipFlags;
  readonly log: Log;
  /**
   * Makes the DNS server also listen on port 53 of an address, over UDP and TCP. Only this machine and its containers have a
   * route to the address, so their queries for other domains must be forwarded.
   */
  readonly listen: (address: string) => Promise<void>;
}

export interface TaskResolver {
  /** Why tasks do not get the resolver. */
  readonly problem: string | undefined;
  /** The route and the files stay in place, so that tasks use the resolver again after a restart. */
  stop(): Promise<void>;
}

/** How often changes of the machine's resolver configuration are copied to the published files, and a failed start is retried. */
const refreshIntervalMs = 2000;

/**
 * Gives the DNS server an address that tasks can reach, and publishes a resolv.conf for the agent. A failure is logged and retried.
 * @returns undefined if the resolver is disabled
 */
export async function startTaskResolver({ flags, log, listen }: TaskResolverOptions): Promise<TaskResolver | undefined> {
  const { resolver_dir: dir, vip_range: range } = flags;
  if (dir === "") return undefined;
  const address = resolverAddress(range);
  const outage = new OutageLog((message) => log.warn(message));
  let lock: Lock | undefined;
  let isListening = false;
  let problem: string | undefined = "the DNS server is starting";

  const open = async (): Promise<void> => {
    if (!isRoot()) throw new Error("the DNS server does not run as root");
    lock ??= await tryLock("resolver", range);
    if (!lock) throw new Error(`another DNS server on this machine uses --vip_range=${range.text}`);
    if (!isListening) {
      await addResolverRoute(range);
      await listen(address);
      isListening = true;
      await allowRestart(range, log);
    }
    publishResolver(dir, range);
    problem = undefined;
    log.info(`Tasks resolve names through ${address}, which is published in ${dir}/resolv.conf`);
  };
  const onFailure = ({ message }: Error): void => {
    if (message !== problem) log.warn(`Tasks cannot resolve cluster names unless they query this server directly: ${message}`);
    problem = message;
    // A file that was published earlier would leave tasks without any name server.
    if (lock && !isListening) suspendResolver(dir);
  };
  let published: string | undefined;
  const refresh = async (): Promise<void> => {
    const signature = settledSignature([dir, "/etc"].flatMap((parent) => [`${parent}/resolv.conf`, `${parent}/nsswitch.conf`]));
    if (problem === undefined && signature !== undefined && signature === published) return;
    try {
      if (problem === undefined) publishResolver(dir, range);
      else await open().catch(onFailure);
      published = signature;
      outage.clear();
    } catch (error) {
      outage.report(`Failed to update ${dir}/resolv.conf: ${errorMessage(error)}`);
    }
  };

  await refresh();
  let refreshing: Promise<unknown> | undefined;
  const timer = setInterval(
    () => void (refreshing ??= refresh().then(() => (refreshing = undefined))),
    refreshIntervalMs,
  ).unref();
  return {
    get problem() {
      return problem;
    },
    async stop() {
      clearInterval(timer);
      await refreshing;
      outage.clear();
      if (isListening) await allowRestart(range, log); // A firewall reload may have removed the table.
      await lock?.release();
    },
  };
}

/**
 * Publishes the resolver for a DNS server that is about to start, because a container keeps the name servers that it was created with.
 * @throws StartError, with exit status 0 on success
 */
export async function prepareAndExit(flags: VipFlags, log: Log): Promise<never> {
  const { resolver_dir: dir, vip_range: range } = flags;
  if (dir === "") throw new StartError("The resolver for tasks is disabled", 0);
  if (!isRoot()) throw new StartError("dns: --prepare needs root");
  const lock = await tryLock("resolver", range);
  if (!lock) throw new StartError("The DNS server is already running", 0);
  try {
    await removePreviousRange({ flags, log });
    await addResolverRoute(range);
    publishResolver(dir, range);
    await allowRestart(range, log);
  } catch (error) {
    throw new StartError(`dns: --prepare: ${errorMessage(error)}`);
  } finally {
    await lock.release();
  }
  throw new StartError(`Published ${dir}/resolv.conf`, 0);
}

function isRoot(): boolean {
  return process.getuid?.() === 0;
}

async function addResolverRoute(range: Ipv4Range): Promise<void> {
  const free = await checkRangeIsFree(range);
  const routed = free.ok ? await addRoutes(range, "resolver") : free;
  if (!routed.ok) throw new Error(routed.error);
}

async function allowRestart(range: Ipv4Range, log: Log): Promise<void> {
  const loaded = await loadRestartGrace(range);
  if (!loaded.ok) log.info(`Lookups in tasks fail instead of waiting while the DNS server restarts: ${loaded.error}`);
}
