import type { Random } from "@mesolite/base";
import type { EventQueue } from "../platform/event-queue.ts";
import { ProcessClock } from "../platform/process-clock.ts";
import { Stoppable } from "../platform/stoppable.ts";
import type { Group } from "./contender.ts";
import { watchLeader } from "./sim-membership.ts";
import { SimSession } from "./sim-session.ts";

export interface FollowerParts {
  readonly group: Group;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly clockRate: number;
  readonly address: string;
  readonly onChange: () => void;
}

/** Tracks a group's leader from the viewpoint of one machine, which has its own session. */
export class Follower {
  #leader: string | undefined;

  constructor({ group, queue, random, clockRate, address, onChange }: FollowerParts) {
    const { ensemble, faults, path, isCut } = group;
    const clock = new ProcessClock(queue, clockRate);
    const parts = {
      ensemble,
      queue,
      random,
      faults,
      program: new Stoppable(),
      clock,
      isCut: () => isCut(address),
      note: () => {},
    };
    const session = new SimSession(parts);
    watchLeader({ ensemble, session, group: path }, (data) => {
      this.#leader = data && new TextDecoder().decode(data);
      onChange();
    });
  }

  /** The leader's address, or undefined if there is no leader or it is not known yet. */
  get leader(): string | undefined {
    return this.#leader;
  }
}
