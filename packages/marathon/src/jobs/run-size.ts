import type { Amounts, JobDefinition as Job } from "@mesolite/api";
import { clusterCapacity, instanceAmounts } from "../matching/agent-capacity.ts";
import type { App } from "../runspec/app/app.ts";
import { hasRanks, jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface RunTooLarge {
  readonly kind: "runTooLarge";
  readonly needs: Amounts;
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
  const capacity = clusterCapacity(agents, spec, homeRegion);
  if (capacity === undefined) return "unknown";
  const size = job.gang ? spec.instances : 1;
  if (capacity >= size) return undefined;
  const capacityWith = (constraints: App["constraints"]): number =>
    clusterCapacity(agents, { ...spec, constraints }, homeRegion) ?? 0;
  const constraints = capacity > 0 ? limitingConstraints(spec.constraints, size, capacityWith) : [];
  return { kind: "runTooLarge", needs: instanceAmounts(spec), size, capacity, ...(constraints.length > 0 && { constraints }) };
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
