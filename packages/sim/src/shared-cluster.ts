import { assert, Random } from "@mesolite/base";
import type { MasterFlags } from "@mesolite/master";
import type { TaskStatus } from "@mesolite/wire";
import { FairSharing } from "./invariants/fair-sharing.ts";
import { checkLinkedApps } from "./invariants/linked-apps.ts";
import { reservationsAt } from "./invariants/resident-data.ts";
import { checkRoleLimits } from "./invariants/role-limits.ts";
import { AgentNode } from "./nodes/agent-node.ts";
import { MarathonBackups } from "./nodes/marathon-backups.ts";
import { MarathonNode } from "./nodes/marathon-node.ts";
import { MasterNode } from "./nodes/master-node.ts";
import { EventQueue } from "./platform/event-queue.ts";
import { SimulatedNetwork } from "./platform/simulated-network.ts";
import { Slowness } from "./platform/slowness.ts";

export interface JobShape {
  readonly cpus: number;
  /** A script of `ScriptedHost`. By default, the tasks run until they are killed. */
  readonly cmd?: string;
  readonly priority?: number;
  readonly parallelism?: number;
  readonly gang?: boolean;
}

function ignore(): void {}

/**
 * A master, a Marathon and agents with 4 CPUs, in which each top-level group has its own role. Unlike a `World`, it injects no
 * faults by itself, so that waiting times have bounds.
 */
export class SharedCluster {
  readonly queue = new EventQueue(Date.UTC(2026, 0, 1));
  readonly master: MasterNode;
  readonly marathon: MarathonNode;
  readonly #agents: readonly AgentNode[];
  /** The last status of each task. */
  readonly #statuses = new Map<string, TaskStatus>();

  constructor(seed: number, agents: number, flags: Partial<MasterFlags>) {
    const [{ queue }, random, sharing] = [this, new Random(seed), new FairSharing()];
    const parts = {
      queue,
      random,
      network: new SimulatedNetwork(queue, random),
      slowness: new Slowness(random),
      index: 0,
      note: ignore,
      observe: ignore,
    };
    let offerIds = new Set<string>();
    this.master = new MasterNode({
      ...parts,
      flags,
      received: (status) => this.#statuses.set(status.task_id.value, status),
      observe: ({ master }) => {
        if (!master) return;
        sharing.stepped(master, queue.nowMs);
        checkRoleLimits(master.state, offerIds);
        offerIds = new Set(master.state.offers.keys());
      },
    });
    const resources = "cpus:4;mem:4096;disk:1000;ports:[31000-32000]";
    this.#agents = Array.from(
      { length: agents },
      (_, index) => new AgentNode({ ...parts, index, resources, hasDocker: () => true, leader: () => this.master.pid }),
    );
    this.marathon = new MarathonNode({
      ...parts,
      streams: this.master.streams,
      config: { newGroupEnforceRole: "top" },
      backups: new MarathonBackups(ignore),
      listReservations: () => reservationsAt(this.master.master?.state),
      isListening: () => true,
      measureUsage: () => undefined,
      before: ignore,
      observe: ({ marathon }) => marathon && checkLinkedApps(marathon.state),
      acknowledged: ignore,
      deploying: ignore,
      rolledBack: ignore,
      jobEventPublished: ignore,
    });
    for (const daemon of [this.master, ...this.#agents, this.marathon]) {
      daemon.start();
      this.run(3_000);
    }
  }

  run(ms: number): void {
    const untilMs = this.queue.nowMs + ms;
    while (this.queue.runNext(untilMs));
  }

  /** Sends a request to Marathon, and waits until it has succeeded. */
  send(method: string, path: string, body: unknown): void {
    this.#await(`${method} ${path}`, (respond) =>
      this.marathon.request({ method, path, body, query: { force: ["true"] } }, respond),
    );
  }

  startJob(id: string, { cpus, cmd = "run", ...job }: JobShape): void {
    this.send("POST", "/v1/jobs", { id, ...job, run: { cmd, cpus, mem: 32 } });
    this.send("POST", `/v1/jobs/${id}/runs`, {});
  }

  setQuota(role: string, cpus: { readonly guarantee?: number; readonly limit?: number }): void {
    const [guarantees, limits] = [cpus.guarantee, cpus.limit].map((value) =>
      value === undefined ? undefined : { cpus: { value } },
    );
    const update_quota = { force: true, quota_configs: [{ role, guarantees, limits }] };
    this.#await("UPDATE_QUOTA", (respond) => this.master.request({ type: "UPDATE_QUOTA", update_quota }, respond));
  }

  /** Counts the tasks whose ID contains `name`, and whose last status has the given state or reason. */
  count(name: string, wanted: TaskStatus["state" | "reason"] = "TASK_RUNNING"): number {
    return [...this.#statuses].filter(([id, { state, reason }]) => id.includes(name) && (state === wanted || reason === wanted))
      .length;
  }

  restart(daemon: MasterNode | MarathonNode): void {
    daemon.crash();
    this.run(1_000);
    daemon.start();
    if (daemon === this.master) for (const agent of this.#agents) agent.leaderChanged();
  }

  #await(what: string, request: (respond: (status: number | undefined) => void) => void): void {
    const statuses: (number | undefined)[] = [];
    request((status) => statuses.push(status));
    for (let ms = 0; ms < 10_000 && statuses.length === 0; ms += 10) this.run(10);
    assert((statuses[0] ?? Infinity) < 300, `${what} returned status ${statuses[0]}`);
  }
}
