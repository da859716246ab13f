import type { MasterEvent, MasterState } from "@mesolite/master";
import { Violation } from "../violation.ts";

/** Checks that no timeout marks an agent unreachable while `--adaptive_timeouts` must still wait for the agents in the registry. */
export class ExtendedTimeouts {
  readonly #terms = new WeakMap<MasterState, { awaited: readonly string[]; removals: number; progressMs: number }>();

  /** @param nowMs the time on the master's clock */
  stepped(state: MasterState, event: MasterEvent["kind"], nowMs: number): void {
    const { flags, electedAtMs, agents, recoveredAgents, recoveredAgentCount, counters } = state;
    if (flags.adaptiveTimeouts.length === 0) return;
    const before = this.#terms.get(state) ?? { awaited: [], removals: 0, progressMs: 0 };
    const elapsedMs = nowMs - electedAtMs;
    const progressMs = before.awaited.some((id) => agents.has(id)) ? elapsedMs : before.progressMs;
    const removals = counters.byName["slave_removals/reason_unhealthy"];
    this.#terms.set(state, { awaited: [...recoveredAgents.keys()], removals, progressMs });
    const waitMs = Math.min(2 * progressMs, flags.agentReregisterTimeoutMs + recoveredAgentCount * 1_000, 90_000);
    // A registration may replace the agent that had the same address, which is proof of its loss.
    const isRegistration = event === "messageReceived" || event === "authenticationEnded";
    if (removals > before.removals && !isRegistration && elapsedMs < waitMs)
      throw new Violation(
        "extended timeouts",
        `an agent was marked unreachable ${elapsedMs - progressMs} ms after another one reregistered`,
      );
  }
}
