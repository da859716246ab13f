/** Which traffic class is whose. A number is free again only when all that belonged to it has been removed. */
import { minors } from "./rules.ts";

export class ClassNumbers {
  readonly #numbers: Map<string, number>;
  readonly #taken: Set<number>;
  /** Of ended containers, whose classes and counters are still there. */
  readonly dead = new Set<number>();
  #next: number = minors.first;

  /** @param known of containers that ran before the agent did */
  constructor(known: Readonly<Record<string, number>>) {
    this.#numbers = new Map(Object.entries(known));
    this.#taken = new Set(this.#numbers.values());
  }

  /** The same for a container each time, also after a restart of the agent. */
  of(containerId: string): number {
    const known = this.#numbers.get(containerId);
    if (known !== undefined) return known;
    if (this.#taken.size > minors.last - minors.first) throw new Error("no traffic class is left for another container");
    while (this.#taken.has(this.#next)) this.#next = this.#next >= minors.last ? minors.first : this.#next + 1;
    this.#numbers.set(containerId, this.#next);
    this.#taken.add(this.#next);
    return this.#next;
  }

  /** Containers that have one. */
  get owners(): readonly string[] {
    return [...this.#numbers.keys()];
  }

  /** To be remembered for the agent's next start. */
  toRecord(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#numbers);
  }

  /** @returns false when the container has none */
  end(containerId: string): boolean {
    const number = this.#numbers.get(containerId);
    if (number === undefined) return false;
    this.#numbers.delete(containerId);
    this.dead.add(number);
    return true;
  }

  /** Found in the kernel: what belongs to nobody is dead. */
  found(numbers: Iterable<number>): void {
    for (const number of numbers) {
      if (!this.#taken.has(number)) this.dead.add(number);
      this.#taken.add(number);
    }
  }

  /** All of it is removed. */
  free(number: number): void {
    this.dead.delete(number);
    this.#taken.delete(number);
  }
}
