/**
 * A long computation that is split into slices, so that other events can be handled in between. The generator yields the amount
 * of work done, where one unit is the work for one app. The caller pauses the generator after {@link appsPerSlice} units and
 * resumes it later. The computation may only read state that the events in between do not change.
 */
export type Sliced<T> = Generator<number, T, undefined>;

/**
 * The number of apps to process in one slice. Reading, validating or encoding them takes about 2 ms, or ten times as long in a
 * process that has just started.
 */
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
