/** Finds out from the connection tracking table whether endpoints that get no new connections still have open ones. */
import type { Result } from "@mesolite/base";
import type { Flow } from "./conntrack.ts";

export function flowName({ protocol, address, port, target }: Flow): string {
  return `${protocol} ${address}:${port} ${target}`;
}

/** Returns the flow that stands for all ports between the same VIP and backend. */
export function onAllPorts(flow: Flow): Flow {
  return { ...flow, port: 0, target: flow.target.replace(/\d+$/, "0") };
}

/** The minimum pause between scans. After a slow scan the pause is longer, so that scanning takes at most a fifth of the time. */
const minPauseMs = 50;

export class DrainingConnections {
  readonly #scanFlows: (onFlow: (flow: Flow) => void) => Promise<Result<void>>;
  readonly #onError: (message: string) => void;
  /** The flows of each endpoint that has weight 0, by the VIP's address. */
  readonly #byEndpoint = new Map<string, Map<string, readonly string[]>>();
  readonly #byAddress = new Map<string, Set<string>>();
  /** The endpoints that had no connection in a scan which started after they stopped getting new ones. */
  readonly #idle = new WeakSet<object>();
  #nextScanMs = 0;

  constructor(scanFlows: (onFlow: (flow: Flow) => void) => Promise<Result<void>>, onError: (message: string) => void) {
    this.#scanFlows = scanFlows;
    this.#onError = onError;
  }

  /** Replaces the draining endpoints of a VIP, or those among `endpointIds`. Call it after the kernel has applied the change. */
  set(address: string, endpoints: ReadonlyMap<string, readonly Flow[]>, endpointIds?: readonly string[]): void {
    const ids = this.#byAddress.get(address) ?? new Set<string>();
    for (const id of endpointIds ?? ids) {
      if (endpoints.has(id) || !ids.delete(id)) continue;
      this.#byEndpoint.get(id)?.delete(address);
      if (this.#byEndpoint.get(id)?.size === 0) this.#byEndpoint.delete(id);
    }
    for (const [id, flows] of endpoints) {
      ids.add(id);
      const [known, names] = [this.#byEndpoint.get(id), flows.map(flowName)];
      // A new map replaces the old one, so that the result of an earlier scan does not count for the new flows.
      if (known?.get(address)?.join() !== names.join()) this.#byEndpoint.set(id, new Map(known).set(address, names));
    }
    if (ids.size === 0) this.#byAddress.delete(address);
    else this.#byAddress.set(address, ids);
  }

  isBusy(endpointId: string): boolean {
    const flows = this.#byEndpoint.get(endpointId);
    if (!flows || this.#idle.has(flows)) return false;
    if (performance.now() >= this.#nextScanMs) void this.#scan();
    return true;
  }

  async #scan(): Promise<void> {
    this.#nextScanMs = Infinity;
    const startedMs = performance.now();
    const endpoints = [...this.#byEndpoint.values()];
    const open = new Set<string>();
    const scanned = await this.#scanFlows((flow) => {
      if (this.#byAddress.has(flow.address)) open.add(flowName(flow)).add(flowName(onAllPorts(flow)));
    });
    if (!scanned.ok) this.#onError(scanned.error);
    for (const flows of endpoints) if (![...flows.values()].flat().some((name) => open.has(name))) this.#idle.add(flows);
    this.#nextScanMs = performance.now() + Math.max(minPauseMs, 4 * (performance.now() - startedMs));
  }
}
