import type { Random } from "@mesolite/base";
import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import type { SchedulerClient, SchedulerService } from "../platform/scheduler-streams.ts";
import type { MasterNode } from "./master-node.ts";

/**
 * Routes framework calls to the master that each framework believes is the leader. A framework stays with the master that it
 * subscribed to until the connection closes or it learns of a new leader.
 */
export class ElectedMasters implements SchedulerService {
  readonly #masters: readonly MasterNode[];
  readonly #leaderFor: (client: SchedulerClient) => MasterNode | undefined;
  readonly #random: Random;
  readonly #subscribedTo = new Map<SchedulerClient, MasterNode>();

  constructor(masters: readonly MasterNode[], leaderFor: (client: SchedulerClient) => MasterNode | undefined, random: Random) {
    this.#masters = masters;
    this.#leaderFor = leaderFor;
    this.#random = random;
  }

  subscribe(client: SchedulerClient, frameworkInfo: FrameworkInfo, suppressedRoles: readonly string[]): void {
    const master = this.#leaderFor(client) ?? this.#random.pick(this.#masters);
    if (this.#subscribedTo.get(client) !== master) this.clientEnded(client);
    this.#subscribedTo.set(client, master);
    master.streams.subscribe(client, frameworkInfo, suppressedRoles);
  }

  call(client: SchedulerClient, call: scheduler.Call): void {
    const master = this.#subscribedTo.get(client) ?? (this.#masters[0] as MasterNode);
    master.streams.call(client, call);
  }

  clientEnded(client: SchedulerClient): void {
    this.#subscribedTo.get(client)?.streams.clientEnded(client);
    this.#subscribedTo.delete(client);
  }

  /** Called when the client learns who the leader is. Disconnects the client if it is connected to another master. */
  leaderChanged(client: SchedulerClient): void {
    const [master, leader] = [this.#subscribedTo.get(client), this.#leaderFor(client)];
    if (!master || !leader || master === leader || !master.streams.isConnected(client)) return;
    this.clientEnded(client);
    client.disconnected();
  }
}
