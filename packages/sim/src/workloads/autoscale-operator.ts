import type { Random } from "@mesolite/base";
import type { MarathonState, UsageMeasuredEvent } from "@mesolite/marathon";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

const appId = "/autoscaled";
const path = `/v2/apps${appId}`;
const cpus = 0.1;

/** Runs an autoscaled app under a changing load, and updates, scales and rolls back the app in the meantime. */
export class AutoscaleOperator {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  /** Sends the requests, because it keeps track of acknowledged writes. */
  readonly #operator: MarathonOperator;
  readonly #cpuTimes = new Map<string, { readonly atMs: number; readonly seconds: number }>();
  /** The CPU usage of each instance, as a fraction of its `cpus`. */
  #load = 0;
  #failureRate = 0;
  #isSettled = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined, operator: MarathonOperator) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#operator = operator;
    this.#actLater();
  }

  /** Removes the load, so that the app shrinks to its minimum. */
  settle(): void {
    this.#isSettled = true;
    this.#load = 0;
    this.#failureRate = 0;
  }

  /** Returns an agent's response with its latency. Some requests fail, and some responses arrive too late for their round. */
  measure({ instances }: MarathonState, agentId: string): { readonly event: UsageMeasuredEvent; readonly delayMs: number } {
    const { nowMs } = this.#queue;
    const delayMs = 1 + this.#random.int(this.#random.chance(this.#failureRate) ? 40_000 : 200);
    if (this.#random.chance(this.#failureRate))
      return { event: { kind: "usageMeasured", agentId, samples: [], error: "connection refused" }, delayMs };
    const samples = instances.ofApp(appId).flatMap(({ agent, condition, task }) => {
      if (agent?.agentId !== agentId || condition !== "Running" || !task) return [];
      const last = this.#cpuTimes.get(task.id);
      const seconds = last ? last.seconds + (this.#load * cpus * (nowMs - last.atMs)) / 1000 : 0;
      this.#cpuTimes.set(task.id, { atMs: nowMs, seconds });
      return { executorId: task.id, sampledAtMs: nowMs, cpuSeconds: seconds, memMiB: 1 };
    });
    return { event: { kind: "usageMeasured", agentId, samples }, delayMs };
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(60_000), () => {
      if (this.#isSettled) return;
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const random = this.#random;
    const state = this.#leader()?.marathon?.state;
    if (!state) return;
    if (!state.root.apps.has(appId)) return this.#apply();
    if (random.chance(0.4)) this.#load = this.#load > 0.5 ? random.pick([0, 0.2]) : 1;
    this.#failureRate = random.pick([0, 0, 0, 0.3]);
    const query = { force: ["true"] };
    const action = random.int(10);
    if (action === 0) this.#apply();
    if (action === 1) this.#operator.write("scale", appId, { method: "PUT", path, body: { instances: random.int(6) }, query });
    if (action === 2) this.#operator.write("update", "*", { method: "POST", path: `${path}/rollback` });
  }

  #apply(): void {
    const body = {
      id: appId,
      cmd: "run",
      cpus,
      mem: 32,
      maxLaunchDelaySeconds: 60,
      env: { RELEASE: String(this.#random.int(1_000_000)) },
      autoscale: { minInstances: 2, maxInstances: 4, cpuPercent: 50, scaleDownDelaySeconds: 30 },
      upgradeStrategy: this.#random.chance(0.5) ? { canary: { instances: 1, pauseSeconds: 120 } } : {},
    };
    this.#operator.write("update", appId, { method: "PUT", path, body, query: { force: ["true"], partialUpdate: ["false"] } });
  }
}
