import { isComposeTask, seesValues, type Viewer, withHiddenValues } from "@mesolite/http-api";
import { tasksOf } from "../state/executor-table.ts";
import type { ViewOptions, ShownExecutor } from "./executor-view.ts";
import { executorsOf, type FrameworkRecord } from "../state/framework-record.ts";
import { scopeOf, userOfExecutor, userOfTask } from "./permissions/users.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { FrameworkInfo } from "@mesolite/wire";

/** A snapshot of one framework. It references immutable records, so it stays valid when the state changes. */
export interface FrameworkSnapshot {
  readonly id: string;
  readonly info: FrameworkInfo;
  readonly executors: readonly ShownExecutor[];
  /** Oldest first. */
  readonly completedExecutors: readonly ShownExecutor[];
}

export interface AgentSnapshot extends ViewOptions {
  /** The directory that appears in the command of each command executor. */
  readonly launcherDir: string;
  readonly frameworks: readonly FrameworkSnapshot[];
  /** Oldest first. */
  readonly completedFrameworks: readonly FrameworkSnapshot[];
}

/** Takes a snapshot of the running and completed work on this agent, filtered by the viewer's permissions. */
export function snapshotAgent(state: AgentState, viewer: Viewer): AgentSnapshot {
  const shown = (frameworks: ReadonlyMap<string, FrameworkRecord>): readonly FrameworkSnapshot[] =>
    [...frameworks.values()]
      .filter(({ info }) => viewer.seesFramework(info))
      .map((framework) => filterExecutors(state, viewer, snapshotFramework(framework)));
  return {
    launcherDir: state.config.launcherDir,
    workDir: state.config.workDir,
    sees: (task) => viewer.seesAll || viewer.may("view_tasks", userOfTask(state, task), scopeOf(state, task)),
    frameworks: shown(state.frameworks),
    completedFrameworks: shown(state.completedFrameworks),
  };
}

/** Removes the executors that the viewer may not see, together with their tasks. */
function filterExecutors(state: AgentState, viewer: Viewer, framework: FrameworkSnapshot): FrameworkSnapshot {
  if (viewer.seesAll) return framework;
  const isVisible = (shown: ShownExecutor): boolean => {
    const owner = "executor" in shown ? shown.executor : shown;
    return viewer.may("view_executors", userOfExecutor(state, owner), scopeOf(state, owner));
  };
  return {
    ...framework,
    executors: framework.executors.filter(isVisible).map((shown) => readableExecutor(state, viewer, shown)),
    completedExecutors: framework.completedExecutors.filter(isVisible).map((shown) => readableExecutor(state, viewer, shown)),
  };
}

/** Hides the texts of a Compose task from a viewer that may not read them. Such a task is its own executor. */
export function readableExecutor(state: AgentState, viewer: Viewer, shown: ShownExecutor): ShownExecutor {
  if (viewer.seesAll || !("task" in shown) || !isComposeTask(shown.task.info)) return shown;
  const { task } = shown;
  if (seesValues(viewer, userOfTask(state, task), scopeOf(state, task))) return shown;
  return { ...shown, task: { ...task, info: withHiddenValues(task.info) } };
}

export function snapshotFramework(framework: FrameworkRecord): FrameworkSnapshot {
  const { id, info, completedExecutors } = framework;
  return {
    id,
    info,
    executors: executorsOf(framework).map((one) =>
      "task" in one ? one : { executor: one, tasks: tasksOf(framework, one.executorId) },
    ),
    completedExecutors: completedExecutors.map((one) => ("task" in one ? one : { executor: one, tasks: [] })),
  };
}
