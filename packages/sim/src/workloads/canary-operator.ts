import type { Random } from "@mesolite/base";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

const appId = "/canary";
const path = `/v2/apps${appId}`;

/**
 * An operator that updates one healthy app with a canary, and kills its tasks while the deployment is paused. The apps of
 * `MarathonOperator` rarely get that far, because most of their versions fail or are replaced first.
 */
export class CanaryOperator {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  /** Sends the requests, because it keeps track of acknowledged writes. It also ends the last pause when it settles. */
  readonly #operator: MarathonOperator;
  #isStopped = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined, operator: MarathonOperator) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#operator = operator;
    this.#actLater();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(10_000), () => {
      if (this.#isStopped) return;
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const state = this.#leader()?.marathon?.state;
    if (!state) return;
    if (!state.root.apps.has(appId)) return this.#create();
    const deployments = state.deployments.ofApp(appId);
    const tasks = state.instances.ofApp(appId).flatMap(({ condition, task }) => (condition === "Running" && task ? task.id : []));
    if (deployments.length === 0) {
      const body = { env: { RELEASE: String(this.#random.int(1_000_000)) } };
      this.#operator.write("update", appId, { method: "PUT", path, body });
    } else if (deployments.some(({ paused }) => paused.has(appId)) && tasks.length > 1)
      this.#operator.write("killTasks", appId, { method: "DELETE", path: `${path}/tasks/${this.#random.pick(tasks)}` });
  }

  #create(): void {
    const body = {
      id: appId,
      cmd: "run",
      cpus: 0.1,
      mem: 32,
      instances: 2,
      maxLaunchDelaySeconds: 60,
      upgradeStrategy: { minimumHealthCapacity: this.#random.pick([0.5, 1]), canary: { instances: 1, pauseSeconds: 120 } },
    };
    this.#operator.write("create", appId, { method: "POST", path: "/v2/apps", body });
  }
}
