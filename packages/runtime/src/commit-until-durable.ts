import type { Env, Put } from "@mesolite/base";
import type { Log } from "./log.ts";

const retryMs = 1_000;
const logEveryMs = 60_000;

/**
 * Commits the writes. While the disk is full, retries every second and logs once a minute. Nothing that depends on the commit
 * runs in the meantime, so unsaved state is never acknowledged.
 * @param onFull called with the error message after the second failed attempt, and with `undefined` once the commit succeeds
 * @returns true once the commit is durable, or false if `cancel` was aborted while waiting for space
 * @throws any other store error (corrupt, fenced, io), because no progress is possible
 */
export async function commitUntilDurable(
  store: { commit(puts: readonly Put[]): Promise<void> },
  puts: readonly Put[],
  env: Env,
  log: Log,
  cancel: AbortSignal,
  onFull: (why: string | undefined) => void = () => {},
): Promise<boolean> {
  let waitsSinceMs: number | undefined;
  let isReported = false;
  let loggedMs = -Infinity;
  for (;;) {
    try {
      await store.commit(puts);
      if (waitsSinceMs !== undefined)
        log.info(`saved the state after waiting ${seconds(env.monotonicMs() - waitsSinceMs)} s for disk space`);
      if (isReported) onFull(undefined);
      return true;
    } catch (error) {
      if (!isFull(error)) throw error;
      const nowMs = env.monotonicMs();
      if (waitsSinceMs !== undefined && !isReported) {
        isReported = true;
        onFull(error.message);
      }
      waitsSinceMs ??= nowMs;
      if (nowMs - loggedMs >= logEveryMs) {
        loggedMs = nowMs;
        log.error(
          `no space to save state: ${error.message}. Processing is paused without data loss, and resumes when you free disk space`,
        );
      }
      if (cancel.aborted || !(await wait(retryMs, cancel))) return false;
    }
  }
}

/** A structural check, so that runtime does not depend on the package that defines StoreError. */
function isFull(error: unknown): error is Error {
  return error instanceof Error && (error as { fault?: unknown }).fault === "full";
}

function seconds(ms: number): number {
  return Math.round(ms / 1_000);
}

/** @returns false if the signal is aborted first */
function wait(ms: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const onAbort = (): void => {
      clearTimeout(timeout);
      resolve(false);
    };
    const timeout = setTimeout(() => {
      signal.removeEventListener("abort", onAbort);
      resolve(true);
    }, ms);
    signal.addEventListener("abort", onAbort, { once: true });
  });
}
