/** Decides which task dies when a machine runs out of memory. */

export interface TaskMemory {
  readonly reservedBytes: number;
  /** Whether the task's limit is above its reservation. */
  readonly canExceed: boolean;
  readonly usedBytes: number;
}

/** Returns the task that is furthest above its reservation, unless killing it would free too little to matter. */
export function furthestAbove<T extends TaskMemory>(tasks: readonly T[], minExcessBytes: number): T | undefined {
  const excess = ({ usedBytes, reservedBytes }: T): number => usedBytes - reservedBytes;
  return tasks.filter((task) => excess(task) >= minExcessBytes).toSorted((a, b) => excess(b) - excess(a))[0];
}

/**
 * The score of a task that uses exactly its reservation. It is above the score of the system's small processes, and below that of a
 * process outside the tasks that has taken most of the memory. A task that cannot exceed its reservation is never the cause.
 */
const scoreAtReservation = { canExceed: 500, isLimited: 250 };
/** Above the score of the daemons. */
const minAdjustment = -499;

/**
 * Returns the `oom_score_adj` for the processes of a task. The kernel adds each process's size in thousandths of the memory, and
 * kills the process with the highest sum. With this adjustment, the sum of a task's largest process measures the task's excess.
 * @param largestBytes the size of the largest process
 */
export function oomAdjustment(
  { reservedBytes, canExceed, usedBytes }: TaskMemory,
  largestBytes: number,
  totalBytes: number,
): number {
  const ofOthers = usedBytes > reservedBytes ? Math.max(0, usedBytes - largestBytes) : 0;
  const adjustment = scoreAtReservation[canExceed ? "canExceed" : "isLimited"] + (1000 * (ofOthers - reservedBytes)) / totalBytes;
  return Math.round(Math.min(1000, Math.max(minAdjustment, adjustment)));
}
