import type { ContainerExited, ContainerHeldBack } from "./port.ts";

/** Notifies listeners when a containerizer's containers exit or are throttled. */
export class ContainerEvents {
  readonly #onExit = new Set<(exited: ContainerExited) => void>();
  readonly #onHeldBack = new Set<(held: ContainerHeldBack) => void>();

  /** @returns a function that removes the listener */
  onExit(listener: (exited: ContainerExited) => void): () => void {
    this.#onExit.add(listener);
    return () => this.#onExit.delete(listener);
  }

  /** @returns a function that removes the listener */
  onHeldBack(listener: (held: ContainerHeldBack) => void): () => void {
    this.#onHeldBack.add(listener);
    return () => this.#onHeldBack.delete(listener);
  }

  emitExit(exited: ContainerExited): void {
    for (const listener of this.#onExit) listener(exited);
  }

  emitThrottled(held: ContainerHeldBack): void {
    for (const listener of this.#onHeldBack) listener(held);
  }

  close(): void {
    this.#onExit.clear();
    this.#onHeldBack.clear();
  }
}
