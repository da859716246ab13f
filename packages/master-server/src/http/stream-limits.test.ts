import { expect, test } from "vitest";
import { streamLimits } from "./stream-limits.ts";

test.each([
  [0, 64, 20],
  [200_000, 162, 20],
  [1_000_000, 552, 4],
  [10_000_000, 4_947, 2],
])(
  "with %d tasks, the backlog is limited to %d MiB and %d snapshots are sent concurrently",
  (taskCount, backlogMiB, snapshots) => {
    const { maxBehindBytes, maxConcurrentSnapshots } = streamLimits(taskCount);
    expect([Math.round(maxBehindBytes / 2 ** 20), maxConcurrentSnapshots]).toEqual([backlogMiB, snapshots]);
  },
);
