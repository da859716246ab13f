import type { MasterState } from "@mesolite/master";
import { Violation } from "../violation.ts";
import type { Contents } from "./acknowledged-writes.ts";

/** What the check reads of the master's state. */
export type RegistryView = Pick<MasterState, "agents" | "recoveredAgents" | "unreachableAgents" | "goneAgents">;

/** Which agents are in the registry, and as what. */
export function registryOf({ agents, recoveredAgents, unreachableAgents, goneAgents }: RegistryView): Contents {
  const contents = new Map<string, string>();
  for (const id of agents.keys()) contents.set(id, "admitted");
  for (const id of recoveredAgents.keys()) contents.set(id, "admitted");
  for (const id of unreachableAgents.keys()) contents.set(id, "unreachable");
  for (const id of goneAgents.keys()) contents.set(id, "gone");
  return contents;
}

/**
 * What a master has let others see it must have written: after a crash an agent that was admitted is admitted, one that was declared
 * unreachable is unreachable; and one that is gone never comes back. What it changed since it last did something that others can see may be written or not.
 */
export class RegistryWrites {
  #known: Contents = new Map();
  readonly #uncertain = new Set<string>();
  /** Of these, agents that were gone and that a master has forgotten since: they may come back as if nobody had known them. */
  readonly #forgotten = new Set<string>();

  /** A master has handled an event. It may be one that is deposed and does not know: then it writes nothing, but that is for others to check. */
  stepped(view: RegistryView): void {
    const contents = registryOf(view);
    for (const id of changed(this.#known, contents)) {
      this.#uncertain.add(id);
      if (!contents.has(id)) this.#forgotten.add(id);
    }
  }

  /** A master does something that others can see: everything before it is written. */
  acted(view: RegistryView): void {
    if (this.#uncertain.size === 0) return;
    const contents = registryOf(view);
    for (const id of this.#uncertain) {
      if (this.#isBack(id, contents)) throw new Violation("gone", `agent ${id} was gone for good, and is ${contents.get(id)}`);
    }
    this.#settle(contents);
  }

  /** A master has come back from the store. */
  recovered(view: RegistryView): void {
    const contents = registryOf(view);
    for (const id of changed(this.#known, contents)) {
      if (this.#uncertain.has(id) && !this.#isBack(id, contents)) continue;
      const [before, after] = [this.#known.get(id) ?? "unknown", contents.get(id) ?? "unknown"];
      throw new Violation("durability", `agent ${id} was ${before} for all to see, and is ${after} after a crash`);
    }
    this.#settle(contents);
  }

  /** A master may forget one that is gone, when it is old or one of too many. */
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
