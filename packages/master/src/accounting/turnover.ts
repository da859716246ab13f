import { toMillis } from "@mesolite/resources";
import type { MasterState } from "../state/master-state.ts";
import { trimOldest, type Turnover } from "../state/sharing.ts";
import type { TaskRecord } from "../state/task.ts";
import type { Turn } from "../turn.ts";

// A task does not say how long it will run. The master guesses from the tasks of the same role that have finished, because holding
// resources beside a service that never ends would only keep them idle.

const maxRoles = 1_000;
const maxSizes = 16;
const maxFrameworks = 16;
const minMemoryMs = 600_000;
const minRunTimeMs = 60_000;

/** Records that a task has reached TASK_FINISHED. */
export function noteFinished({ state, nowMs }: Turn, task: TaskRecord): void {
  const { turnover } = state.sharing;
  const record: Turnover = turnover.get(task.role) ?? { atMs: 0, longestMs: 0, sizes: new Map(), frameworkIds: new Set() };
  record.atMs = nowMs;
  record.longestMs = Math.max(record.longestMs * 0.999, runTimeMs(task, nowMs));
  const size = sizeOf(task);
  record.sizes.set(size.join("/"), size);
  record.frameworkIds.add(task.frameworkId);
  trimOldest(record.sizes, maxSizes);
  trimOldest(record.frameworkIds, maxFrameworks);
  turnover.delete(task.role);
  turnover.set(task.role, record);
  trimOldest(turnover, maxRoles);
}

/** Returns the role's turnover, unless the role has finished no task for a long time. */
export function recentTurnover({ sharing }: MasterState, role: string, nowMs: number): Turnover | undefined {
  const record = sharing.turnover.get(role);
  return record && nowMs - record.atMs <= Math.max(minMemoryMs, 2 * record.longestMs) ? record : undefined;
}

/** Whether the task resembles tasks of its role that have finished, and has not run much longer than they did. */
export function isLikelyToFinish(state: MasterState, task: TaskRecord, nowMs: number): boolean {
  const record = recentTurnover(state, task.role, nowMs);
  if (!record || runTimeMs(task, nowMs) > Math.max(minRunTimeMs, 4 * record.longestMs)) return false;
  const own = sizeOf(task);
  for (const size of record.sizes.values()) if (size[0] === own[0] && size[1] === own[1]) return true;
  // If the role's tasks come in many sizes, the size says nothing.
  return record.sizes.size === maxSizes && !task.definition.health_check && !task.definition.discovery;
}

/** The time since the task's first status update. It is approximate, because the update has the agent's time. */
export function runTimeMs({ statuses }: TaskRecord, nowMs: number): number {
  const elapsedMs = nowMs - (statuses[0]?.timestamp ?? Number.NaN) * 1000;
  return elapsedMs > 0 && elapsedMs < nowMs ? elapsedMs : 0;
}

function sizeOf({ resources }: TaskRecord): readonly [number, number] {
  const size: [number, number] = [0, 0];
  for (const { name, scalar } of resources)
    if (name === "cpus" || name === "mem") size[name === "cpus" ? 0 : 1] += toMillis(scalar?.value ?? 0);
  return size;
}
