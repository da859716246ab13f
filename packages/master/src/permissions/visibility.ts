import { isComposeTask, seesValues, withHiddenValues, type TaskScope, taskScope, userOf, type Viewer } from "@mesolite/http-api";
import type { FrameworkInfo } from "@mesolite/wire";
import type { ExecutorRecord } from "../state/executor.ts";
import type { MasterState } from "../state/master-state.ts";
import type { TaskRecord } from "../state/task.ts";

type Framework = Pick<FrameworkInfo, "user" | "labels">;

// Whether the viewer may see a framework. Hiding a framework also hides everything that belongs to it.

export function seesFramework(viewer: Viewer, framework: Framework): boolean {
  return viewer.seesFramework(framework);
}

/** Like `seesFramework`, by ID. An unknown framework counts as visible. */
export function seesFrameworkId(viewer: Viewer, { frameworks, completedFrameworks }: MasterState, id: string): boolean {
  const record = frameworks.get(id) ?? completedFrameworks.get(id)?.framework;
  return record === undefined || seesFramework(viewer, record.info);
}

/** The user that task ACLs are checked against. */
export function userOfTask({ definition }: TaskRecord, framework: Framework): string {
  return userOf(definition.user, framework.user);
}

export function scopeOf({ id, role }: TaskRecord | ExecutorRecord, framework: Framework): TaskScope {
  return taskScope(framework, id, role);
}

/**
 * Returns the framework's tasks that the viewer may see. Caches the decision per user, because 100,000 tasks may share a few
 * users.
 */
export function visibleTasks(viewer: Viewer, tasks: Iterable<TaskRecord>, framework: Framework): TaskRecord[] {
  if (viewer.seesAll) return [...tasks];
  if (viewer.usesScopes("view_tasks"))
    return [...tasks].filter((task) => viewer.may("view_tasks", userOfTask(task, framework), scopeOf(task, framework)));
  const known = new Map<string | undefined, boolean>();
  const isVisible = (task: TaskRecord): boolean => {
    const { user } = task.definition;
    const before = known.get(user);
    if (before !== undefined) return before;
    const may = viewer.may("view_tasks", userOfTask(task, framework));
    known.set(user, may);
    return may;
  };
  return [...tasks].filter(isVisible);
}

/** Like `visibleTasks`, for a response that has the tasks' definitions. */
export function readableTasks(viewer: Viewer, tasks: Iterable<TaskRecord>, framework: Framework): TaskRecord[] {
  const visible = visibleTasks(viewer, tasks, framework);
  if (viewer.seesAll) return visible;
  return visible.map((task) =>
    isComposeTask(task.definition) && !seesValues(viewer, userOfTask(task, framework), scopeOf(task, framework))
      ? { ...task, definition: withHiddenValues(task.definition) }
      : task,
  );
}

export function seesExecutor(viewer: Viewer, executor: ExecutorRecord, framework: Framework): boolean {
  return viewer.may("view_executors", userOf(executor.info.command?.user, framework.user), scopeOf(executor, framework));
}
