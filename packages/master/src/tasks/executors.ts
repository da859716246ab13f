import type { internal, scheduler } from "@mesolite/wire";
import { isStaleMessage, noteVersion } from "../accounting/agents.ts";
import { findExecutor, removeExecutor } from "../accounting/executors.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { isConnected, type FrameworkRecord } from "../state/framework.ts";
import { count, log, send, type Turn } from "../turn.ts";

// Free-form messages between schedulers and executors. Delivery is best effort in both directions.

/** Handles a scheduler's MESSAGE call. */
export function messageToExecutor(turn: Turn, framework: FrameworkRecord, message: scheduler.Call_Message): void {
  count(turn, "messages_framework_to_executor");
  const agent = turn.state.agents.get(message.agent_id.value);
  if (!agent?.connected) {
    count(turn, "invalid_framework_to_executor_messages");
    return log(
      turn,
      "warn",
      `Dropping a message from framework ${framework.id} to agent ${message.agent_id.value}: the agent is not connected`,
    );
  }
  count(turn, "valid_framework_to_executor_messages");
  const { agent_id, executor_id, data } = message;
  send(turn, agent.pid, {
    name: "mesos.internal.FrameworkToExecutorMessage",
    body: { agent_id, framework_id: { value: framework.id }, executor_id, data },
  });
}

export function messageFromExecutor(turn: Turn, message: internal.ExecutorToFrameworkMessage): void {
  count(turn, "messages_executor_to_framework");
  const { agent_id, framework_id, executor_id, data } = message;
  const framework = turn.state.frameworks.get(framework_id.value);
  if (!turn.state.agents.has(agent_id.value) || !framework || !isConnected(framework)) {
    count(turn, "invalid_executor_to_framework_messages");
    return log(
      turn,
      "warn",
      `Dropping a message from executor ${executor_id.value} to framework ${framework_id.value}: the framework is not connected`,
    );
  }
  count(turn, "valid_executor_to_framework_messages");
  sendEvent(turn, framework, { type: "MESSAGE", message: { agent_id, executor_id, data } });
}

/** Handles a scheduler's SHUTDOWN call, which stops an executor and all its tasks. */
export function shutDownExecutor(turn: Turn, framework: FrameworkRecord, call: scheduler.Call_Shutdown): void {
  const agent = turn.state.agents.get(call.agent_id.value);
  const executor = turn.state.executors.get(call.agent_id.value)?.get(framework.id)?.get(call.executor_id.value);
  if (!agent?.connected || !executor) {
    return log(
      turn,
      "warn",
      `Ignoring SHUTDOWN of executor ${call.executor_id.value} from framework ${framework.id}: the executor is not known to be running`,
    );
  }
  send(turn, agent.pid, {
    name: "mesos.internal.ShutdownExecutorMessage",
    body: { executor_id: call.executor_id, framework_id: { value: framework.id } },
  });
}

/** Handles an executor's exit. Its tasks get their own terminal status updates. */
export function executorExited(turn: Turn, message: internal.ExitedExecutorMessage): void {
  count(turn, "messages_exited_executor");
  const { agent_id, framework_id, executor_id, status, resource_version_uuid } = message;
  if (isStaleMessage(turn.state, agent_id.value, resource_version_uuid)) return;
  noteVersion(turn, agent_id.value, resource_version_uuid);
  const executor = findExecutor(turn.state, agent_id.value, framework_id.value, executor_id.value);
  if (!executor)
    return log(turn, "warn", `Ignoring the exit of unknown executor ${executor_id.value} of framework ${framework_id.value}`);
  removeExecutor(turn, executor);
  const framework = turn.state.frameworks.get(framework_id.value);
  if (framework) sendEvent(turn, framework, { type: "FAILURE", failure: { agent_id, executor_id, status } });
}
