/**
 * Models how the OS schedules a process. An action normally runs immediately. It is deferred while the process is stopped, and
 * dropped after the process has exited.
 */
export class Stoppable {
  #held: (() => void)[] | undefined;
  #ended = false;

  get isStopped(): boolean {
    return this.#held !== undefined;
  }

  run(action: () => void): void {
    if (this.#ended) return;
    if (this.#held) this.#held.push(action);
    else action();
  }

  /** Simulates SIGSTOP. Actions are queued until `resume`, while time keeps passing. */
  stop(): void {
    this.#held ??= [];
  }

  /** Simulates SIGCONT. The queued actions run in order. */
  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const action of held) this.run(action);
  }

  /** Terminates the process permanently. */
  end(): void {
    this.#ended = true;
    this.#held = undefined;
  }
}
