import type { Random } from "@mesolite/base";
import { OperatorView } from "../invariants/operator-view.ts";
import type { MasterNode } from "../nodes/master-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { guest, isForGuests } from "./guest.ts";

/**
 * A client that follows the cluster through the operator API's event stream. It occasionally disconnects, and resubscribes when
 * it notices that its stream has closed. It has its own random number generator.
 */
export class OperatorSubscriber {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MasterNode | undefined;
  readonly #principal: string | undefined;
  #leave: (() => void) | undefined;

  /** @param principal the subscriber's principal. If the cluster has ACLs, `guest` may view only some frameworks */
  constructor(queue: EventQueue, random: Random, leader: () => MasterNode | undefined, principal?: string) {
    this.#principal = principal;
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
  }

  start(): void {
    const poll = (): void => {
      if (!this.#leave) this.#subscribe();
      else if (this.#random.chance(0.03)) this.#leave();
      this.#queue.after(500 + this.#random.int(20_000), poll);
    };
    poll();
  }

  #subscribe(): void {
    const view = new OperatorView(this.#principal === guest ? isForGuests : undefined);
    this.#leave = this.#leader()?.subscribe(view, () => (this.#leave = undefined), this.#principal);
  }
}
