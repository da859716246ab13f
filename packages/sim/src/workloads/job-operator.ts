import { InvariantError, type Random } from "@mesolite/base";
import { type RunsView, ScheduledRuns } from "../invariants/scheduled-runs.ts";
import type { MarathonNode, MarathonRequest } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";

interface Scheduled {
  readonly body: { readonly id: string; readonly schedules: readonly object[] };
  readonly everyMs: number;
  /** When a leader confirmed that the job exists. */
  madeMs?: number;
  /** When the job's schedule was disabled. */
  endMs?: number;
}

/** A tolerance for the clock drift of leaders and for request latency. */
const toleranceMs = 30_000;

/**
 * An operator with jobs that run every few minutes. It also starts and stops some runs manually, and checks that each due run
 * happens exactly once.
 */
export class JobOperator {
  readonly runs = new ScheduledRuns();
  readonly #jobs: readonly Scheduled[];
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#jobs = [2, 5].map((minutes, i) => {
      const cmd = random.pick([`finish ${random.int(100_000)}`, `fail ${random.int(20_000)} 3`, `finish ${random.int(5_000)}`]);
      const restart = random.chance(0.5) ? { policy: "ON_FAILURE", activeDeadlineSeconds: 100 } : { policy: "NEVER" };
      const schedule = { id: "often", cron: `*/${minutes} * * * *`, startingDeadlineSeconds: 7_200 };
      const body = { id: `job-${i}.often`, run: { cmd, cpus: 0.1, mem: 32, disk: 0, restart }, schedules: [schedule] };
      return { body, everyMs: minutes * 60_000 };
    });
  }

  start(): void {
    for (const job of this.#jobs)
      this.#requestWithRetry({ method: "POST", path: "/v1/jobs", body: job.body }, () => (job.madeMs = this.#queue.nowMs));
    this.#interveneLater();
  }

  /** Disables all schedules, so that the active runs can finish. */
  settle(): void {
    for (const job of this.#jobs) {
      const { id, schedules } = job.body;
      const path = `/v1/jobs/${id}/schedules/often`;
      this.#requestWithRetry({ method: "PUT", path, body: { ...schedules[0], enabled: false } }, () => {});
      job.endMs = this.#queue.nowMs;
    }
  }

  checkSettled(state: RunsView): void {
    for (const { body, everyMs, madeMs = Infinity, endMs = 0 } of this.#jobs) {
      const due: number[] = [];
      for (let atMs = Math.ceil((madeMs + toleranceMs) / everyMs) * everyMs; atMs < endMs - toleranceMs; atMs += everyMs)
        due.push(atMs);
      this.runs.checkSettled(state, body.id, due);
    }
  }

  /**
   * Retries a request until a leader handles it. A response that the job already exists, or no longer exists, counts as success.
   */
  #requestWithRetry(request: MarathonRequest, done: () => void): void {
    const again = (): void => this.#queue.after(1_000 + this.#random.int(2_000), () => this.#requestWithRetry(request, done));
    if (!this.#leader().marathon) return again();
    this.#leader().request(request, (status) => {
      if (status === 422) throw new InvariantError(`${request.method} ${request.path} was rejected`);
      if (status === undefined || status === 503) again();
      else done();
    });
  }

  #interveneLater(): void {
    this.#queue.after(this.#random.int(240_000), () => {
      const node = this.#leader();
      const job = this.#random.pick(this.#jobs);
      if (job.endMs !== undefined) return;
      const path = `/v1/jobs/${job.body.id}/runs`;
      const [active] = node.marathon?.state.jobs.runs.ofJob(job.body.id) ?? [];
      if (active && this.#random.chance(0.5)) node.request({ method: "POST", path: `${path}/${active.run.id}/actions/stop` });
      else node.request({ method: "POST", path });
      node.request({ method: "GET", path: `/v1/jobs/${job.body.id}/explain` });
      this.#interveneLater();
    });
  }
}
