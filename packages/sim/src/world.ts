import { type ContainerSpec, InvariantError, Random } from "@mesolite/base";
import type { Acls } from "@mesolite/http-api";
import type { MarathonConfig } from "@mesolite/marathon";
import type { MasterFlags } from "@mesolite/master";
import { parseResources } from "@mesolite/resources";
import { ChangingUsage, drawOversubscription } from "./containers/changing-usage.ts";
import { isExecutor } from "./containers/executor-container.ts";
import { type Group, newGroup } from "./coordinator/contender.ts";
import { SimEnsemble } from "./coordinator/sim-ensemble.ts";
import type { SessionFaults } from "./coordinator/sim-session.ts";
import { CoverageRecorder } from "./coverage/recorder.ts";
import { InvariantWatch } from "./invariant-watch.ts";
import { amounts } from "./invariants/amounts.ts";
import { CompleteCopies } from "./invariants/complete-copies.ts";
import { DrainedEndpoints } from "./invariants/drained-endpoints.ts";
import { KeptHostNames } from "./invariants/kept-host-names.ts";
import { FollowingData } from "./invariants/following-data.ts";
import { KeptVolumes } from "./invariants/kept-volumes.ts";
import { NamedData } from "./invariants/named-data.ts";
import { NetworkMembers } from "./invariants/network-members.ts";
import { PlacedImages } from "./invariants/placed-images.ts";
import { RecordedUsage } from "./invariants/recorded-usage.ts";
import { reservationsAt, ResidentData } from "./invariants/resident-data.ts";
import { Evictions } from "./invariants/revocable-resources.ts";
import { type AgentNode, AgentNode as Machine } from "./nodes/agent-node.ts";
import { AgentTransfers } from "./nodes/agent-transfers.ts";
import { ElectedMasters } from "./nodes/elected-masters.ts";
import { KnownLeaders } from "./nodes/known-leaders.ts";
import { MarathonBackups } from "./nodes/marathon-backups.ts";
import { MarathonNode } from "./nodes/marathon-node.ts";
import {
  drawMarathonConfig,
  drawMasterFlags,
  drawRareFlags,
  drawRemovalPause,
  defaultReregisterTimeoutMs,
} from "./nodes/master-flags.ts";
import { MasterNode } from "./nodes/master-node.ts";
import { EventQueue } from "./platform/event-queue.ts";
import { drawClockRate } from "./platform/process-clock.ts";
import { SchedulerDriver } from "./platform/scheduler-driver.ts";
import type { SchedulerClient } from "./platform/scheduler-streams.ts";
import { SimulatedNetwork } from "./platform/simulated-network.ts";
import { Slowness } from "./platform/slowness.ts";
import { type MessageBody, subjectOf, Trace } from "./platform/trace.ts";
import { guestRules } from "./workloads/guest.ts";
import type { GpuDemand } from "./workloads/gpu-demand.ts";
import { hasDocker } from "./workloads/image-operator.ts";
import { machineNetwork, teamAcls } from "./workloads/network-operator.ts";
import { drawClients, type Clients } from "./workloads/operators.ts";
import { drawFrameworkBehavior, ScriptedFramework } from "./workloads/scripted-framework.ts";
import { drawSharingFlags, Tenants } from "./workloads/tenants.ts";
import { VolumeFramework } from "./workloads/volume-framework.ts";

