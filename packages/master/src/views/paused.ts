/**
 * Adapts a long-running generator to a response stream. Each time `work` yields, this function yields `pause` (an empty string,
 * byte array or batch), which lets other work run.
 */
export function* paused<P, R>(work: Generator<void, R, undefined>, pause: P): Generator<P, R, undefined> {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    yield pause;
  }
}
