import { goOnLater } from "../outbox/job-queue.ts";
import { erase, keys } from "../registry/registry.ts";
import { sliceOf } from "../state/flags.ts";
import type { JobOf } from "../state/job.ts";
import { persist, send, type Turn } from "../turn.ts";
import { removeAgent } from "./remove.ts";

/** How many agents one step removes: a few milliseconds' worth. Every framework is told of each. */
const sliceSize = 200;

/** Agents on machines that are down leave the cluster with their tasks; an agent that does not hear of it has to when it registers again. */
export function takeDownNext(turn: Turn, { agentIds }: JobOf<"takeDown">): void {
  const most = sliceOf(turn.state.flags, sliceSize);
  for (const id of agentIds.slice(0, most)) {
    const agent = turn.state.agents.get(id);
    if (!agent) continue;
    const message = "Operator initiated 'Machine DOWN'";
    send(turn, agent.pid, { name: "mesos.internal.ShutdownMessage", body: { message } });
    persist(turn, erase(keys.agent(id)));
    removeAgent(turn, agent, {
      state: "TASK_LOST", // To every framework, as the original says it: the agent may not have ended them yet.
      reason: "REASON_AGENT_REMOVED",
      because: "the agent's machine is down for maintenance",
    });
  }
  if (agentIds.length > most) goOnLater(turn, { kind: "takeDown", agentIds: agentIds.slice(most) });
}
