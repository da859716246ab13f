import type { MarathonConfig } from "../config.ts";
import { constraintValue } from "../matching/constraint-value.ts";
import { spreadsByDefault } from "../matching/even-choice.ts";
import type { AgentInfo } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";

/** One way to group agents, with the number of the app's instances in each group. */
interface Grouping {
  readonly groupOf: (agent: AgentInfo) => string;
  readonly sizes: Map<string, number>;
}

/**
 * Measures how evenly an app is spread. The fields of its `GROUP_BY` constraints count most, then its `spread` fields, and then
 * the agents themselves, unless spreading is turned off.
 */
export class AppSpread {
  readonly #groupings: readonly Grouping[];

  constructor(app: App, config: MarathonConfig) {
    const grouped = app.constraints.flatMap(([field = "", operator]) => (operator === "GROUP_BY" ? field : []));
    const groupers = [...grouped, ...(app.spread ?? [])].map(
      (field) => (agent: AgentInfo) => constraintValue(agent, field) ?? "",
    );
    if (app.spread?.length || spreadsByDefault(app, config)) groupers.push(({ agentId }) => agentId);
    this.#groupings = groupers.map((groupOf) => ({ groupOf, sizes: new Map() }));
  }

  add(agent: AgentInfo, instances: 1 | -1): void {
    for (const grouping of this.#groupings) grouping.sizes.set(grouping.groupOf(agent), sizeAt(grouping, agent) + instances);
  }

  /** A fast check for the common case that no move can improve the spread. */
  hasGroupOfTwo(): boolean {
    return this.#groupings.some(({ sizes }) => [...sizes.values()].some((size) => size >= 2));
  }

  /** Returns a test for whether an agent is in a group that has at least two instances more than the group of one of `agents`. */
  crowdingTest(agents: readonly AgentInfo[]): (agent: AgentInfo) => boolean {
    const smallest = this.#groupings.map((grouping) =>
      agents.reduce((min, agent) => Math.min(min, sizeAt(grouping, agent)), Infinity),
    );
    return (agent) => this.#groupings.some((grouping, i) => sizeAt(grouping, agent) >= (smallest[i] ?? Infinity) + 2);
  }

  /** Orders agents by the size of their groups, smallest first. */
  compare(a: AgentInfo, b: AgentInfo): number {
    for (const grouping of this.#groupings) {
      const difference = sizeAt(grouping, a) - sizeAt(grouping, b);
      if (difference !== 0) return difference;
    }
    return 0;
  }

  /** Returns a positive number if moving one instance makes the spread more even, and a negative number if it makes it less even. */
  gain(from: AgentInfo, to: AgentInfo): number {
    for (const grouping of this.#groupings) {
      const gain = grouping.groupOf(from) === grouping.groupOf(to) ? 0 : sizeAt(grouping, from) - sizeAt(grouping, to) - 1;
      if (gain !== 0) return gain;
    }
    return 0;
  }
}

function sizeAt({ groupOf, sizes }: Grouping, agent: AgentInfo): number {
  return sizes.get(groupOf(agent)) ?? 0;
}
