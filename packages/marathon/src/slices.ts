/**
 * Work that may take too long for one step. The generator yields the amount of work done, measured in apps. The caller pauses it
 * after {@link appsPerSlice} and resumes it in the next step. Other events are handled between slices, so the work may only read
 * state that they do not change.
 */
export type Sliced<T> = Generator<number, T, undefined>;

/** Reading, validating or encoding this many apps takes about 2 ms, or ten times as long in a cold process. */
export const appsPerSlice = 50;

/** Runs one slice. Returns undefined if work remains. */
export function runSlice<T>(work: Sliced<T>): { readonly value: T } | undefined {
  for (let left = appsPerSlice; left > 0;) {
    const result = work.next();
    if (result.done) return { value: result.value };
    left -= result.value;
  }
  return undefined;
}

/** Runs all slices without pausing. Use this only where blocking is acceptable. */
export function runToCompletion<T>(work: Sliced<T>): T {
  for (;;) {
    const done = runSlice(work);
    if (done) return done.value;
  }
}
