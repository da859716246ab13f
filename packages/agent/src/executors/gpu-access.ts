/** Passes GPUs from one container to the next. A container gets access to a GPU only after the previous one has lost it. */
import { gpuHolders, isUsedElsewhere } from "../gpus/gpu-holders.ts";
import type { ContainerGpusSet } from "../state/event.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isOpen } from "../state/executor-table.ts";
import { taskIdOf } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { saveExecutor } from "../store/executor-checkpoint.ts";
import { requestKill } from "../tasks/end-run.ts";
import { killGraceMs } from "../tasks/kill-policy.ts";
import { deliverTasks } from "./custom/deliver.ts";
import { terminateCustom } from "./custom/shutdown.ts";
import { onContainerLaunchFailed, shutDownExecutor } from "./table.ts";

/** Runs after every event, because many kinds of event can terminate a task. */
export function updateGpuAccess(turn: Turn): void {
  const { state } = turn;
  if (state.phase === "recovering" || (state.gpus.length === 0 && state.deferredLaunches.size === 0)) return;
  cancelKilledLaunches(turn);
  for (const [containerId, launch] of state.deferredLaunches) {
    if (isUsedElsewhere(state, containerId, launch.spec.gpus ?? [])) continue;
    state.deferredLaunches.delete(containerId);
    turn.effects.push(launch);
  }
  for (const { executors } of state.frameworks.values())
    for (const executor of executors.values()) updateExecutor(turn, executor);
}

/** The containerizer does not know a deferred container, so it cannot report the result of a kill. */
function cancelKilledLaunches(turn: Turn): void {
  const { deferredLaunches, containers } = turn.state;
  // Cancelling one task of a group kills the others, so the search starts again after each cancellation.
  for (;;) {
    const containerId = [...deferredLaunches.keys()].find(
      (id) => containers.get(id)?.phase !== "launching" || containers.get(id)?.kill,
    );
    if (containerId === undefined) return;
    deferredLaunches.delete(containerId);
    onContainerLaunchFailed(turn, { kind: "containerLaunchFailed", containerId, message: "the launch was cancelled" });
  }
}

/** Gives a custom executor the GPUs of its current tasks, and revokes those of its terminated tasks. */
function updateExecutor(turn: Turn, executor: ExecutorRecord): void {
  const { state } = turn;
  const { containerId, taskGpus = [], gpuUpdate } = executor;
  if (executor.kind !== "custom" || executor.phase !== "running" || executor.kill || gpuUpdate === "pending") return;
  const wanted = gpuHolders(state).flatMap(({ owner, gpus }) => {
    if (owner.kind !== "hosted" || owner.containerId !== containerId) return [];
    const missing = gpus.filter((id) => !taskGpus.includes(id));
    return missing.length > 0 && isUsedElsewhere(state, containerId, missing) ? [] : gpus;
  });
  const both = [...new Set([...taskGpus, ...wanted])];
  const isUnchanged = both.length === taskGpus.length && both.length === wanted.length;
  if (isUnchanged && (both.length === 0 || gpuUpdate === "applied")) return;
  saveExecutor(turn, { ...executor, taskGpus: both, gpuUpdate: "pending" });
  turn.effects.push({ kind: "setContainerGpus", containerId, gpus: [...(executor.spec?.gpus ?? []), ...wanted] });
}

export function onContainerGpusSet(turn: Turn, { containerId, gpus, error }: ContainerGpusSet): void {
  const executor = turn.state.containers.get(containerId);
  if (executor?.kind !== "custom" || !isOpen(executor)) return;
  if (error !== undefined) {
    const reason = `The agent failed to change the executor's GPUs: ${error}`;
    log(turn, "warn", `Killing executor ${executor.executorId} of framework ${executor.frameworkId}. ${reason}`);
    return terminateCustom(turn, executor, "requested", 0, reason);
  }
  const taskGpus = gpus.filter((id) => !executor.spec?.gpus?.includes(id));
  const updated: ExecutorRecord = { ...executor, taskGpus, gpuUpdate: "applied" };
  saveExecutor(turn, updated);
  deliverTasks(turn, updated);
}

/** Kills the recovered tasks and executors that hold a GPU that the agent no longer has. */
export function killHoldersOfMissingGpus(turn: Turn): void {
  const { state } = turn;
  for (const { owner: recovered, gpus } of gpuHolders(state)) {
    const missing = gpus.find((id) => !state.gpus.some((gpu) => gpu.id === id));
    const owner = state.containers.get(recovered.containerId);
    if (missing === undefined || !owner) continue;
    const reason = `Killed because GPU ${missing} was no longer available when the agent restarted`;
    log(turn, "warn", `${"task" in owner ? `Task ${taskIdOf(owner)}` : `Executor ${owner.executorId}`}: ${reason}`);
    if ("task" in owner) requestKill(turn, owner, "requested", killGraceMs(state.config, owner.task.info, undefined), reason);
    else if (owner.kind === "custom")
      terminateCustom(turn, owner, "requested", state.config.executorShutdownGracePeriodMs, reason);
    else shutDownExecutor(turn, owner, "requested");
  }
}
