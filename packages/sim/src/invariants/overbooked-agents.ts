import type { MasterState } from "@mesolite/master";

/** The part of the master's state that the check reads. */
export type TasksView = Pick<MasterState, "tasksByAgent">;

/**
 * Tracks the agents for which a master's resource accounting may be wrong because an earlier master removed a framework. As in
 * Apache Mesos, a removed framework's resources are freed immediately and may be given to new tasks, although the old tasks keep
 * running for their grace period. If a new master is elected during that period, the agent reports both the old and the new
 * tasks. If an old and a new task use the same port, the master counts that port only once. The error can last for as long as
 * that master leads.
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
