import type { Log } from "@mesolite/runtime";
import type { VipFlags } from "./vip-flags.ts";
import type { VirtualIps } from "./virtual-ips.ts";

export interface VirtualIpsOptions {
  readonly flags: VipFlags;
  /** The daemon's `--work_dir`. Without it, the addresses are not persisted. */
  readonly workDir: string | undefined;
  readonly log: Log;
}

/** @throws StartError */
export function openVirtualIps(_options: VirtualIpsOptions): Promise<VirtualIps> {
  const done = async (): Promise<void> => {};
  return Promise.resolve({
    mode: "off",
    set: done,
    addressOf: () => undefined,
    removeStale: done,
    isBusy: () => false,
    stop: done,
  });
}
