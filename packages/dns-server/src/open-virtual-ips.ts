import { isDeepStrictEqual } from "node:util";
import { daemonAddress, type Ipv4Range, parseRange, rangeContains } from "@mesolite/base";
import { type LocalNetwork, openNftablesBalancer } from "@mesolite/host-network/network";
import {
  type Balancer,
  PortTable,
  type Probing,
  ProbingBalancer,
  removeRange,
  usablePorts,
  VipAddresses,
  type VipService,
  type VirtualIps,
} from "@mesolite/host-network/vips";
import { forEachInSlices, type Log, StartError, ThrottledLog } from "@mesolite/runtime";
import { publishedRange, unpublishResolver } from "./resolver/resolver-files.ts";
import { LoopbackBalancer } from "./vips/loopback-balancer.ts";
import type { VipFlags } from "./vips/vip-flags.ts";
import { VipStore } from "./vips/vip-store.ts";

export interface VirtualIpsOptions {
  readonly flags: VipFlags;
  /** The daemon's `--work_dir`. Without it, the addresses are not persisted. */
  readonly workDir: string | undefined;
  /** Without it, backends are not probed. */
  readonly probing?: Probing;
  readonly network?: LocalNetwork | undefined;
  readonly log: Log;
}

/** Call it before `startTaskResolver`. @throws StartError */
export async function openVirtualIps(options: VirtualIpsOptions): Promise<VirtualIps> {
  const { flags, log } = options;
  await removePreviousRange(options);
  if (flags.vip_mode === "off") {
    const done = async (): Promise<void> => {};
    return {
      mode: "off",
      range: flags.vip_range,
      set: done,
      addressOf: () => undefined,
      removeStale: done,
      isBusy: () => false,
      stop: done,
    };
  }
  if (flags.vip_mode !== "loopback") {
    const probing = options.probing && fromDaemonAddress(options.probing, options.network);
    const nftables = await openNftablesBalancer(flags.vip_range, options.network, probing, log);
    if (nftables.ok) return new BalancedVirtualIps("nftables", nftables.value, options).restore();
    if (flags.vip_mode === "nftables") throw new StartError(`dns: --vip_mode=nftables: ${nftables.error}`);
    log.warn(
      `Virtual IPs use a TCP proxy on loopback addresses, without UDP and without access from bridge networks: ${nftables.error}`,
    );
  }
  return new BalancedVirtualIps("loopback", new LoopbackBalancer(flags.vip_range, log), options).restore();
}

/**
 * Removes everything that a DNS server with these flags has left on the machine.
 * @throws StartError, with exit status 0 on success
 */
export async function cleanUpAndExit(flags: VipFlags): Promise<never> {
  if (process.getuid?.() !== 0) throw new StartError("dns: --cleanup needs root");
  for (const range of [flags.vip_range, publishedRange(flags.resolver_dir) ?? flags.vip_range]) {
    const removed = await removeRange(range);
    if (!removed.ok) throw new StartError(`dns: --cleanup: ${removed.error}`);
  }
  unpublishResolver(flags.resolver_dir);
  throw new StartError(`Removed the virtual IPs and the resolver in ${flags.vip_range.text}`, 0);
}

export async function removePreviousRange({ flags, log }: Pick<VirtualIpsOptions, "flags" | "log">): Promise<void> {
  const previous = publishedRange(flags.resolver_dir);
  if (!previous || previous.text === flags.vip_range.text || process.getuid?.() !== 0) return;
  const removed = await removeRange(previous);
  if (removed.ok) log.warn(`Removed the previous --vip_range=${previous.text}. Restart the Docker tasks that used its resolver`);
  else log.warn(`Failed to remove the previous --vip_range=${previous.text}: ${removed.error}`);
}

/** Isolation lets a probe reach a container only from the daemons' address. */
function fromDaemonAddress(probing: Probing, network: LocalNetwork | undefined): Probing {
  const probe: Probing["probe"] = (address, port) => {
    const [range, subnet] = [parseRange(network?.current?.range ?? ""), parseRange(network?.current?.subnet ?? "")];
    return probing.probe(address, port, range && subnet && rangeContains(range, address) ? daemonAddress(subnet) : undefined);
  };
  return { ...probing, probe };
}

