import type { Random } from "@mesolite/base";
import type { FrameworkInfo, Offer, OfferID, Resource, scheduler } from "@mesolite/wire";
import { amounts, portsOf } from "../invariants/amounts.ts";
import { isOver, type TaskHistory } from "../invariants/liveness.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SchedulerClient, SchedulerService } from "../platform/scheduler-streams.ts";
import type { GpuDemand } from "./gpu-demand.ts";
import { guest } from "./guest.ts";
import { executorSize, type LaunchKind, launchKinds, launchOperation, onRevocableCpus } from "./launch-operation.ts";

const cpus = 0.5;
const memMiB = 64;
const minBorrowingTasks = 6;

/** The behavior of a simulated scheduler. */
export interface FrameworkBehavior {
  readonly isPartitionAware: boolean;
  /** The scheduler often delays acknowledgements, so the agent retries the update and holds back later ones. */
  readonly isBusy: boolean;
  /** The scheduler kills many tasks soon after launching them. */
  readonly isImpatient: boolean;
  /**
   * How the scheduler manages the lifetime of its framework.
   * - `stays`: resubscribes with its ID after a broken stream.
   * - `leaves`: occasionally disconnects, sometimes for longer than its failover timeout.
   * - `tearsDown`: the scheduler or an operator occasionally tears the framework down.
   *  In the last two cases, the scheduler may have to register a new framework.
   */
  readonly life: "stays" | "leaves" | "tearsDown";
  /** The launch kinds to choose from for each launch. */
  readonly launches: readonly LaunchKind[];
  /** Whether idle executors keep running at the end of the simulation. If false, the scheduler shuts them down. */
  readonly keepsExecutors: boolean;
  /** The scheduler launches additional tasks on revocable CPUs whenever they are offered. */
  readonly borrows?: boolean;
}

/**
 * The failover timeout for frameworks that are scripted to disconnect or to be torn down. After a master failover, the new master
 * may know a framework only from the reports of agents. In that case the timeout is ten minutes instead.
 */
const shortFailoverS = 30;

const repertoires: readonly (readonly LaunchKind[])[] = [
  ["commands"],
  ["stream", "driver", "streamGroup"],
  ["defaultGroup"],
  launchKinds,
];

export function drawFrameworkBehavior(random: Random): FrameworkBehavior {
  return {
    isPartitionAware: random.chance(0.6),
    isBusy: random.chance(0.3),
    isImpatient: random.chance(0.3),
    life: random.pick(["stays", "leaves", "tearsDown"] as const),
    launches: random.pick(repertoires),
    keepsExecutors: random.chance(0.5),
  };
}

/**
 * A framework that keeps some short tasks running. Like a well-behaved scheduler, it launches as many as offers allow,
 * acknowledges every update, replaces terminated tasks, and reconciles periodically.
 */
export class ScriptedFramework implements SchedulerClient {
  readonly tasks = new Map<string, TaskHistory>();
  /** The tasks that are not terminal. */
  readonly #open = new Set<TaskHistory>();
  frameworkId: string | undefined;
  /** Inverse offers that are still outstanding. */
  readonly inverseOffers = new Set<string>();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #streams: SchedulerService;
  readonly name: string;
  /** The time of the most recent offer. */
  lastOfferMs = -Infinity;
  readonly #wanted: number;
  readonly #behavior: FrameworkBehavior;
  readonly #gpuDemand: GpuDemand | undefined;
  #stopped = false;
  #isSettling = false;
  #isAway = false;
  /**
   * Counts the scheduler's restarts. Events that were in flight when the scheduler stopped are not delivered after it restarts.
   */
  #life = 1;

  constructor(parts: {
    queue: EventQueue;
    random: Random;
    streams: SchedulerService;
    name: string;
    wanted: number;
    behavior: FrameworkBehavior;
    gpuDemand?: GpuDemand | undefined;
  }) {
    this.#queue = parts.queue;
    this.#random = parts.random;
    this.#streams = parts.streams;
    this.name = parts.name;
    this.#wanted = parts.wanted;
    this.#behavior = parts.behavior;
    this.#gpuDemand = parts.gpuDemand;
  }

