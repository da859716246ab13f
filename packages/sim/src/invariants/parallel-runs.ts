import type { MarathonState } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

type View = Pick<MarathonState, "jobs" | "instances" | "kills">;

const liveConditions = new Set([
  "Provisioned",
  "Staging",
  "Starting",
  "Running",
  "Killing",
  "Unreachable",
  "UnreachableInactive",
]);

/** Checks after every Marathon event that the ranks of a run are unique, that those of an array are independent and limited, and that a gang runs either whole or not at all. */
export class ParallelRuns {
  /** For each Marathon process, the tasks of gangs that were live after its previous event. */
  readonly #before = new WeakMap<View, ReadonlySet<string>>();

  checkStepped(state: View): void {
    // The tasks that a new process has recovered were launched by an earlier process.
    const before = this.#before.get(state);
    const taskIds = new Set<string>();
    for (const { run, spec } of state.jobs.runs.all()) {
      const { parallelism: size, gang, array, id: jobId } = run.job;
      if (size === undefined) continue;
      const violation = (text: string): Violation => new Violation("jobs", `run ${run.id} of ${jobId} ${text}`);
      const live = state.instances.ofApp(spec.id).filter(({ condition }) => liveConditions.has(condition));
      const ranks = [...live.map(({ number = -1 }) => number), ...(run.finishedRanks ?? []), ...(run.abandonedRanks ?? [])];
      if (new Set(ranks).size < ranks.length || ranks.some((rank) => rank < 0 || rank >= size))
        throw violation(`has the ranks ${ranks.join(", ")}, which are not distinct ranks below ${size}`);
      if (live.length > (array?.maxConcurrent ?? size)) throw violation(`runs ${live.length} ranks at the same time`);
      if (array && !run.ends && run.failedRanks?.length) throw violation("is failing because of one rank");
      if (!gang) continue;
      for (const { task } of live) taskIds.add(task?.id ?? "");
      const launched = before ? live.filter(({ task }) => !before.has(task?.id ?? "")).length : 0;
      if (launched > 0 && launched < size) throw violation(`launched ${launched} of its ${size} members`);
      const spared = live.filter(({ id }) => !state.kills.waiting.has(id) && !state.kills.inFlight.has(id));
      if (ranks.length < size && spared.length > 0)
        throw violation(`has lost a member, but keeps ${spared.length} others running`);
    }
    this.#before.set(state, taskIds);
  }
}
