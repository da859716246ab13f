import type { Random } from "@mesolite/base";
import { isTerminal, type Offer, type Resource, type scheduler, type TaskInfo } from "@mesolite/wire";
import { amounts, thousandths } from "../invariants/amounts.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SchedulerClient, SchedulerService } from "../platform/scheduler-streams.ts";

const memMiB = 32;

/** The tasks that a tenant keeps running. */
export interface Demand {
  readonly name: string;
  readonly count: number;
  readonly cpus: number;
  readonly gang: boolean;
  /** Each task finishes after one to two times this long. */
  readonly runMs: number;
}

/** A framework that keeps a number of equal tasks running in its own role. It never keeps an offer. */
export class TenantFramework implements SchedulerClient {
  readonly name: string;
  frameworkId: string | undefined;
  /** The agent of each task that is not terminal, by task ID. */
  readonly #tasks = new Map<string, Offer["agent_id"]>();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #streams: SchedulerService;
  readonly #sendsRequests: boolean;
  #demand: Demand | undefined;

  constructor(name: string, sendsRequests: boolean, parts: { queue: EventQueue; random: Random; streams: SchedulerService }) {
    this.name = name;
    this.#sendsRequests = sendsRequests;
    this.#queue = parts.queue;
    this.#random = parts.random;
    this.#streams = parts.streams;
  }

  start(): void {
    this.#subscribe();
    this.#reconcileLater();
  }

  /** Replaces the demand. Running tasks finish by themselves. */
  want(demand: Demand | undefined): void {
    this.#demand = demand;
    this.#request();
  }

  incarnation(): number {
    return 1;
  }

  disconnected(): void {
    this.#queue.after(500 + this.#random.int(1_000), () => this.#subscribe());
  }

  callFailed(): void {
    // Nothing to do: the tasks are reconciled and the request is resent periodically.
  }

  event({ type, subscribed, offers, update }: scheduler.Event): void {
    if (type === "SUBSCRIBED") this.frameworkId = subscribed?.framework_id.value;
    if (type === "SUBSCRIBED") this.#request();
    if (type === "ERROR") this.frameworkId = undefined;
    if (offers) this.#respondTo(offers.offers ?? []);
    if (!update) return;
    const { agent_id, task_id, uuid, state } = update.status;
    if (agent_id && uuid) this.#streams.call(this, { type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
    const isOver = isTerminal(state) || state === "TASK_UNREACHABLE" || state === "TASK_UNKNOWN";
    if (isOver && this.#tasks.delete(task_id.value)) this.#request();
  }

  #subscribe(): void {
    const { name, frameworkId } = this;
    const capabilities = (["MULTI_ROLE", "RESERVATION_REFINEMENT", "PARTITION_AWARE"] as const).map((type) => ({ type }));
    const id = frameworkId === undefined ? {} : { id: { value: frameworkId } };
    const info = { user: "root", name, roles: [name], failover_timeout: 3600, checkpoint: true, capabilities, ...id };
    this.#streams.subscribe(this, info, []);
  }

  #reconcileLater(): void {
    this.#queue.after(30_000, () => {
      const tasks = [...this.#tasks].map(([value, agent_id]) => ({ task_id: { value }, agent_id }));
      if (tasks.length > 0) this.#streams.call(this, { type: "RECONCILE", reconcile: { tasks } });
      if (this.#demand) this.#request();
      this.#reconcileLater();
    });
  }

  /** A gang starts again only after all of its tasks have terminated. */
  #missing(): number {
    const { count = 0, gang = false } = this.#demand ?? {};
    return gang && this.#tasks.size > 0 ? 0 : Math.max(0, count - this.#tasks.size);
  }

  #request(): void {
    if (!this.#sendsRequests) return;
    const [demand, count] = [this.#demand, this.#missing()];
    const requests = demand && count > 0 ? [{ name: demand.name, gang: demand.gang, count, resources: this.#size(demand) }] : [];
    this.#streams.call(this, { type: "REQUEST", request: { requests } });
  }

  #size({ cpus }: Demand): Resource[] {
    const allocation_info = { role: this.name };
    return Object.entries({ cpus, mem: memMiB }).map(([name, value]) => ({
      name,
      type: "SCALAR",
      scalar: { value },
      allocation_info,
    }));
  }

  #respondTo(offers: readonly Offer[]): void {
    const demand = this.#demand;
    let left = this.#missing();
    const planned = offers.map((offer) => {
      const { cpus, mem } = amounts(offer.resources ?? []);
      const count = demand ? Math.floor(Math.min(left, cpus / thousandths(demand.cpus), mem / thousandths(memMiB))) : 0;
      left -= count;
      return { offer, count };
    });
    for (const { offer, count } of planned) {
      const [offer_ids, filters] = [[offer.id], { refuse_seconds: 10 }];
      if (!demand || count === 0 || (demand.gang && left > 0)) {
        this.#streams.call(this, { type: "DECLINE", decline: { offer_ids, filters } });
        continue;
      }
      const task_infos = Array.from({ length: count }, () => this.#newTask(demand, offer));
      this.#streams.call(this, {
        type: "ACCEPT",
        accept: { offer_ids, operations: [{ type: "LAUNCH", launch: { task_infos } }], filters },
      });
    }
  }

  #newTask(demand: Demand, { agent_id }: Offer): TaskInfo {
    const value = this.#random.uuid();
    this.#tasks.set(value, agent_id);
    const command = { value: `finish ${demand.runMs + this.#random.int(demand.runMs)}` };
    return { name: demand.name, task_id: { value }, agent_id, resources: this.#size(demand), command };
  }
}
