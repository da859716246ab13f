import type { Random } from "@mesolite/base";
import type { Group } from "../coordinator/contender.ts";
import { Follower } from "../coordinator/follower.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import { drawClockRate } from "../platform/process-clock.ts";
import type { MasterNode } from "./master-node.ts";

interface KnownLeadersParts {
  readonly masters: readonly MasterNode[];
  /** The masters' election group. If undefined, there is a single master that everyone knows. */
  readonly group: Group | undefined;
  readonly queue: EventQueue;
  readonly random: Random;
}

/** Tracks which master each machine and framework believes is the leader. Each learns of a change at a different time. */
export class KnownLeaders {
  readonly #parts: KnownLeadersParts;
  readonly #followers = new Map<object, Follower>();

  constructor(parts: KnownLeadersParts) {
    this.#parts = parts;
  }

  /**
   * Gives a client its own session, through which it follows the leader.
   * @param address the address by which the client can be partitioned from the ensemble
   * @param onChange called when the client learns of a new leader
   */
  follow(client: object, address: string, onChange: () => void): void {
    const { group, queue, random } = this.#parts;
    if (!group) return;
    const clockRate = drawClockRate(random);
    this.#followers.set(client, new Follower({ group, queue, random, clockRate, address, onChange }));
  }

  knownTo(client: object): MasterNode | undefined {
    const { group, masters } = this.#parts;
    const leader = this.#followers.get(client)?.leader;
    return group ? masters.find(({ address }) => address === leader) : masters[0];
  }
}
