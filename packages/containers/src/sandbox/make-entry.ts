/** Creates the files, directories and symlinks of a launch. Uses synchronous calls as long as the file system is fast. */

/** The time that one synchronous call may take. A healthy file system needs less than a tenth of it. */
const allowanceMs = 1;
/**
 * The file system counts as slow when recent calls have exceeded their allowance by this much in total. A single slow call is not
 * enough, because on a busy host the agent is often preempted for a few milliseconds in the middle of a call.
 */
const maxExcessMs = 12;
const asyncPeriodMs = 1000;

export type MakeEntry = (createSync: () => void, createAsync: () => Promise<unknown>) => Promise<void>;

/**
 * Returns a function that creates a file or directory either synchronously or asynchronously, whichever is currently better. The
 * synchronous call is normally faster. It takes about 20 µs, whereas an async call must wait for the next event loop iteration,
 * which is slow during a thousand concurrent launches. However, ext4 needs 8 ms per creation after many files were removed. When
 * calls are that slow, the async version is used for the next second.
 * @param nowMs a monotonic clock
 */
export function adaptiveMakeEntry(nowMs: () => number): MakeEntry {
  let slowUntilMs = -Infinity;
  let excessMs = 0;
  return async (createSync, createAsync) => {
    const startMs = nowMs();
    if (startMs < slowUntilMs) return void (await createAsync());
    createSync();
    const endMs = nowMs();
    excessMs = Math.max(0, excessMs + endMs - startMs - allowanceMs);
    if (excessMs < maxExcessMs) return;
    excessMs = 0;
    slowUntilMs = endMs + asyncPeriodMs;
  };
}

export const makeEntry: MakeEntry = adaptiveMakeEntry(() => performance.now());
