import { Random } from "@mesolite/base";
import { handleRoute, findRoute, type MasterFlags } from "@mesolite/master";
import { type HttpListening, listenHttp } from "@mesolite/net";
import { parseResources } from "@mesolite/resources";
import { AgentNode, EventQueue, SimulatedNetwork } from "@mesolite/sim";
import type { internal, TaskInfo } from "@mesolite/wire";
import { Scheduler, type SchedulerOptions } from "../scheduler.ts";
import { InProcessClient } from "./in-process-client.ts";
import { Quiescence, turn } from "./quiescence.ts";
import { scriptOfTask } from "./task-script.ts";
import { masterAddress, masterPid, TestMaster } from "./test-master.ts";
import { testMasterHttp } from "./test-master-http.ts";
import { type VirtualTime, virtualMs } from "./virtual-time.ts";

export interface TestClusterOptions {
  /** The number of masters. Only 1 is supported, because test clusters have no leader election yet. */
  readonly masters?: 1 | undefined;
  /** The number of identical agents (default 1, at most 1,000), or the resources of each agent in the format of `--resources`. */
  readonly agents?: number | readonly string[] | undefined;
  /**
   * Chooses a task's behaviour: `"run"`, `"finish 5s"`, `"fail 3s 2"`, `"oom 10s"`, `"stubborn"` or `"hang"`. If the function
   * returns undefined, the behaviour comes from the task's `mesolite.test` label or, without that label, from its command.
   */
  readonly tasks?: ((task: TaskInfo) => string | undefined) | undefined;
  /** Overrides the master's default flags. */
  readonly flags?: Partial<MasterFlags> | undefined;
  /** The seed for delays, IDs and jitter. The same seed and the same framework give the same run. Default 1. */
  readonly seed?: number | undefined;
  /** A directory in which to record the master's events for `mesolite replay`, as with `mesos-master --record`. */
  readonly record?: string | undefined;
  /** How long frameworks that use HTTP must be idle before virtual time advances, in real milliseconds. Default 3. */
  readonly quietMs?: number | undefined;
}

/** One machine of a test cluster. */
export interface TestAgent {
  readonly hostname: string;
  /** The agent ID that the master assigned. Undefined before the agent has registered, and while its process is down. */
  readonly id: string | undefined;
  /** The IDs of the tasks that are running on the machine, even if its agent is down. */
  readonly running: readonly string[];
}

const defaultResources = "cpus:4;mem:4096;disk:10000;ports:[31000-32000]";
const maxAgents = 1_000;
const epochMs = Date.UTC(2026, 0, 1);
/** The time limit, in virtual time, for the agents to register. It is longer than their initial registration backoff. */
const readyWithinMs = 120_000;
/** The number of simulated events to run before yielding to the real event loop. */
const eventsPerTurn = 200;
const maxNotes = 60;

/**
 * Starts a Mesos cluster for a test. The real master and agent state machines run in this process under a virtual clock, which
 * advances only in `advance` and `until`. See docs/frameworks/testing.md.
 * @throws RangeError or TypeError if an option is invalid
 */
export async function testCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const masters: number = options.masters ?? 1;
  if (masters !== 1)
    throw new RangeError(`testCluster: masters: ${masters}: only one master is supported; omit the option or set it to 1`);
  const cluster = new TestCluster(options);
  await cluster.open();
  return cluster;
}

class Machine implements TestAgent {
  readonly node: AgentNode;

  constructor(node: AgentNode) {
    this.node = node;
  }

  get hostname(): string {
    return this.node.hostname;
  }

  get id(): string | undefined {
    return this.node.agent?.state.info.id?.value;
  }

  get running(): readonly string[] {
    return this.node.host.alive().map(({ taskId }) => taskId);
  }
}

/** A simulated Mesos cluster. Create one with {@link testCluster}. */
export class TestCluster {
  readonly agents: readonly TestAgent[];
  readonly #options: TestClusterOptions;
  readonly #queue = new EventQueue(epochMs);
  readonly #random: Random;
  readonly #network: SimulatedNetwork;
  readonly #master: TestMaster;
  readonly #machines: readonly Machine[];
  readonly #quiescence: Quiescence;
  readonly #taskInfos = new Map<string, TaskInfo>();
  readonly #schedulers: Scheduler[] = [];
  readonly #notes: string[] = [];
  #listening: HttpListening | undefined;
  #isAdvancing = false;

