import type { MasterFlags } from "@mesolite/master";
import { parseResources, quantitiesContain, quantitiesOf } from "@mesolite/resources";
import { isTerminal, type Offer, type Request, type TaskInfo, type TaskStatus } from "@mesolite/wire";
import type { FakeAgent } from "./fake-agent.ts";
import { type FakeScheduler, resources, taskOn } from "./fake-scheduler.ts";
import { World } from "./world.ts";

export interface WorkOptions {
  /** The resources of each task. */
  readonly size: string;
  /** How many tasks the framework wants to have launched in total. Preempted tasks are launched again. */
  readonly tasks: number;
  /** The time after which a task finishes. Without it, tasks run forever. */
  readonly runMs?: number;
  /** Whether the framework sends REQUEST. True by default. */
  readonly requests?: boolean;
  readonly request?: Partial<Request>;
  readonly task?: Partial<TaskInfo>;
}

/** A framework that launches its tasks on any offers that fit, and declines the rest. */
export class Work {
  waiting: number;
  readonly preempted: TaskStatus[] = [];
  readonly scheduler: FakeScheduler;
  readonly role: string;
  readonly options: WorkOptions;
  #seen = 0;
  #launched = 0;

  constructor(world: World, role: string, options: WorkOptions) {
    this.role = role;
    this.options = options;
    this.waiting = options.tasks;
    this.scheduler = world.newScheduler({ name: `${role}-work`, roles: [role] });
    this.subscribe();
  }

  subscribe(): void {
    this.scheduler.subscribe();
    this.#seen = 0;
    this.sendRequest();
  }

  sendRequest(): void {
    const { size, requests, request } = this.options;
    if (requests === false) return;
    const entry = { resources: resources(size), count: this.waiting, name: `/${this.role}`, ...request };
    this.scheduler.call({ type: "REQUEST", request: { requests: this.waiting > 0 ? [entry] : [] } });
  }

  react(): void {
    while (this.#seen < this.scheduler.events.length) {
      const { offers, update } = this.scheduler.events[this.#seen++]!;
      if (offers) this.#use(offers.offers ?? []);
      if (update?.status.uuid) this.scheduler.acknowledge(update.status);
      if (update?.status.reason !== "REASON_CONTAINER_PREEMPTED") continue;
      this.preempted.push(update.status);
      this.waiting++;
      this.sendRequest();
    }
  }

  #use(offers: readonly Offer[]): void {
    const { size, request, task } = this.options;
    const parsed = parseResources(size);
    const needs = [...quantitiesOf(parsed.ok ? parsed.value : [])];
    const fits = (offer: Offer, tasks: number): boolean =>
      quantitiesContain(quantitiesOf(offer.resources ?? []), new Map(needs.map(([name, millis]) => [name, tasks * millis])));
    let left = this.waiting;
    const counts = offers.map((offer) => {
      let tasks = 0;
      while (tasks < Math.min(left, request?.max_per_agent ?? Infinity) && fits(offer, tasks + 1)) tasks++;
      left -= tasks;
      return tasks;
    });
    for (const [i, offer] of offers.entries()) {
      const count = request?.gang === true && left > 0 ? 0 : counts[i]!;
      const tasks = Array.from({ length: count }, () => taskOn(offer, `${this.scheduler.id}-${this.#launched++}`, size, task));
      this.waiting -= count;
      if (count === 0) this.scheduler.decline(offer, 5);
      else this.scheduler.accept([offer], [{ type: "LAUNCH", launch: { task_infos: tasks } }], 1);
    }
  }
}

/** A cluster whose agents run, finish and kill tasks by themselves. */
export class BusyCluster {
  readonly world: World;
  readonly agents: FakeAgent[];
  readonly works: Work[] = [];
  /** The time that a task takes to exit after it is killed. */
  graceMs = 2_000;
  readonly #startedAtMs = new Map<string, number>();
  readonly #killedAtMs = new Map<string, number>();

  constructor(flags: Partial<MasterFlags> = {}, agents = 3) {
    this.world = new World({ preemptionDelayMs: 10_000, ...flags });
    this.agents = Array.from({ length: agents }, () => this.world.newAgent("cpus:4;mem:4096;ports:[31000-32000]").register());
  }

  add(role: string, options: WorkOptions): Work {
    const work = new Work(this.world, role, options);
    this.works.push(work);
    return work;
  }

  setQuota(role: string, cpus: { readonly guarantee?: number; readonly limit?: number }): void {
    const [guarantees, limits] = [cpus.guarantee, cpus.limit].map((value) => (value === undefined ? {} : { cpus: { value } }));
    this.world.operate({ type: "UPDATE_QUOTA", update_quota: { force: true, quota_configs: [{ role, guarantees, limits }] } });
  }

  /** Returns the number of the framework's tasks that have not terminated. */
  running({ scheduler }: Work): number {
    const tasks = this.world.state.tasks.get(scheduler.id ?? "")?.active.values() ?? [];
    return [...tasks].filter(({ state }) => !isTerminal(state)).length;
  }

  run(ms: number): void {
    const stepMs = ms > 100_000 ? 1_000 : 250;
    this.world.inBulk(() => {
      for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += stepMs) {
        this.world.advance(stepMs);
        for (const work of this.works) work.react();
        for (const agent of this.agents) this.#runTasks(agent);
      }
    });
  }

  #runTasks(agent: FakeAgent): void {
    const { nowMs } = this.world;
    for (const { task_id } of agent.messages("mesos.internal.KillTaskMessage"))
      if (!this.#killedAtMs.has(task_id.value)) this.#killedAtMs.set(task_id.value, nowMs);
    for (const [id, { state, framework }] of [...agent.tasks]) {
      const runMs = this.works.find(({ scheduler }) => scheduler.id === framework.id?.value)?.options.runMs ?? Infinity;
      if (state === "TASK_STAGING") {
        this.#startedAtMs.set(id, nowMs);
        agent.update(id, "TASK_RUNNING");
      } else if (isTerminal(state)) continue;
      else if (nowMs >= (this.#killedAtMs.get(id) ?? Infinity) + this.graceMs) agent.update(id, "TASK_KILLED");
      // Run times vary, so that the tasks of one agent do not all finish together.
      else if (nowMs >= this.#startedAtMs.get(id)! + runMs + 750 * (Number(id.split("-").at(-1)) % 7))
        agent.update(id, "TASK_FINISHED");
    }
  }
}
