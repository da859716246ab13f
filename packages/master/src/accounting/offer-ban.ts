import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";

/** Why an agent is offered to nobody, whatever is free there. */
export type OfferBan = "notConnected" | "deactivated" | "draining" | "drained" | "notListed" | "manyExecutors";

/** Undefined: it may be offered. */
export function offerBan(state: MasterState, { id, info, connected, deactivated, drain }: AgentRecord): OfferBan | undefined {
  if (drain) return drain.state === "DRAINED" ? "drained" : "draining"; // Also why one that is away gets nothing when it is back.
  if (!connected) return "notConnected";
  if (deactivated) return "deactivated";
  if (state.whitelist?.has(info.hostname) === false) return "notListed";
  const most = state.flags.maxExecutorsPerAgent;
  return most !== undefined && executorsOn(state, id) >= most ? "manyExecutors" : undefined;
}

function executorsOn({ executors }: MasterState, agentId: string): number {
  let count = 0;
  for (const byId of executors.get(agentId)?.values() ?? []) count += byId.size;
  return count;
}

/** Called whenever anything of that has changed. */
export function syncOfferBan(turn: Turn, agentId: string): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) turn.allocator.setAgentActive(agentId, offerBan(turn.state, agent) === undefined);
}

/** For changes in the number of executors: mostly nobody counts them. */
export function syncExecutorCount(turn: Turn, agentId: string): void {
  if (turn.state.flags.maxExecutorsPerAgent !== undefined) syncOfferBan(turn, agentId);
}
