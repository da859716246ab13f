/**
 * Collects tasks of one kind and runs them in order. Under load, the same code then runs many times in a row and stays in the CPU's
 * caches, and a peer is woken once for many writes. A task never waits for the batch to fill.
 */
export class Batch {
  readonly #schedule: (run: () => void) => unknown;
  #tasks: (() => void)[] = [];

  /** @param schedule is called for the first task of each batch */
  constructor(schedule: (run: () => void) => unknown) {
    this.#schedule = schedule;
  }

  add(task: () => void): void {
    if (this.#tasks.push(task) === 1) this.#schedule(this.#run);
  }

  readonly #run = (): void => {
    const tasks = this.#tasks;
    this.#tasks = [];
    for (const task of tasks) task();
  };
}
