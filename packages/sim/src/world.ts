import { type ContainerSpec, InvariantError, Random } from "@mesolite/base";
import type { MarathonConfig } from "@mesolite/marathon";
import type { MasterFlags } from "@mesolite/master";
import { parseResources } from "@mesolite/resources";
import { isExecutor } from "./containers/executor-container.ts";
import { type Group, newGroup } from "./coordinator/contender.ts";
import { SimEnsemble } from "./coordinator/sim-ensemble.ts";
import type { SessionFaults } from "./coordinator/sim-session.ts";
import { CoverageRecorder } from "./coverage/recorder.ts";
import { InvariantWatch } from "./invariant-watch.ts";
import { amounts } from "./invariants/amounts.ts";
import { KeptVolumes } from "./invariants/kept-volumes.ts";
import { reservationsAt, ResidentData } from "./invariants/resident-data.ts";
import { type AgentNode, AgentNode as Machine } from "./nodes/agent-node.ts";
import { ElectedMasters } from "./nodes/elected-masters.ts";
import { KnownLeaders } from "./nodes/known-leaders.ts";
import { MarathonBackups } from "./nodes/marathon-backups.ts";
import { MarathonNode } from "./nodes/marathon-node.ts";
import { drawMarathonConfig, drawMasterFlags, drawRareFlags, usualTimeoutMs } from "./nodes/master-flags.ts";
import { MasterNode } from "./nodes/master-node.ts";
import { EventQueue } from "./platform/event-queue.ts";
import { drawClockRate } from "./platform/process-clock.ts";
import { SchedulerDriver } from "./platform/scheduler-driver.ts";
import type { SchedulerClient } from "./platform/scheduler-streams.ts";
import { SimulatedNetwork } from "./platform/simulated-network.ts";
import { Slowness } from "./platform/slowness.ts";
import { type MessageBody, subjectOf, Trace } from "./platform/trace.ts";
import { guestRules } from "./workloads/guest.ts";
import { drawPeople, type People } from "./workloads/operators.ts";
import { drawManners, ScriptedFramework } from "./workloads/scripted-framework.ts";
import { VolumeKeeper } from "./workloads/volume-framework.ts";

/** How large a simulated cluster is. */
export interface Shape {
  readonly agents: readonly { readonly cpus: number; readonly memMiB: number; readonly gpus?: number }[];
  /** Batch frameworks. */
  readonly frameworks: number;
  /** The batch frameworks are on old drivers; else on the v1 API. */
  readonly onDrivers?: boolean;
  /** Agents must authenticate. */
  readonly isLocked?: boolean;
  /** One stands alone, with a disk; several elect a leader and keep their state in the ensemble. */
  readonly masters: number;
  /** As the masters. */
  readonly marathons: number;
}

/** Mesos's default. */
const sessionTimeoutMs = 10_000;

const epochMs = Date.UTC(2026, 0, 1);

/** A whole cluster in one process: the real cores, and everything around them simulated from one seed. */
export class World {
  readonly queue = new EventQueue(epochMs);
  readonly random: Random;
  readonly slowness: Slowness;
  readonly network: SimulatedNetwork;
  readonly ensemble: SimEnsemble;
  /** Of all sessions at the ensemble. */
  readonly sessionFaults: SessionFaults = { reset: 0, resets: 0 };
  /** Addresses that can't reach the ensemble. */
  readonly cutFromEnsemble = { there: new Set<string>(), back: new Set<string>() };
  readonly masters: readonly MasterNode[];
  readonly schedulers: ElectedMasters;
  readonly agents: readonly AgentNode[];
  readonly frameworks: readonly ScriptedFramework[];
  /** In many worlds there is one. */
  readonly keeper: VolumeKeeper | undefined;
  readonly marathons: readonly MarathonNode[];
  readonly people: People;
  readonly watch = new InvariantWatch();
  /** Of Marathon's apps. */
  readonly data = new ResidentData();
  readonly backups = new MarathonBackups(() => {
    this.watch.restored();
    this.people.operators.marathon.restored();
  });
  readonly coverage = new CoverageRecorder();
  readonly trace: Trace;
  steps = 0;
  readonly #leaders: KnownLeaders;
  readonly #masterFlags: { -readonly [Flag in keyof MasterFlags]?: MasterFlags[Flag] };
  readonly #marathonConfig: Partial<MarathonConfig>;

