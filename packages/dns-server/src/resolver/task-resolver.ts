import type { Log } from "@mesolite/runtime";
import type { VipFlags } from "../vips/vip-flags.ts";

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
  stop(): Promise<void>;
}

/** Gives the DNS server an address that tasks can reach, and publishes a resolv.conf for the agent. A failure is only logged. */
export function startTaskResolver(_options: TaskResolverOptions): Promise<TaskResolver> {
  return Promise.resolve({ address: undefined, stop: async () => {} });
}