class BalancedVirtualIps implements VirtualIps {
  readonly mode: VirtualIps["mode"];
  readonly range: Ipv4Range;
  readonly #balancer: Balancer;
  readonly #addresses: VipAddresses;
  readonly #store: VipStore | undefined;
  readonly #warnings: ThrottledLog;
  readonly #services = new Map<string, { readonly fixedAddress: string | undefined; readonly ports: PortTable }>();
  /** The keys of the previous run that have not been set since. */
  readonly #restored = new Set<string>();
  /** The keys that got no address, so that each one is logged once. */
  readonly #rejected = new Set<string>();
  #isStopped = false;

  constructor(mode: VirtualIps["mode"], balancer: Balancer, { flags, workDir, probing, network, log }: VirtualIpsOptions) {
    this.mode = mode;
    this.range = flags.vip_range;
    this.#balancer = probing ? new ProbingBalancer(balancer, fromDaemonAddress(probing, network), log) : balancer;
    this.#addresses = new VipAddresses(flags.vip_range, flags.vip_allowed_ranges);
    this.#store = workDir === undefined ? undefined : new VipStore(`${workDir}/vips`, log);
    this.#warnings = new ThrottledLog((line) => log.warn(line));
  }

  async restore(): Promise<this> {
    await this.#store?.load((key, { address, service }) => {
      this.#restored.add(key);
      this.#change(key, service, undefined, address);
    });
    // The start does not wait, because loading a large table takes seconds, and the previous rules work meanwhile.
    if (this.#restored.size > 0) void this.#balancer.flush();
    return this;
  }

  set(key: string, service: VipService | undefined, endpointIds?: readonly string[]): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    this.#restored.delete(key);
    if (service) this.#change(key, service, endpointIds);
    else this.#remove(key);
    return this.#balancer.flush();
  }

  addressOf(key: string): string | undefined {
    const address = this.#addresses.get(key);
    return address === undefined ? undefined : this.#balancer.clientAddress(address);
  }

  async removeStale(matches: (key: string) => boolean = () => true): Promise<void> {
    await forEachInSlices(this.#restored, (key) => {
      if (this.#isStopped || !matches(key)) return;
      this.#restored.delete(key);
      this.#remove(key);
    });
    await this.#balancer.flush();
  }

  isBusy(endpointId: string): boolean {
    return this.#balancer.isBusy(endpointId);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#balancer.stop();
    await this.#store?.close();
  }

  /** @param storedAddress the address in the store, if the VIP is being restored */
  #change(key: string, service: VipService, endpointIds?: readonly string[], storedAddress?: string): void {
    const { fixedAddress } = service;
    const usable = usablePorts(service.ports);
    if (this.#services.has(key) && this.#services.get(key)?.fixedAddress !== fixedAddress) this.#remove(key);
    const previous = this.#services.get(key)?.ports;
    const isActive = previous !== undefined && !this.#rejected.has(key);
    if (isActive && isDeepStrictEqual(previous.read(endpointIds), usable)) return;
    if (endpointIds) previous?.replace(endpointIds, usable);
    const ports = (endpointIds && previous) ?? new PortTable(usable);
    this.#services.set(key, { fixedAddress, ports });
    const address = this.#addresses.assign(key, fixedAddress, storedAddress);
    if (!address.ok) {
      if (!this.#rejected.has(key)) this.#warnings.write("virtual IPs", `The virtual IP ${key} is disabled: ${address.error}`);
      this.#rejected.add(key);
      if (storedAddress !== undefined) this.#store?.save(key, undefined);
      return;
    }
    this.#rejected.delete(key);
    this.#balancer.update(address.value, ports.read, isActive ? endpointIds : undefined);
    if (address.value !== storedAddress)
      this.#store?.save(key, () => ({ address: address.value, service: { fixedAddress, ports: ports.read() } }));
  }

  #remove(key: string): void {
    this.#services.delete(key);
    this.#rejected.delete(key);
    const address = this.#addresses.get(key);
    if (address === undefined) return;
    this.#addresses.release(key);
    this.#balancer.update(address, undefined);
    this.#store?.save(key, undefined);
  }
}
