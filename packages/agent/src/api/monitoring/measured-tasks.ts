/** Selects the containers that are sampled, and names the task and app of each. */
import { sumAmounts, type UsageAmounts } from "@mesolite/api";
import type { TaskScope } from "@mesolite/http-api";
import { type Resource, scalarTotal } from "@mesolite/resources";
import type { TaskInfo } from "@mesolite/wire";
import type { AgentState } from "../../state/agent-state.ts";
import { isOpen } from "../../state/executor-table.ts";
import type { FrameworkRecord } from "../../state/framework-record.ts";
import { taskIdOf, type TaskRecord } from "../../state/task-run.ts";
import { scopeOf, userOfExecutor, userOfTask } from "../permissions/users.ts";

export interface TaskIdentity {
  /** The tasks of a custom executor share its container, so they are measured together, under the executor's ID. */
  readonly taskId: string;
  readonly frameworkId: string;
  readonly appId: string | undefined;
  /** The user that `view_containers` is checked against. */
  readonly user: string;
  readonly scope?: TaskScope;
}

export interface MeasuredTask extends TaskIdentity {
  readonly executorId: string;
  readonly containerId: string;
  readonly isInGroup?: boolean;
  /** The container that holds the network and the sandbox of a task group. Only the group's first running task has it. */
  readonly sharedContainerId?: string | undefined;
  readonly startedAtMs: number;
  readonly allocated: UsageAmounts;
}

export function measuredTasks(state: AgentState): readonly MeasuredTask[] {
  return [...state.frameworks.values()].flatMap((framework) => [...tasksOfFramework(state, framework)]);
}

function* tasksOfFramework(state: AgentState, { id: frameworkId, runs, executors }: FrameworkRecord): Generator<MeasuredTask> {
  const hosted = new Map<string, Resource[]>();
  const parents = new Set<string | undefined>();
  for (const run of runs.values()) {
    const { executorId, containerId, parentId, task } = run;
    if (run.phase !== "running") continue;
    if (run.kind === "hosted") {
      if (!hosted.has(executorId)) hosted.set(executorId, []);
      hosted.get(executorId)?.push(...(task.info.resources ?? []));
      continue;
    }
    yield {
      taskId: taskIdOf(run),
      frameworkId,
      ...appAndScope(task.info, scopeOf(state, run)),
      user: userOfExecutor(state, run),
      executorId,
      containerId,
      isInGroup: parentId !== undefined,
      sharedContainerId: parents.has(parentId) ? undefined : parentId,
      startedAtMs: run.startedAtMs ?? run.launchedAtMs,
      allocated: amountsOf(task.info.resources),
    };
    parents.add(parentId);
  }
  for (const executor of executors.values()) {
    const { executorId, containerId } = executor;
    if (executor.kind !== "custom" || executor.phase !== "running") continue;
    yield {
      taskId: executorId,
      frameworkId,
      ...appAndScope({ task_id: { value: executorId }, command: executor.info.command }, scopeOf(state, executor)),
      user: userOfExecutor(state, executor),
      executorId,
      containerId,
      startedAtMs: executor.launchedAtMs,
      allocated: amountsOf([...(executor.info.resources ?? []), ...(hosted.get(executorId) ?? [])]),
    };
  }
}

/** The scope of a team's framework has no ID, which keeps its tasks out of the usage of apps. */
function appAndScope(task: Pick<TaskInfo, "task_id" | "command">, scope: TaskScope): Pick<TaskIdentity, "appId" | "scope"> {
  return { appId: scope.id === undefined ? undefined : appIdOf(task), scope };
}

export function amountsOf(resources: readonly Resource[] = []): UsageAmounts {
  const total = (name: string): number => scalarTotal(resources, name) ?? 0;
  return { cpus: total("cpus"), memMiB: total("mem"), diskMiB: total("disk") };
}

/** Returns the resources of all tasks and executors as the master counts them, without the allowance of command executors. */
export function allocatedAmounts({ frameworks }: AgentState): UsageAmounts {
  const infos = [...frameworks.values()].flatMap(({ runs, executors }) => [
    ...[...runs.values()].filter(isOpen).map(({ task }) => task.info),
    ...[...executors.values()].filter(isOpen).map(({ info }) => info),
  ]);
  return sumAmounts([amountsOf(), ...infos.map(({ resources }) => amountsOf(resources))]);
}

/** Marathon's task IDs start with the app ID, in which underscores replace the slashes. */
const marathonTaskId = /^(.+)\.(?:instance-|marathon-)?[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}(?:\.|$)/;

/**
 * Returns the ID of a Marathon task's app or pod. The ID is read from the task ID, because an app can override the value of
 * MARATHON_APP_ID. All runs of a job have the job's path: the last segment of a run is the only one with uppercase letters.
 */
export function appIdOf({ task_id, command }: Pick<TaskInfo, "task_id" | "command">): string | undefined {
  if (!command?.environment?.variables?.some(({ name }) => name === "MARATHON_APP_ID")) return undefined;
  const segments = marathonTaskId.exec(task_id.value)?.[1]?.split("_");
  return segments && `/${segments.filter((segment) => !/[A-Z]/.test(segment)).join("/")}`;
}

/** How long a task is reported after an OOM kill, so that several scrapes see the kill. */
const oomKillRetentionMs = 10 * 60_000;

/** Returns the tasks that were recently killed for exceeding their memory limit. */
export function oomKilledTasks(state: AgentState, nowMs: number): readonly TaskIdentity[] {
  const wasKilled = ({ statuses }: TaskRecord): boolean => {
    const { reason, timestamp = 0 } = statuses.at(-1) ?? {};
    return reason === "REASON_CONTAINER_LIMITATION_MEMORY" && nowMs - timestamp * 1000 < oomKillRetentionMs;
  };
  return [...state.frameworks.values(), ...state.completedFrameworks.values()]
    .flatMap(({ runs, executors, completedExecutors }) => [...runs.values(), ...executors.values(), ...completedExecutors])
    .flatMap((owner) => ("task" in owner ? [owner.task] : owner.completedTasks).filter(wasKilled))
    .map((task) => ({
      taskId: task.info.task_id.value,
      frameworkId: task.frameworkId,
      ...appAndScope(task.info, scopeOf(state, task)),
      user: userOfTask(state, task),
    }));
}
