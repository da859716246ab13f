import { enqueueJob } from "../outbox/job-queue.ts";
import { erase, keys } from "../registry/registry.ts";
import { sliceOf } from "../state/flags.ts";
import type { JobOf } from "../state/job.ts";
import { persist, send, type Turn } from "../turn.ts";
import { removeAgent } from "./remove.ts";

/**
 * The number of agents that are removed in one slice. A slice takes a few milliseconds, because every framework is notified about
 * each agent.
 */
const sliceSize = 200;

/**
 * Removes the next slice of agents on machines that are down, together with their tasks. An agent that misses the shutdown
 * message is shut down when it tries to reregister.
 */
export function takeDownNext(turn: Turn, { agentIds }: JobOf<"takeDown">): void {
  const maxAgents = sliceOf(turn.state.flags, sliceSize);
  for (const id of agentIds.slice(0, maxAgents)) {
    const agent = turn.state.agents.get(id);
    if (!agent) continue;
    const message = "Operator initiated 'Machine DOWN'";
    send(turn, agent.pid, { name: "mesos.internal.ShutdownMessage", body: { message } });
    persist(turn, erase(keys.agent(id)));
    removeAgent(turn, agent, {
      state: "TASK_LOST", // As in Mesos, partition-aware frameworks get TASK_LOST too, because the tasks may still be running.
      reason: "REASON_AGENT_REMOVED",
      because: "the agent's machine is down for maintenance",
    });
  }
  if (agentIds.length > maxAgents) enqueueJob(turn, { kind: "takeDown", agentIds: agentIds.slice(maxAgents) });
}
