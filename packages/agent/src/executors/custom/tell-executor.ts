import { unreachable } from "@mesolite/base";
import type { executor as api } from "@mesolite/wire";
import { log, send, type Turn } from "../../state/turn.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";

/** What an agent says to an executor, whichever way it is connected. */
export type ExecutorNews =
  | { readonly type: "LAUNCH"; readonly launch: api.Event_Launch }
  | { readonly type: "LAUNCH_GROUP"; readonly launch_group: api.Event_LaunchGroup }
  | { readonly type: "KILL"; readonly kill: api.Event_Kill }
  | { readonly type: "ACKNOWLEDGED"; readonly acknowledged: api.Event_Acknowledged }
  | { readonly type: "MESSAGE"; readonly message: api.Event_Message }
  | { readonly type: "SHUTDOWN" };

/** @returns whether there is a connection to say it on; it may still get lost on the way */
export function tellExecutor(turn: Turn, executor: ExecutorRecord, news: ExecutorNews): boolean {
  const { connection } = executor;
  if (!connection) return false;
  if (connection.kind === "stream") {
    turn.effects.push({ kind: "sendToExecutor", streamId: connection.streamId, event: news });
    return true;
  }
  tellDriver(turn, executor, connection.pid, news);
  return true;
}

/** An old driver knows the same as messages of its own. */
function tellDriver(turn: Turn, { frameworkId, executorId }: ExecutorRecord, pid: string, news: ExecutorNews): void {
  const framework_id = { value: frameworkId };
  const executor_id = { value: executorId };
  const agent_id = turn.state.info.id ?? { value: "" };
  switch (news.type) {
    case "LAUNCH": {
      const framework = turn.state.frameworks.get(frameworkId);
      if (!framework) return;
      const body = { framework_id, framework: framework.info, task: news.launch.task, pid: framework.pid ?? "" };
      return send(turn, pid, { name: "mesos.internal.RunTaskMessage", body });
    }
    case "LAUNCH_GROUP":
      return log(turn, "error", `Executor ${executorId} uses an old driver that does not support task groups`);
    case "KILL":
      return send(turn, pid, { name: "mesos.internal.KillTaskMessage", body: { framework_id, ...news.kill } });
    case "ACKNOWLEDGED":
      return send(turn, pid, {
        name: "mesos.internal.StatusUpdateAcknowledgementMessage",
        body: { agent_id, framework_id, ...news.acknowledged },
      });
    case "MESSAGE":
      return send(turn, pid, {
        name: "mesos.internal.FrameworkToExecutorMessage",
        body: { agent_id, framework_id, executor_id, data: news.message.data },
      });
    case "SHUTDOWN":
      return send(turn, pid, { name: "mesos.internal.ShutdownExecutorMessage", body: { executor_id, framework_id } });
    default:
      return unreachable(news);
  }
}