/** The size and configuration of a simulated cluster. */
export interface Shape {
  readonly agents: readonly { readonly cpus: number; readonly memMiB: number; readonly gpus?: number }[];
  /** Adds a machine with GPUs, for which the batch frameworks compete. */
  readonly gpuDemand?: GpuDemand | undefined;
  /** The number of batch frameworks. */
  readonly frameworks: number;
  /** Whether the batch frameworks use the legacy driver instead of the v1 API. */
  readonly onDrivers?: boolean;
  /** Adds an autoscaled app with a changing load. */
  readonly autoscales?: boolean;
  /** Adds apps with writable host paths, and drains their agents. */
  readonly keepsHostData?: boolean;
  /** Whether an operator moves instances between agents, as a rebalance does. */
  readonly movesInstances?: boolean;
  /** Adds an app with an image, and Docker on some machines. */
  readonly runsImages?: boolean;
  /** Adds the cluster network, Docker on all machines, and the policy of a team. */
  readonly hasClusterNetwork?: boolean;
  /** Adds apps that share named volumes. */
  readonly sharesVolumes?: boolean;
  /** Each new leading master waits for its agents as after `mesolite init --adopt`. */
  readonly adoptsRegistry?: boolean;
  /** After a broken link, the master treats its agents for a while as if an upgrade were restarting them. */
  readonly announcesRestarts?: boolean;
  /** The masters have `--adaptive_timeouts`, and less time than agents need to reregister. */
  readonly adaptsTimeouts?: boolean;
  /** Agents must authenticate. */
  readonly requiresAuthentication?: boolean;
  /** A single master runs standalone with a local disk. Several masters elect a leader and keep their state in the ensemble. */
  readonly masters: number;
  /** The number of Marathons. As with masters, a single one runs standalone and several elect a leader. */
  readonly marathons: number;
}

/** The ZooKeeper session timeout, at Mesos's default. */
const sessionTimeoutMs = 10_000;

const epochMs = Date.UTC(2026, 0, 1);

/**
 * A whole cluster in one process. The daemons' state machines are real, and everything around them is simulated from one seed.
 */
export class World {
  readonly queue = new EventQueue(epochMs);
  readonly random: Random;
  readonly slowness: Slowness;
  readonly network: SimulatedNetwork;
  readonly ensemble: SimEnsemble;
  /** Shared by all ZooKeeper sessions. */
  readonly sessionFaults: SessionFaults = { reset: 0, resets: 0 };
  /** The addresses that are partitioned from the ensemble, for each direction. */
  readonly cutFromEnsemble = { there: new Set<string>(), back: new Set<string>() };
  readonly masters: readonly MasterNode[];
  readonly schedulers: ElectedMasters;
  readonly agents: readonly AgentNode[];
  readonly frameworks: readonly ScriptedFramework[];
  /** The stateful framework, which only some worlds have. */
  readonly keeper: VolumeFramework | undefined;
  /** The frameworks that fill the cluster. Only worlds with preemption have them. */
  readonly tenants: Tenants | undefined;
  readonly marathons: readonly MarathonNode[];
  readonly clients: Clients;
  readonly watch = new InvariantWatch();
  /** Tracks the persistent volumes of Marathon's apps. */
  readonly data = new ResidentData();
  readonly copies = new CompleteCopies();
  readonly #following = new FollowingData(this.copies);
  /** Undefined if the cluster has no service watchers. */
  readonly endpoints: DrainedEndpoints | undefined;
  readonly backups = new MarathonBackups((isRawCopy) => {
    if (isRawCopy) this.clients.secrets?.allowReturn();
    this.watch.restored();
    this.endpoints?.restored();
    this.clients.operators.marathon.restored();
  });
  readonly usage = new RecordedUsage(this.queue.nowMs);
  readonly images = new PlacedImages();
  readonly #hostNames = new KeptHostNames();
  readonly members = new NetworkMembers();
  readonly namedData = new NamedData(
    (path) => this.data.isDeleted(path),
    (origin, path) => this.copies.hasMoved(origin, path),
  );
  readonly coverage = new CoverageRecorder();
  readonly trace: Trace;
  steps = 0;
  /** Undefined unless the agents oversubscribe their CPUs. */
  readonly #usageRandom: Random | undefined;
  readonly #transfers: AgentTransfers;
  readonly #leaders: KnownLeaders;
  readonly #masterFlags: { -readonly [Flag in keyof MasterFlags]?: MasterFlags[Flag] };
  readonly #marathonConfig: Partial<MarathonConfig>;

