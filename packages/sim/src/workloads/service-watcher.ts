import type { Random } from "@mesolite/base";
import { ServiceTable } from "@mesolite/marathon";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { ServiceStream, StreamMessage } from "../nodes/service-streams.ts";
import type { EventQueue } from "../platform/event-queue.ts";

/** Marathon closes the stream of a watcher that has not reported for this long. */
const reportTimeoutMs = 15_000;

/**
 * A proxy that follows Marathon's services. Its requests keep a draining endpoint busy for a while, sometimes beyond
 * `drainSeconds`. It also loses its connection, hangs, restarts, and sends reports that make no sense.
 */
export class ServiceWatcher {
  id: string;
  /** The routes. After a disconnect, they stay as they are until the next stream is synced. */
  table = new ServiceTable();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  /** When the last request to each draining endpoint finishes. */
  readonly #busyUntilMs = new Map<string, number>();
  #stream: ServiceStream | undefined;
  #snapshot: ServiceTable | undefined;
  #hangsUntilMs = 0;
  /** When the last message that is on its way arrives, in each direction. Later messages cannot overtake it. */
  readonly #arrivalMs = { in: 0, out: 0 };
  #hasFaults = true;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.id = random.uuid();
  }

  get isSynced(): boolean {
    return this.#stream !== undefined && this.#snapshot === undefined;
  }

  start(): void {
    this.#connect();
    this.#injectFault();
  }

  stopFaults(): void {
    this.#hasFaults = false;
  }

  /** Whether the watcher would send a new request to the endpoint, or still has one in flight. */
  uses(appId: string, endpointId: string): boolean {
    const state = this.table.rows.get(appId)?.endpoints.get(endpointId)?.state;
    return state === "serving" || (this.#busyUntilMs.get(endpointId) ?? 0) > this.#queue.nowMs;
  }

  #connect(): void {
    const stream = this.#leader()?.watchServices({ id: this.id, kind: "proxy", host: "edge" }, (message) =>
      this.#transmit("in", () => this.#stream === stream && this.#receive(message)),
    );
    this.#stream = stream;
    this.#snapshot = new ServiceTable();
    if (!stream) this.#reconnectLater();
  }

  #reconnectLater(): void {
    this.#stream = undefined;
    this.#queue.after(200 + this.#random.int(this.#hasFaults && this.#random.chance(0.1) ? 20_000 : 1_000), () =>
      this.#connect(),
    );
  }

  #transmit(direction: "in" | "out", arrive: () => void): void {
    const { nowMs } = this.#queue;
    const earliestMs = Math.max(nowMs + this.#random.int(200), this.#arrivalMs[direction], this.#hangsUntilMs);
    this.#arrivalMs[direction] = earliestMs + 1;
    this.#queue.after(earliestMs + 1 - nowMs, arrive);
  }

  #receive(message: StreamMessage): void {
    if (message.type === "closed") return this.#reconnectLater();
    if (message.type === "update" && this.#snapshot) return this.#snapshot.apply(message);
    const served = new Set(this.#endpointIds("serving"));
    if (message.type === "update") this.table.apply(message);
    else [this.table, this.#snapshot] = [this.#snapshot ?? this.table, undefined];
    const draining = this.#endpointIds("draining");
    for (const id of draining.filter((one) => served.has(one))) {
      const busyMs = this.#random.int(this.#random.pick([1, 3_000, 3_000, 45_000]));
      this.#busyUntilMs.set(id, this.#queue.nowMs + busyMs);
      this.#queue.after(busyMs, () => this.#report());
    }
    if (draining.length > 0) this.#report();
  }

  #endpointIds(state: string): string[] {
    const endpoints = [...this.table.rows.values()].flatMap((row) => [...row.endpoints.values()]);
    return endpoints.filter((endpoint) => endpoint.state === state).map(({ id }) => id);
  }

  #report(revision = this.table.revision): void {
    const stream = this.#stream;
    if (!stream || !this.isSynced) return;
    for (const [id, untilMs] of this.#busyUntilMs) if (untilMs <= this.#queue.nowMs) this.#busyUntilMs.delete(id);
    const busy = [...this.#busyUntilMs.keys()];
    this.#transmit("out", () => stream.report(revision, busy));
  }

  #injectFault(): void {
    this.#queue.after(this.#random.int(90_000), () => {
      if (!this.#hasFaults) return;
      const stream = this.#stream;
      const fault = this.#random.pick(["disconnect", "hang", "restart", "nonsense"] as const);
      if (fault === "nonsense") this.#report(Number.MAX_SAFE_INTEGER);
      else if (fault === "hang") {
        const hangMs = this.#random.int(40_000);
        this.#hangsUntilMs = this.#queue.nowMs + hangMs;
        if (hangMs > reportTimeoutMs) this.#queue.after(reportTimeoutMs, () => stream?.close());
      } else stream?.close();
      if (fault === "restart") {
        [this.id, this.table] = [this.#random.uuid(), new ServiceTable()];
        this.#busyUntilMs.clear();
        if (stream) this.#reconnectLater();
      }
      this.#injectFault();
    });
  }
}
