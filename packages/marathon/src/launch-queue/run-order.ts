/** Decides which of the waiting job runs goes next. */
import { appPolicyOf } from "@mesolite/http-api";
import { clusterCapacity } from "../matching/agent-capacity.ts";
import type { ActiveRun } from "../model/job-run.ts";
import { unavailableSecrets } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/**
 * Sorts runs by priority. The users of a role then take turns, each with the oldest run first. The user with the fewest tasks
 * begins, or among equals the one who has waited longest.
 */
export function inQueueOrder(state: MarathonState, runs: readonly ActiveRun[]): ActiveRun[] {
  const byPriority = (a: ActiveRun, b: ActiveRun): number => (b.run.job.priority ?? 0) - (a.run.job.priority ?? 0);
  const sorted = runs.toSorted((a, b) => byPriority(a, b) || a.run.createdAtMs - b.run.createdAtMs);
  if (sorted.every(({ run }) => run.owner === sorted[0]?.run.owner)) return sorted;
  const tasks = new Map<string, number>();
  const add = ({ run, spec }: ActiveRun, count: number): number => {
    const key = `${spec.role} ${run.owner}`;
    const before = tasks.get(key) ?? 0;
    tasks.set(key, before + count);
    return before;
  };
  for (const active of state.jobs.runs.all()) add(active, launchedOf(state, active.spec));
  const turns = sorted.map((active) => {
    const ahead = add(active, state.instances.tallyOf(active.spec.id).scheduled);
    return { active, ahead, servedAtMs: state.jobs.runs.servedAtMs.get(active.run.owner) ?? 0 };
  });
  return turns
    .sort((a, b) => byPriority(a.active, b.active) || a.ahead - b.ahead || a.servedAtMs - b.servedAtMs)
    .map(({ active }) => active);
}

function launchedOf({ instances }: MarathonState, { id }: App): number {
  const { counted, scheduled } = instances.tallyOf(id);
  return counted - scheduled;
}

/** The part of a role's resources that the drivers of frameworks may use. With all of them, no driver would get a task. */
const driverShare = 0.25;

/** By role. The launch queue asks for each waiting run several times in a step. */
const admissions = new WeakMap<MarathonState, { readonly key: string; readonly byRole: Map<string, ReadonlySet<string>> }>();

/** Returns the number of framework runs for which this one must wait, or 0 if it may start. */
export function driversAhead(state: MarathonState, active: ActiveRun): number {
  if (!active.run.job.run.framework) return 0;
  const key = `${state.steps} ${state.jobs.runs.size}`;
  const cached = admissions.get(state);
  const byRole = cached?.key === key ? cached.byRole : new Map<string, ReadonlySet<string>>();
  const admitted = byRole.get(active.spec.role) ?? admittedDrivers(state, active);
  admissions.set(state, { key, byRole: byRole.set(active.spec.role, admitted) });
  return admitted.has(active.spec.id) ? 0 : admitted.size;
}

function admittedDrivers(state: MarathonState, { run, spec: { role } }: ActiveRun): ReadonlySet<string> {
  const drivers = [...state.jobs.runs.all()].filter((one) => one.run.job.run.framework && one.spec.role === role);
  const running = drivers.filter(({ spec }) => launchedOf(state, spec) > 0);
  const waiting = drivers.filter(({ spec }) => launchedOf(state, spec) === 0 && !unavailableSecrets(state, spec));
  const limits = appPolicyOf(state.config.acls, jobPath(run.job.id))?.policy.task_limits;
  const roomFor = (name: "cpus" | "mem"): number => {
    let [inCluster, inQuota] = [0, limits?.[name] ?? Infinity];
    for (const { total } of state.agents.byId.values()) inCluster += total?.[name] ?? Infinity;
    for (const app of state.root.apps.values()) {
      const used = app[name] * launchedOf(state, app);
      inCluster -= used;
      if (app.role === role) inQuota -= used;
    }
    return Math.min(inCluster, inQuota) * driverShare;
  };
  let [cpus, mem] = [roomFor("cpus"), roomFor("mem")];
  const admitted = new Set<string>();
  for (const { spec } of [...running, ...inQueueOrder(state, waiting)]) {
    if (admitted.size >= running.length && clusterCapacity(state.agents, spec, state.homeRegion) === 0) continue;
    [cpus, mem] = [cpus - spec.cpus, mem - spec.mem];
    if (Math.min(cpus, mem) < 0 && admitted.size >= Math.max(1, running.length)) break;
    admitted.add(spec.id);
  }
  return admitted;
}