  constructor(seed: number, shape: Shape) {
    this.random = new Random(seed);
    this.slowness = new Slowness(this.random);
    const ofRules = new Random(seed ^ 0x0b1acc1e);
    this.#masterFlags = { ...drawMasterFlags(this.random), ...drawRareFlags(ofRules) };
    if (shape.isLocked)
      Object.assign(this.#masterFlags, {
        mustAuthenticate: { agents: true, frameworks: false },
        authenticationTimeoutMs: 15_000,
      } satisfies Partial<MasterFlags>);
    const hasRules = new Random(seed ^ 0x06a71e5).chance(0.5);
    if (hasRules) this.#masterFlags.acls = guestRules;
    this.#marathonConfig = drawMarathonConfig(this.random);
    const { queue, random } = this;
    this.trace = new Trace(queue);
    this.network = new SimulatedNetwork(queue, random);
    this.network.onSend = (from, to, message) => this.#sent(from, to, message);
    this.ensemble = new SimEnsemble(queue, sessionTimeoutMs);
    const masterGroup = shape.masters > 1 ? this.#newGroup("masters") : undefined;
    const marathonGroup = shape.marathons > 1 ? this.#newGroup("marathons") : undefined;
    this.masters = Array.from({ length: shape.masters }, (_, index) => this.#newMaster(index, masterGroup));
    this.#leaders = new KnownLeaders({ masters: this.masters, group: masterGroup, queue, random });
    this.schedulers = new ElectedMasters(this.masters, (client) => this.#leaders.knownTo(client), random);
    this.agents = shape.agents.map((agent, index) => this.#machine(agent, index, shape.isLocked));
    this.frameworks = Array.from(
      { length: shape.frameworks },
      (_, i) =>
        new ScriptedFramework({
          queue,
          random,
          streams: shape.onDrivers ? this.#newDriver(i) : this.schedulers,
          name: `batch-${i}`,
          wanted: 2 + random.int(4),
          manners: drawManners(random),
        }),
    );
    const ofPods = new Random(seed ^ 0x00009112);
    const hasPods = ofPods.chance(0.3);
    // Agents with as many executors as they may have would never be offered to the others again.
    if (hasPods || this.frameworks.some(({ keepsExecutors }) => keepsExecutors)) delete this.#masterFlags.maxExecutorsPerAgent;
    const ofKeeper = new Random(seed ^ 0x0ddd15c0);
    this.keeper = ofKeeper.chance(0.4)
      ? new VolumeKeeper(queue, ofKeeper, this.schedulers, (status) => this.watch.operations.told(status))
      : undefined;
    this.marathons = Array.from({ length: shape.marathons }, (_, index) => this.#newMarathon(index, marathonGroup));
    for (const framework of this.frameworks) this.#tellWhoLeads(framework, framework.name);
    if (this.keeper) this.#tellWhoLeads(this.keeper, this.keeper.name);
    for (const marathon of this.marathons) this.#tellWhoLeads(marathon, `${marathon.process.name} as a framework`);
    this.people = drawPeople(seed, this, { ofRules, hasRules, ofPods: hasPods ? ofPods : undefined });
  }

  /** Everything that has a disk. */
  get daemons(): readonly (MasterNode | AgentNode | MarathonNode)[] {
    return [...this.masters, ...this.agents, ...this.marathons];
  }

  /** Those that elect a leader among them. */
  get contenders(): readonly (MasterNode | MarathonNode)[] {
    return [...this.masters, ...this.marathons].filter(({ contender }) => contender !== undefined);
  }

  /** The master that the ensemble holds for the leader; it may not know yet, or not be alive. */
  get leadingMaster(): MasterNode | undefined {
    return this.#leaderOf(this.masters);
  }

  /** Agents that are cut off for longer are unreachable: to a master that was elected meanwhile, or else by their pings. */
  get patienceMs(): number {
    return Math.min(this.#masterFlags.agentReregisterTimeoutMs ?? usualTimeoutMs, 90_000);
  }

  get leadingMarathon(): MarathonNode | undefined {
    return this.#leaderOf(this.marathons);
  }

  start(): void {
    for (const master of this.masters) master.start();
    // Some machines are added later, when things go wrong already.
    for (const agent of this.agents)
      this.queue.after(this.random.int(this.random.chance(0.25) ? 180_000 : 3_000), () => agent.start());
    for (const framework of this.frameworks) this.queue.after(this.random.int(3000), () => framework.start());
    for (const marathon of this.marathons) this.queue.after(this.random.int(3000), () => marathon.start());
    const { keeper } = this;
    if (keeper) this.queue.after(2_000, () => keeper.start());
    const { machines, jobs, whitelister, subscribers } = this.people;
    machines?.start();
    jobs?.start();
    whitelister?.start();
    for (const subscriber of subscribers) this.queue.after(1_000, () => subscriber.start());
  }

  /** Runs until the clock has advanced by `ms`. @throws Violation, or what a core throws */
  run(ms: number): void {
    const untilMs = this.queue.nowMs + ms;
    while (this.queue.runNext(untilMs)) this.steps++;
  }

  /** Everyone is up and stays up: restarts what is down. */
  heal(): void {
    for (const framework of this.frameworks) framework.calmDown();
    for (const { process } of this.daemons) {
      process.spare();
      process.isDiskFull = false;
      process.isDiskHung = false;
      process.isFrozen = false;
    }
    for (const { streams } of this.masters) streams.mendAll();
    if (this.network.faults.loss > 0) this.network.breakAllLinks();
    Object.assign(this.network.faults, { loss: 0, late: 0, lateMs: 0, duplicate: 0 });
    for (const { address: agent } of this.agents)
      for (const { address: master } of this.masters) {
        this.network.mend(agent, master, "resumes");
        this.network.mend(master, agent, "resumes");
      }
    this.people.whitelister?.stop();
    this.sessionFaults.reset = 0;
    this.slowness.end();
    // Masters that are elected from now on: with less, agents that look for them meanwhile may be given up.
    this.#masterFlags.agentReregisterTimeoutMs = usualTimeoutMs;
    for (const cut of Object.values(this.cutFromEnsemble)) cut.clear();
    this.ensemble.start();
    for (const { contender } of this.contenders) contender?.goOn();
    for (const daemon of this.daemons) daemon.start();
  }

  /** What runs of Marathon's, on all machines. */
  marathonTasks(): ContainerSpec[] {
    const frameworkId = this.leadingMarathon?.marathon?.state.frameworkId;
    return this.agents.flatMap((node) => node.host.alive()).filter((spec) => spec.frameworkId === frameworkId);
  }

  /** The containers of executors that frameworks brought, on all machines. */
  executors(): ContainerSpec[] {
    return this.agents.flatMap(({ host }) => host.alive().filter(isExecutor));
  }

  /** Whether a task that runs on the host holds the port; in bad times some probes are lost. */
  #answers(host: string, port: number): boolean {
    if (this.network.faults.loss > 0 && this.random.chance(this.network.faults.loss)) return false;
    const node = this.agents.find((agent) => agent.hostname === host);
    return node?.host.alive().some((spec) => spec.environment["PORT0"] === String(port)) ?? false;
  }

  #machine({ cpus, memMiB, gpus = 0 }: Shape["agents"][number], index: number, authenticates?: boolean): AgentNode {
    const resources = `cpus:${cpus};mem:${memMiB};disk:10000;ports:[31000-32000]${gpus > 0 ? `;gpus:${gpus}` : ""}`;
    const parsed = parseResources(resources);
    if (!parsed.ok) throw new InvariantError(parsed.error);
    const total = amounts(parsed.value);
    const agent: AgentNode = new Machine({
      queue: this.queue,
      random: this.random,
      network: this.network,
      index,
      resources,
      authenticates,
      leader: () => this.#leaders.knownTo(agent)?.pid,
      note: (text) => this.trace.note(text),
      clockRate: drawClockRate(this.random),
      extraMs: (kind) => this.slowness.extraMs(kind),
      before: (event, { agent }) => {
        this.coverage.agent(agent, event);
        if (event.kind === "messageReceived" && event.message.name === "mesos.internal.ShutdownMessage")
          this.watch.history.agentShutDown(agent?.state.info.id?.value ?? "");
      },
      exited: (node) => this.#supervise(node),
      volumes: new KeptVolumes(
        (id, path) => (path.includes("#") ? this.data.isDeleted(path) : (this.keeper?.unwanted.has(id) ?? false)),
        this.data,
      ),
      observe: (node) => {
        this.watch.agentStepped(node, total, this.agents);
        this.people.secrets?.check(node.host.tasks());
      },
      acknowledged: (frameworkId, status) =>
        this.watch.stored.acknowledged(frameworkId, { ...status, agent_id: agent.agent?.state.info.id }),
    });
    this.#leaders.tell(agent, agent.address, () => agent.leaderChanged());
    return agent;
  }

  /** Whoever started the agent starts it again, as systemd does. */
  #supervise(node: AgentNode): void {
    node.crash();
    this.queue.after(1_000 + this.random.int(9_000), () => node.start());
  }

  #newGroup(name: string): Group {
    const { there, back } = this.cutFromEnsemble;
    const isCut = (address: string) => ({ there: there.has(address), back: back.has(address) });
    return newGroup(name, this.ensemble, this.sessionFaults, isCut);
  }

