import { goOnLater } from "../outbox/job-queue.ts";
import { sliceOf } from "../state/flags.ts";
import { log, type Turn } from "../turn.ts";
import { declareUnreachable } from "./removal-rate.ts";
import { markRecoveredUnreachable } from "./unreachable.ts";

/** How many agents one step declares unreachable: a few milliseconds' worth. Every framework is told of each. */
const sliceSize = 200;

/**
 * Agents of the registry that have not come back --agent_reregister_timeout after the election are unreachable. When they are more
 * than --recovery_agent_removal_limit allows, something else is wrong (a network cut around the master, say) and the master ends.
 */
export function recoveredAgentsTimedOut(turn: Turn): void {
  const { state } = turn;
  const missing = state.recoveredAgents.size;
  if (missing === 0) return;
  const limit = state.flags.recoveryAgentRemovalLimit;
  if (missing > limit * state.recoveredAgentCount) {
    const message =
      `${missing} of ${state.recoveredAgentCount} agents in the registry did not reregister in time, more than ` +
      `--recovery_agent_removal_limit=${limit * 100}% allows; check that agents can reach this master, or raise the limit`;
    turn.effects.push({ kind: "exit", message });
    return;
  }
  const isAtOnce = state.flags.agentRemovalIntervalMs === undefined;
  const next = isAtOnce ? "now" : "one at a time (--agent_removal_rate_limit)";
  log(turn, "warn", `${missing} agents in the registry did not reregister in time; marking them unreachable ${next}`);
  if (isAtOnce) return markNextUnreachable(turn);
  const because = "the agent did not reregister in time after a master failover";
  for (const id of state.recoveredAgents.keys()) declareUnreachable(turn, id, { kind: "away", because });
}

/** The next agents that have still not come back. */
export function markNextUnreachable(turn: Turn): void {
  const { recoveredAgents } = turn.state;
  let left = sliceOf(turn.state.flags, sliceSize);
  for (const id of recoveredAgents.keys()) {
    if (left-- === 0) return goOnLater(turn, { kind: "markUnreachable" });
    markRecoveredUnreachable(turn, id);
  }
}
