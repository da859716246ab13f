import { setImmediate as nextTurn } from "node:timers/promises";

/** Returns a function whose result comes from a run of `work` that starts after the call. Runs are shared, and never overlap. */
export function sharedRuns<Value>(work: () => Promise<Value>): () => Promise<Value> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<Value> | undefined;
  return () => {
    next ??= last.then(async () => {
      await nextTurn();
      next = undefined;
      return work();
    });
    last = next;
    return next;
  };
}
