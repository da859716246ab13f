import { unreachable } from "@mesolite/base";
import type { DriverInbound } from "../../state/message.ts";
import { log, type Turn } from "../../state/turn.ts";
import { findExecutor } from "../../state/executor-table.ts";
import { onExecutorMessage, onExecutorUpdate } from "./status-updates.ts";
import { onExecutorSubscribed } from "./subscription.ts";

/** Translates the libprocess messages of a v0 executor driver to the equivalent v1 API events. */
export function onDriverMessage(turn: Turn, from: string, message: DriverInbound): void {
  const connection = { kind: "driver", pid: from } as const;
  switch (message.name) {
    case "mesos.internal.RegisterExecutorMessage":
    case "mesos.internal.ReregisterExecutorMessage": {
      const { framework_id, executor_id } = message.body;
      const { tasks = [], updates = [] } = "tasks" in message.body || "updates" in message.body ? message.body : {};
      return onExecutorSubscribed(turn, {
        kind: "executorSubscribed",
        frameworkId: framework_id.value,
        executorId: executor_id.value,
        connection,
        unacknowledgedTasks: tasks.map((task) => task.task_id.value),
        unacknowledgedUpdates: updates.map(({ status, uuid }) => ({ ...status, uuid: status.uuid ?? uuid })),
      });
    }
    case "mesos.internal.StatusUpdateMessage": {
      const { framework_id, executor_id, status, uuid } = message.body.update;
      const executor = executorAt(turn, from, framework_id.value, executor_id?.value ?? "");
      return executor && onExecutorUpdate(turn, executor, { ...status, uuid: status.uuid ?? uuid });
    }
    case "mesos.internal.ExecutorToFrameworkMessage": {
      const { framework_id, executor_id, data } = message.body;
      const executor = executorAt(turn, from, framework_id.value, executor_id.value);
      return executor && onExecutorMessage(turn, executor, data);
    }
    default:
      return unreachable(message);
  }
}

/** Returns the executor only if `from` is its registered driver. */
function executorAt(turn: Turn, from: string, frameworkId: string, executorId: string) {
  const executor = findExecutor(turn.state, frameworkId, executorId);
  if (executor?.connection?.kind === "driver" && executor.connection.pid === from) return executor;
  turn.state.counters.invalidStatusUpdates++;
  log(
    turn,
    "warn",
    `Ignoring a message from ${from}: it is not registered as executor ${executorId} of framework ${frameworkId}`,
  );
  return undefined;
}
