// The seeded workload of the sharing benchmark. All loads are fractions of the cluster's CPUs, so the workload scales with the
// number of agents. On average, the roles together ask for slightly more than the cluster has.
import { Random } from "../../packages/base/dist/index.js";

const minuteMs = 60_000;
const size = (cpus, memGiB) => ({ cpus, mem: memGiB * 1024 });

export const agentSize = size(16, 64);

/** The fraction of the cluster that is guaranteed to the services. At their maximum scale they need slightly less. */
export const guarantee = 0.3;
const servicePeak = 0.28;
const serviceApps = 20;
const serviceSizes = [size(1, 4), size(2, 4), size(2, 8), size(4, 8)];
const batchSizes = [size(1, 2), size(1, 4), size(1, 2), size(2, 4), size(2, 8), size(4, 8)];

/**
 * `partition` is a role's fraction of the agents under static partitioning: the guarantee for the
 * services, a third more than the average load for the roles with a modest load, and the rest for the backlog. `tasks` is the
 * range of a job's size on 1,000 agents. `queuedMs` is how much of the load has already arrived at the start.
 */
export const roles = [
  { name: "services", partition: guarantee },
  {
    name: "backlog",
    partition: 0.3,
    load: 0.55,
    sizes: batchSizes,
    tasks: [10, 100],
    medianMs: 3 * minuteMs,
    queuedMs: 10 * minuteMs,
  },
  { name: "adhoc", partition: 0.16, load: 0.12, sizes: batchSizes, tasks: [10, 300], medianMs: minuteMs },
  { name: "large", partition: 0.11, load: 0.08, sizes: [size(12, 48), size(16, 56)], tasks: [1, 4], medianMs: 5 * minuteMs },
  {
    name: "gangs",
    partition: 0.13,
    load: 0.1,
    sizes: [size(4, 16), size(8, 24)],
    tasks: [8, 64],
    medianMs: 5 * minuteMs,
    isGang: true,
  },
];

/** Run times are log-normal with this sigma, so one task in a hundred runs more than six times as long as the median. */
const sigma = 0.8;

/**
 * Returns the submissions in order of time. Each has `atMs`, `role`, `name` and `size`, and either `runMs` with the run time of
 * each task, or `instances` with the new scale of a service.
 */
export function makeWorkload({ agents, durationMs, seed }) {
  const random = new Random(seed);
  const cluster = { agents, cpus: agents * agentSize.cpus, durationMs };
  return roles
    .flatMap((role) => (role.load === undefined ? serviceScalings(role, cluster, random) : jobs(role, cluster, random)))
    .sort((a, b) => a.atMs - b.atMs);
}

/**
 * An autoscaler adjusts each app once a minute. Traffic rises from half of the peak to the peak and falls again. After a third of
 * the run, a spike takes every fourth app to its maximum in the same second, for three minutes.
 */
function serviceScalings({ name: role }, { cpus, durationMs }, random) {
  const scalings = [];
  const spikeAtMs = durationMs / 3;
  for (let app = 0; app < serviceApps; app++) {
    const appSize = random.pick(serviceSizes);
    const maxInstances = Math.floor((servicePeak * cpus) / serviceApps / appSize.cpus);
    const hasSpike = app % 4 === 0;
    const times = hasSpike ? [0, spikeAtMs] : [0];
    for (let atMs = random.int(minuteMs); atMs < durationMs; atMs += minuteMs) times.push(atMs);
    for (const atMs of times) {
      const wave = 0.5 + 0.5 * Math.sin((Math.PI * atMs) / durationMs) ** 4 + 0.06 * (random.unit() - 0.5);
      const traffic = hasSpike && atMs >= spikeAtMs && atMs < spikeAtMs + 3 * minuteMs ? 1 : Math.min(1, wave);
      scalings.push({ atMs, role, name: `app-${app}`, size: appSize, instances: Math.round(traffic * maxInstances) });
    }
  }
  return scalings;
}

/** Jobs arrive as a Poisson process. */
function jobs({ name: role, load, sizes, tasks, medianMs, queuedMs = 0, isGang = false }, { agents, cpus, durationMs }, random) {
  const [minTasks, maxTasks] = tasks.map((count) => Math.ceil((count * agents) / 1000));
  const meanCpus = sizes.reduce((sum, one) => sum + one.cpus, 0) / sizes.length;
  const meanGapMs = (((minTasks + maxTasks) / 2) * meanCpus * medianMs * Math.exp(sigma ** 2 / 2)) / (load * cpus);
  const gapMs = () => -meanGapMs * Math.log(1 - random.unit());
  const normal = () => Math.sqrt(-2 * Math.log(1 - random.unit())) * Math.cos(2 * Math.PI * random.unit());
  const runTimeMs = () => Math.round(medianMs * Math.exp(sigma * normal()));
  const submissions = [];
  for (let atMs = gapMs() - queuedMs; atMs < durationMs; atMs += gapMs()) {
    const taskSize = random.pick(sizes);
    const length = minTasks + random.int(maxTasks - minTasks + 1);
    const runMs = isGang ? Array.from({ length }).fill(runTimeMs()) : Array.from({ length }, runTimeMs);
    const name = `${role}-${submissions.length}`;
    submissions.push({ atMs: Math.max(0, Math.round(atMs)), role, name, size: taskSize, runMs, isGang, isInitial: atMs <= 0 });
  }
  return submissions;
}
