import { type TaskScope, userOf, type Viewer } from "@mesolite/http-api";
import type { MasterState } from "../state/master-state.ts";
import type { TaskRecord } from "../state/task.ts";
import { scopeOf, userOfTask } from "./visibility.ts";

// Authorizes web UI requests that the master proxies to agents. Agents enforce their own ACLs, but that is not enough: an agent
// may have no ACLs configured if it is reachable only through the master.

interface ProxyContext {
  readonly state: MasterState;
  readonly viewer: Viewer;
}

/** Returns an error if the caller may not open a terminal in a task's container. Returns undefined for an unknown task. */
export function terminalRefusal({ state, viewer }: ProxyContext, frameworkId: string, taskId: string): string | undefined {
  const task = state.tasks.get(frameworkId)?.active.get(taskId);
  const framework = state.frameworks.get(frameworkId);
  if (viewer.seesAll || !task || !framework) return undefined;
  const user = userOfTask(task, framework.info);
  const scope = scopeOf(task, framework.info);
  return (
    viewer.refusal("launch_nested_container_sessions_under_parent_with_user", user, scope) ??
    viewer.refusal("launch_nested_container_sessions_as_user", user, scope)
  );
}

/** Returns an error if the caller may not view the resource usage of all containers on an agent. */
export function statisticsRefusal({ viewer }: Pick<ProxyContext, "viewer">): string | undefined {
  return viewer.refusal("get_endpoints", "/monitor/statistics") ?? viewer.refusalOfAll("view_containers");
}

/** Returns an error if the caller may not access a path of an agent's `/files` endpoints. */
export function agentFilesRefusal({ state, viewer }: ProxyContext, agentId: string, path: string): string | undefined {
  if (viewer.mayAlways("access_sandboxes") && viewer.mayAlways("access_mesos_logs")) return undefined;
  const segments = path.split("/").filter((segment) => segment !== "" && segment !== ".");
  if (segments[0] === "slave" && segments[1] === "log") return viewer.refusal("access_mesos_logs");
  // The path may or may not be prefixed with the agent's work directory.
  const at = segments.findIndex((_, i) => segments[i] === "frameworks" && segments[i + 2] === "executors");
  const [, frameworkId = "", , executorId = "", , , ...rest] = segments.slice(at);
  const owners = at < 0 ? [] : ownersOfSandbox(state, { agentId, frameworkId, executorId }, rest);
  if (owners.length === 0) return viewer.refusalOfAll("access_sandboxes");
  return owners
    .map(({ user, scope }) => viewer.refusal("access_sandboxes", user, scope))
    .find((refusal) => refusal !== undefined);
}

/**
 * Returns the users who own the files at a path in an executor's sandbox. A task group's sandbox holds the files of all its
 * tasks.
 * @param rest the path within the sandbox
 * @returns an empty list if this master does not know the users
 */
function ownersOfSandbox(
  state: MasterState,
  { agentId, frameworkId, executorId }: Pick<TaskRecord, "agentId" | "frameworkId" | "executorId">,
  [directory, id]: readonly string[],
): readonly { readonly user: string; readonly scope: TaskScope }[] {
  const framework = state.frameworks.get(frameworkId) ?? state.completedFrameworks.get(frameworkId)?.framework;
  if (!framework) return [];
  const executor = state.executors.get(agentId)?.get(frameworkId)?.get(executorId);
  if (executor && executor.info.type !== "DEFAULT")
    return [{ user: userOf(executor.info.command?.user, framework.info.user), scope: scopeOf(executor, framework.info) }];
  const { active, unreachable, completed } = state.tasks.get(frameworkId) ?? {};
  const tasks: TaskRecord[] = [];
  for (const known of [active?.values(), unreachable?.values(), completed])
    for (const task of known ?? [])
      // A command executor has the same ID as its task.
      if (task.agentId === agentId && (task.executorId || task.id) === executorId) tasks.push(task);
  const own = tasks.filter((task) =>
    directory === "tasks" ? task.id === id : directory === "containers" && id !== undefined && containerOf(task) === id,
  );
  return (own.length > 0 ? own : tasks).map((task) => ({
    user: userOfTask(task, framework.info),
    scope: scopeOf(task, framework.info),
  }));
}

function containerOf({ statuses }: TaskRecord): string | undefined {
  return statuses.findLast((status) => status.container_status)?.container_status?.container_id?.value;
}
