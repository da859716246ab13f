import type { Log } from "@mesolite/runtime";
import { OutageLog } from "@mesolite/service";
import { addRoutes, checkRangeIsFree } from "../vips/range-state.ts";
import { resolverAddress } from "../vips/vip-addresses.ts";
import type { VipFlags } from "../vips/vip-flags.ts";
import { publishResolver } from "./resolver-files.ts";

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
  /** The name server of tasks. Undefined if the resolver is disabled or unavailable. */
  readonly address: string | undefined;
  /** The route and the files stay in place, so that tasks use the resolver again after a restart. */
  stop(): Promise<void>;
}

/** How often changes of the machine's resolver configuration are copied to the published files. */
const refreshIntervalMs = 2000;

/** Gives the DNS server an address that tasks can reach, and publishes a resolv.conf for the agent. A failure is only logged. */
export async function startTaskResolver({ flags, log, listen }: TaskResolverOptions): Promise<TaskResolver> {
  const { resolver_dir: dir, vip_range: range } = flags;
  const disabled = { address: undefined, stop: async () => {} };
  if (dir === "") return disabled;
  const address = resolverAddress(range);
  try {
    if (process.getuid?.() !== 0) throw new Error("the DNS server does not run as root");
    const free = await checkRangeIsFree(range);
    const routed = free.ok ? await addRoutes(range, "resolver") : free;
    if (!routed.ok) throw new Error(routed.error);
    await listen(address);
    publishResolver(dir, range);
  } catch (error) {
    log.warn(`Tasks cannot resolve cluster names unless they query this server directly: ${(error as Error).message}`);
    return disabled;
  }
  log.info(`Tasks resolve names through ${address}, which is published in ${dir}/resolv.conf`);
  const outage = new OutageLog((message) => log.warn(message));
  const timer = setInterval(() => {
    try {
      publishResolver(dir, range);
      outage.clear();
    } catch (error) {
      outage.report(`Failed to update ${dir}/resolv.conf: ${(error as Error).message}`);
    }
  }, refreshIntervalMs).unref();
  const stop = async (): Promise<void> => {
    clearInterval(timer);
    outage.clear();
  };
  return { address, stop };
}
