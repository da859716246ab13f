import { Random } from "@mesolite/base";
import { NoStarvation } from "./invariants/no-starvation.ts";
import { SharedCluster } from "./shared-cluster.ts";

/** Longer than any delay after which the master treats a request differently. */
const queueAgeMs = 160_000;
/** Small tasks run for at most 25 s. This allows for their turnover, another role's hold, and a restart. */
const maxWaitMs = 180_000;

/**
 * Simulates two teams whose small jobs fill the cluster, with a queue that is deeper than Marathon can report. Once the queue is
 * old, urgent large tasks and gangs arrive, and a daemon may restart. The seed decides on quota and preemption.
 * @returns the number of urgent tasks that have finished
 * @throws Violation
 */
export function runBacklog(seed: number): number {
  const random = new Random(seed ^ 0x0bac106);
  const preemptibleRoles = random.pick([[], ["unused"], ["deep"], ["deep", "lab"]]);
  const cluster = new SharedCluster(seed, 3 + random.int(2), { preemptibleRoles, preemptionDelayMs: random.pick([0, 30_000]) });
  const check = new NoStarvation(new Map(["deep", "lab"].map((role) => [role, maxWaitMs])));
  const run = (ms: number): void => {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 1_000) {
      cluster.run(1_000);
      if (cluster.marathon.marathon) check.check(cluster.marathon.marathon.state, cluster.queue.nowMs);
    }
  };
  const small = (parallelism: number) => ({ cpus: 1, parallelism, cmd: `finish ${15_000 + random.int(10_000)}` });
  cluster.setQuota("lab", random.pick([{}, { limit: 6 }, { guarantee: 6 }, { guarantee: 6, limit: 6 }]));
  for (let i = 0; i < 160; i++) cluster.startJob(`deep.small${i}`, { ...small(3), priority: 500 });
  for (let i = 0; i < 30; i++) cluster.startJob(`lab.small${i}`, small(8));
  run(queueAgeMs);
  for (const [role, priority] of random.shuffle<[string, number]>([
    ["lab", 100],
    ["deep", 1_000],
  ])) {
    const shape = random.pick([{ cpus: 4 }, { cpus: 3, parallelism: 2, gang: true }, { cpus: 1, parallelism: 6, gang: true }]);
    cluster.startJob(`${role}.urgent`, { ...shape, priority, cmd: "finish 15000" });
    run(random.int(20_000));
  }
  if (random.chance(0.5)) cluster.restart(random.pick([cluster.master, cluster.marathon]));
  run(maxWaitMs + 20_000);
  return cluster.count("urgent", "TASK_FINISHED");
}
