import { setMaxListeners } from "node:events";
import type { ClusterWarning } from "@mesolite/api";
import { errorMessage, oneLine } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { OutageLog } from "@mesolite/service";

/** A step that has failed for this long is logged, and appears in the cluster's status. */
const reportAfterMs = 10_000;
/** A loop that waits for events still runs this often, in case it has missed one. */
const fallbackIntervalMs = 30_000;

/** The background work of the member daemon. Each loop repeats an idempotent step, so a failure needs no other handling. */
export class Loops {
  readonly #log: Log;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>[] = [];
  readonly #failures = new Map<string, { readonly sinceMs: number; readonly text: string }>();

  constructor(log: Log) {
    this.#log = log;
    setMaxListeners(0, this.#stopping.signal);
  }

  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  /**
   * Runs `step` now, and again at most `intervalMs` after each run.
   * @param purpose completes the sentence "Cannot …"
   * @returns a function that starts the next run without waiting for the interval
   */
  start(purpose: string, intervalMs: number | (() => number), step: (signal: AbortSignal) => Promise<unknown>): () => void {
    const { signal } = this;
    const outage = new OutageLog((line) => this.#log.warn(line), { initialDelayMs: reportAfterMs });
    let isDue = false;
    let endPause = (): void => {};
    const run = async (): Promise<void> => {
      while (!signal.aborted) {
        isDue = false;
        try {
          await step(signal);
          this.#failures.delete(purpose);
          outage.clear();
        } catch (error) {
          const text = oneLine(`Cannot ${purpose}: ${errorMessage(error)}`, 1_000);
          this.#failures.set(purpose, { sinceMs: this.#failures.get(purpose)?.sinceMs ?? performance.now(), text });
          outage.report(text);
        }
        const pauseMs = isDue || signal.aborted ? 0 : typeof intervalMs === "number" ? intervalMs : intervalMs();
        await new Promise<void>((resolve) => {
          const timer = setTimeout(resolve, aligned(pauseMs));
          endPause = () => {
            clearTimeout(timer);
            resolve();
          };
        });
      }
      outage.clear();
    };
    const wake = (): void => {
      isDue = true;
      endPause();
    };
    signal.addEventListener("abort", wake);
    this.#running.push(run());
    return wake;
  }

  /** Like `start`, for a step whose work begins with an event. It uses `intervalMs` only while it has work, or fails. */
  startOnDemand(
    purpose: string,
    intervalMs: number | (() => number),
    hasWork: () => boolean,
    step: (signal: AbortSignal) => Promise<unknown>,
  ): () => void {
    const busyMs = typeof intervalMs === "number" ? () => intervalMs : intervalMs;
    return this.start(purpose, () => (hasWork() || this.#failures.has(purpose) ? busyMs() : fallbackIntervalMs), step);
  }

  warnings(): ClusterWarning[] {
    const lasting = [...this.#failures.values()].filter(({ sinceMs }) => performance.now() - sinceMs >= reportAfterMs);
    return lasting.map(({ text }) => ({ code: "memberFailing", text }));
  }

  /** Aborts the signal, and resolves when all steps have returned. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#running);
  }
}

/** Makes the loops wake together, because waking an idle process costs more than most steps. */
function aligned(pauseMs: number): number {
  if (pauseMs === 0 || pauseMs % 1_000 !== 0) return pauseMs;
  const leftMs = pauseMs - (performance.now() % pauseMs);
  // A timer may fire a little early.
  return leftMs < 10 ? pauseMs : Math.ceil(leftMs);
}

/** For a step that may take long, and that is safe to leave behind when the daemon stops. */
export function abandonable(step: (signal: AbortSignal) => Promise<unknown>): (signal: AbortSignal) => Promise<unknown> {
  return (signal) =>
    new Promise((resolve, reject) => {
      signal.addEventListener("abort", resolve);
      void step(signal)
        .then(resolve, reject)
        .finally(() => signal.removeEventListener("abort", resolve));
    });
}

/** Calls `work` for every item, with at most `limit` calls in progress. */
export async function forEachLimited<T>(items: readonly T[], limit: number, work: (item: T) => Promise<void>): Promise<void> {
  const queue = items.values();
  const worker = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
}
