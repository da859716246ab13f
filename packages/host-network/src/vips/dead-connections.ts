/**
 * Ends the TCP connections to a backend that has left its virtual IP and no longer responds. Nothing else would reset them, so their
 * clients would retransmit for a quarter of an hour. Without its conntrack entry, the next packet of a connection goes to another
 * backend, which resets it.
 */
import type { Flow } from "./conntrack.ts";
import { flowName } from "./draining-connections.ts";

export interface DeadConnectionsParts {
  /** Lists the TCP flows whose backend gets no new connections. */
  readonly listStale: () => Promise<readonly Flow[]>;
  readonly isSilent: (flow: Flow) => Promise<boolean>;
  readonly remove: (flow: Flow) => Promise<void>;
}

/** A backend must be silent in two checks, so that its connections survive a short interruption. */
const checkDelayMs = 5_000;
const maxConcurrentProbes = 64;

export class DeadConnections {
  readonly #parts: DeadConnectionsParts;
  #silent: ReadonlySet<string> = new Set();
  #timer: NodeJS.Timeout | undefined;
  #isDue = false;
  #isStopped = false;

  constructor(parts: DeadConnectionsParts) {
    this.#parts = parts;
  }

  /** Call it when backends have changed. */
  schedule(): void {
    this.#isDue = true;
    if (!this.#isStopped) this.#timer ??= setTimeout(() => void this.#check(), checkDelayMs).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #check(): Promise<void> {
    const { listStale, isSilent, remove } = this.#parts;
    this.#isDue = false;
    const flows = [...(await listStale())];
    const silent = new Set<string>();
    while (flows.length > 0 && !this.#isStopped) {
      const probes = flows.splice(0, maxConcurrentProbes).map(async (flow) => ((await isSilent(flow)) ? [flow] : []));
      for (const flow of (await Promise.all(probes)).flat()) {
        if (!this.#silent.has(flowName(flow))) silent.add(flowName(flow));
        else if (!this.#isStopped) await remove(flow);
      }
    }
    this.#silent = silent;
    this.#timer = undefined;
    if (this.#isDue || silent.size > 0) this.schedule();
  }
}
