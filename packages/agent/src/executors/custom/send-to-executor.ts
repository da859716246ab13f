import { unreachable } from "@mesolite/base";
import type { executor as api } from "@mesolite/wire";
import { log, send, type Turn } from "../../state/turn.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";

/** An event from the agent to an executor, independent of the connection type. */
export type ExecutorEvent =
  | { readonly type: "LAUNCH"; readonly launch: api.Event_Launch }
  | { readonly type: "LAUNCH_GROUP"; readonly launch_group: api.Event_LaunchGroup }
  | { readonly type: "KILL"; readonly kill: api.Event_Kill }
  | { readonly type: "ACKNOWLEDGED"; readonly acknowledged: api.Event_Acknowledged }
  | { readonly type: "MESSAGE"; readonly message: api.Event_Message }
  | { readonly type: "SHUTDOWN" };

/** @returns whether the executor is connected. The event can still be lost in transit */
export function sendToExecutor(turn: Turn, executor: ExecutorRecord, event: ExecutorEvent): boolean {
  const { connection } = executor;
  if (!connection) return false;
  if (connection.kind === "stream") {
    turn.effects.push({ kind: "sendToExecutor", streamId: connection.streamId, event });
    return true;
  }
  sendToDriver(turn, executor, connection.pid, event);
  return true;
}

/** Sends an event to a v0 driver as the equivalent libprocess message. */
function sendToDriver(turn: Turn, { frameworkId, executorId }: ExecutorRecord, pid: string, event: ExecutorEvent): void {
  const framework_id = { value: frameworkId };
  const executor_id = { value: executorId };
  const agent_id = turn.state.info.id ?? { value: "" };
  switch (event.type) {
    case "LAUNCH": {
      const framework = turn.state.frameworks.get(frameworkId);
      if (!framework) return;
      const body = { framework_id, framework: framework.info, task: event.launch.task, pid: framework.pid ?? "" };
      return send(turn, pid, { name: "mesos.internal.RunTaskMessage", body });
    }
    case "LAUNCH_GROUP":
      return log(turn, "error", `Executor ${executorId} uses an old driver that does not support task groups`);
    case "KILL":
      return send(turn, pid, { name: "mesos.internal.KillTaskMessage", body: { framework_id, ...event.kill } });
    case "ACKNOWLEDGED":
      return send(turn, pid, {
        name: "mesos.internal.StatusUpdateAcknowledgementMessage",
        body: { agent_id, framework_id, ...event.acknowledged },
      });
    case "MESSAGE":
      return send(turn, pid, {
        name: "mesos.internal.FrameworkToExecutorMessage",
        body: { agent_id, framework_id, executor_id, data: event.message.data },
      });
    case "SHUTDOWN":
      return send(turn, pid, { name: "mesos.internal.ShutdownExecutorMessage", body: { executor_id, framework_id } });
    default:
      return unreachable(event);
  }
}
