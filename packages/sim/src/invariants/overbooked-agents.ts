import type { MasterState } from "@mesolite/master";

/** The part of the master's state that the check reads. */
export type TasksView = Pick<MasterState, "tasksByAgent">;

/**
 * Tracks agents that reported tasks of a framework that another master had removed. As in Apache Mesos, a removed framework's
 * resources are freed immediately and may be reallocated, while its containers still run for their grace period. A master that is
 * elected during that period sees both the old and the new tasks, and counts a port that they share only once. Its accounting for
 * that agent may be wrong for as long as it leads.
 */
export class OverbookedAgents {
  readonly #byMaster = new WeakMap<object, Set<string>>();

  /** @returns the agents that have been overbooked so far in this master's term */
  after(state: TasksView, removed: ReadonlySet<string>): ReadonlySet<string> {
    const known = this.#byMaster.get(state) ?? new Set<string>();
    this.#byMaster.set(state, known);
    if (removed.size === 0) return known;
    for (const [agentId, frameworks] of state.tasksByAgent)
      for (const frameworkId of frameworks.keys()) if (removed.has(frameworkId)) known.add(agentId);
    return known;
  }
}
