import { rm } from "node:fs/promises";
import { get, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import type { AddressUsage, ClusterWarning, LinkReport, LinkRequest } from "@mesolite/api";
import { linkEchoAddress } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { KernelChanges } from "@mesolite/host-network";
import { firstOverlap, type LinkPeer, overlapText, rangeFullText } from "@mesolite/membership";
import type { Log } from "@mesolite/runtime";
import type { Identity } from "../machine/identity.ts";
import { peersDigest } from "../machine/machine-view.ts";
import type { Replica } from "../store/replica.ts";
import type { Loops } from "../loops.ts";
import { LinkProbe, type ProbeEnd } from "./link-probe.ts";
import { type ConnectedPeer, connectedPeers, networkNames } from "./network-files.ts";
import type { NetworkHost } from "./network-host.ts";
import { foreignRoutes, usedRanges } from "./used-ranges.ts";
import { WireGuardDevice } from "./wireguard-device.ts";

const tickMs = 1_000;
/** A full check starts several programs. A change of the peers, or the loss of the device, does not wait for it. */
const checkIntervalMs = 30_000;
const retryIntervalMs = 3_000;
/** The DNS server creates the bridge within seconds of its start. */
const maxTicksWithoutBridge = 90;
const leaseTimeoutMs = 3_000;

interface Options {
  readonly identity: Identity;
  readonly replica: Replica;
  readonly host: NetworkHost;
  readonly log: Log;
  /** Stores this machine's key in the cluster state. */
  register(request: LinkRequest, signal: AbortSignal): Promise<unknown>;
}

/** Keeps this machine's end of the cluster network in line with the replica. Only a new key or MTU needs a master. */
export class NetworkLink {
  readonly device: WireGuardDevice;
  readonly #options: Options;
  readonly #probe = new LinkProbe();
  readonly #routeChanges = new KernelChanges("routes");
  #checked: { readonly inputs: string; readonly untilMs: number } | undefined;
  /** Defined while the device works. */
  #request: LinkRequest | undefined;
  #failure: string | undefined;
  #overlap: string | undefined;
  #followed: string | undefined;
  #ticksWithoutBridge = 0;

  constructor(options: Options) {
    this.#options = options;
    this.device = new WireGuardDevice(options.identity, options.host);
  }

  /** @param mayStart resolves when an outdated copy of a machine would know that, because it must not use the original's key */
  start(loops: Loops, mayStart: Promise<void>): void {
    const { host, replica } = this.#options;
    if (host.unsupported !== undefined) return;
    const register = loops.startOnDemand(
      "register the key of the cluster network",
      tickMs,
      () => !this.#isRegistered,
      (signal) => this.#register(signal),
    );
    replica.onChange(register);
    const check = async (signal: AbortSignal): Promise<void> => {
      await mayStart;
      if (signal.aborted || replica.isRemoved || !this.#isCheckDue) return;
      await this.#check();
      register();
    };
    replica.onChange(loops.start("set up WireGuard", tickMs, check));
    loops.start("test the cluster network", tickMs, () => this.#test());
  }

  /** Call it after the loops have stopped. The device stays. */
  close(): void {
    this.#probe.close();
  }

  report(): LinkReport {
    const { isTested, unreachable } = this.#probe.result();
    const { implementation } = this.device;
    return { ...this.#state(), implementation, isTested: isTested && this.#followed === this.#inputs, unreachable };
  }

  warnings(): ClusterWarning[] {
    const { state, problem } = this.#state();
    if (state !== "failed") return this.#overlap ? [{ code: "networkOverlap", part: "network", text: this.#overlap }] : [];
    return [
      this.#own?.subnet === undefined
        ? { code: "networkMissing", text: `The machine is not on the cluster network. ${problem}` }
        : { code: "networkFailing", part: "network", text: `The cluster network does not work. ${problem}` },
    ];
  }

  async usage(): Promise<AddressUsage> {
    const { host, identity } = this.#options;
    const containers = this.#own?.subnet === undefined ? 0 : await countLeases(identity).catch(() => undefined);
    return { usedRanges: await usedRanges(host, identity.config.flags), containers };
  }

  get #own(): LinkPeer | undefined {
    const { replica, identity } = this.#options;
    return replica.view.network?.peers.find(({ name }) => name === identity.config.name);
  }

  get #isRegistered(): boolean {
    const [request, own] = [this.#request, this.#own];
    return request !== undefined && own?.key === request.key && own.mtu === request.mtu;
  }

  get #inputs(): string {
    const { view } = this.#options.replica;
    return `${view.network?.range} ${peersDigest(view)}`;
  }

  get #isCheckDue(): boolean {
    const isLost = this.#request !== undefined && !this.device.exists;
    return isLost || this.#checked?.inputs !== this.#inputs || performance.now() >= this.#checked.untilMs;
  }

  #state(): Pick<LinkReport, "state" | "problem"> {
    const { host, replica } = this.#options;
    const [own, range] = [this.#own, replica.view.network?.range];
    if (host.unsupported !== undefined) return { state: "unsupported", problem: host.unsupported };
    if (this.#failure !== undefined) return { state: "failed", problem: this.#failure };
    if (!this.#request) return { state: "starting" };
    // The only machine of a cluster does not wait for the routes of others.
    if (range === undefined) return { state: replica.view.addresses?.length === 1 ? "starting" : "waiting" };
    if (own && own.subnet === undefined) return { state: "failed", problem: rangeFullText(range) };
    if (this.#ticksWithoutBridge > maxTicksWithoutBridge)
      return { state: "failed", problem: "The DNS server has not set up the bridge. Check its log" };
    return { state: own?.key === this.#request.key && this.#probe.isListening ? "up" : "starting" };
  }

  async #check(): Promise<void> {
    const { identity, replica, log } = this.#options;
    const [inputs, own, range] = [this.#inputs, this.#own, replica.view.network?.range];
    const peers = own ? connectedPeers(replica.view).filter(({ name }) => name !== identity.config.name) : [];
    const isNew = !this.device.exists;
    const hasChanged = this.#routeChanges.take() || isNew || this.#checked?.inputs !== inputs || !this.#request;
    try {
      const request = await this.device.ensure(peers, hasChanged ? undefined : this.#request?.mtu);
      // The peers still use their previous sessions, which the first datagram from the new device replaces.
      if (isNew) this.#followed = undefined;
      if (isNew) log.info(`Started the link of the cluster network (${this.device.implementation})`);
      if (hasChanged) this.#overlap = range && (await this.#findOverlap(range, own !== undefined));
      // The routes of the cluster network would cut the machine off from those addresses.
      if (this.#overlap && !own) throw new Error(this.#overlap);
      [this.#request, this.#failure] = [request, undefined];
    } catch (error) {
      const message = errorMessage(error);
      if (this.#failure === undefined) log.warn(`Cannot set up the cluster network. ${message}`);
      [this.#request, this.#failure] = [undefined, message];
    }
    // wireguard-go opens its port asynchronously, so a new device is checked again soon.
    this.#checked = { inputs, untilMs: performance.now() + (this.#request && !isNew ? checkIntervalMs : retryIntervalMs) };
  }

  async #findOverlap(range: string, isRegistered: boolean): Promise<string | undefined> {
    const { host, identity } = this.#options;
    const used = isRegistered
      ? (await foreignRoutes(host, range)).map(({ text }) => text)
      : await usedRanges(host, identity.config.flags);
    const overlap = firstOverlap(range, used);
    return overlap && overlapText(range, overlap);
  }

  async #register(signal: AbortSignal): Promise<void> {
    const { replica, identity } = this.#options;
    const request = this.#request;
    if (!request || !replica.view.network || this.#isRegistered) return;
    if (this.#checked?.inputs !== this.#inputs) return; // A new range has yet to be compared with the routes.
    try {
      await this.#options.register(request, signal);
    } catch (error) {
      if ((error as { code?: unknown }).code !== "invalidKey") throw error;
      // The key came with a copy of another machine's disk.
      await rm(identity.layout.linkKey, { force: true });
      this.#request = this.#checked = undefined;
    }
  }

  async #test(): Promise<void> {
    const { replica, identity } = this.#options;
    if (!this.#request) return;
    if (this.#followed === undefined) this.#probe.close();
    if (this.#followed !== this.#inputs)
      this.#probe.follow(identity.config.name, connectedPeers(replica.view).flatMap(probeEndOf));
    this.#followed = this.#inputs;
    await this.#probe.tick();
    this.#ticksWithoutBridge = this.#probe.isListening || !this.#own?.subnet ? 0 : this.#ticksWithoutBridge + 1;
  }
}

function probeEndOf(peer: ConnectedPeer): ProbeEnd[] {
  const echo = linkEchoAddress(peer);
  return echo ? [{ name: peer.name, ...echo }] : [];
}

async function countLeases({ layout }: Identity): Promise<number | undefined> {
  const options = { socketPath: networkNames(layout).leaseSocket, path: "/leases", signal: AbortSignal.timeout(leaseTimeoutMs) };
  const leases = await json(await new Promise<IncomingMessage>((resolve, reject) => get(options, resolve).on("error", reject)));
  return Array.isArray(leases) ? leases.length : undefined;
}
