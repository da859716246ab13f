import type { Env, Put } from "@mesolite/base";
import type { Log } from "./log.ts";

const retryMs = 1_000;
const logEveryMs = 60_000;

/**
 * Commits, and while the medium is full tries again every second, saying so once a minute. Nothing that depends on the commit
 * happens meanwhile, so nothing unsaved is ever acknowledged.
 * @param onFull told why nothing can be saved, once a second attempt has failed too; `undefined` when it is saved after all
 * @returns true when durable; false when `giveUp` was aborted while waiting for space
 * @throws whatever else the store rejects with (corrupt, fenced, io): progress is impossible
 */
export async function commitUntilDurable(
  store: { commit(puts: readonly Put[]): Promise<void> },
  puts: readonly Put[],
  env: Env,
  log: Log,
  giveUp: AbortSignal,
  onFull: (why: string | undefined) => void = () => {},
): Promise<boolean> {
  let waitsSinceMs: number | undefined;
  let isTold = false;
  let loggedMs = -Infinity;
  for (;;) {
    try {
      await store.commit(puts);
      if (waitsSinceMs !== undefined)
        log.info(`saving state succeeded after ${seconds(env.monotonicMs() - waitsSinceMs)} s without disk space`);
      if (isTold) onFull(undefined);
      return true;
    } catch (error) {
      if (!isFull(error)) throw error;
      const nowMs = env.monotonicMs();
      if (waitsSinceMs !== undefined && !isTold) {
        isTold = true;
        onFull(error.message);
      }
      waitsSinceMs ??= nowMs;
      if (nowMs - loggedMs >= logEveryMs) {
        loggedMs = nowMs;
        log.error(
          `no space to save state: ${error.message}. Processing is paused without data loss, and resumes when you free disk space`,
        );
      }
      if (giveUp.aborted || !(await wait(retryMs, giveUp))) return false;
    }
  }
}

/** Structural, so that runtime does not depend on the package that defines StoreError. */
function isFull(error: unknown): error is Error {
  return error instanceof Error && (error as { fault?: unknown }).fault === "full";
}

function seconds(ms: number): number {
  return Math.round(ms / 1_000);
}

/** @returns false when aborted first */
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
