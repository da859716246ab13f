import { constraintValueOfInstance } from "../matching/constraint-value.ts";
import type { Instance } from "../model/instance.ts";

/**
 * Selects `count` instances to remove, so that the remaining ones are spread as evenly as possible. For each field, the instances
 * are grouped by their value for that field. Each round selects the first instance in `ordered` that is in one of the largest
 * groups for every field. If there is no such instance, the first remaining instance is selected.
 */
export function takeFromFullest(ordered: readonly Instance[], fields: readonly string[], count: number): readonly Instance[] {
  const [field] = fields;
  if (field === undefined) return ordered.slice(0, count);
  if (fields.length === 1) return byLevel(ordered, (instance) => valueOf(instance, field)).slice(0, count);
  return takeOneByOne(ordered, fields, count);
}

/**
 * With a single field, sorting is enough. Each instance gets a level: in a group of size k, the first member has level k, the
 * second k - 1, and so on. Instances are sorted by descending level, and ties keep their order.
 */
export function byLevel(ordered: readonly Instance[], groupOf: (instance: Instance) => string): readonly Instance[] {
  const values = ordered.map(groupOf);
  const left = new Map<string, number>();
  for (const value of values) left.set(value, (left.get(value) ?? 0) + 1);
  const levels = values.map((value) => {
    const level = left.get(value) ?? 0;
    left.set(value, level - 1);
    return level;
  });
  const order = [...ordered.keys()].sort((a, b) => (levels[b] ?? 0) - (levels[a] ?? 0) || a - b);
  return order.flatMap((i) => ordered[i] ?? []);
}

/**
 * With several fields, instances must be picked one at a time, because each pick changes the group sizes for all fields. Each
 * pick scans the instances in order, and usually finds a match among the first few.
 */
function takeOneByOne(ordered: readonly Instance[], fields: readonly string[], count: number): readonly Instance[] {
  const groupings = fields.map((field) => new Grouping(ordered.map((instance) => valueOf(instance, field))));
  const chain = new IndexList(ordered.length);
  const taken: Instance[] = [];
  while (taken.length < count && !chain.isEmpty) {
    const index = chain.take((i) => groupings.every((grouping) => grouping.isInFullest(i)));
    for (const grouping of groupings) grouping.remove(index);
    taken.push(...ordered.slice(index, index + 1));
  }
  return taken;
}

/** Counts the instances for each value of one field. */
class Grouping {
  readonly #values: readonly string[];
  readonly #sizes = new Map<string, number>();
  /** The number of groups of each size. */
  readonly #groups: number[] = [];
  #maxSize = 0;

  constructor(values: readonly string[]) {
    this.#values = values;
    for (const value of values) this.#sizes.set(value, (this.#sizes.get(value) ?? 0) + 1);
    for (const size of this.#sizes.values()) {
      this.#groups[size] = (this.#groups[size] ?? 0) + 1;
      this.#maxSize = Math.max(this.#maxSize, size);
    }
  }

  isInFullest(index: number): boolean {
    return this.#sizeOf(index) === this.#maxSize;
  }

  remove(index: number): void {
    const size = this.#sizeOf(index);
    this.#sizes.set(this.#values[index] ?? "", size - 1);
    this.#groups[size] = (this.#groups[size] ?? 0) - 1;
    this.#groups[size - 1] = (this.#groups[size - 1] ?? 0) + 1;
    if (size === this.#maxSize && this.#groups[size] === 0) this.#maxSize--;
  }

  #sizeOf(index: number): number {
    return this.#sizes.get(this.#values[index] ?? "") ?? 0;
  }
}

/** A linked list of the indices that have not been taken yet, in ascending order. */
class IndexList {
  /** `#next[i + 1]` is the next remaining index after `i`. The head is at `i` = -1. */
  readonly #next: number[];
  readonly #length: number;

  constructor(length: number) {
    this.#length = length;
    this.#next = Array.from({ length: length + 1 }, (_, i) => i);
  }

  get isEmpty(): boolean {
    return this.#after(-1) >= this.#length;
  }

  /** Removes and returns the first index that fits, or the first index if none does. */
  take(fits: (index: number) => boolean): number {
    let before = -1;
    for (let i = this.#after(before); i < this.#length && !fits(i); i = this.#after(before)) before = i;
    if (this.#after(before) >= this.#length) before = -1;
    const taken = this.#after(before);
    this.#next[before + 1] = this.#after(taken);
    return taken;
  }

  #after(index: number): number {
    return this.#next[index + 1] ?? this.#length;
  }
}

function valueOf(instance: Instance, field: string): string {
  return constraintValueOfInstance(instance, field) ?? "";
}
