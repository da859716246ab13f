/** Allocates traffic class numbers to containers. A number is reused only after its class and counters have been removed. */
import { minors } from "./rules.ts";

export class ClassNumbers {
  readonly #numbers: Map<string, number>;
  readonly #taken: Set<number>;
  /** The numbers of exited containers whose classes and counters still exist. */
  readonly dead = new Set<number>();
  #next: number = minors.first;

  /** @param known the numbers of containers that were running before the agent started */
  constructor(known: Readonly<Record<string, number>>) {
    this.#numbers = new Map(Object.entries(known));
    this.#taken = new Set(this.#numbers.values());
  }

  /** Returns the container's number, allocating one if necessary. The number is stable across agent restarts. */
  of(containerId: string): number {
    const known = this.#numbers.get(containerId);
    if (known !== undefined) return known;
    if (this.#taken.size > minors.last - minors.first) throw new Error("no traffic class is left for another container");
    while (this.#taken.has(this.#next)) this.#next = this.#next >= minors.last ? minors.first : this.#next + 1;
    this.#numbers.set(containerId, this.#next);
    this.#taken.add(this.#next);
    return this.#next;
  }

  /** The ids of the containers that have a number. */
  get owners(): readonly string[] {
    return [...this.#numbers.keys()];
  }

  /** Returns the allocations, to be saved for the agent's next start. */
  toRecord(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#numbers);
  }

  /**
   * Moves the number of an exited container to `dead`, where it stays until its class and counters have been removed.
   * @returns false if the container has no number
   */
  end(containerId: string): boolean {
    const number = this.#numbers.get(containerId);
    if (number === undefined) return false;
    this.#numbers.delete(containerId);
    this.dead.add(number);
    return true;
  }

  /** Records the numbers found in the kernel. Those that no container owns are marked as dead. */
  found(numbers: Iterable<number>): void {
    for (const number of numbers) {
      if (!this.#taken.has(number)) this.dead.add(number);
      this.#taken.add(number);
    }
  }

  /** Releases a number whose class and counters have been removed. */
  free(number: number): void {
    this.dead.delete(number);
    this.#taken.delete(number);
  }
}
