/**
 * Determines who holds a GPU. The agent keeps no separate table: an assignment is part of the record of its task or executor, so
 * it is checkpointed with the launch and disappears when that record terminates.
 */
import type { AgentState } from "../state/agent-state.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isOpen } from "../state/executor-table.ts";
import type { TaskRun } from "../state/task-run.ts";

export interface GpuHolder {
  readonly owner: TaskRun | ExecutorRecord;
  /** The IDs of the GPUs that are assigned to the owner. */
  readonly gpus: readonly string[];
  /** If the owner is being killed, the time by which it will be gone. */
  readonly goneByMs: number | undefined;
}

/** Returns the non-terminal tasks and executors that have GPUs. */
export function gpuHolders({ frameworks }: AgentState): readonly GpuHolder[] {
  const holders: GpuHolder[] = [];
  for (const { executors, runs, terminating } of frameworks.values()) {
    const add = (owner: GpuHolder["owner"], gpus: GpuHolder["gpus"], { kill }: GpuHolder["owner"]): void => {
      if (isOpen(owner)) holders.push({ owner, gpus, goneByMs: kill?.deadlineMs ?? (terminating ? Infinity : undefined) });
    };
    for (const executor of executors.values()) if (executor.spec?.gpus) add(executor, executor.spec.gpus, executor);
    // A custom executor may ignore the kill of a task, so only a kill of the executor itself counts.
    for (const run of runs.values())
      if (run.gpus) add(run, run.gpus, (run.kind === "hosted" && executors.get(run.executorId)) || run);
  }
  return holders;
}

/** Whether a container other than `containerId` may have access to one of these GPUs. */
export function isUsedElsewhere(state: AgentState, containerId: string, gpus: readonly string[]): boolean {
  for (const owner of state.containers.values()) {
    if (owner.containerId === containerId || !isOpen(owner) || state.deferredLaunches.has(owner.containerId)) continue;
    if (accessibleGpus(owner).some((id) => gpus.includes(id))) return true;
  }
  return false;
}

/** Returns the GPUs of a container. For a custom executor, they include the GPUs of its tasks. */
function accessibleGpus(owner: TaskRun | ExecutorRecord): readonly string[] {
  return "task" in owner ? (owner.gpus ?? []) : [...(owner.spec?.gpus ?? []), ...(owner.taskGpus ?? [])];
}
