import { must } from "@mesolite/base";
import type { AgentState } from "./agent-state.ts";
import type { ExecutorRecord } from "./executor-record.ts";
import { executorsOf, type FrameworkRecord } from "./framework-record.ts";
import type { TaskRecord, TaskRun } from "./task-run.ts";
import type { Turn } from "./turn.ts";

export function findExecutor(state: AgentState, frameworkId: string, executorId: string): ExecutorRecord | undefined {
  return state.frameworks.get(frameworkId)?.executors.get(executorId);
}

/** Returns the executor of a hosted or grouped task. */
export function executorOfTask(state: AgentState, run: TaskRun): ExecutorRecord {
  return must(findExecutor(state, run.frameworkId, run.executorId), "the executor of a task");
}

/**
 * Whether a grouped task is still waiting for its parent container, so that its own container has not been requested yet.
 * Signaling such a task would have no effect, and no exit would be reported.
 */
export function waitsForExecutor({ state }: Turn, run: TaskRun): boolean {
  return run.kind === "grouped" && findExecutor(state, run.frameworkId, run.executorId)?.phase === "launching";
}

/** Returns an executor's tasks in launch order, including those with an unacknowledged terminal status. */
export function tasksOf(framework: FrameworkRecord, executorId: string): readonly TaskRun[] {
  const runs: TaskRun[] = [];
  for (const run of framework.runs.values()) if (isHostedBy(run, executorId)) runs.push(run);
  return runs.sort((a, b) => a.launchedAtMs - b.launchedAtMs);
}

/**
 * Whether the task runs under the executor `hostId`. A command task never does: it is its own executor, even if its ID equals the
 * ID of another executor.
 */
export function isHostedBy({ kind, executorId }: TaskRun, hostId: string): boolean {
  return kind !== "command" && executorId === hostId;
}

/** Replaces the executor's record in memory only, so that connection changes need no write. */
export function replaceExecutor(state: AgentState, executor: ExecutorRecord): void {
  const framework = must(state.frameworks.get(executor.frameworkId), "the framework of an executor");
  framework.executors.set(executor.executorId, executor);
  state.containers.set(executor.containerId, executor);
}

/** Whether an executor or task still holds resources, which it does until it terminates. */
export function isOpen(run: Pick<TaskRun, "phase">): boolean {
  return run.phase !== "ended";
}

/** Returns the number of non-terminal tasks on this agent. */
export function countTasks({ frameworks }: AgentState): number {
  let open = 0;
  for (const { runs } of frameworks.values()) for (const run of runs.values()) if (isOpen(run)) open++;
  return open;
}

/** Returns the number of non-terminated executors, including command tasks. */
export function countOpen({ frameworks }: AgentState): number {
  let open = 0;
  for (const framework of frameworks.values()) for (const executor of executorsOf(framework)) if (isOpen(executor)) open++;
  return open;
}

export interface GroupTask {
  readonly task: TaskRecord;
  readonly containerId: string | undefined;
}

/** The running and the completed tasks of a default executor, newest first. */
export function groupTasks(state: AgentState, executor: ExecutorRecord): readonly GroupTask[] {
  const { frameworkId, executorId, completedTasks } = executor;
  const framework = state.frameworks.get(frameworkId);
  const isCurrent = findExecutor(state, frameworkId, executorId)?.containerId === executor.containerId;
  const completed = completedTasks.map((task) => ({ task, containerId: containerOfTask(task) }));
  return [...completed, ...(framework && isCurrent ? tasksOf(framework, executorId) : [])].toReversed();
}

/** Returns the ID of a task's container, as its status updates report it. */
export function containerOfTask({ statuses }: TaskRecord): string | undefined {
  return statuses.findLast((status) => status.container_status)?.container_status?.container_id?.value;
}

export function openMembers({ state }: Turn, { frameworkId, executorId }: ExecutorRecord): readonly TaskRun[] {
  const framework = state.frameworks.get(frameworkId);
  return framework ? tasksOf(framework, executorId).filter(isOpen) : [];
}

/** Whether a custom executor has this address of its own. */
export function hasExecutorAt({ containers }: AgentState, address: string): boolean {
  return [...containers.values()].some(
    (one) => one.kind === "custom" && isOpen(one) && one.network?.ipAddresses.includes(address),
  );
}
