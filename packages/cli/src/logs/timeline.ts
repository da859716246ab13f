/**
 * Prints several logs as one, in the order of the times that the agents have recorded.
 *
 * While following, the logs are polled at slightly different moments, so a poll may return a line but miss an older line of another
 * log. A line therefore becomes due only after all logs have been polled once more. This does not depend on any clock.
 */
import { setTimeout as delay } from "node:timers/promises";
import { report } from "../report.ts";
import { LogProblem } from "./log-file.ts";
import { labelIn, type LogChoice, noteUnreadable, type OpenedTask, type Reading } from "./task-logs.ts";
import { TimedLog } from "./timed-log.ts";

export const pollMs = 1_000;
/** The poll interval while lines are waiting to become due. */
const busyPollMs = 500;
/** How long a poll waits for an agent. The lines of a slower agent are printed when they arrive, and may be out of order. */
const slowAgentMs = 2_000;

interface Followed {
  readonly logs: readonly TimedLog[];
  readonly hasEnded: () => boolean;
  readonly resolve: () => void;
}

export class Timeline {
  readonly #options: LogChoice;
  readonly #scope: string;
  readonly #logs = new Map<OpenedTask, readonly TimedLog[]>();
  readonly #followed = new Set<Followed>();
  /** Whether each line is prefixed with its task. */
  isLabelled: boolean;
  /** The tasks whose errors `printTails` has reported. Undefined at other times, when a failed request is only retried. */
  #failed: Set<OpenedTask> | undefined;

  constructor(options: LogChoice, isLabelled: boolean, scope = "/") {
    this.#scope = scope;
    this.#options = options;
    this.isLabelled = isLabelled;
  }

  /** Whether lines need their times. Otherwise the caller copies the output unchanged. */
  get isNeeded(): boolean {
    const { timestamps, since, until, grep } = this.#options;
    return this.isLabelled || (timestamps ?? since ?? until ?? grep) !== undefined;
  }

  /** Prints the last lines of each log. The result says whether there was output or an error, and whether a line had no time. */
  async printTails(
    tasks: readonly OpenedTask[],
    tail: number,
    willFollow: boolean,
  ): Promise<{ isSilent: boolean; hasUntimed: boolean }> {
    const failed = (this.#failed = new Set<OpenedTask>());
    const logs = tasks.flatMap((one) => this.#logsOf(one));
    await Promise.all(logs.map((log) => log.seek(tail)));
    await Promise.all(
      tasks.flatMap((one) =>
        this.#logsOf(one).map(async (log) => (willFollow && !one.task.hasEnded ? log.measure(false) : log.complete())),
      ),
    );
    await printDueLines(logs, (requests) => Promise.all(requests));
    this.#failed = undefined;
    return {
      isSilent: failed.size === 0 && !logs.some(({ printed }) => printed.any),
      hasUntimed: logs.some(({ printed }) => printed.untimed),
    };
  }

  /** Prints a task's new output together with that of the other followed tasks. Resolves after its last line. */
  follow(one: OpenedTask, hasEnded: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#followed.add({ logs: this.#logsOf(one), hasEnded, resolve });
      this.#logs.delete(one);
      if (this.#followed.size === 1) void report(() => this.#poll());
    });
  }

  async #poll(): Promise<void> {
    for (;;) {
      // Let the caller add all tasks that it knows before the first poll.
      await delay(0);
      const followed = [...this.#followed];
      const logs = followed.flatMap((one) => one.logs);
      await unlessSlow(followed.flatMap((one) => one.logs.map((log) => log.measure(one.hasEnded()))));
      await printDueLines(logs, unlessSlow);
      for (const one of followed) {
        if (!one.logs.every((log) => log.isFinished)) continue;
        this.#followed.delete(one);
        one.resolve();
      }
      if (this.#followed.size === 0) return;
      await delay(logs.some((log) => log.nextTimeMs !== undefined) ? busyPollMs : pollMs);
    }
  }

  #logsOf(one: OpenedTask): readonly TimedLog[] {
    const label = (): string | undefined => (this.isLabelled ? labelIn(this.#scope, one.task.id) : undefined);
    const logs =
      this.#logs.get(one) ??
      one.readings.map((reading) => new TimedLog(reading, this.#options, label, (error) => this.#onError(one, reading, error)));
    this.#logs.set(one, logs);
    return logs;
  }

  #onError(one: OpenedTask, reading: Reading, error: unknown): void {
    if (!(error instanceof LogProblem)) throw error;
    if (this.#failed?.has(one) !== false) return;
    this.#failed.add(one);
    noteUnreadable(one.task, reading, error);
  }
}

/** Merges the logs until no line is due. A line that is not due is printed only if it is older than a due line. */
async function printDueLines(logs: readonly TimedLog[], wait: (requests: Promise<void>[]) => Promise<unknown>): Promise<void> {
  for (;;) {
    const empty = logs.filter((log) => log.needsPage);
    if (empty.length > 0) {
      await wait(empty.map((log) => log.readPage()));
      continue;
    }
    if (!logs.some((log) => log.hasDueLine)) return;
    const timeOf = (log: TimedLog): number => log.nextTimeMs ?? Number.POSITIVE_INFINITY;
    const oldest = logs.reduce((found, log) => (timeOf(log) < timeOf(found) ? log : found));
    await oldest.printUntil(Math.min(...logs.filter((log) => log !== oldest).map(timeOf)));
  }
}

async function unlessSlow(requests: Promise<void>[]): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([Promise.all(requests), new Promise((resolve) => (timer = setTimeout(resolve, slowAgentMs)))]);
  clearTimeout(timer);
}
