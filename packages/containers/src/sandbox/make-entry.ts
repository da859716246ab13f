/** Creates the files, directories and symlinks of a launch. Uses synchronous calls as long as the file system is fast. */

/**
 * The duration above which a synchronous file system call counts as slow. On a healthy host, creating a file or directory never
 * takes this long.
 */
const slowMs = 4;
const asyncPeriodMs = 1000;

export type MakeEntry = (createSync: () => void, createAsync: () => Promise<unknown>) => Promise<void>;

/**
 * Returns a function that creates a file or directory either synchronously or asynchronously, whichever is currently better. The
 * synchronous call is normally faster. It takes about 20 µs, whereas an async call must wait for the next event loop iteration,
 * which is slow during a thousand concurrent launches. However, ext4 needs 8 ms per creation after many files were removed. When
 * a call is that slow, the async version is used for the next second.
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
