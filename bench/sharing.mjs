// Replays one seeded workload (sharing/workload.mjs) on 1,000 simulated agents, with the real master and Marathon cores:
//
// `static`: every agent is reserved for one role.
// `drf`: a quota guarantee for the services and DRF for the rest, as in Apache Mesos.
// `saving`: the same, but the master acts on REQUEST. This is what the default flags give.
// `preemption`: the same with --preemptible_roles=backlog,adhoc, which enables preemption and lending.
//
// All figures except `longest review` depend only on the seed. The short form covers 20 minutes. --full covers an hour, and
// includes `saving`. --seed selects another workload of the same kind, and --delay sets --preemption_delay in seconds.
//
//   node bench/sharing.mjs [static] [drf] [saving] [preemption] [--full] [--agents=N] [--seed=N] [--delay=SECONDS]
import { line, runDirectly, sized } from "./measure.mjs";
import { Statistics } from "./sharing/statistics.mjs";
import { graceMs, VirtualCluster } from "./sharing/virtual-cluster.mjs";
import { VirtualMarathon } from "./sharing/virtual-marathon.mjs";
import { agentSize, guarantee, makeWorkload, roles } from "./sharing/workload.mjs";

/** The cluster starts empty, so the first minutes are not measured. */
const warmUpMs = 300_000;

/** Returns the value of `--NAME=N`, or undefined if the option is absent. */
function wholeNumberOption(name) {
  const given = process.argv.findLast((argument) => argument.split("=")[0] === `--${name}`);
  if (given === undefined) return undefined;
  if (!/^[^=]+=\d{1,9}$/.test(given)) throw new Error(`${given} is not valid. Give a whole number, as in --${name}=10.`);
  return Number(given.split("=")[1]);
}

const [workloadSeed = 1, delaySeconds, agentCount = sized(1000, 25)] = ["seed", "delay", "agents"].map(wholeNumberOption);
const preemptionFlags = {
  preemptibleRoles: ["backlog", "adhoc"],
  ...(delaySeconds === undefined ? {} : { preemptionDelayMs: 1000 * delaySeconds }),
};

const policies = {
  static: { isPartitioned: true },
  drf: {},
  saving: { sendsRequests: true },
  preemption: { sendsRequests: true, flags: preemptionFlags, hasTargets: true },
};

export async function* run({ full = false, words = [] } = {}) {
  const unknown = words.find((word) => !Object.hasOwn(policies, word));
  if (unknown) throw new Error(`There is no case "${unknown}". The cases are: ${Object.keys(policies).join(", ")}.`);
  const shape = { agents: agentCount, durationMs: sized(full ? 3_600_000 : 1_200_000, 2 * warmUpMs), seed: workloadSeed };
  for (const name of words.length > 0 ? words : Object.keys(policies).filter((one) => full || one !== "saving")) {
    const policy = policies[name];
    const result = replay(policy, shape);
    const figure = (what, unit, value, mark) =>
      line({ name: `${name}, ${what}`, unit, rounds: 1, mark: policy.hasTargets ? mark : undefined, figures: [value] });
    yield figure("utilisation", "percent", 100 * result.utilisation, 90);
    for (const [role, waitMs] of result.longestWaitMs)
      yield figure(`longest wait of ${role}`, "s", waitMs / 1000, role === "services" ? graceMs / 1000 + 5 : undefined);
    yield figure("longest wait within a fair share", "s", result.longestFairWaitMs / 1000);
    yield figure("starved", "tasks", result.starved, 0);
    yield figure("preempted", "tasks", result.preempted);
    yield figure("lost work", "percent", 100 * result.lost, 5);
    if (policy.sendsRequests) yield figure("longest review", "ms", result.longestReviewMs, 30);
  }
}

function replay({ isPartitioned = false, sendsRequests = false, flags = {} }, { agents, durationMs, seed }) {
  const cluster = new VirtualCluster(flags);
  const owners = roles.flatMap(({ name, partition }) => Array.from({ length: Math.round(partition * agents) }, () => name));
  for (const [index, owner] of owners.entries()) cluster.addAgent(index, isPartitioned ? owner : "*");
  if (!isPartitioned) {
    const guarantees = Object.fromEntries(
      Object.entries(agentSize).map(([name, value]) => [name, { value: guarantee * agents * value }]),
    );
    cluster.operate({ type: "UPDATE_QUOTA", update_quota: { quota_configs: [{ role: "services", guarantees }] } });
  }
  const statistics = new Statistics(cluster, agents);
  const marathon = new VirtualMarathon({ cluster, statistics, sendsRequests, agents });
  cluster.runUntil(1_000);
  for (const submission of makeWorkload({ agents, durationMs, seed }))
    cluster.after(submission.atMs, () => marathon.submit(submission));
  cluster.runUntil(warmUpMs);
  statistics.reset();
  cluster.runUntil(durationMs);
  return { ...statistics.finish(), longestReviewMs: cluster.longestReviewMs };
}

await runDirectly("sharing", import.meta.url, run);
