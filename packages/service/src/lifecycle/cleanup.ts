/** Closes a daemon's resources in reverse order of opening, either when the daemon stops or when its startup fails partway. */
export class Cleanup {
  readonly #steps: (() => Promise<void> | void)[] = [];

  add(step: () => Promise<void> | void): void {
    this.#steps.push(step);
  }

  /**
   * Runs every step, even after one throws.
   * @throws the first error
   */
  async run(): Promise<void> {
    const failures: unknown[] = [];
    for (let step = this.#steps.pop(); step; step = this.#steps.pop()) {
      try {
        await step();
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }

  /** Runs `open`. If it throws, closes everything that was opened so far. */
  async guard<T>(open: () => Promise<T>): Promise<T> {
    try {
      return await open();
    } catch (error) {
      await this.run().catch(() => {}); // Ignore cleanup errors, so that the original error is reported.
      throw error;
    }
  }
}