  #newDriver(index: number): SchedulerDriver {
    return new SchedulerDriver({
      queue: this.queue,
      random: this.random,
      network: this.network,
      address: `127.0.9.${index + 1}:4000`,
      leader: () => this.#leaders.knownTo(this.frameworks[index] as SchedulerClient)?.pid,
      told: (status) => this.watch.history.told(status),
    });
  }

  #newMaster(index: number, group: Group | undefined): MasterNode {
    return new MasterNode({
      queue: this.queue,
      random: this.random,
      network: this.network,
      index,
      group,
      flags: this.#masterFlags,
      before: (event, { master }) => master && this.coverage.master(master, event),
      observe: (node, { kind }) => node.master && this.watch.masterStepped(node, node.master, kind, this.people.operators),
      acts: (node) => this.watch.masterActs(node),
      told: (status) => this.watch.history.told(status),
      note: (text) => this.trace.note(text),
      clockRate: drawClockRate(this.random),
      slowness: this.slowness,
    });
  }

  #newMarathon(index: number, group: Group | undefined): MarathonNode {
    return new MarathonNode({
      queue: this.queue,
      random: this.random,
      streams: this.schedulers,
      index,
      group,
      answers: (host, port) => this.#answers(host, port),
      listReservations: () => reservationsAt(this.leadingMaster?.master?.state),
      backups: this.backups,
      config: this.#marathonConfig,
      note: (text) => this.trace.note(text),
      clockRate: drawClockRate(this.random),
      slowness: this.slowness,
      observe: (node, event) => {
        if (!node.marathon) return;
        this.watch.marathonStepped(node, node.marathon.state, { event, nowMs: this.queue.nowMs }, this.people.operators);
        if (node === this.leadingMarathon) this.watch.leaderStepped(node.marathon.state, event);
        this.people.jobs?.runs.checkStepped(node.marathon.state);
        if (event.kind === "started") this.people.jobs?.runs.checkRecovered(node.marathon.state);
      },
      before: (event, { marathon }) => {
        if (event.kind === "timer" && event.timer.kind === "deploymentOverdue") this.people.operators.marathon.overdue();
        if (marathon) this.data.beforeStep(marathon.state, event);
        this.coverage.marathon(marathon, event);
      },
      takenBack: ({ marathon }) => marathon && this.people.operators.marathon.takenBack(marathon.state),
      acts: ({ contender }) => contender?.checkLeads(),
      deploying: (node, id) => this.watch.deploying(node, id),
      heardOfJob: (event) => this.people.jobs?.runs.heard(event),
      acknowledged: ({ task_id, uuid }) => this.watch.acknowledged(task_id, uuid),
    });
  }

  #leaderOf<Node extends MasterNode | MarathonNode>(nodes: readonly Node[]): Node | undefined {
    return nodes.find(({ contender }) => !contender || contender.leads);
  }

  /** Gives a client of the masters' API a session of its own. */
  #tellWhoLeads(client: SchedulerClient, name: string): void {
    this.#leaders.tell(client, name, () => this.schedulers.heard(client));
  }

  #sent(from: string, to: string, message: unknown): void {
    const { name, body } = message as { name: string; body: MessageBody };
    this.trace.note(`${from} -> ${to} ${name.replace("mesos.internal.", "")}${subjectOf(body)}`);
    // Executors say to their agents what these may tell later.
    if (name === "mesos.internal.StatusUpdateMessage" && body.update?.status && from.startsWith("slave"))
      this.watch.history.sent(body.update.status, body.update.framework_id?.value);
    if (name === "mesos.internal.UpdateOperationStatusMessage" && body.status)
      this.watch.operations.sent(body.status, body.framework_id?.value);
    if (name === "mesos.internal.AcknowledgeOperationStatusMessage" && body.status_uuid) {
      const { master } = this.masters.find(({ pid }) => pid === from) ?? {};
      this.watch.operations.acknowledged(body.status_uuid, (id) => master?.state.frameworks.has(id) === true);
    }
  }
}
