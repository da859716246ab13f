import type { Random } from "@mesolite/base";
import {
  advanceIncidents,
  type ChannelRecord,
  dueEvent,
  type Incident,
  messageOf,
  type PendingChanges,
  type ProblemSurvey,
  withDelivery,
} from "@mesolite/membership";
import { PairedMessages } from "../invariants/paired-messages.ts";

const origin = { cluster: "sim", url: "https://sim" };
/** The next master can claim the role once the session of the previous one has expired. */
const takeoverMs = 10_000;

/** The member daemon that sends the notifications, and its successors. Only the incidents survive a failover. */
export class NotifierNode {
  readonly receivers: ReadonlyMap<ChannelRecord, PairedMessages>;
  readonly #random: Random;
  #incidents: readonly Incident[] = [];
  #pending: PendingChanges = new Map();
  #vacantUntilMs = 0;

  /** Adds a channel for the cluster, and one for `team`. */
  constructor(random: Random, team: string) {
    const common = { format: "json", target: "", url: "", secret: "", createdBy: "admin", createdAtMs: 0 } as const;
    const channels = [
      { ...common, id: "1", name: "all" },
      { ...common, id: "2", name: team, team },
    ];
    this.#random = random;
    this.receivers = new Map(channels.map((channel) => [channel, new PairedMessages()]));
  }

  check(survey: ProblemSurvey, nowMs: number): void {
    if (nowMs < this.#vacantUntilMs) return;
    if (this.#random.chance(0.03)) return this.#failOver(nowMs);
    const stored = { channels: [...this.receivers.keys()], incidents: this.#incidents };
    ({ incidents: this.#incidents, pending: this.#pending } = advanceIncidents(stored, this.#pending, survey, nowMs));
    for (const [channel, receiver] of this.receivers) if (!this.#deliver(channel, receiver, nowMs)) return this.#failOver(nowMs);
  }

  /** Returns whether the sender has survived. */
  #deliver(channel: ChannelRecord, receiver: PairedMessages, nowMs: number): boolean {
    for (;;) {
      const incident = this.#incidents.find((one) => dueEvent(one, channel, nowMs));
      const event = incident && dueEvent(incident, channel, nowMs);
      const isChannelDown = this.#random.chance(0.3);
      if (!event || isChannelDown) return true;
      const survives = !this.#random.chance(0.2);
      receiver.receive(messageOf(event, incident, origin, channel.team), survives);
      if (!survives) return false;
      this.#incidents = withDelivery(this.#incidents, incident, channel.id, event);
    }
  }

  #failOver(nowMs: number): void {
    this.#pending = new Map();
    this.#vacantUntilMs = nowMs + takeoverMs;
  }
}
