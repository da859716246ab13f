import type { ContainerExited, ContainerThrottled } from "./containerizer.ts";

/** Notifies listeners when a containerizer's containers exit or are throttled. */
export class ContainerEvents {
  readonly #onExit = new Set<(exited: ContainerExited) => void>();
  readonly #onThrottled = new Set<(throttled: ContainerThrottled) => void>();

  /** @returns a function that removes the listener */
  onExit(listener: (exited: ContainerExited) => void): () => void {
    this.#onExit.add(listener);
    return () => this.#onExit.delete(listener);
  }

  /** @returns a function that removes the listener */
  onThrottled(listener: (throttled: ContainerThrottled) => void): () => void {
    this.#onThrottled.add(listener);
    return () => this.#onThrottled.delete(listener);
  }

  emitExit(exited: ContainerExited): void {
    for (const listener of this.#onExit) listener(exited);
  }

  emitThrottled(throttled: ContainerThrottled): void {
    for (const listener of this.#onThrottled) listener(throttled);
  }

  close(): void {
    this.#onExit.clear();
    this.#onThrottled.clear();
  }
}
