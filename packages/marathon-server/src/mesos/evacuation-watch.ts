import type { MarathonState } from "@mesolite/marathon";
import type { MasterAgent } from "./get-agent.ts";

const pollIntervalMs = 1_000;

export interface EvacuationWatchParts {
  readonly evacuations: () => MarathonState["evacuations"];
  readonly getAgent: (agentId: string) => Promise<MasterAgent | undefined>;
  readonly endEvacuation: (agentId: string) => void;
  readonly warn: (message: string) => void;
}

/**
 * Ends the evacuations with `whileDeactivated` whose agents the master has reactivated or drained. The client that started such an
 * evacuation may be gone, and the scheduler API has no event for either change.
 */
export class EvacuationWatch {
  readonly #parts: EvacuationWatchParts;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  /** The last logged failure. The same failure is not logged again. */
  #problem: string | undefined;

  constructor(parts: EvacuationWatchParts) {
    this.#parts = parts;
  }

  /** Call this once the core has recovered its state. */
  start(): void {
    if (!this.#isStopped) this.#timer = setTimeout(() => void this.#poll(), pollIntervalMs).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #poll(): Promise<void> {
    const { evacuations, getAgent, endEvacuation, warn } = this.#parts;
    try {
      for (const [agentId, evacuation] of [...evacuations()]) {
        const agent = evacuation.whileDeactivated && (await getAgent(agentId));
        if (this.#isStopped) return;
        // If a client has replaced the evacuation meanwhile, the response may be older than that client's deactivation.
        if (!agent || evacuations().get(agentId) !== evacuation) continue;
        if (agent.deactivated === false || agent.drain_info !== undefined) endEvacuation(agentId);
      }
      this.#problem = undefined;
    } catch (error) {
      const problem = `Cannot check whether the evacuated agents are still deactivated: ${(error as Error).message}`;
      if (problem !== this.#problem && !this.#isStopped) warn(problem);
      this.#problem = problem;
    }
    this.start();
  }
}
