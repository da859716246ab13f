import type { Random } from "@mesolite/base";
import { OperatorView } from "../invariants/operator-view.ts";
import type { MasterNode } from "../nodes/master-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { guest, isForGuests } from "./guest.ts";

/**
 * Somebody who follows the cluster by the events of the operator API. He leaves now and then, and comes back as soon as he notices that his stream
 * has ended. He draws from a generator of his own.
 */
export class OperatorSubscriber {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MasterNode | undefined;
  readonly #principal: string | undefined;
  #leave: (() => void) | undefined;

  /** @param principal `guest`: he may see some frameworks only, where there are rules */
  constructor(queue: EventQueue, random: Random, leader: () => MasterNode | undefined, principal?: string) {
    this.#principal = principal;
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
  }

  start(): void {
    const look = (): void => {
      if (!this.#leave) this.#subscribe();
      else if (this.#random.chance(0.03)) this.#leave();
      this.#queue.after(500 + this.#random.int(20_000), look);
    };
    look();
  }

  #subscribe(): void {
    const view = new OperatorView(this.#principal === guest ? isForGuests : undefined);
    this.#leave = this.#leader()?.subscribe(view, () => (this.#leave = undefined), this.#principal);
  }
}
