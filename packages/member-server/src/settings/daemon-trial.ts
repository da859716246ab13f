import type { ComponentStatus } from "@mesolite/api";
import { spanText } from "@mesolite/base";

/** One exit may be due to an election. */
const maxRestarts = 2;
/** Enough for an agent with many containers to recover on a busy machine. */
const startTimeoutMs = 180_000;

type Verdict = { readonly kind: "pending" | "passed" } | { readonly kind: "failed"; readonly error: string };

/** Decides whether a daemon works after a restart with other flags. The times are those of a monotonic clock. */
export class DaemonTrial {
  readonly #stableMs: number;
  #first: { readonly atMs: number; readonly restarts: number } | undefined;
  #working: { readonly sinceMs: number; readonly restarts: number } | undefined;

  /** @param stableMs how long the daemon must work. The default exceeds the interval at which systemd is polled */
  constructor(stableMs = 4_000) {
    this.#stableMs = stableMs;
  }

  /** @param problem what the daemon does not do yet, as in "does not respond" */
  observe({ name, isRunning, restarts, lastError }: ComponentStatus, problem: string | undefined, nowMs: number): Verdict {
    this.#first ??= { atMs: nowMs, restarts };
    if (restarts - this.#first.restarts >= maxRestarts)
      return { kind: "failed", error: `${name} ${lastError ?? "keeps exiting"}` };
    if (isRunning && problem === undefined) {
      if (this.#working?.restarts !== restarts) this.#working = { sinceMs: nowMs, restarts };
      return { kind: nowMs - this.#working.sinceMs >= this.#stableMs ? "passed" : "pending" };
    }
    this.#working = undefined;
    if (nowMs - this.#first.atMs < startTimeoutMs) return { kind: "pending" };
    return {
      kind: "failed",
      error: `${name} ${lastError ?? `${problem ?? "is not running"} after ${spanText(startTimeoutMs)}`}`,
    };
  }
}
