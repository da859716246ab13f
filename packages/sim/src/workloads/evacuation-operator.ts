import type { Random } from "@mesolite/base";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";

/** The maximum number of agents that are evacuated at the same time. */
const maxEvacuations = 2;

/** An operator that starts, forces and cancels evacuations of the agents that run Marathon's instances. */
export class EvacuationOperator {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  #isSettling = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#actLater();
  }

  /** From now on, the operator only deletes evacuations, including those that a restored backup brings back. */
  settle(): void {
    this.#isSettling = true;
    this.#act();
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(40_000), () => {
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const leader = this.#leader();
    const state = leader?.marathon?.state;
    if (!leader || !state) return;
    const random = this.#random;
    const active = [...state.evacuations.keys()];
    const send = (method: string, agentId: string, body?: unknown): void =>
      leader.request({ method, path: `/v2/evacuations/${agentId}`, body });
    if (this.#isSettling) return active.forEach((agentId) => send("DELETE", agentId));
    if (active.length >= maxEvacuations || (active.length > 0 && random.chance(0.6)))
      return random.chance(0.15) ? send("PUT", random.pick(active), { force: true }) : send("DELETE", random.pick(active));
    const used = [...state.instances.all()].flatMap(({ agent }) => agent?.agentId ?? []);
    if (used.length > 0) send("PUT", random.pick(used), { jobTimeoutSeconds: random.int(60) });
  }
}
