import type { AgentSummary as Agent } from "@mesolite/client";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";
import { type ListedAgent, operate } from "./agents.ts";
import { acrossFailover } from "./failover.ts";

/** Long enough for a healthy agent to reregister after a master failover, so that it is drained gracefully. */
const responseTimeoutMs = 15_000;

export const missingNotice: string = `  the agent is missing; it will be marked as gone unless it responds within ${responseTimeoutMs / 1_000} s\n`;

/** @param listed the agent as the master lists it, or undefined if it is unreachable */
export function isMissing(listed: ListedAgent | undefined): boolean {
  return !listed || listed.isRecovered === true || listed.missing_since !== undefined;
}

/** Marks an agent that cannot confirm that its tasks have stopped as gone, in a drain that Marathon does not finish. */
export class LostAgent {
  readonly #agent: Agent;
  readonly #master: string;
  #missingSinceMs: number | undefined;
  #isGone = false;

  constructor(agent: Agent, master: string) {
    this.#agent = agent;
    this.#master = master;
  }

  get isGone(): boolean {
    return this.#isGone;
  }

  /**
   * Marks the agent as gone once it has been missing or unreachable for the timeout.
   * @param listed the agent as the master lists it now, or undefined if it is unreachable
   * @returns whether the agent is gone
   * @throws CommandError if the master rejects the call
   */
  async markGoneIfLost(listed: ListedAgent | undefined): Promise<boolean> {
    const { id, hostname } = this.#agent;
    if (!isMissing(listed)) {
      this.#missingSinceMs = undefined;
      return false;
    }
    if (this.#missingSinceMs === undefined) await print(missingNotice);
    this.#missingSinceMs ??= Date.now();
    if (Date.now() - this.#missingSinceMs < responseTimeoutMs) return false;
    const call = { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value: id } } } as const;
    const problem = await acrossFailover("the master", () => operate(this.#master, call));
    if (problem !== undefined) throw new CommandError(`Cannot mark ${hostname} as gone: ${problem}`);
    this.#isGone = true;
    return true;
  }
}
