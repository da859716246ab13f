import { userOf, type Viewer } from "@mesolite/http-api";
import type { FrameworkInfo } from "@mesolite/wire";
import type { ExecutorRecord } from "../state/executor.ts";
import type { MasterState } from "../state/master-state.ts";
import type { TaskRecord } from "../state/task.ts";

// What of the cluster somebody may see. A framework that is hidden takes all that belongs to it along.

export function seesFramework(viewer: Viewer, { user }: Pick<FrameworkInfo, "user">): boolean {
  return viewer.may("view_frameworks", userOf(user));
}

/** Of a framework by its id; one that nobody remembers has nothing to hide. */
export function seesFrameworkId(viewer: Viewer, { frameworks, completedFrameworks }: MasterState, id: string): boolean {
  const record = frameworks.get(id) ?? completedFrameworks.get(id)?.framework;
  return record === undefined || seesFramework(viewer, record.info);
}

/** The user of whom rules about a task speak. */
export function userOfTask({ definition }: TaskRecord, framework: Pick<FrameworkInfo, "user">): string {
  return userOf(definition.user, framework.user);
}

/** Those of a framework's tasks that are seen. There may be 100,000, with a few users between them: each is asked about once. */
export function seenTasks(viewer: Viewer, tasks: Iterable<TaskRecord>, framework: Pick<FrameworkInfo, "user">): TaskRecord[] {
  if (viewer.seesAll) return [...tasks];
  const known = new Map<string | undefined, boolean>();
  const isSeen = (task: TaskRecord): boolean => {
    const { user } = task.definition;
    const before = known.get(user);
    if (before !== undefined) return before;
    const may = viewer.may("view_tasks", userOfTask(task, framework));
    known.set(user, may);
    return may;
  };
  return [...tasks].filter(isSeen);
}

export function seesExecutor(viewer: Viewer, { info }: ExecutorRecord, framework: Pick<FrameworkInfo, "user">): boolean {
  return viewer.may("view_executors", userOf(info.command?.user, framework.user));
}
