import { err, ok, type Result } from "@mesolite/base";
import type { AgentState } from "../state/agent-state.ts";
import { taskIdOf } from "../state/task-run.ts";
import { type GpuHolder, gpuHolders } from "./gpu-holders.ts";

/**
 * Chooses GPUs for a launch, and returns one list of IDs for each of `counts`. The list is undefined for a count of 0.
 *
 * Free GPUs are chosen first, and then those of containers that are being killed. The master offers the resources of a removed
 * framework while its tasks are still in their grace period, and the next task must wait for them instead of failing.
 */
export function assignGpus(state: AgentState, counts: readonly number[]): Result<readonly (readonly string[] | undefined)[]> {
  const needed = counts.reduce((sum, count) => sum + count, 0);
  if (needed === 0) return ok([]);
  const holders = gpuHolders(state);
  const available = state.gpus
    .flatMap(({ id }) => {
      const times = holders.filter(({ gpus }) => gpus.includes(id)).map(({ goneByMs }) => goneByMs);
      return times.every((atMs) => atMs !== undefined) ? [{ id, freeAtMs: Math.max(0, ...times) }] : [];
    })
    .sort((a, b) => (a.freeAtMs === b.freeAtMs ? 0 : a.freeAtMs - b.freeAtMs))
    .map(({ id }) => id);
  if (available.length < needed) return err(shortageMessage(needed, available.length, state.gpus.length, holders));
  return ok(counts.map((count) => (count === 0 ? undefined : available.splice(0, count))));
}

function shortageMessage(needed: number, available: number, total: number, holders: readonly GpuHolder[]): string {
  const request = `the launch requires ${needed} ${needed === 1 ? "GPU" : "GPUs"}`;
  if (total === 0) return `${request}, but this agent has none`;
  const names = holders
    .filter(({ goneByMs }) => goneByMs === undefined)
    .map(({ owner }) => ("task" in owner ? `task ${taskIdOf(owner)}` : `executor ${owner.executorId}`));
  const users = names.length === 0 ? "" : `. The others are assigned to ${names.join(", ")}`;
  return `${request}, but this agent has ${available} of ${total} available${users}`;
}
