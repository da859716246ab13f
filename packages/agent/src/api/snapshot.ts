import { userOf, type Viewer } from "@mesolite/http-api";
import { tasksOf } from "../state/executor-table.ts";
import type { ViewOptions, ShownExecutor } from "./executor-view.ts";
import { executorsOf, type FrameworkRecord } from "../state/framework-record.ts";
import { userOfExecutor, userOfTask } from "./permissions/users.ts";
import type { AgentState } from "../state/agent-state.ts";
import type { FrameworkInfo } from "@mesolite/wire";

/** One framework as references to immutable records: may be read after the state has moved on. */
export interface FrameworkSnapshot {
  readonly id: string;
  readonly info: FrameworkInfo;
  readonly executors: readonly ShownExecutor[];
  /** Oldest first. */
  readonly completedExecutors: readonly ShownExecutor[];
}

export interface AgentSnapshot extends ViewOptions {
  /** Named in the command of each executor. */
  readonly launcherDir: string;
  readonly frameworks: readonly FrameworkSnapshot[];
  /** Oldest first. */
  readonly completedFrameworks: readonly FrameworkSnapshot[];
}

/** What runs or ran here at this moment, as far as somebody may see it. */
export function snapshotAgent(state: AgentState, viewer: Viewer): AgentSnapshot {
  const shown = (frameworks: ReadonlyMap<string, FrameworkRecord>): readonly FrameworkSnapshot[] =>
    [...frameworks.values()]
      .filter(({ info }) => viewer.may("view_frameworks", userOf(info.user)))
      .map((framework) => seenExecutors(state, viewer, snapshotFramework(framework)));
  return {
    launcherDir: state.config.launcherDir,
    workDir: state.config.workDir,
    sees: (task) => viewer.seesAll || viewer.may("view_tasks", userOfTask(state, task)),
    frameworks: shown(state.frameworks),
    completedFrameworks: shown(state.completedFrameworks),
  };
}

/** Who may not see an executor does not see its tasks here. */
function seenExecutors(state: AgentState, viewer: Viewer, framework: FrameworkSnapshot): FrameworkSnapshot {
  if (viewer.seesAll) return framework;
  const isSeen = (shown: ShownExecutor): boolean =>
    viewer.may("view_executors", userOfExecutor(state, "executor" in shown ? shown.executor : shown));
  return {
    ...framework,
    executors: framework.executors.filter(isSeen),
    completedExecutors: framework.completedExecutors.filter(isSeen),
  };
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
