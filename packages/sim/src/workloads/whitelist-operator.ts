import type { Random } from "@mesolite/base";
import type { AgentNode } from "../nodes/agent-node.ts";
import type { MasterNode } from "../nodes/master-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";

/** An operator that edits the --whitelist file. It does not use the simulation's main random number generator. */
export class WhitelistOperator {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #masters: readonly MasterNode[];
  readonly #agents: readonly AgentNode[];
  #isStopped = false;

  constructor(queue: EventQueue, random: Random, masters: readonly MasterNode[], agents: readonly AgentNode[]) {
    this.#queue = queue;
    this.#random = random;
    this.#masters = masters;
    this.#agents = agents;
  }

  start(): void {
    this.#queue.after(10_000 + this.#random.int(120_000), () => {
      if (this.#isStopped) return;
      const hosts = this.#agents.map(({ hostname }) => hostname).filter(() => this.#random.chance(0.7));
      for (const master of this.#masters) master.whitelist(hosts);
      this.start();
    });
  }

  /** Allows all agents again. */
  stop(): void {
    this.#isStopped = true;
    for (const master of this.#masters) master.whitelist(undefined);
  }
}