  start(): void {
    this.#subscribe();
    this.#reconcileLater();
    this.#sendOtherCalls();
    if (this.#behavior.life !== "stays") this.#endLater();
  }

  /** Stops the deliberate disconnects and teardowns. */
  stopDisruptions(): void {
    this.#isSettling = true;
  }

  /** Stops launching tasks. Running tasks finish on their own, but idle executors do not. */
  stop(): void {
    this.#stopped = true;
    if (!this.keepsExecutors) this.#dismissExecutors();
  }

  get keepsExecutors(): boolean {
    return this.#behavior.keepsExecutors;
  }

  /** Shuts down the framework's executors. This repeats periodically, because a call may be lost or the recipient may be down. */
  #dismissExecutors(): void {
    const own = [...this.tasks.values()].filter((task) => task.executorId !== undefined && this.#owns(task));
    const places = new Map(own.map(({ agentId, executorId = "" }) => [`${agentId}/${executorId}`, { agentId, executorId }]));
    for (const { agentId, executorId } of places.values()) this.#shutDown(agentId, executorId);
    this.#queue.after(60_000, () => this.#dismissExecutors());
  }

  #shutDown(agentId: string, executorId: string): void {
    const shutdown = { executor_id: { value: executorId }, agent_id: { value: agentId } };
    this.#streams.call(this, { type: "SHUTDOWN", shutdown });
  }

  incarnation(): number | undefined {
    return this.#isAway ? undefined : this.#life;
  }

  disconnected(): void {
    const life = this.#life;
    this.#queue.after(500 + this.#random.int(1000), () => life === this.#life && this.#subscribe());
  }

  callFailed(): void {
    // Nothing to do: reconciliation determines the outcome of a failed call.
  }

  event(event: scheduler.Event): void {
    if (event.type === "SUBSCRIBED") this.frameworkId = event.subscribed?.framework_id.value;
    if (event.type === "SUBSCRIBED") this.inverseOffers.clear();
    for (const { id } of event.inverse_offers?.inverse_offers ?? []) this.#considerInverse(id);
    this.inverseOffers.delete(event.rescind_inverse_offer?.inverse_offer_id.value ?? "");
    if (event.type === "OFFERS") this.lastOfferMs = this.#queue.nowMs;
    if (event.type === "OFFERS") for (const offer of event.offers?.offers ?? []) this.#consider(offer);
    // The only possible error is "Framework has been removed". The scheduler registers a new framework, which does not own the
    // old tasks.
    if (event.type === "ERROR") this.frameworkId = undefined;
    if (event.type === "UPDATE" && event.update) this.#update(event.update);
  }

  #subscribe(): void {
    if (!this.#isAway) this.#streams.subscribe(this, this.#info(), []);
  }

  #info(): FrameworkInfo {
    return {
      user: this.name.endsWith("1") ? guest : "root",
      name: this.name,
      failover_timeout: this.#behavior.life === "stays" ? 3600 : shortFailoverS,
      // Only the third framework runs without checkpointing. About half of the clusters have one.
      checkpoint: !this.name.endsWith("2"),
      roles: [this.name],
      capabilities: [
        { type: "MULTI_ROLE" },
        { type: "RESERVATION_REFINEMENT" },
        ...(this.#behavior.isPartitionAware ? [{ type: "PARTITION_AWARE" } as const] : []),
        ...(this.#behavior.borrows ? [{ type: "REVOCABLE_RESOURCES" } as const] : []),
      ],
      ...(this.frameworkId === undefined ? {} : { id: { value: this.frameworkId } }),
    };
  }

  /** Disconnects the scheduler or tears down the framework every few minutes. */
  #endLater(): void {
    this.#queue.after(20_000 + this.#random.int(240_000), () => {
      if (this.#isSettling) return;
      if (this.#behavior.life === "leaves") this.#leave();
      else this.#tearDown();
      this.#endLater();
    });
  }

  /** Sometimes sends TEARDOWN twice without waiting for the response. */
  #tearDown(): void {
    for (let left = this.#random.chance(0.3) ? 2 : 1; left > 0; left--) this.#streams.call(this, { type: "TEARDOWN" });
  }

