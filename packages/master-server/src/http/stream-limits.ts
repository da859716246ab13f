/** The limits on operator API event streams that depend on the size of the cluster. */
export interface StreamLimits {
  /**
   * The maximum backlog of a subscriber. Disconnecting a subscriber costs the master a new snapshot, during which the backlog grows
   * again. The limit therefore includes about one event for each task, which is what a failover publishes.
   */
  readonly maxBehindBytes: number;
  /**
   * The maximum number of subscribers that receive the initial state concurrently. Each of them keeps a snapshot in memory. They
   * also share the master's time, so with too many of them all would time out together.
   */
  readonly maxConcurrentSnapshots: number;
}

const minBehindBytes = 64 * 2 ** 20;
const behindBytesPerTask = 512;
const maxTasksInSnapshots = 4_000_000;

export function streamLimits(taskCount: number): StreamLimits {
  return {
    maxBehindBytes: minBehindBytes + behindBytesPerTask * taskCount,
    maxConcurrentSnapshots: Math.max(2, Math.min(20, Math.floor(maxTasksInSnapshots / taskCount))),
  };
}
