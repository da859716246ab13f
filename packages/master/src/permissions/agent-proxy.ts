import { userOf, type Viewer } from "@mesolite/http-api";
import type { MasterState } from "../state/master-state.ts";
import type { TaskRecord } from "../state/task.ts";
import { userOfTask } from "./visibility.ts";

// What the web pages ask of agents by way of the master. An agent obeys its own rules, but it may have none, where nobody reaches it but the master.

interface Asking {
  readonly state: MasterState;
  readonly viewer: Viewer;
}

/** Which right somebody lacks for a terminal in a task's container; undefined also when there is no such task. */
export function terminalRefusal({ state, viewer }: Asking, frameworkId: string, taskId: string): string | undefined {
  const task = state.tasks.get(frameworkId)?.active.get(taskId);
  const framework = state.frameworks.get(frameworkId);
  if (viewer.seesAll || !task || !framework) return undefined;
  const user = userOfTask(task, framework.info);
  return (
    viewer.refusal("launch_nested_container_sessions_under_parent_with_user", user) ??
    viewer.refusal("launch_nested_container_sessions_as_user", user)
  );
}

/** Which right somebody lacks to see what an agent's containers use, all of them together. */
export function statisticsRefusal({ viewer }: Pick<Asking, "viewer">): string | undefined {
  return viewer.refusal("get_endpoints", "/monitor/statistics") ?? viewer.refusalOfAll("view_containers");
}

/** Which right somebody lacks to see what is at a path of an agent's `/files` endpoints. */
export function agentFilesRefusal({ state, viewer }: Asking, agentId: string, path: string): string | undefined {
  if (viewer.mayAlways("access_sandboxes") && viewer.mayAlways("access_mesos_logs")) return undefined;
  const segments = path.split("/").filter((segment) => segment !== "" && segment !== ".");
  if (segments[0] === "slave" && segments[1] === "log") return viewer.refusal("access_mesos_logs");
  // Below the agent's own folder, or without it.
  const at = segments.findIndex((_, i) => segments[i] === "frameworks" && segments[i + 2] === "executors");
  const [, frameworkId = "", , executorId = "", , , ...rest] = segments.slice(at);
  const users = at < 0 ? [] : usersOfSandbox(state, { agentId, frameworkId, executorId }, rest);
  if (users.length === 0) return viewer.refusalOfAll("access_sandboxes");
  return users.map((user) => viewer.refusal("access_sandboxes", user)).find((refusal) => refusal !== undefined);
}

/**
 * The users whose files are at a place in an executor's sandbox. The sandbox of a task group holds the files of all its tasks.
 * @param rest the path below the sandbox
 * @returns no user if this master does not know them, any more or yet
 */
function usersOfSandbox(
  state: MasterState,
  { agentId, frameworkId, executorId }: Pick<TaskRecord, "agentId" | "frameworkId" | "executorId">,
  [directory, id]: readonly string[],
): readonly string[] {
  const framework = state.frameworks.get(frameworkId) ?? state.completedFrameworks.get(frameworkId)?.framework;
  if (!framework) return [];
  const executor = state.executors.get(agentId)?.get(frameworkId)?.get(executorId);
  if (executor && executor.info.type !== "DEFAULT") return [userOf(executor.info.command?.user, framework.info.user)];
  const { active, unreachable, completed } = state.tasks.get(frameworkId) ?? {};
  const tasks: TaskRecord[] = [];
  for (const known of [active?.values(), unreachable?.values(), completed])
    for (const task of known ?? [])
      // A command's executor has its task's id.
      if (task.agentId === agentId && (task.executorId || task.id) === executorId) tasks.push(task);
  const own = tasks.filter((task) =>
    directory === "tasks" ? task.id === id : directory === "containers" && id !== undefined && containerOf(task) === id,
  );
  return (own.length > 0 ? own : tasks).map((task) => userOfTask(task, framework.info));
}

function containerOf({ statuses }: TaskRecord): string | undefined {
  return statuses.findLast((status) => status.container_status)?.container_status?.container_id?.value;
}
