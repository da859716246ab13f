import { labelsWith, type Random } from "@mesolite/base";
import { hostDataRoot } from "../invariants/kept-host-data.ts";
import type { MarathonNode } from "../nodes/marathon-node.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { MarathonOperator } from "./marathon-operator.ts";

const labelsByApp = { "/ledger": {}, "/wiki": labelsWith({ composeService: "wiki" }) };

/**
 * An operator that runs an app and a Compose service with writable host paths. It updates them, scales them to zero, and drains
 * their agents, sometimes with consent to leave the data behind.
 */
export class HostDataOperator {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #leader: () => MarathonNode | undefined;
  /** Changes the apps, because it keeps track of acknowledged writes. */
  readonly #operator: MarathonOperator;
  #isSettling = false;

  constructor(queue: EventQueue, random: Random, leader: () => MarathonNode | undefined, operator: MarathonOperator) {
    this.#queue = queue;
    this.#random = random;
    this.#leader = leader;
    this.#operator = operator;
    this.#actLater();
  }

  /** From now on, the operator only ends drains and removes its apps, whose machines may be gone or full. */
  settle(): void {
    this.#isSettling = true;
  }

  #actLater(): void {
    this.#queue.after(1_000 + this.#random.int(10_000), () => {
      this.#act();
      this.#actLater();
    });
  }

  #act(): void {
    const leader = this.#leader();
    const state = leader?.marathon?.state;
    if (!leader || !state) return;
    const random = this.#random;
    const [id, labels] = random.pick(Object.entries(labelsByApp));
    const write = (method: string, body?: object): void =>
      this.#operator.write("update", id, { method, path: `/v2/apps${id}`, query: { force: ["true"] }, body });
    const [drained] = state.evacuations.keys();
    const agentId = state.instances.ofApp(id)[0]?.agent?.agentId;
    if (drained !== undefined && random.chance(0.5)) leader.request({ method: "DELETE", path: `/v2/evacuations/${drained}` });
    else if (this.#isSettling) {
      if (state.root.apps.has(id)) write("DELETE");
    } else if (agentId !== undefined && drained === undefined && random.chance(0.6))
      leader.request({ method: "PUT", path: `/v2/evacuations/${agentId}`, body: { leaveData: random.chance(0.3) } });
    else if (agentId === undefined || random.chance(0.4)) {
      const container = { type: "MESOS", volumes: [{ containerPath: "data", hostPath: `${hostDataRoot}${id}`, mode: "RW" }] };
      const sizes = { cpus: 0.1, mem: 32 + random.int(2), instances: random.chance(0.2) ? 0 : 1 };
      write("PUT", { id, cmd: "run", ...sizes, maxLaunchDelaySeconds: 60, labels, container });
    }
  }
}
