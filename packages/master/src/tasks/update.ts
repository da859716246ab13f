import { isValidUuid, sameBytes } from "@mesolite/base";
import { type internal, isTerminal, type scheduler, type TaskStatus } from "@mesolite/wire";
import { countTerminalTask } from "../accounting/task-counters.ts";
import { findTask, removeTask, replaceTask } from "../accounting/tasks.ts";
import { noteTerminated } from "../accounting/request-backoff.ts";
import { noteFinished } from "../accounting/turnover.ts";
import { shutDownFramework } from "../frameworks/agent-messages.ts";
import { isNewStatus, publishTaskUpdated } from "../outbox/operator-events.ts";
import { sendStatus } from "../outbox/scheduler-events.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { stepTask } from "../state/task-machine.ts";
import type { TaskRecord } from "../state/task.ts";
import { count, log, send, type Turn } from "../turn.ts";

/**
 * Forwards an agent's status update to the framework and then applies it to the task. The agent retries until the scheduler
 * acknowledges, so a disconnected scheduler gets the update later.
 */
export function statusUpdated(turn: Turn, { update }: internal.StatusUpdateMessage): void {
  count(turn, "messages_status_update");
  const { state } = turn;
  const agentId = update.agent_id?.value ?? update.status.agent_id?.value ?? "";
  const framework = state.frameworks.get(update.framework_id.value);
  const ignored =
    (!state.agents.has(agentId) && `agent ${agentId} is not registered`) ||
    (!framework && `framework ${update.framework_id.value} is unknown`);
  if (!framework) shutDownRemovedFramework(turn, agentId, update.framework_id.value);
  if (!framework || ignored) return ignore(turn, update, `${ignored}`);
  const task = findTask(state, framework.id, update.status.task_id.value);
  const status = withPreemption(completeStatus(update, agentId), task);
  sendStatus(turn, framework, status);
  if (!task || task.agentId !== agentId) return ignore(turn, update, "the task is unknown");
  count(turn, "valid_status_updates");
  const uuid = uuidOf(update);
  const next = stepTask(task, { kind: "statusUpdated", status, uuid, latestState: update.latest_state });
  replaceTask(turn, task, next);
  if (isNewStatus(task, next, status)) publishTaskUpdated(turn, task, status, next.state);
  if (!isTerminal(task.state) && isTerminal(next.state)) {
    countTerminalTask(turn, framework.id, next.state, status);
    noteTerminated(turn, task, next.state, status);
    if (next.state === "TASK_FINISHED") noteFinished(turn, task);
  }
  // An update without a UUID is never acknowledged, so a terminal task with such an update is removed now.
  if (isTerminal(next.state) && uuid === undefined) removeTask(turn, next, "completed");
}

/**
 * Asks the agent to shut down a framework that has been removed. When the master removes a framework, it notifies only the agents
 * that run something of that framework. An agent that has only pending status updates is not notified. Without this message, that
 * agent would retry those updates forever.
 */
function shutDownRemovedFramework(turn: Turn, agentId: string, frameworkId: string): void {
  const agent = turn.state.agents.get(agentId);
  if (agent && turn.state.completedFrameworks.has(frameworkId)) shutDownFramework(turn, agent.pid, frameworkId);
}

function ignore(turn: Turn, update: internal.StatusUpdate, because: string): void {
  count(turn, "invalid_status_updates");
  log(turn, "warn", `Not recording ${update.status.state} for task ${update.status.task_id.value}: ${because}`);
}

/**
 * Returns the status in a StatusUpdate message. The agent ID, executor ID, timestamp and UUID of the message override those in
 * the nested status. A status without a UUID must not be acknowledged.
 */
function completeStatus(update: internal.StatusUpdate, agentId: string): TaskStatus {
  const status: { -readonly [Field in keyof TaskStatus]: TaskStatus[Field] } = { ...update.status };
  status.agent_id = update.status.agent_id?.value === agentId ? update.status.agent_id : { value: agentId };
  if (update.executor_id) status.executor_id = update.executor_id;
  status.timestamp = update.timestamp;
  const uuid = uuidOf(update);
  if (uuid) status.uuid = uuid;
  else delete status.uuid;
  return status;
}

/** Adds the reason of a preemption, which an Apache Mesos agent does not know. */
function withPreemption(status: TaskStatus, task: TaskRecord | undefined): TaskStatus {
  const message = task?.kill?.policy?.preemption_message;
  if (message === undefined || status.state !== "TASK_KILLED" || status.reason === "REASON_CONTAINER_PREEMPTED") return status;
  return { ...status, reason: "REASON_CONTAINER_PREEMPTED", message };
}

function uuidOf(update: internal.StatusUpdate): Uint8Array | undefined {
  return update.uuid !== undefined && update.uuid.length > 0 ? update.uuid : undefined;
}

/**
 * Handles ACKNOWLEDGE by forwarding it to the agent, which then sends the next update. Acknowledging the terminal update
 * completes the task.
 */
export function acknowledgeUpdate(turn: Turn, framework: FrameworkRecord, acknowledge: scheduler.Call_Acknowledge): void {
  count(turn, "messages_status_update_acknowledgement");
  const { task_id, agent_id, uuid } = acknowledge;
  const agent = turn.state.agents.get(agent_id.value);
  const task = findTask(turn.state, framework.id, task_id.value);
  const ignored =
    (!agent && "the agent is not registered") ||
    (!agent?.connected && "the agent is disconnected") ||
    (task && task.agentId === agent_id.value && !task.forwardedUuid && "no status update has been sent for the task yet") ||
    // Do not forward an invalid UUID, because a Mesos agent would abort.
    (!isValidUuid(uuid) && "the UUID is not valid");
  if (!agent || ignored) {
    count(turn, "invalid_status_update_acknowledgements");
    return log(turn, "warn", `Ignoring the acknowledgement from framework ${framework.id} for task ${task_id.value}: ${ignored}`);
  }
  if (
    task?.agentId === agent.id &&
    task.forwardedState &&
    isTerminal(task.forwardedState) &&
    sameBytes(task.forwardedUuid, uuid)
  ) {
    removeTask(turn, task, "completed");
  }
  send(turn, agent.pid, {
    name: "mesos.internal.StatusUpdateAcknowledgementMessage",
    body: { agent_id, framework_id: { value: framework.id }, task_id, uuid },
  });
  count(turn, "valid_status_update_acknowledgements");
}
