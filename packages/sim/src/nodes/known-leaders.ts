import type { Random } from "@mesolite/base";
import type { Group } from "../coordinator/contender.ts";
import { Follower } from "../coordinator/follower.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { drawClockRate } from "../platform/process-clock.ts";
import type { MasterNode } from "./master-node.ts";

interface KnownLeadersParts {
  readonly masters: readonly MasterNode[];
  /** Where they elect a leader; absent: there is one master, and everybody knows it. */
  readonly group: Group | undefined;
  readonly queue: EventQueue;
  readonly random: Random;
}

/** Which master leads, as each machine and each framework knows it: all have heard it at a time of their own, or not yet. */
export class KnownLeaders {
  readonly #parts: KnownLeadersParts;
  readonly #followers = new Map<object, Follower>();

  constructor(parts: KnownLeadersParts) {
    this.#parts = parts;
  }

  /**
   * Gives somebody a session of their own.
   * @param address that can be cut off from the ensemble
   * @param onChange called when they hear of another leader
   */
  tell(who: object, address: string, onChange: () => void): void {
    const { group, queue, random } = this.#parts;
    if (!group) return;
    const clockRate = drawClockRate(random);
    this.#followers.set(who, new Follower({ group, queue, random, clockRate, address, onChange }));
  }

  knownTo(who: object): MasterNode | undefined {
    const { group, masters } = this.#parts;
    const leader = this.#followers.get(who)?.leader;
    return group ? masters.find(({ address }) => address === leader) : masters[0];
  }
}
