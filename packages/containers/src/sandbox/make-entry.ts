/** Creates the files, directories and symlinks of a launch, synchronously while that is fast. */

/** A synchronous call that takes longer than this counts as slow. On a healthy host, no such call takes this long. */
const slowMs = 4;
const asyncPeriodMs = 1000;

export type MakeEntry = (createSync: () => void, createAsync: () => Promise<unknown>) => Promise<void>;

/**
 * Chooses between synchronous and asynchronous creation. The synchronous call is normally faster: creating a directory takes
 * about 20 µs, while awaiting a promise takes an event loop iteration, which is slow during a thousand concurrent launches. After
 * many removals, however, ext4 needs 8 ms per entry. After such a slow call, the async version is used for one second.
 * @param nowMs a monotonic clock
 */
export function adaptiveMakeEntry(nowMs: () => number): MakeEntry {
  let slowUntilMs = -Infinity;
  return async (createSync, createAsync) => {
    const startMs = nowMs();
    if (startMs < slowUntilMs) return void (await createAsync());
    createSync();
    const endMs = nowMs();
    if (endMs - startMs >= slowMs) slowUntilMs = endMs + asyncPeriodMs;
  };
}

export const makeEntry: MakeEntry = adaptiveMakeEntry(() => performance.now());
