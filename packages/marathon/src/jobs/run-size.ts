import type { Amounts, JobDefinition as Job } from "@mesolite/api";
import { appPolicyOf } from "@mesolite/http-api";
import { gpuModelAttributeName, toMillis } from "@mesolite/resources";
import { clusterCapacity, instanceAmounts } from "../matching/agent-capacity.ts";
import { constraintValue } from "../matching/constraint-value.ts";
import { meetsConstraint } from "../matching/constraints.ts";
import type { App } from "../runspec/app/app.ts";
import { hasRanks, jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface RunTooLarge {
  readonly kind: "runTooLarge";
  readonly needs: Amounts;
  readonly teamLimit?: Amounts;
  readonly gpuModels?: readonly string[];
  readonly size: number;
  readonly capacity: number;
  readonly constraints?: App["constraints"];
}

/**
 * Checks whether a run could start if the cluster were empty. A gang needs room for all its tasks. Other runs need room for only
 * one, because their tasks can run one after another. As in Metronome, a job without ranks is not checked, and waits for an agent.
 */
export function checkRunSize({ agents, config, root, homeRegion }: MarathonState, job: Job): RunTooLarge | "unknown" | undefined {
  if (!hasRanks(job)) return undefined;
  const spec = runSpecOf(job, jobPath(job.id), config, root.version);
  const [size, needs] = [job.gang ? spec.instances : 1, instanceAmounts(spec)];
  const { role, task_limits: limits = {} } = appPolicyOf(config.acls, spec.id)?.policy ?? {};
  // Revocable CPUs do not count toward a quota.
  const exceeded = Object.entries(role === undefined ? {} : limits).filter(
    ([name, limit]) => size * toMillis(needs[name] ?? 0) > toMillis(limit) && !(job.revocable && name === "cpus"),
  );
  if (exceeded.length > 0) return { kind: "runTooLarge", needs, size, capacity: 0, teamLimit: Object.fromEntries(exceeded) };
  const capacity = clusterCapacity(agents, spec, homeRegion);
  if (capacity === undefined) return "unknown";
  if (capacity >= size) return undefined;
  const gpuModel = spec.constraints.find(([field]) => field === gpuModelAttributeName);
  const places = [...agents.byId.values()].map(({ agent }) => agent);
  if (gpuModel && !places.some((agent) => meetsConstraint(gpuModel, agent, []))) {
    const gpuModels = new Set(places.flatMap((agent) => constraintValue(agent, gpuModelAttributeName) ?? []));
    return { kind: "runTooLarge", needs, size, capacity, gpuModels: [...gpuModels] };
  }
  const capacityWith = (constraints: App["constraints"]): number =>
    clusterCapacity(agents, { ...spec, constraints }, homeRegion) ?? 0;
  const constraints = capacity > 0 ? limitingConstraints(spec.constraints, size, capacityWith) : [];
  return { kind: "runTooLarge", needs, size, capacity, ...(constraints.length > 0 && { constraints }) };
}

/**
 * Returns the constraints that reduce the cluster's capacity for a gang. If some of them prevent the start by themselves, returns
 * only those.
 */
function limitingConstraints(
  constraints: App["constraints"],
  size: number,
  capacityWith: (constraints: App["constraints"]) => number,
): App["constraints"] {
  const unconstrained = capacityWith([]);
  const limiting = constraints
    .map((constraint) => ({ constraint, capacity: capacityWith([constraint]) }))
    .filter(({ capacity }) => capacity < unconstrained);
  const decisive = limiting.filter(({ capacity }) => capacity < size);
  return (decisive.length > 0 ? decisive : limiting).map(({ constraint }) => constraint);
}
