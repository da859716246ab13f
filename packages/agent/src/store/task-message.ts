import { type Task, withoutValue, withTaskSecrets } from "@mesolite/wire";
import type { TaskRecord } from "../state/task-run.ts";

/** Converts a task to a Mesos Task message, for registrations and state responses. */
export function taskMessage(task: TaskRecord): Task {
  const info = withTaskSecrets(task.info, withoutValue);
  return {
    name: info.name,
    task_id: info.task_id,
    framework_id: { value: task.frameworkId },
    executor_id: task.executorId === undefined ? undefined : { value: task.executorId },
    agent_id: info.agent_id,
    state: task.state,
    resources: info.resources,
    statuses: task.statuses,
    status_update_state: task.forwarded?.state,
    status_update_uuid: task.forwarded?.uuid,
    labels: info.labels,
    discovery: info.discovery,
    container: info.container,
    health_check: info.health_check,
    kill_policy: info.kill_policy,
    user: info.command?.user ?? info.executor?.command?.user,
    limits: info.limits,
  };
}