  /** Simulates a scheduler that is stopped, and restarted around the time when its failover timeout expires. */
  #leave(): void {
    if (this.#isAway) return;
    this.#streams.clientEnded(this);
    this.#isAway = true;
    const failoverMs = 1_000 * shortFailoverS;
    const awayMs = this.#random.chance(0.5) ? this.#random.int(1.5 * failoverMs) : failoverMs - 2_000 + this.#random.int(4_000);
    this.#queue.after(awayMs, () => {
      this.#isAway = false;
      this.#life++;
      this.#subscribe();
    });
  }

  /** Periodically sends one of the less common scheduler calls. */
  #sendOtherCalls(): void {
    this.#queue.after(this.#random.int(60_000), () => {
      this.#sendOtherCalls();
      const running = [...this.tasks].filter(([, task]) => task.states.at(-1) === "TASK_RUNNING" && this.#owns(task));
      const [[taskId, task] = []] = running;
      const draw = this.#random.int(5);
      if (draw === 0) this.#streams.call(this, { type: "UPDATE_FRAMEWORK", update_framework: { framework_info: this.#info() } });
      if (draw === 1) this.#streams.call(this, { type: "REVIVE" });
      if (!task) return;
      if (draw === 2) this.#shutDown(task.agentId, task.executorId ?? taskId ?? "");
      if (draw !== 3) return;
      for (const [id, { agentId, executorId = id }] of running) {
        const message = { executor_id: { value: executorId }, agent_id: { value: agentId }, data: Uint8Array.of(1) };
        this.#streams.call(this, { type: "MESSAGE", message });
      }
    });
  }

  /** Returns whether the task belongs to the current framework, rather than to an earlier one that was removed. */
  #owns(task: TaskHistory): boolean {
    return task.frameworkId === this.frameworkId;
  }

  /** Handles an inverse offer. Some get no response and are eventually rescinded. */
  #considerInverse(id: OfferID): void {
    this.inverseOffers.add(id.value);
    if (this.#random.chance(0.3)) return;
    this.#queue.after(this.#random.int(5_000), () => {
      if (!this.inverseOffers.delete(id.value)) return;
      const body = { inverse_offer_ids: [id], filters: { refuse_seconds: this.#random.int(60) } };
      if (this.#random.chance(0.5)) this.#streams.call(this, { type: "ACCEPT_INVERSE_OFFERS", accept_inverse_offers: body });
      else this.#streams.call(this, { type: "DECLINE_INVERSE_OFFERS", decline_inverse_offers: body });
    });
  }

  /** Handles an offer. Most get an immediate response; some get a late one, possibly after the master has rescinded them. */
  #consider(offer: Offer): void {
    if (!this.#isSettling && this.#random.chance(0.05)) this.#queue.after(this.#random.int(20_000), () => this.#respondTo(offer));
    else this.#respondTo(offer);
  }

  #respondTo(offer: Offer): void {
    const kind = this.#random.pick(this.#behavior.launches);
    const own = kind === "commands" ? { cpus: 0, memMiB: 0 } : executorSize;
    const isRevocable = scalar(offer, "cpus", true) >= own.cpus + cpus;
    const launchable = Math.min(
      this.#wanted + (isRevocable ? Math.max(minBorrowingTasks, this.#wanted) : 0) - this.#live(),
      Math.floor((scalar(offer, "cpus", isRevocable) - own.cpus) / cpus),
      Math.floor((scalar(offer, "mem") - own.memMiB) / memMiB),
    );
    if (this.#stopped || launchable <= 0) {
      return this.#streams.call(this, { type: "DECLINE", decline: { offer_ids: [offer.id], filters: { refuse_seconds: 5 } } });
    }
    const role = offer.allocation_info?.role ?? "*";
    const freePorts = portsOf(offer.resources ?? []).flatMap(({ begin, end }) => [begin, end].slice(0, end - begin + 1));
    const gpus = this.#gpuDemand?.divide(scalar(offer, "gpus"), launchable);
    const taskInfos = Array.from({ length: launchable }, (_, index) => {
      const id = this.#random.uuid();
      return {
        name: "short",
        task_id: { value: id },
        agent_id: offer.agent_id,
        resources: [
          amount("cpus", cpus, role),
          amount("mem", memMiB, role),
          ...this.#extras(offer, role, freePorts, index, gpus?.[index]),
        ],
        command: {
          value: this.#command(id, offer.agent_id.value),
        },
      };
    });
    const regular = launchOperation(kind, taskInfos, role, this.#random);
    const operation = isRevocable ? onRevocableCpus(regular) : regular;
    for (const { task_id } of taskInfos) {
      const executorId = (operation.launch_group?.executor ?? operation.launch?.task_infos?.[0]?.executor)?.executor_id.value;
      const { frameworkId } = this;
      const task = { agentId: offer.agent_id.value, frameworkId, executorId, states: [], uuids: [] };
      this.tasks.set(task_id.value, task);
      this.#open.add(task);
    }
    this.#streams.call(this, {
      type: "ACCEPT",
      accept: {
        offer_ids: [offer.id],
        operations: [operation],
        filters: { refuse_seconds: 1 },
      },
    });
  }

  /**
   * Draws a task's command. Most exit on their own. Others must be killed, some of them with SIGKILL, and some hang or fail at
   * launch.
   */
  #command(taskId: string, agentId: string): string {
    const random = this.#random;
    const draw = random.int(100);
    // Schedule a kill in case the task does not terminate by itself. Its launch may be lost on the way to the agent, or its
    // command may never exit.
    this.#killLater(taskId, agentId, draw < 90 && !this.#behavior.isImpatient ? 90_000 : 10_000);
    if (draw < 60) return `finish ${random.int(30_000)}`;
    if (draw < 80) return `fail ${random.int(20_000)} 3`;
    if (draw < 90) return `oom ${random.int(20_000)}`;
    return random.pick([
      "run",
      "stubborn",
      `drain ${random.int(20_000)}`,
      `burst ${random.int(20_000)}`,
      "hang",
      "broken",
      "broken",
    ]);
  }

  /** Retries the kill until the task is terminal, because a call may be lost with its connection. */
  #killLater(taskId: string, agentId: string, afterMs: number, attempt = 1): void {
    this.#queue.after(afterMs + this.#random.int(40_000), () => {
      const task = this.tasks.get(taskId);
      if (!task || isOver(task) || !this.#owns(task)) return;
      this.#streams.call(this, { type: "KILL", kill: { task_id: { value: taskId }, agent_id: { value: agentId } } });
      // An executor may ignore kills, so shut it down after a few attempts.
      if (task.executorId !== undefined && attempt > 3) this.#shutDown(agentId, task.executorId);
      this.#killLater(taskId, agentId, 10_000, attempt + 1);
    });
  }

  #update({ status }: scheduler.Event_Update): void {
    const history = this.tasks.get(status.task_id.value);
    const wasOver = history && isOver(history);
    const update = status.uuid ? String.fromCharCode(...status.uuid) : undefined;
    if (history && (update === undefined || !history.uuids.includes(update))) {
      history.states.push(status.state);
      if (isOver(history)) this.#open.delete(history);
      else this.#open.add(history);
      if (update !== undefined) history.uuids.push(update);
      // Kill a task that was reported as terminated but is running again because its agent has returned. Only a partition-aware
      // framework is warned that a task may come back.
      if (wasOver && !isOver(history)) this.#killLater(status.task_id.value, history.agentId, 10_000);
    }
    const { agent_id, task_id, uuid } = status;
    if (!uuid || !agent_id) return;
    const acknowledge = (): void => this.#streams.call(this, { type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
    // A few acknowledgements are so late that the task's agent may be marked unreachable in the meantime.
    const maxMs = this.#behavior.isBusy && !this.#isSettling && this.#random.chance(0.2) ? 150_000 : 30_000;
    if (this.#random.chance(this.#behavior.isBusy ? 0.4 : 0.1)) this.#queue.after(this.#random.int(maxMs), acknowledge);
    else acknowledge();
  }

  /** Adds a port to some tasks, and `gpus` GPUs. Without that number, a few tasks get one GPU. */
  #extras({ resources = [] }: Offer, role: string, ports: number[], index: number, gpus: number | undefined): Resource[] {
    const extras: Resource[] = [];
    const port = this.#random.chance(0.4) ? ports.pop() : undefined;
    if (port !== undefined) {
      const range = [{ begin: port, end: port }];
      extras.push({ name: "ports", type: "RANGES", ranges: { range }, allocation_info: { role } });
    }
    const count = gpus ?? Number(index === 0 && amounts(resources).gpus >= 1_000 && this.#random.chance(0.2));
    if (count > 0) extras.push(amount("gpus", count, role));
    return extras;
  }

  #live(): number {
    let count = 0;
    for (const task of this.#open) if (this.#owns(task)) count++;
    return count;
  }

  #reconcileLater(): void {
    this.#queue.after(60_000 + this.#random.int(30_000), () => {
      const unsure = [...this.tasks].filter(([, task]) => !isOver(task) && this.#owns(task));
      if (this.frameworkId !== undefined && unsure.length > 0) {
        const tasks = unsure.map(([id, task]) => ({ task_id: { value: id }, agent_id: { value: task.agentId } }));
        this.#streams.call(this, { type: "RECONCILE", reconcile: { tasks } });
      }
      this.#reconcileLater();
    });
  }
}

function scalar(offer: Offer, name: string, isRevocable = false): number {
  return (offer.resources ?? [])
    .filter((r) => r.name === name && (r.revocable !== undefined) === isRevocable)
    .reduce((sum, r) => sum + (r.scalar?.value ?? 0), 0);
}

function amount(name: string, value: number, role: string): Resource {
  return { name, type: "SCALAR", scalar: { value }, allocation_info: { role } };
}
