import type { Amounts, JobDefinition as Job } from "@mesolite/api";
import { clusterCapacity, instanceAmounts } from "../matching/agent-capacity.ts";
import { hasRanks, jobPath, runSpecOf } from "../runspec/job/run-spec.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface RunTooLarge {
  readonly kind: "runTooLarge";
  readonly needs: Amounts;
  readonly size: number;
  readonly capacity: number;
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
  return capacity < size ? { kind: "runTooLarge", needs: instanceAmounts(spec), size, capacity } : undefined;
}
