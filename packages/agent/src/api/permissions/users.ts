import { userOf } from "@mesolite/http-api";
import type { ExecutorInfo } from "@mesolite/wire";
import type { AgentState } from "../../state/agent-state.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { findExecutor, groupTasks } from "../../state/executor-table.ts";
import type { TaskRecord, TaskRun } from "../../state/task-run.ts";
import type { ApiContext } from "../context.ts";

// Of whom rules speak: the user that something runs as, by the name that its framework gave.

type Frameworks = Pick<AgentState, "frameworks" | "completedFrameworks">;

export function userOfTask(state: Frameworks, { info, frameworkId }: TaskRecord, executor?: ExecutorInfo): string {
  const { command, executor: own } = info;
  return userOf(command?.user, own?.command?.user, executor?.command?.user, userOfFramework(state, frameworkId));
}

/** Of an executor; a command is its own. */
export function userOfExecutor(state: AgentState, owner: TaskRun | ExecutorRecord): string {
  if (!("task" in owner)) return userOf(owner.info.command?.user, userOfFramework(state, owner.frameworkId));
  return userOfTask(state, owner.task, findExecutor(state, owner.frameworkId, owner.executorId)?.info);
}

/**
 * The users whose files are at a place in a sandbox. The sandbox of a task group holds the files of all its tasks.
 * @param nested the nested container in whose sandbox the place is
 * @returns no user if they are unknown
 */
export function usersOfSandbox(
  { state, called }: Pick<ApiContext, "state" | "called">,
  owner: TaskRun | ExecutorRecord,
  nested: string | undefined,
): readonly string[] {
  const tasks = owner.kind === "default" ? groupTasks(state, owner) : undefined;
  const own = tasks?.filter(({ containerId }) => nested !== undefined && containerId === nested);
  const users = (own?.length ? own : tasks)?.map(({ task }) => userOfTask(state, task)) ?? [userOfExecutor(state, owner)];
  const ofCalled = nested === undefined ? undefined : called?.placeOf(nested)?.user;
  return ofCalled && users.length > 0 ? [...users, ofCalled] : users;
}

/** The container around a task group gives access to all its tasks, so it counts as the agent's if one of them has another user. */
function userOfOwner(state: AgentState, owner: TaskRun | ExecutorRecord): string {
  const user = userOfExecutor(state, owner);
  if (owner.kind !== "default") return user;
  const runsAsAgent = state.config.switchUser && owner.spec?.containerizer === "mesos" && owner.spec.user === undefined;
  return runsAsAgent || groupTasks(state, owner).some(({ task }) => userOfTask(state, task) !== user) ? userOf() : user;
}

/** Undefined of a container that nobody remembers. */
export function userOfContainer(context: Pick<ApiContext, "state" | "called">, containerId: string): string | undefined {
  const { state, called } = context;
  const owner = state.containers.get(containerId);
  if (owner) return userOfOwner(state, owner);
  const place = called?.placeOf(containerId);
  if (!place || place.user) return place?.user;
  return place.parent === undefined ? userOf() : userOfContainer(context, place.parent);
}

function userOfFramework({ frameworks, completedFrameworks }: Frameworks, id: string): string | undefined {
  return (frameworks.get(id) ?? completedFrameworks.get(id))?.info.user;
}