  constructor(seed: number, shape: Shape) {
    this.random = new Random(seed);
    this.#transfers = new AgentTransfers(this, new Random(seed ^ 0x0c091e5));
    this.#usageRandom = drawOversubscription(seed);
    this.slowness = new Slowness(this.random);
    const rulesRandom = new Random(seed ^ 0x0b1acc1e);
    this.#masterFlags = { ...drawMasterFlags(this.random), ...drawRareFlags(rulesRandom) };
    if (shape.requiresAuthentication)
      Object.assign(this.#masterFlags, {
        mustAuthenticate: { agents: true, frameworks: false },
        authenticationTimeoutMs: 15_000,
      } satisfies Partial<MasterFlags>);
    if (shape.adaptsTimeouts)
      Object.assign(this.#masterFlags, {
        adaptiveTimeouts: ["agent_reregister_timeout", "agent_ping_timeout", "allocator_recovery_timeout"],
        agentReregisterTimeoutMs: 2_000,
      } satisfies Partial<MasterFlags>);
    const hasRules = new Random(seed ^ 0x06a71e5).chance(0.5);
    if (hasRules) this.#masterFlags.acls = guestRules;
    const sharingRandom = new Random(seed ^ 0x05a21e55);
    const preempts = sharingRandom.chance(0.15);
    if (preempts) Object.assign(this.#masterFlags, drawSharingFlags(sharingRandom));
    const pauses = drawRemovalPause(seed);
    if (pauses) Object.assign(this.#masterFlags, { agentRemovalPauseThreshold: 0.4, probesAgents: true });
    this.#marathonConfig = { ...drawMarathonConfig(this.random), reconcilesOnConnect: pauses };
    if (shape.hasClusterNetwork) Object.assign(this.#marathonConfig, { network: machineNetwork, acls: teamAcls(true) });
    const { queue, random } = this;
    this.trace = new Trace(queue);
    this.network = new SimulatedNetwork(queue, random);
    this.network.onSend = (from, to, message) => this.#sent(from, to, message);
    this.ensemble = new SimEnsemble(queue, sessionTimeoutMs);
    const masterGroup = shape.masters > 1 ? this.#newGroup("masters") : undefined;
    const marathonGroup = shape.marathons > 1 ? this.#newGroup("marathons") : undefined;
    this.masters = Array.from({ length: shape.masters }, (_, index) => this.#newMaster(index, masterGroup, shape));
    this.#leaders = new KnownLeaders({ masters: this.masters, group: masterGroup, queue, random });
    this.schedulers = new ElectedMasters(this.masters, (client) => this.#leaders.knownTo(client), random);
    const { gpuDemand } = shape;
    const machines = gpuDemand ? [...shape.agents, gpuDemand.machine] : shape.agents;
    this.agents = machines.map((agent, index) => this.#machine(agent, index, shape));
    // Revocable tasks are evicted only on full agents, so in odd seeds their framework also takes half of the regular CPUs.
    const borrows = (index: number): boolean => this.#usageRandom !== undefined && index === 0;
    const totalCpus = Math.ceil(machines.reduce((sum, { cpus }) => sum + cpus, 0));
    this.frameworks = Array.from(
      { length: shape.frameworks },
      (_, i) =>
        new ScriptedFramework({
          queue,
          random,
          streams: shape.onDrivers ? this.#newDriver(i) : this.schedulers,
          name: `batch-${i}`,
          wanted: 2 + random.int(4) + (borrows(i) && seed % 2 === 1 ? totalCpus : 0),
          behavior: { ...drawFrameworkBehavior(random), borrows: borrows(i) },
          gpuDemand,
        }),
    );
    const podsRandom = new Random(seed ^ 0x00009112);
    const hasPods = podsRandom.chance(0.3);
    // Remove the limit on executors per agent. If long-lived executors reached it, the agent's resources would never be offered
    // again.
    if (hasPods || this.frameworks.some(({ keepsExecutors }) => keepsExecutors)) delete this.#masterFlags.maxExecutorsPerAgent;
    const keeperRandom = new Random(seed ^ 0x0ddd15c0);
    this.keeper = keeperRandom.chance(0.4)
      ? new VolumeFramework(queue, keeperRandom, this.schedulers, (status) => this.watch.operations.received(status))
      : undefined;
    this.marathons = Array.from({ length: shape.marathons }, (_, index) => this.#newMarathon(index, marathonGroup));
    for (const framework of this.frameworks) this.#followLeader(framework, framework.name);
    if (this.keeper) this.#followLeader(this.keeper, this.keeper.name);
    for (const marathon of this.marathons) this.#followLeader(marathon, `${marathon.process.name} as a framework`);
    this.clients = drawClients(seed, this, {
      rulesRandom,
      hasRules,
      podsRandom: hasPods ? podsRandom : undefined,
      autoscales: shape.autoscales ?? false,
      sharesVolumes: shape.sharesVolumes,
      hasClusterNetwork: shape.hasClusterNetwork,
      runsImages: shape.runsImages,
      keepsHostData: shape.keepsHostData,
      movesInstances: shape.movesInstances,
    });
    const { serviceWatchers, operators } = this.clients;
    this.tenants = preempts ? new Tenants(queue, sharingRandom, this.schedulers, operators.master) : undefined;
    for (const tenant of this.tenants?.frameworks ?? []) this.#followLeader(tenant, tenant.name);
    this.endpoints = serviceWatchers.length > 0 ? new DrainedEndpoints(serviceWatchers) : undefined;
  }

  /** All masters, agents and Marathons. */
  get daemons(): readonly (MasterNode | AgentNode | MarathonNode)[] {
    return [...this.masters, ...this.agents, ...this.marathons];
  }

  /** The daemons that take part in a leader election. */
  get contenders(): readonly (MasterNode | MarathonNode)[] {
    return [...this.masters, ...this.marathons].filter(({ contender }) => contender !== undefined);
  }

  /** The leading master according to the ensemble. That master may not know yet that it was elected, or may have crashed. */
  get leadingMaster(): MasterNode | undefined {
    return this.#leaderOf(this.masters);
  }

  /**
   * The time after which a partitioned agent is marked unreachable. This happens when the agent misses pings, or when it does not
   * reregister with a new master in time.
   */
  get agentTimeoutMs(): number {
    return Math.min(this.#masterFlags.agentReregisterTimeoutMs ?? defaultReregisterTimeoutMs, 90_000);
  }

  get leadingMarathon(): MarathonNode | undefined {
    return this.#leaderOf(this.marathons);
  }

  start(): void {
    for (const master of this.masters) master.start();
    // Some machines join late, during the fault phase.
    for (const agent of this.agents)
      this.queue.after(this.random.int(this.random.chance(0.25) ? 180_000 : 3_000), () => agent.start());
    for (const framework of this.frameworks) this.queue.after(this.random.int(3000), () => framework.start());
    for (const marathon of this.marathons) this.queue.after(this.random.int(3000), () => marathon.start());
    const { keeper } = this;
    if (keeper) this.queue.after(2_000, () => keeper.start());
    const { machines, jobs, whitelister, subscribers } = this.clients;
    this.tenants?.start();
    machines?.start();
    jobs?.start();
    whitelister?.start();
    for (const subscriber of subscribers) this.queue.after(1_000, () => subscriber.start());
    for (const watcher of this.clients.serviceWatchers) watcher.start();
  }

  /**
   * Runs until the clock has advanced by `ms`.
   * @throws Violation, or any error from a daemon's state machine
   */
  run(ms: number): void {
    const untilMs = this.queue.nowMs + ms;
    while (this.queue.runNext(untilMs)) this.steps++;
  }

  /** Heals all faults and restarts every daemon that is down. */
  heal(): void {
    for (const framework of this.frameworks) framework.stopDisruptions();
    for (const { process } of this.daemons) {
      process.cancelPendingFaults();
      process.isDiskFull = false;
      process.isDiskHung = false;
      process.isFrozen = false;
    }
    for (const { streams } of this.masters) streams.healAll();
    if (this.network.faults.loss > 0) this.network.breakAllLinks();
    Object.assign(this.network.faults, { loss: 0, late: 0, lateMs: 0, duplicate: 0 });
    for (const { address: agent } of this.agents)
      for (const { address: master } of this.masters) {
        this.network.heal(agent, master, "resumes");
        this.network.heal(master, agent, "resumes");
      }
    this.clients.whitelister?.stop();
    for (const watcher of this.clients.serviceWatchers) watcher.stopFaults();
    this.sessionFaults.reset = 0;
    this.slowness.end();
    // Restore the default timeout for masters that are elected from now on. With a shorter timeout, agents could be marked
    // unreachable before they find the new master.
    this.#masterFlags.agentReregisterTimeoutMs = defaultReregisterTimeoutMs;
    for (const cut of Object.values(this.cutFromEnsemble)) cut.clear();
    this.ensemble.start();
    for (const { contender } of this.contenders) contender?.resume();
    // The timeout of `adaptsTimeouts` is shorter than the final restart of an agent, so no leader may keep it.
    if (this.#masterFlags.adaptiveTimeouts) for (const master of this.masters) master.crash();
    for (const daemon of this.daemons) daemon.start();
  }

  reloadMarathonAcls(acls: Acls): void {
    Object.assign(this.#marathonConfig, { acls });
    for (const { process } of this.marathons) process.deliver({ kind: "aclsChanged", acls });
  }

  /** Returns Marathon's running containers on all machines. */
  marathonTasks(): ContainerSpec[] {
    const frameworkId = this.leadingMarathon?.marathon?.state.frameworkId;
    return this.agents.flatMap((node) => node.host.alive()).filter((spec) => spec.frameworkId === frameworkId);
  }

  /** Returns the running executor containers on all machines. */
  executors(): ContainerSpec[] {
    return this.agents.flatMap(({ host }) => host.alive().filter(isExecutor));
  }

  /** Returns whether a running task at the host or address has this port. During the fault phase, some probes are lost. */
  #isListening(host: string, port: number): boolean {
    if (this.network.faults.loss > 0 && this.random.chance(this.network.faults.loss)) return false;
    const node = this.agents.find((agent) => agent.hostname === host);
    if (node) return node.host.alive().some((spec) => spec.environment["PORT0"] === String(port));
    return this.agents.some((agent) =>
      agent.host.alive().some(({ containerId }) => agent.leases.of(containerId)?.ipAddresses[0] === host),
    );
  }

  #machine({ cpus, memMiB, gpus = 0 }: Shape["agents"][number], index: number, shape: Shape): AgentNode {
    const resources = `cpus:${cpus};mem:${memMiB};disk:10000;ports:[31000-32000]${gpus > 0 ? `;gpus:${gpus}` : ""}`;
    const parsed = parseResources(resources);
    if (!parsed.ok) throw new InvariantError(parsed.error);
    const total = amounts(parsed.value);
    const evictions = new Evictions();
    const agent: AgentNode = new Machine({
      queue: this.queue,
      random: this.random,
      network: this.network,
      index,
      resources,
      authenticates: shape.requiresAuthentication,
      hasDocker: shape.runsImages ? (start) => hasDocker(index, start) : () => shape.hasClusterNetwork === true,
      launched: (taskId, { environment }, network) => this.members.launched(taskId, environment, network),
      usage: this.#usageRandom && new ChangingUsage(this.queue, this.#usageRandom),
      leader: () => this.#leaders.knownTo(agent)?.pid,
      note: (text) => this.trace.note(text),
      clockRate: drawClockRate(this.random),
      extraMs: (kind) => this.slowness.extraMs(kind),
      before: (event, { agent }) => {
        this.coverage.agent(agent, event);
        this.#hostNames.before(event);
        this.images.before(event, () => agent?.state);
        evictions.before(event, () => agent?.state);
        if (event.kind === "messageReceived" && event.message.name === "mesos.internal.ShutdownMessage")
          this.watch.history.agentShutDown(agent?.state.info.id?.value ?? "");
      },
      exited: (node) => this.#supervise(node),
      volumes: new KeptVolumes(
        (id, path) =>
          path.includes("#")
            ? this.data.isDeleted(path) || this.copies.isDisposable(path)
            : (this.keeper?.unwanted.has(id) ?? false),
        { launched: (spec) => [this.data, this.copies, this.#following].forEach((check) => check.launched(spec)) },
      ),
      observe: (node) => {
        this.watch.agentStepped(node, total, this.agents);
        if (node.agent) evictions.stepped(node.hostname, node.agent.state);
        if (node.agent) this.usage.agentStepped(node.process.name, node.agent.state, this.queue.nowMs);
        if (shape.sharesVolumes) this.namedData.check(node.host.alive());
        this.clients.secrets?.check(node.host.tasks());
      },
      acknowledged: (frameworkId, status) =>
        this.watch.stored.acknowledged(frameworkId, { ...status, agent_id: agent.agent?.state.info.id }),
    });
    this.#leaders.follow(agent, agent.address, () => agent.leaderChanged());
    return agent;
  }

  /** Restarts an agent that has exited, as systemd would. */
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
      received: (status) => this.watch.history.received(status),
    });
  }

  #newMaster(index: number, group: Group | undefined, { adoptsRegistry, announcesRestarts }: Shape): MasterNode {
    return new MasterNode({
      queue: this.queue,
      random: this.random,
      network: this.network,
      index,
      group,
      adoptsRegistry,
      announcesRestarts,
      flags: this.#masterFlags,
      before: (event, { master }) => master && this.coverage.master(master, event),
      observe: (node, { kind }) => {
        if (!node.master) return;
        this.watch.masterStepped(node, node.master, kind, this.clients.operators);
        this.usage.masterStepped(node.master.state, this.queue.nowMs);
        this.tenants?.checks.stepped(node.master, this.queue.nowMs);
      },
      acts: (node) => {
        this.watch.masterActs(node);
        if (node.master) this.usage.masterActs(node.master.state);
      },
      received: (status) => this.watch.history.received(status),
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
      isListening: (host, port) => this.#isListening(host, port),
      listReservations: () => reservationsAt(this.leadingMaster?.master?.state),
      polledMaster: this.#marathonConfig.reconcilesOnConnect ? () => this.leadingMaster?.master?.state : undefined,
      checkAgent: (check, respond) => this.clients.evacuations?.checkAgent(check, respond),
      measureUsage: (state, agentId) => this.clients.autoscale?.measure(state, agentId),
      backups: this.backups,
      transfers: this.#transfers,
      config: this.#marathonConfig,
      note: (text) => this.trace.note(text),
      clockRate: drawClockRate(this.random),
      slowness: this.slowness,
      observe: (node, event) => {
        if (!node.marathon) return;
        this.watch.marathonStepped(node, node.marathon.state, { event, nowMs: this.queue.nowMs }, this.clients.operators);
        if (node === this.leadingMarathon) {
          this.watch.leaderStepped(node.marathon.state, event);
          if (this.clients.autoscale) this.watch.autoscaling.stepped(node.marathon.state, event, this.queue.nowMs);
          this.clients.secrets?.leaderStepped(node.marathon.state);
          this.endpoints?.stepped(node.marathon.state, event, this.queue.nowMs);
        }
        if (this.#marathonConfig.network) this.members.stepped(node.marathon.state);
        this.copies.stepped(node.marathon.state);
        this.clients.jobs?.runs.checkStepped(node.marathon.state);
        this.clients.batch?.runs.checkStepped(node.marathon.state);
        if (event.kind === "started") this.clients.jobs?.runs.checkRecovered(node.marathon.state);
      },
      before: (event, { marathon }) => {
        if (event.kind === "timer" && ["deploymentOverdue", "isolationDue"].includes(event.timer.kind))
          this.clients.operators.marathon.overdue();
        if (marathon) this.data.beforeStep(marathon.state, event);
        this.coverage.marathon(marathon, event);
      },
      rolledBack: ({ marathon }) => marathon && this.clients.operators.marathon.rolledBack(marathon.state),
      acts: ({ contender }) => contender?.checkLeads(),
      deploying: (node, id) => this.watch.deploying(node, id),
      jobEventPublished: (event) => this.clients.jobs?.runs.eventReceived(event),
      acknowledged: (node, { task_id, uuid }) => this.watch.acknowledged(node, task_id, uuid),
    });
  }

  #leaderOf<Node extends MasterNode | MarathonNode>(nodes: readonly Node[]): Node | undefined {
    return nodes.find(({ contender }) => !contender || contender.leads);
  }

  /** Gives a scheduler client its own session for leader detection. */
  #followLeader(client: SchedulerClient, name: string): void {
    this.#leaders.follow(client, name, () => this.schedulers.leaderChanged(client));
  }

  #sent(from: string, to: string, message: unknown): void {
    const { name, body } = message as { name: string; body: MessageBody };
    this.trace.note(`${from} -> ${to} ${name.replace("mesos.internal.", "")}${subjectOf(body)}`);
    // Record only updates from agents. Executors send the same message to their agent.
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
