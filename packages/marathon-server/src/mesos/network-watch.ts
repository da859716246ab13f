import type { MachineNetwork } from "@mesolite/base";
import { type AgentReservations, type MarathonEvent, networkMachineAt } from "@mesolite/marathon";
import { type Reloading, watchSetting } from "@mesolite/service";

interface NetworkWatchParts {
  readonly file: Reloading<MachineNetwork | undefined>;
  /** Resolves to undefined while Marathon is not connected. */
  readonly listAgents: () => Promise<readonly Pick<AgentReservations, "ip" | "total">[] | undefined>;
  readonly feed: (event: Extract<MarathonEvent, { kind: "networkChanged" }>) => void;
}

/** Short, because a user may deploy right after adding an agent. */
const pollIntervalMs = 1_000;
/** The list of a large cluster is polled less often. */
const delayPerAgentMs = 50;

/**
 * Reports the cluster network to the core. The network of `mesolite up` has no link to other hosts, so it is not ready while one of
 * them runs an agent. Offers do not reveal such an agent, because an idle Marathon suppresses them.
 */
export class NetworkWatch {
  readonly #parts: NetworkWatchParts;
  #hasOtherHosts = false;
  #timer: NodeJS.Timeout | undefined;
  #stopWatching: (() => void) | undefined;

  constructor(parts: NetworkWatchParts) {
    this.#parts = parts;
  }

  get current(): MachineNetwork | null {
    const network = this.#parts.file.current ?? null;
    return network && network.link === undefined && this.#hasOtherHosts ? { ...network, isReady: false } : network;
  }

  start(): void {
    this.#stopWatching = watchSetting(this.#parts.file, () => this.#report());
    void this.#poll();
  }

  stop(): void {
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    clearTimeout(this.#timer);
  }

  #report(): void {
    this.#parts.feed({ kind: "networkChanged", network: this.current });
  }

  async #poll(): Promise<void> {
    const network = this.#parts.file.current;
    // A failure is not logged, because the scheduler connection already reports a master that does not respond.
    const agents = network && network.link === undefined ? await this.#parts.listAgents().catch(() => undefined) : undefined;
    if (!this.#stopWatching) return;
    if (network && agents) {
      const hasOtherHosts = agents.some(({ ip }) => ip !== undefined && !networkMachineAt(network, ip));
      const isComplete = agents.length > 0 && agents.every(({ total }) => total);
      if (hasOtherHosts !== this.#hasOtherHosts && (hasOtherHosts || isComplete)) {
        this.#hasOtherHosts = hasOtherHosts;
        this.#report();
      }
    }
    this.#timer = setTimeout(() => void this.#poll(), Math.max(pollIntervalMs, (agents?.length ?? 0) * delayPerAgentMs)).unref();
  }
}
