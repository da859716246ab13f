import type { TaskRecord } from "../../state/index.ts";

/** Full name and value. */
export type MetricEntry = readonly [name: string, value: number];

/** The number of tasks to count between two yields, which takes well under a millisecond. */
const tasksPerPause = 1_000;

/**
 * Counts tasks by state. Tasks may change between yields, which is acceptable because metrics need not be a consistent snapshot.
 */
export function* countStates(tasks: Iterable<TaskRecord>): Generator<void, ReadonlyMap<string, number>, undefined> {
  const counts = new Map<string, number>();
  let counted = 0;
  for (const { state } of tasks) {
    counts.set(state, (counts.get(state) ?? 0) + 1);
    if (++counted % tasksPerPause === 0) yield;
  }
  return counts;
}
