import type { EventQueue } from "./event-queue.ts";

/**
 * What happens to connections when a partition heals. With "resumes", TCP retransmits the pending data. With "breaks", the
 * connections have timed out.
 */
export type Healing = "resumes" | "breaks";

/**
 * Tracks one-way partitions between addresses. Messages sent during a partition wait in the sender's socket. Afterwards they
 * either arrive in order or are lost with the connection. Neither side is notified while the partition lasts.
 */
export class Partitions {
  readonly #cuts = new Map<string, (() => void)[]>();
  readonly #queue: EventQueue;

  constructor(queue: EventQueue) {
    this.#queue = queue;
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(key(from, to));
  }

  /** Blocks all traffic from `from` to `to`. */
  cut(from: string, to: string): void {
    if (!this.isCut(from, to)) this.#cuts.set(key(from, to), []);
  }

  /** Holds a message until the partition heals. */
  hold(from: string, to: string, send: () => void): void {
    this.#cuts.get(key(from, to))?.push(send);
  }

  heal(from: string, to: string, healing: Healing): void {
    const held = this.#cuts.get(key(from, to)) ?? [];
    this.#cuts.delete(key(from, to));
    if (healing === "resumes") for (const send of held) this.#queue.after(0, send);
  }
}

function key(from: string, to: string): string {
  return `${from} ${to}`;
}