  /** Use {@link testCluster}. */
  constructor(options: TestClusterOptions) {
    this.#options = options;
    this.#random = new Random(options.seed ?? 1);
    this.#quiescence = new Quiescence(options.quietMs ?? 3);
    this.#network = new SimulatedNetwork(this.#queue, this.#random);
    this.#network.onSend = (_from, _to, message) => this.#remember(message);
    this.#master = new TestMaster({
      queue: this.#queue,
      random: this.#random,
      network: this.#network,
      flags: options.flags ?? {},
      recordDir: options.record,
      note: (text) => this.#note(text),
    });
    this.#machines = resourcesOf(options.agents ?? 1).map((resources, index) => this.#machine(resources, index));
    this.agents = this.#machines;
  }

  /** Called by {@link testCluster}. Starts listening, and runs until all agents are registered. */
  async open(): Promise<void> {
    const listener = testMasterHttp(this.#master, this.#quiescence);
    // The process must be able to exit even if a test fails before it closes the cluster.
    this.#listening = await listenHttp({ host: "127.0.0.1", port: 0, listener, allowExit: true });
    try {
      this.#master.process.start();
      for (const { node } of this.#machines) node.process.start();
      await this.until(() => this.agents.every(({ id }) => id !== undefined), readyWithinMs);
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** The URL of the master's HTTP API (`http://127.0.0.1:PORT`), which any framework can use. */
  get url(): string {
    if (!this.#listening) throw new Error("the test cluster is closed");
    return `http://127.0.0.1:${this.#listening.port}`;
  }

  /** The virtual time in milliseconds since the epoch. It starts at 2026-01-01. */
  get nowMs(): number {
    return this.#queue.nowMs;
  }

  /**
   * Creates a scheduler that connects to the master without sockets, so it does not depend on real time. Closing the cluster
   * stops the scheduler.
   */
  scheduler(options: Omit<SchedulerOptions, "master" | "client">): Scheduler {
    const nowhere = { current: () => undefined, start: async () => {}, stop: () => {} };
    const scheduler = new Scheduler({
      ...options,
      master: nowhere,
      client: (parts) => new InProcessClient(this.#master, this.#queue, this.#quiescence, parts),
    });
    this.#schedulers.push(scheduler);
    return scheduler;
  }

  /** Advances virtual time. Whenever the cluster sends a framework an event, the clock pauses until the framework has reacted. */
  async advance(time: VirtualTime): Promise<void> {
    const endMs = this.#queue.nowMs + virtualMs(time);
    await this.#run(endMs, () => false);
  }

  /** Like `advance`, in milliseconds. */
  advanceMs(ms: number): Promise<void> {
    return this.advance(ms);
  }

  /**
   * Advances virtual time until the condition is true, for at most `within` (default 10 minutes).
   * @throws Error on timeout
   */
  async until(condition: () => boolean | Promise<boolean>, within: VirtualTime = "10m"): Promise<void> {
    const endMs = this.#queue.nowMs + virtualMs(within);
    if (await this.#run(endMs, condition)) return;
    const last = this.#notes.slice(-12).join("\n  ");
    throw new Error(
      `timed out after ${within} of virtual time waiting for: ${String(condition)}\nLast lines of the cluster log:\n  ${last}`,
    );
  }

  /**
   * Waits, without advancing virtual time, until no messages have been exchanged for `quietMs` real milliseconds. The default is
   * the cluster's `quietMs`, or a few event loop iterations if no framework uses HTTP.
   */
  settle(quietMs?: number): Promise<void> {
    return this.#quiescence.settle(quietMs);
  }

  /**
   * Returns the master's current JSON response for a path such as `/state`.
   * @throws Error if the master is down or the response is not JSON
   */
  get(path: string): unknown {
    const { pathname, search, searchParams } = new URL(path, "http://master");
    const found = findRoute(pathname);
    const request = { method: "GET", path: pathname, url: pathname + search, query: new Map(searchParams), headers: {} };
    const answer = found && handleRoute(found, { ...request, body: new Uint8Array(0), requestId: "" }, this.#master.context());
    if (answer?.kind !== "reply" || answer.status !== 200 || answer.body instanceof Uint8Array)
      throw new Error(`GET ${path}: the master's response is not JSON`);
    return JSON.parse([...(answer.body as Iterable<string>)].join(""));
  }

  /**
   * Partitions the agent from the master. Messages in both directions are blocked, and neither side is notified. The agent's
   * tasks keep running.
   */
  partition(agent: TestAgent): void {
    const { address } = this.#machineOf(agent).node;
    this.#network.cut(address, masterAddress);
    this.#network.cut(masterAddress, address);
  }

  /**
   * Heals the agent's partition, or all partitions if no agent is given. Messages sent in the meantime are then delivered, as
   * with TCP retransmission.
   */
  heal(agent?: TestAgent): void {
    for (const { node } of agent ? [this.#machineOf(agent)] : this.#machines) {
      this.#network.heal(node.address, masterAddress, "resumes");
      this.#network.heal(masterAddress, node.address, "resumes");
    }
  }

  /** Crashes the agent's process. Its tasks keep running, and its disk is preserved. */
  crash(agent: TestAgent): void {
    this.#machineOf(agent).node.crash();
  }

  /** Kills all processes on the machine, as a power loss does. Its disk is preserved. */
  powerOff(agent: TestAgent): void {
    this.#machineOf(agent).node.reboot();
  }

  /** Starts an agent that is down. */
  restart(agent: TestAgent): void {
    this.#machineOf(agent).node.process.start();
  }

  /** Crashes the master's process. Its disk is preserved, and frameworks and agents lose their connections. */
  crashMaster(): void {
    this.#master.crash();
  }

  restartMaster(): void {
    this.#master.process.start();
  }

  /** Supports `await using cluster = await testCluster()`, which closes the cluster even if the test fails. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Shuts down the cluster. The caller must stop any schedulers that connected over HTTP. */
  async close(): Promise<void> {
    for (const scheduler of this.#schedulers.splice(0)) scheduler.stop();
    if (this.#master.process.up) this.#master.crash();
    await this.#master.closeRecordings();
    const listening = this.#listening;
    this.#listening = undefined;
    await listening?.close(0);
  }

  /** @returns whether the condition became true by `endMs`; if not, the clock is now at `endMs` */
  async #run(endMs: number, condition: () => boolean | Promise<boolean>): Promise<boolean> {
    if (this.#isAdvancing) throw new Error("virtual time is already advancing: await the previous advance() or until() first");
    this.#isAdvancing = true;
    try {
      let { said } = this.#quiescence;
      await this.#quiescence.settle();
      for (let events = 1; ; events++) {
        const isMet = condition();
        // Await only real promises, because an await costs more than a simulated event.
        if (typeof isMet === "boolean" ? isMet : await isMet) return true;
        const ran = this.#queue.runNext(endMs);
        if (said !== this.#quiescence.said) await this.#quiescence.settle();
        else if (!ran) return condition();
        else if (events % eventsPerTurn === 0) await turn();
        said = this.#quiescence.said;
      }
    } finally {
      this.#isAdvancing = false;
    }
  }

  #machine(resources: string, index: number): Machine {
    const node = new AgentNode({
      queue: this.#queue,
      random: this.#random,
      network: this.#network,
      index,
      resources,
      leader: () => masterPid,
      observe: () => {},
      note: (text) => this.#note(text),
      scriptOf: ({ frameworkId, taskId }) => {
        const task = this.#taskInfos.get(`${frameworkId}/${taskId}`);
        return scriptOfTask(task, task && this.#options.tasks?.(task));
      },
    });
    return new Machine(node);
  }

  #machineOf(agent: TestAgent): Machine {
    const machine = this.#machines.find((candidate) => candidate === agent);
    if (!machine) throw new TypeError("this agent does not belong to this cluster: use one of cluster.agents");
    return machine;
  }

  /**
   * Saves each TaskInfo, because a task's script is chosen from the full TaskInfo, and the container spec contains only part of
   * it.
   */
  #remember(message: unknown): void {
    const { name, body } = message as { name: string; body: unknown };
    if (name !== "mesos.internal.RunTaskMessage") return;
    const { framework, framework_id, task } = body as internal.RunTaskMessage;
    this.#taskInfos.set(`${(framework.id ?? framework_id)?.value}/${task.task_id.value}`, task);
  }

  #note(text: string): void {
    this.#notes.push(`${((this.#queue.nowMs - epochMs) / 1_000).toFixed(3)} ${text}`);
    if (this.#notes.length > 2 * maxNotes) this.#notes.splice(0, maxNotes);
  }
}

function resourcesOf(agents: number | readonly string[]): readonly string[] {
  if (typeof agents !== "number") {
    agents.forEach(checkResources);
    return agents;
  }
  if (!Number.isInteger(agents) || agents < 0 || agents > maxAgents)
    throw new RangeError(
      `testCluster: agents: ${agents}: expected a whole number from 0 to ${maxAgents}, or a list of resources`,
    );
  return Array.from({ length: agents }, () => defaultResources);
}

function checkResources(text: string, index: number): void {
  const parsed = parseResources(text);
  if (!parsed.ok) throw new TypeError(`testCluster: agents[${index}]: '${text}': ${parsed.error}`);
}
