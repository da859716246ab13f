import { isTerminal } from "@mesolite/wire";
import { countTaskEnd } from "../accounting/task-counters.ts";
import { resumeWhenRecovered } from "../offers/allocator-recovery.ts";
import { publishTaskUpdated } from "../outbox/operator-events.ts";
import { tellStatus } from "../outbox/scheduler-events.ts";
import { erase, keys, putGone } from "../registry/registry.ts";
import type { AgentLoss } from "../state/agent.ts";
import { stepTask } from "../state/task-machine.ts";
import { statusOf } from "../state/task-status.ts";
import { clearTimer, persist, send, type Turn } from "../turn.ts";
import { removeAgent, tellAgentLost } from "./remove.ts";

const loss: AgentLoss = {
  state: "TASK_GONE_BY_OPERATOR",
  reason: "REASON_AGENT_REMOVED_BY_OPERATOR",
  because: "an operator marked the agent as gone",
};

/** An operator vouches that an agent and its tasks are gone for good. Should it come back, it is told to shut down. */
export function markGone(turn: Turn, id: string): void {
  const { agents, recoveredAgents, unreachableAgents, goneAgents, removals } = turn.state;
  const gone = { id, goneSinceMs: turn.nowMs };
  persist(turn, erase(keys.agent(id)), erase(keys.unreachable(id)), putGone(gone));
  goneAgents.set(id, gone);
  const agent = agents.get(id);
  if (agent) {
    send(turn, agent.pid, { name: "mesos.internal.ShutdownMessage", body: { message: "Agent has been marked gone" } });
    return removeAgent(turn, agent, loss);
  }
  if (unreachableAgents.delete(id)) return endUnreachable(turn, id);
  // Of the tasks of one that never came back to this master nothing is known.
  if (!recoveredAgents.delete(id)) return;
  removals.delete(id);
  resumeWhenRecovered(turn);
  if (recoveredAgents.size === 0) clearTimer(turn, { kind: "recoveredAgentsTimedOut" });
  tellAgentLost(turn, id);
}

/** Its frameworks have heard that the tasks are out of reach; now they hear that nobody need wait for them. */
function endUnreachable(turn: Turn, agentId: string): void {
  for (const { unreachable, completed } of turn.state.tasks.values()) {
    for (const task of [...unreachable.values()]) {
      if (task.agentId !== agentId) continue;
      unreachable.delete(task.id);
      if (isTerminal(task.state)) {
        completed.push(task); // Lost already, to a framework that is not partition-aware.
        continue;
      }
      const status = statusOf(turn, task, loss.state, loss.reason, `Agent ${agentId} removed: ${loss.because}`);
      const ended = stepTask(task, { kind: "statusUpdated", status });
      completed.push(ended);
      publishTaskUpdated(turn, task, status, ended.state);
      countTaskEnd(turn, task.frameworkId, status.state, status);
      const framework = turn.state.frameworks.get(task.frameworkId);
      if (framework) tellStatus(turn, framework, status);
    }
  }
}
