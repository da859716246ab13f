import { InvariantError, type Random } from "@mesolite/base";
import { type RunsView, ScheduledRuns } from "../invariants/scheduled-runs.ts";
import type { MarathonNode, MarathonRequest } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";

interface Scheduled {
  readonly body: { readonly id: string; readonly schedules: readonly object[] };
  readonly everyMs: number;
  /** When a leader said that it has the job. */
  madeMs?: number;
  /** When it was disabled. */
  endMs?: number;
}

/** Clocks of leaders differ from true time by so much, and a request takes its time. */
const blurMs = 30_000;

/** Somebody whose jobs run every few minutes, who starts and stops some runs by hand, and watches that each due one runs once. */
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
      this.#insist({ method: "POST", path: "/v1/jobs", body: job.body }, () => (job.madeMs = this.#queue.nowMs));
    this.#meddle();
  }

  /** Nothing more is due: what runs comes to its end. */
  settle(): void {
    for (const job of this.#jobs) {
      const { id, schedules } = job.body;
      const path = `/v1/jobs/${id}/schedules/often`;
      this.#insist({ method: "PUT", path, body: { ...schedules[0], enabled: false } }, () => {});
      job.endMs = this.#queue.nowMs;
    }
  }

  checkSettled(state: RunsView): void {
    for (const { body, everyMs, madeMs = Infinity, endMs = 0 } of this.#jobs) {
      const due: number[] = [];
      for (let atMs = Math.ceil((madeMs + blurMs) / everyMs) * everyMs; atMs < endMs - blurMs; atMs += everyMs) due.push(atMs);
      this.runs.checkSettled(state, body.id, due);
    }
  }

  /** Until somebody leads, and does it: a job that is there already, or no more, is as it should be. */
  #insist(request: MarathonRequest, done: () => void): void {
    const again = (): void => this.#queue.after(1_000 + this.#random.int(2_000), () => this.#insist(request, done));
    if (!this.#leader().marathon) return again();
    this.#leader().request(request, (status) => {
      if (status === 422) throw new InvariantError(`${request.method} ${request.path} is refused`);
      if (status === undefined || status === 503) again();
      else done();
    });
  }

  #meddle(): void {
    this.#queue.after(this.#random.int(240_000), () => {
      const node = this.#leader();
      const job = this.#random.pick(this.#jobs);
      if (job.endMs !== undefined) return;
      const path = `/v1/jobs/${job.body.id}/runs`;
      const [active] = node.marathon?.state.jobs.runs.ofJob(job.body.id) ?? [];
      if (active && this.#random.chance(0.5)) node.request({ method: "POST", path: `${path}/${active.run.id}/actions/stop` });
      else node.request({ method: "POST", path });
      node.request({ method: "GET", path: `/v1/jobs/${job.body.id}/explain` });
      this.#meddle();
    });
  }
}
