import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

/**
 * Checks that the run at the head of each role's queue gets a task in time. This holds if the run fits the cluster and its role's
 * limit, and the tasks in its way finish soon or must give way. The check reads nothing from the master.
 */
export class NoStarvation {
  readonly #maxWaitMs: ReadonlyMap<string, number>;
  /** By role, the head of the queue, the number of its waiting tasks, and since when both are unchanged. */
  #heads = new Map<string, { readonly id: string; readonly waiting: number; readonly sinceMs: number }>();

  /** @param maxWaitMs by role. Other roles may wait forever. */
  constructor(maxWaitMs: ReadonlyMap<string, number>) {
    this.#maxWaitMs = maxWaitMs;
  }

  check({ jobs, instances }: MarathonState, nowMs: number): void {
    const before = this.#heads;
    this.#heads = new Map();
    const runs = [...jobs.runs.all()].sort(
      ({ run: a }, { run: b }) => (b.job.priority ?? 0) - (a.job.priority ?? 0) || a.createdAtMs - b.createdAtMs,
    );
    for (const { id, role } of runs.map(({ spec }) => spec)) {
      const waiting = instances.tallyOf(id).scheduled;
      if (waiting === 0 || this.#heads.has(role)) continue;
      const last = before.get(role);
      const sinceMs = last?.id === id && last.waiting <= waiting ? last.sinceMs : nowMs;
      this.#heads.set(role, { id, waiting, sinceMs });
      if (nowMs - sinceMs > (this.#maxWaitMs.get(role) ?? Infinity))
        throw new Violation("starvation", `${id} has been first in the queue of role ${role} for ${(nowMs - sinceMs) / 1000} s`);
    }
  }
}
