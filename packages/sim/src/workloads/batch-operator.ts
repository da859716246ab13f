import { InvariantError, type Random } from "@mesolite/base";
import { ParallelRuns } from "../invariants/parallel-runs.ts";
import type { RunsView } from "../invariants/scheduled-runs.ts";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { Violation } from "../violation.ts";

interface BatchJob {
  readonly id: string;
  readonly parallelism: number;
  readonly run: { readonly cpus: number };
}

/** A run that needs more CPUs than this may never fit beside the apps, or after agents were lost. */
const smallCpus = 0.6;

/** An operator that starts jobs with priorities and several tasks per run. Every second job is a gang, and the last one an array. */
export class BatchOperator {
  readonly runs = new ParallelRuns();
  readonly #jobs: readonly BatchJob[];
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  #isSettling = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#jobs = Array.from({ length: 4 }, (_, i) => {
      const cmd = random.chance(0.75) ? `finish ${random.int(60_000)}` : `fail ${random.int(20_000)} 3`;
      const restart = random.chance(0.7) ? { policy: "ON_FAILURE", activeDeadlineSeconds: 150 } : { policy: "NEVER" };
      const run = {
        cmd,
        cpus: random.pick([0.1, 0.1, 0.5, 1]),
        mem: 32,
        restart: i === 3 && restart.policy !== "NEVER" ? { ...restart, maxRetries: 2 } : restart,
      };
      const array = i === 3 ? { maxConcurrent: 2 } : undefined;
      return { id: `batch-${i}`, priority: random.int(3), parallelism: 2 + random.int(5), gang: i % 2 === 0, array, run };
    });
    this.#actLater();
  }

  /** Starts no further runs, and stops those that may never fit. The others must finish by themselves. */
  settle(): void {
    this.#isSettling = true;
  }

  checkSettled({ jobs }: RunsView): void {
    for (const { id } of this.#jobs) {
      const [active] = jobs.runs.ofJob(id);
      if (active) throw new Violation("jobs", `run ${active.run.id} of ${id} never finished`);
    }
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(15_000), () => {
      const node = this.#leader();
      for (const job of this.#isSettling ? this.#jobs : [this.#random.pick(this.#jobs)]) if (node) this.#act(node, job);
      this.#actLater();
    });
  }

  #act(node: MarathonNode, job: BatchJob): void {
    const jobs = node.marathon?.state.jobs;
    if (!jobs) return;
    const path = `/v1/jobs/${job.id}`;
    const active = jobs.runs.ofJob(job.id);
    const stops = this.#isSettling ? job.parallelism * job.run.cpus > smallCpus : this.#random.chance(0.1);
    if (stops) for (const { run } of active) node.request({ method: "POST", path: `${path}/runs/${run.id}/actions/stop` });
    if (stops || this.#isSettling) return;
    if (!jobs.jobs.has(job.id))
      node.request({ method: "POST", path: "/v1/jobs", body: job }, (status) => {
        if (status === 422) throw new InvariantError(`the job ${job.id} was rejected`);
      });
    else if (active.length < 2) node.request({ method: "POST", path: `${path}/runs` });
    else node.request({ method: "GET", path: `${path}/explain` });
  }
}
