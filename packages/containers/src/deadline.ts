/** Timeouts for calls to external systems. */

const maxTimerMs = 2 ** 31 - 1;

/**
 * Converts a timeout to a valid timer delay: whole milliseconds, at most 25 days.
 * @param timeoutMs may be fractional; 0 means no timeout
 * @returns undefined if there is no timeout
 */
export function timerLimit(timeoutMs: number): number | undefined {
  return timeoutMs > 0 ? Math.min(Math.ceil(timeoutMs), maxTimerMs) : undefined;
}

/**
 * Runs `work` with a signal that aborts after `timeoutMs` (0 means never) or when `other` aborts.
 *
 * This function uses its own timer instead of combining `AbortSignal.timeout` with `AbortSignal.any`. In that combination, the
 * timeout signal can be garbage-collected before it fires, and the work would then run forever (nodejs/node#57736).
 * @param work must settle soon after its signal aborts
 */
export async function within<T>(timeoutMs: number, work: (signal: AbortSignal) => Promise<T>, other?: AbortSignal): Promise<T> {
  const controller = new AbortController();
  const follow = (): void => controller.abort(other?.reason);
  if (other?.aborted) follow();
  else other?.addEventListener("abort", follow, { once: true });
  const limitMs = timerLimit(timeoutMs);
  const onTimeout = (): void => controller.abort(new TimeoutError(timeoutMs));
  const timer = limitMs === undefined ? undefined : setTimeout(onTimeout, limitMs);
  try {
    return await work(controller.signal);
  } finally {
    clearTimeout(timer);
    other?.removeEventListener("abort", follow);
  }
}

class TimeoutError extends Error {
  override readonly name = "TimeoutError";
  readonly timeoutMs: number;

  constructor(timeoutMs: number) {
    super(`timed out after ${timeoutMs} ms`);
    this.timeoutMs = timeoutMs;
  }
}

/** Returns the timeout if a signal from `within` aborted because it timed out. */
export function timedOutAfterMs(signal: AbortSignal | undefined): number | undefined {
  const reason: unknown = signal?.reason;
  return reason instanceof TimeoutError ? reason.timeoutMs : undefined;
}

/** Rejects if the signal aborts before `work` settles. The work itself is not cancelled. */
export async function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return work;
  let onAbort = (): void => {};
  const aborted = new Promise<never>((_resolve, reject) => {
    onAbort = () => reject(signal.reason as Error);
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
  });
  return Promise.race([work, aborted]).finally(() => signal.removeEventListener("abort", onAbort));
}
