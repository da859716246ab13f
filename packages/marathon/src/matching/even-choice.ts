import type { MarathonConfig } from "../config.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { constraintValue, constraintValueOfInstance, type Place } from "./constraint-value.ts";
import type { PlacedInstance } from "./placed-instances.ts";

/** Whether the app is spread over agents without having a `spread` field. `spread: []` turns this off. */
export function spreadsByDefault(
  { spread, onEveryAgent, sidecar, container }: App,
  { spreadInstances }: MarathonConfig,
): boolean {
  return spreadInstances && spread === undefined && !onEveryAgent && !sidecar && !hasNamedVolumes({ container });
}

/**
 * Returns how many instances of an app an agent may have regardless of emptier agents. Spreading more finely than 1% per agent
 * hardly improves availability, and it makes a large scale-up slower, because each offer then launches fewer tasks.
 */
export function freeShareOf({ instances }: App): number {
  return Math.max(1, Math.floor(instances / 100));
}

/** Options that have the same values for all fields. */
interface Group<T> {
  readonly values: readonly string[];
  /** In the order in which they will be chosen. */
  readonly options: Set<T>;
}

/**
 * Chooses where the next instance of an app with `spread` runs. The options are grouped by their value for the first `spread`
 * field, and the group with the fewest instances wins. The remaining fields break ties. Only the options that are available now
 * are considered: the choice never waits for a better one. A missing attribute counts as an empty value.
 */
export class EvenChoice<T> {
  /** For each field, the number of instances by value. */
  readonly #sizes: readonly Map<string, number>[];
  readonly #groups = new Map<string, Group<T>>();
  readonly #groupOf = new Map<T, Group<T>>();
  /** The groups that tie for the fewest instances, in reverse order. The list stays valid until the next launch. */
  #emptiest: Group<T>[] = [];

  constructor(
    fields: readonly string[],
    placed: readonly PlacedInstance[],
    options: readonly T[],
    placeOf: (option: T) => Place,
  ) {
    this.#sizes = fields.map(() => new Map<string, number>());
    for (const instance of placed) this.#count(fields.map((field) => constraintValueOfInstance(instance, field) ?? ""));
    for (const option of options) {
      const place = placeOf(option);
      const values = fields.map((field) => constraintValue(place, field) ?? "");
      const key = JSON.stringify(values);
      const group = this.#groups.get(key) ?? { values, options: new Set<T>() };
      this.#groups.set(key, group);
      this.#groupOf.set(option, group);
      group.options.add(option);
    }
  }

  best(): T | undefined {
    while (this.#emptiest.at(-1)?.options.size === 0) this.#emptiest.pop();
    if (this.#emptiest.length === 0) this.#emptiest = this.#findEmptiest().reverse();
    return this.#emptiest.at(-1)?.options.values().next().value;
  }

  /** Records a launch on this option. The option moves to the end of its group, so that equally good options are used first. */
  use(option: T): void {
    const group = this.#groupOf.get(option);
    if (!group) return;
    this.#count(group.values);
    this.#emptiest = [];
    if (group.options.delete(option)) group.options.add(option);
  }

  /** Removes an option on which no more instances fit. */
  drop(option: T): void {
    this.#groupOf.get(option)?.options.delete(option);
  }

  #count(values: readonly string[]): void {
    for (const [i, value] of values.entries()) this.#sizes[i]?.set(value, this.#sizeAt(i, value) + 1);
  }

  #sizeAt(field: number, value: string | undefined): number {
    return this.#sizes[field]?.get(value ?? "") ?? 0;
  }

  #findEmptiest(): Group<T>[] {
    let emptiest: Group<T>[] = [];
    for (const group of this.#groups.values()) {
      if (group.options.size === 0) continue;
      const order = this.#compare(group, emptiest[0] ?? group);
      if (order < 0) emptiest = [group];
      else if (order === 0) emptiest.push(group);
    }
    return emptiest;
  }

  #compare(a: Group<T>, b: Group<T>): number {
    for (const i of this.#sizes.keys()) {
      const difference = this.#sizeAt(i, a.values[i]) - this.#sizeAt(i, b.values[i]);
      if (difference !== 0) return difference;
    }
    return 0;
  }
}
