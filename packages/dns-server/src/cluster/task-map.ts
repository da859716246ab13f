/** Identifies a task. A task ID may be reused on another agent while the first task is unreachable, so the key includes the agent. */
export interface TaskKey {
  readonly frameworkId: string;
  readonly agentId: string;
  readonly id: string;
}

/**
 * A map from tasks to values, nested by agent and framework. One flat map would need a long key string for each task, and would
 * block the event loop each time it grows.
 */
export class TaskMap<Value> {
  size = 0;
  readonly #byAgent = new Map<string, Map<string, Map<string, Value>>>();

  get({ agentId, frameworkId, id }: TaskKey): Value | undefined {
    return this.#byAgent.get(agentId)?.get(frameworkId)?.get(id);
  }

  set({ agentId, frameworkId, id }: TaskKey, value: Value): void {
    let byFramework = this.#byAgent.get(agentId);
    if (!byFramework) this.#byAgent.set(agentId, (byFramework = new Map<string, Map<string, Value>>()));
    let byId = byFramework.get(frameworkId);
    if (!byId) byFramework.set(frameworkId, (byId = new Map<string, Value>()));
    if (!byId.has(id)) this.size++;
    byId.set(id, value);
  }

  delete({ agentId, frameworkId, id }: TaskKey): void {
    const byFramework = this.#byAgent.get(agentId);
    const byId = byFramework?.get(frameworkId);
    if (!byId?.delete(id)) return;
    this.size--;
    if (byId.size === 0) byFramework?.delete(frameworkId);
    if (byFramework?.size === 0) this.#byAgent.delete(agentId);
  }

  hasAgent(agentId: string): boolean {
    return this.#byAgent.has(agentId);
  }

  agentIds(): string[] {
    return [...this.#byAgent.keys()];
  }

  /** Returns a copy, so the caller may change the map while it iterates. */
  ofAgent(agentId: string): Value[] {
    const values: Value[] = [];
    for (const byId of this.#byAgent.get(agentId)?.values() ?? []) for (const value of byId.values()) values.push(value);
    return values;
  }

  /** Yields each task at most once, even if the map changes during the iteration. */
  *values(): Generator<Value> {
    for (const agentId of this.agentIds()) yield* this.ofAgent(agentId);
  }
}
