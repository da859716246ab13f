import type { MasterState } from "@mesolite/master";
import { Violation } from "../violation.ts";
import type { Contents } from "./acknowledged-writes.ts";

/** The part of the master's state that the check reads. */
export type RegistryView = Pick<MasterState, "agents" | "recoveredAgents" | "unreachableAgents" | "goneAgents">;

/** Returns the registry status of each agent. */
export function registryOf({ agents, recoveredAgents, unreachableAgents, goneAgents }: RegistryView): Contents {
  const contents = new Map<string, string>();
  for (const id of agents.keys()) contents.set(id, "admitted");
  for (const id of recoveredAgents.keys()) contents.set(id, "admitted");
  for (const id of unreachableAgents.keys()) contents.set(id, "unreachable");
  for (const id of goneAgents.keys()) contents.set(id, "gone");
  return contents;
}

/**
 * Checks that a master persists registry changes before it makes them externally visible. After a crash, an admitted agent is
 * still admitted, an unreachable agent is still unreachable, and a gone agent never returns. Changes since the last externally
 * visible effect may or may not have been persisted.
 */
export class RegistryWrites {
  #known: Contents = new Map();
  readonly #uncertain = new Set<string>();
  /**
   * The agents in `#uncertain` that a master has removed from its registry. Such an agent may register again like any unknown
   * agent, even if it had been marked as gone.
   */
  readonly #forgotten = new Set<string>();

  /**
   * Called after a master has handled an event. The master may have lost leadership without knowing it; other checks verify that
   * it then writes nothing.
   */
  stepped(view: RegistryView): void {
    const contents = registryOf(view);
    for (const id of changed(this.#known, contents)) {
      this.#uncertain.add(id);
      if (!contents.has(id)) this.#forgotten.add(id);
    }
  }

  /** Called when a master performs an externally visible effect, which implies that all earlier changes are persisted. */
  acted(view: RegistryView): void {
    if (this.#uncertain.size === 0) return;
    const contents = registryOf(view);
    for (const id of this.#uncertain) {
      if (this.#isBack(id, contents)) throw new Violation("gone", `agent ${id} was marked gone, but is ${contents.get(id)}`);
    }
    this.#settle(contents);
  }

  /** Called when a master has recovered from the store. */
  recovered(view: RegistryView): void {
    const contents = registryOf(view);
    for (const id of changed(this.#known, contents)) {
      if (this.#uncertain.has(id) && !this.#isBack(id, contents)) continue;
      const [before, after] = [this.#known.get(id) ?? "unknown", contents.get(id) ?? "unknown"];
      throw new Violation("durability", `agent ${id} was ${before} in externally visible state, but is ${after} after a crash`);
    }
    this.#settle(contents);
  }

  /**
   * Returns whether an agent that was marked as gone has returned illegally. A return is legal only after the master has pruned
   * the agent from its registry because of the age or count limit.
   */
  #isBack(id: string, contents: Contents): boolean {
    return this.#known.get(id) === "gone" && !this.#forgotten.has(id) && contents.has(id) && contents.get(id) !== "gone";
  }

  #settle(contents: Contents): void {
    this.#known = contents;
    this.#uncertain.clear();
    this.#forgotten.clear();
  }
}

function changed(before: Contents, after: Contents): string[] {
  const ids: string[] = [];
  for (const [id, what] of before) if (after.get(id) !== what) ids.push(id);
  for (const id of after.keys()) if (!before.has(id)) ids.push(id);
  return ids;
}
