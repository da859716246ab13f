import { type internal, isTerminal, type OperationState } from "@mesolite/wire";
import { executorsOnAgent, removeExecutor } from "../accounting/executors.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { countTerminalOperation, operationsOn, removeOperation } from "../accounting/operations.ts";
import { countTerminalTask } from "../accounting/task-counters.ts";
import { removeTask, tasksOnAgent } from "../accounting/tasks.ts";
import { forgetAuthentication } from "../authentication/exchanges.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { clearAgentInverseOffers } from "../offers/inverse-offers.ts";
import { publishAgentRemoved, publishTaskUpdated } from "../outbox/operator-events.ts";
import { sendEvent, sendStatus } from "../outbox/scheduler-events.ts";
import { erase, keys } from "../registry/registry.ts";
import type { AgentLoss, AgentRecord } from "../state/agent.ts";
import { stepTask } from "../state/task-machine.ts";
import { stateFor, statusOf, timeInfo } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { clearTimer, count, log, persist, type Turn } from "../turn.ts";
import { forgetObserver } from "./stored-data.ts";

/**
 * Removes an agent from the cluster: rescinds its offers, marks its tasks unreachable or gone, and notifies frameworks. The
 * caller must update the registry.
 */
export function removeAgent(turn: Turn, agent: AgentRecord, loss: AgentLoss): void {
  const { state } = turn;
  log(turn, "warn", `Agent ${agent.id} at ${agent.pid} (${agent.info.hostname}) removed: ${loss.because}`);
  count(turn, "slave_removals");
  // Remove the agent first, so that the allocator drops all of its allocations together. Releasing thousands of tasks one by one
  // takes about 100 ms.
  state.agents.delete(agent.id);
  turn.allocator.removeAgent(agent.id);
  for (const offer of offersOnAgent(turn, agent.id)) rescindOffer(turn, offer);
  clearAgentInverseOffers(turn, agent.id);
  const message = `Agent ${agent.info.hostname} ${loss.state === "TASK_UNREACHABLE" ? "is unreachable" : "removed"}: ${loss.because}`;
  for (const task of tasksOnAgent(state, agent.id)) loseTask(turn, task, loss, message);
  for (const executor of executorsOnAgent(state, agent.id)) removeExecutor(turn, executor);
  loseOperations(turn, agent.id, loss.state);
  forgetObserver(state, agent.id);
  state.removals.delete(agent.id);
  const atPid = state.agentsByPid.get(agent.pid) ?? agent.id;
  if (atPid === agent.id) state.agentsByPid.delete(agent.pid);
  clearTimer(turn, { kind: "agentReregisterTimedOut", agentId: agent.id });
  clearTimer(turn, { kind: "pingDue", agentId: agent.id, observer: 0 });
  // Unlink only if the address still belongs to this agent. Another agent may have taken it over.
  if (atPid === agent.id) {
    forgetAuthentication(turn, agent.pid);
    turn.effects.push({ kind: "unlink", to: agent.pid });
  }
  notifyAgentLost(turn, agent.id);
}

/** Notifies operator subscribers and all frameworks that an agent has left the cluster. */
export function notifyAgentLost(turn: Turn, agentId: string): void {
  publishAgentRemoved(turn, agentId);
  for (const framework of turn.state.frameworks.values()) {
    sendEvent(turn, framework, { type: "FAILURE", failure: { agent_id: { value: agentId } } });
  }
}

function loseTask(turn: Turn, task: TaskRecord, loss: AgentLoss, message: string): void {
  // The task is already terminal. Only the acknowledgement was outstanding, and the agent can no longer receive it.
  if (isTerminal(task.state)) return removeTask(turn, task, "completed");
  const framework = turn.state.frameworks.get(task.frameworkId);
  const taskState = framework ? stateFor(framework, loss.state) : loss.state;
  // As in Mesos, TASK_LOST always carries REASON_AGENT_REMOVED, regardless of what caused the removal.
  const reason = taskState === "TASK_LOST" ? "REASON_AGENT_REMOVED" : loss.reason;
  const base = statusOf(turn, task, taskState, reason, message);
  const isUnreachable = loss.state === "TASK_UNREACHABLE";
  const status = isUnreachable ? { ...base, unreachable_time: timeInfo(turn.nowMs) } : base;
  const lost = isUnreachable
    ? stepTask(task, { kind: "agentUnreachable", status, atMs: turn.nowMs })
    : stepTask(task, { kind: "statusUpdated", status });
  removeTask(turn, task, isUnreachable ? "unreachable" : "completed", lost);
  publishTaskUpdated(turn, task, status, lost.state);
  if (isTerminal(lost.state)) countTerminalTask(turn, task.frameworkId, lost.state, status);
  if (framework) sendStatus(turn, framework, status);
}

/** Handles an agent that leaves permanently. Its tasks are reported gone. */
export function unregisterAgent(turn: Turn, from: string, message: internal.UnregisterSlaveMessage): void {
  count(turn, "messages_unregister_slave");
  const id = message.agent_id.value;
  const agent = turn.state.agents.get(id);
  if (!agent) return;
  if (agent.pid !== from)
    return log(turn, "warn", `Ignoring a request from ${from} to unregister agent ${id}, which is registered at ${agent.pid}`);
  persist(turn, erase(keys.agent(id)));
  count(turn, "slave_removals/reason_unregistered");
  removeAgent(turn, agent, { state: "TASK_GONE", reason: "REASON_AGENT_REMOVED", because: "the agent unregistered" });
}

/**
 * The state and message that an agent's operations get when the agent is lost, by the state that its tasks get. If the agent comes
 * back, it reports its operations again.
 */
const states: Readonly<Record<AgentLoss["state"], readonly [OperationState, message: string]>> = {
  TASK_UNREACHABLE: ["OPERATION_UNREACHABLE", "Agent was marked unreachable"],
  TASK_GONE_BY_OPERATOR: ["OPERATION_GONE_BY_OPERATOR", "Agent has been marked gone"],
  TASK_GONE: ["OPERATION_UNKNOWN", "Agent has left the cluster"],
  TASK_LOST: ["OPERATION_UNKNOWN", "Agent has left the cluster"],
};

/** Drops the operations of a removed agent and sends their frameworks a single status update for each. */
export function loseOperations(turn: Turn, agentId: string, loss: AgentLoss["state"]): void {
  const [state, message] = states[loss];
  const agent_id = { value: agentId };
  for (const operation of [...operationsOn(turn.state, agentId).values()]) {
    const { info, framework_id } = operation;
    countTerminalOperation(turn, operation, state);
    removeOperation(turn.state, operation);
    const framework = turn.state.frameworks.get(framework_id?.value ?? "");
    if (!framework || !info.id) continue;
    const status = { operation_id: info.id, state, message, agent_id };
    sendEvent(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
  }
}
