/** How long something that is asked of a stranger may take. */

const longestTimerMs = 2 ** 31 - 1;

/**
 * A time limit as timers take it: whole milliseconds, at most 25 days.
 * @param timeoutMs from seconds with a fraction; 0 = no limit
 * @returns undefined when there is no limit
 */
export function timerLimit(timeoutMs: number): number | undefined {
  return timeoutMs > 0 ? Math.min(Math.ceil(timeoutMs), longestTimerMs) : undefined;
}

/**
 * Runs `work` with a signal that aborts after `timeoutMs` (0 = never) or together with `other`. The running timer holds the signal:
 * one of `AbortSignal.any` over `AbortSignal.timeout` may be collected as garbage before it fires, and the work would never end
 * (nodejs/node#57736).
 * @param work must settle soon after its signal aborts
 */
export async function within<T>(timeoutMs: number, work: (signal: AbortSignal) => Promise<T>, other?: AbortSignal): Promise<T> {
  const controller = new AbortController();
  const follow = (): void => controller.abort(other?.reason);
  if (other?.aborted) follow();
  else other?.addEventListener("abort", follow, { once: true });
  const limitMs = timerLimit(timeoutMs);
  const late = (): void => controller.abort(new LateError(timeoutMs));
  const timer = limitMs === undefined ? undefined : setTimeout(late, limitMs);
  try {
    return await work(controller.signal);
  } finally {
    clearTimeout(timer);
    other?.removeEventListener("abort", follow);
  }
}

class LateError extends Error {
  override readonly name = "TimeoutError";
  readonly timeoutMs: number;

  constructor(timeoutMs: number) {
    super(`timed out after ${timeoutMs} ms`);
    this.timeoutMs = timeoutMs;
  }
}

/** The time limit, where a signal of `within` aborted because it was over. */
export function lateAfterMs(signal: AbortSignal | undefined): number | undefined {
  const reason: unknown = signal?.reason;
  return reason instanceof LateError ? reason.timeoutMs : undefined;
}

/** Gives up waiting, not the work, when the signal aborts first. */
export async function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return work;
  let give = (): void => {};
  const aborted = new Promise<never>((_resolve, reject) => {
    give = () => reject(signal.reason as Error);
    if (signal.aborted) give();
    else signal.addEventListener("abort", give, { once: true });
  });
  return Promise.race([work, aborted]).finally(() => signal.removeEventListener("abort", give));
}
