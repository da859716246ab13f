import type { Removal } from "../state/agent.ts";
import { count, log, setTimer, type Turn } from "../turn.ts";
import { markRecoveredUnreachable, markUnreachable } from "./unreachable.ts";

// --agent_removal_rate_limit: when very many agents seem lost, it is rather the network between them and the master. So they are declared
// unreachable one after the other, and those who are back before their turn have lost nothing.

/** Declares an agent unreachable: at once, or when its turn comes. */
export function declareUnreachable(turn: Turn, agentId: string, removal: Removal): void {
  const { removals, flags } = turn.state;
  if (removals.has(agentId)) return;
  count(turn, "slave_unreachable_scheduled");
  if (flags.agentRemovalIntervalMs === undefined) return complete(turn, agentId, removal);
  removals.set(agentId, removal);
  if (removals.size === 1) wakeForNext(turn);
}

/** An agent shows that it is alive. @param kind of removal that this speaks against; absent: any */
export function cancelRemoval(turn: Turn, agentId: string, kind?: Removal["kind"]): void {
  const { removals } = turn.state;
  const removal = removals.get(agentId);
  if (!removal || (kind !== undefined && removal.kind !== kind)) return;
  removals.delete(agentId);
  count(turn, "slave_unreachable_canceled");
  log(turn, "info", `Agent ${agentId} reconnected before it was marked unreachable`);
}

/** The next agent's turn has come. */
export function removeNext(turn: Turn): void {
  const { state, nowMs } = turn;
  const [next] = state.removals;
  if (!next) return;
  const [agentId, removal] = next;
  state.removals.delete(agentId);
  state.nextRemovalAtMs = nowMs + (state.flags.agentRemovalIntervalMs ?? 0);
  complete(turn, agentId, removal);
  if (state.removals.size > 0) wakeForNext(turn);
}

function wakeForNext(turn: Turn): void {
  setTimer(turn, Math.max(0, turn.state.nextRemovalAtMs - turn.nowMs), { kind: "removalDue" });
}

function complete(turn: Turn, agentId: string, { because }: Removal): void {
  count(turn, "slave_unreachable_completed");
  if (turn.state.agents.has(agentId)) markUnreachable(turn, agentId, because);
  else markRecoveredUnreachable(turn, agentId);
}
