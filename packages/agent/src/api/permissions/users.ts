import { type TaskScope, userOf } from "@mesolite/http-api";
import type { ExecutorInfo, FrameworkInfo } from "@mesolite/wire";
import type { AgentState } from "../../state/agent-state.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { findExecutor, groupTasks } from "../../state/executor-table.ts";
import type { TaskRecord, TaskRun } from "../../state/task-run.ts";
import type { ApiContext } from "../context.ts";
import { ownerScope } from "../../state/owner-scope.ts";

// These functions determine the user that ACLs are checked against. It is the user that the task or executor runs as, according to
// its framework.

type Frameworks = Pick<AgentState, "frameworks" | "completedFrameworks">;

export function userOfTask(state: Frameworks, { info, frameworkId }: TaskRecord, executor?: ExecutorInfo): string {
  const { command, executor: own } = info;
  return userOf(command?.user, own?.command?.user, executor?.command?.user, userOfFramework(state, frameworkId));
}

/** Returns the user of an executor. A command task is its own executor. */
export function userOfExecutor(state: AgentState, owner: TaskRun | ExecutorRecord): string {
  if (!("task" in owner)) return userOf(owner.info.command?.user, userOfFramework(state, owner.frameworkId));
  return userOfTask(state, owner.task, findExecutor(state, owner.frameworkId, owner.executorId)?.info);
}

/**
 * Returns the users whose files can be found at a path in a sandbox. There may be several, because the sandbox of a task group
 * holds the files of all its tasks.
 * @param nested the nested container whose sandbox contains the path
 * @returns an empty list if the users are unknown
 */
export function usersOfSandbox(
  { state, called }: Pick<ApiContext, "state" | "called">,
  owner: TaskRun | ExecutorRecord,
  nested: string | undefined,
): readonly string[] {
  const tasks = owner.kind === "default" ? groupTasks(state, owner) : undefined;
  const own = tasks?.filter(({ containerId }) => nested !== undefined && containerId === nested);
  const users = (own?.length ? own : tasks)?.map(({ task }) => userOfTask(state, task)) ?? [userOfExecutor(state, owner)];
  const nestedUser = nested === undefined ? undefined : called?.placeOf(nested)?.user;
  return nestedUser && users.length > 0 ? [...users, nestedUser] : users;
}

/**
 * Returns the user that ACLs are checked against for a container. A task group's parent container is a special case, because it
 * gives access to all tasks in the group. If any of those tasks runs as a different user than the executor, the parent container
 * is treated as belonging to the agent's user.
 */
function userOfOwner(state: AgentState, owner: TaskRun | ExecutorRecord): string {
  const user = userOfExecutor(state, owner);
  if (owner.kind !== "default") return user;
  const runsAsAgent = state.config.switchUser && owner.spec?.containerizer === "mesos" && owner.spec.user === undefined;
  return runsAsAgent || groupTasks(state, owner).some(({ task }) => userOfTask(state, task) !== user) ? userOf() : user;
}

/** Returns undefined for a container that is no longer tracked. */
export function userOfContainer(context: Pick<ApiContext, "state" | "called">, containerId: string): string | undefined {
  const { state, called } = context;
  const owner = state.containers.get(containerId);
  if (owner) return userOfOwner(state, owner);
  const place = called?.placeOf(containerId);
  if (!place || place.user) return place?.user;
  return place.parent === undefined ? userOf() : userOfContainer(context, place.parent);
}

export function scopeOf(state: Frameworks, owner: TaskRecord | TaskRun | ExecutorRecord): TaskScope {
  return ownerScope(frameworkOf(state, owner.frameworkId), owner);
}

/** Returns the task or executor that a container belongs to or is nested in. */
export function ownerOfContainer(
  context: Pick<ApiContext, "state" | "called">,
  containerId: string,
): TaskRun | ExecutorRecord | undefined {
  const owner = context.state.containers.get(containerId);
  if (owner) return owner;
  const parent = context.called?.placeOf(containerId)?.parent;
  return parent === undefined ? undefined : ownerOfContainer(context, parent);
}

export function scopeOfContainer(context: Pick<ApiContext, "state" | "called">, containerId: string): TaskScope | undefined {
  const owner = ownerOfContainer(context, containerId);
  return owner && scopeOf(context.state, owner);
}

function userOfFramework(state: Frameworks, id: string): string | undefined {
  return frameworkOf(state, id)?.user;
}

function frameworkOf({ frameworks, completedFrameworks }: Frameworks, id: string): FrameworkInfo | undefined {
  return (frameworks.get(id) ?? completedFrameworks.get(id))?.info;
}
