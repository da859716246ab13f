import { InvariantError, type Random, unreachable } from "@mesolite/base";
import {
  hostPathQueries,
  type AgentReservations,
  defaultConfig,
  eventJson,
  handleApi,
  type IdentifiedWatcher,
  Marathon,
  type MarathonConfig,
  type MarathonEffect,
  type MarathonEvent,
  type MarathonState,
  type ProbeEffect,
  type ProbeResult,
  withSecretValues,
} from "@mesolite/marathon";
import { type MasterState, missingAgents } from "@mesolite/master";
import type { FrameworkInfo, scheduler } from "@mesolite/wire";
import { Contender, type Group } from "../coordinator/contender.ts";
import { checkDryRun } from "../invariants/dry-run.ts";
import { ReturnedAgents } from "../invariants/returned-agents.ts";
import type { JobEvent } from "../invariants/scheduled-runs.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { SchedulerClient, SchedulerService } from "../platform/scheduler-streams.ts";
import { SimulatedProcess, type Term } from "../platform/simulated-process.ts";
import type { Slowness } from "../platform/slowness.ts";
import type { AgentTransfers } from "./agent-transfers.ts";
import { backupLocation, type MarathonBackups } from "./marathon-backups.ts";
import { openSimSeal, simSeal } from "./secrets.ts";
import { type ServiceStream, ServiceStreams, type StreamMessage } from "./service-streams.ts";
import { volumeReportsOf } from "../invariants/resident-data.ts";

export interface MarathonNodeParts {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly streams: SchedulerService;
  /** Returns whether something is currently listening on this address. */
  readonly isListening: (host: string, port: number) => boolean;
  /** Returns the leading master's current reservations, or undefined if there is no leader. */
  readonly listReservations: () => readonly AgentReservations[] | undefined;
  /** Returns the leading master's state, which Marathon polls for missing agents. If absent, Marathon does not poll. */
  readonly polledMaster?: (() => MasterState | undefined) | undefined;
  /** Returns an agent's response to a request for its usage, and when the response arrives. */
  readonly measureUsage: (
    state: MarathonState,
    agentId: string,
  ) => { readonly event: MarathonEvent; readonly delayMs: number } | undefined;
  /** Performs a `checkAgent` effect. Absent in a cluster without drains. */
  readonly checkAgent?: (check: Extract<MarathonEffect, { kind: "checkAgent" }>, respond: (event: MarathonEvent) => void) => void;
  /** Absent in a cluster without volume operations. */
  readonly transfers?: AgentTransfers;
  readonly backups: MarathonBackups;
  readonly note: (text: string) => void;
  /** Called after Marathon has handled an event. */
  readonly observe: (node: MarathonNode, event: MarathonEvent) => void;
  readonly before: (event: MarathonEvent, node: MarathonNode) => void;
  /** Called when an acknowledgement of an update is sent. */
  readonly acknowledged: (node: MarathonNode, acknowledge: scheduler.Call_Acknowledge) => void;
  /** Called when Marathon announces a step of a deployment to event subscribers. */
  readonly deploying: (node: MarathonNode, deploymentId: string) => void;
  /** Called when a deployment has missed its deadline and was rolled back. */
  readonly rolledBack: (node: MarathonNode) => void;
  /** Called when Marathon publishes a job event. */
  readonly jobEventPublished: (event: JobEvent) => void;
  readonly slowness: Slowness;
  readonly config?: Partial<MarathonConfig>;
  readonly clockRate?: number | undefined;
  readonly index: number;
  /** The election group. If absent, this Marathon runs standalone. */
  readonly group?: Group | undefined;
  /** Called before each externally visible effect. */
  readonly acts?: ((node: MarathonNode) => void) | undefined;
}

/** `body` is sent as JSON. */
export interface MarathonRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  readonly query?: Readonly<Record<string, readonly string[]>>;
}

/** The fields of an event bus message that the simulator reads. */
interface BusEvent extends JobEvent {
  readonly plan?: { readonly id: string };
  readonly reasonCode?: string;
}

interface Subscription {
  readonly frameworkInfo: FrameworkInfo;
  readonly suppressedRoles: readonly string[];
}

/**
 * A simulated Marathon. It runs the real state machine with a simulated disk, and stands in for the rest of the server: the REST
 * API, the scheduler stream with its retries, and the probes.
 */
export class MarathonNode implements SchedulerClient {
  /** If there is an election group, this simulated process starts again for each term of leadership. */
  readonly process: SimulatedProcess<MarathonEvent, MarathonEffect>;
  readonly contender: Contender | undefined;
  readonly #parts: MarathonNodeParts;
  /**
   * The contents of the next SUBSCRIBE call. The first `subscribe` effect after a process start opens the stream; later ones only
   * update this value.
   */
  #subscription: Subscription | undefined;
  /** The framework ID from the last SUBSCRIBED event since the process started. */
  #frameworkId: FrameworkInfo["id"];
  #isSubscribed = false;
  /** Whether the effects of the first batch of events have been performed. The HTTP port is not open before that. */
  #isStarted = false;
  readonly #requests = new Map<string, (status: number | undefined) => void>();
  #services = new ServiceStreams((event) => this.process.deliver(event));
  readonly #returnedAgents = new ReturnedAgents();
  #downMs = 0;
  #isAbdicationRequested = false;

  constructor(parts: MarathonNodeParts) {
    this.#parts = parts;
    this.process = new SimulatedProcess(
      {
        name: parts.group ? `marathon-${parts.index}` : "marathon",
        boot: (recovered) => ({ core: new Marathon(), first: this.#firstEvent(recovered) }),
        perform: (effect) => this.#perform(effect),
        observe: (_, event) => parts.observe(this, event),
        before: (event) => {
          this.#returnedAgents.beforeStep(this.marathon?.state, event);
          parts.before(event, this);
        },
        clockRate: parts.clockRate,
        extraCommitMs: () => parts.slowness.extraMs("slowCommit"),
        full: () => this.#requests.forEach((answer) => answer(undefined)),
        deposed: () => this.contender?.broken(),
        crashed: () => {
          this.crash();
          parts.queue.after(this.#downMs, () => this.start());
        },
      },
      parts.queue,
      parts.random,
    );
    this.contender = parts.group && this.#newContender(parts.group);
  }

  get marathon(): Marathon | undefined {
    return this.process.core as Marathon | undefined;
  }

  start(): void {
    if (this.contender) return this.contender.boot();
    const { disk, up } = this.process;
    if (!up) disk.commit(this.#parts.backups.prepare(disk.read(), this.#parts.queue.nowMs));
    this.process.start();
  }

  crash(): void {
    this.contender?.crash();
    this.#termEnded();
  }

  /** Crashes partway through the effects of the next batch, and restarts `downMs` later. */
  crashMidBatch(downMs: number): void {
    this.#downMs = downMs;
    this.process.crashMidBatch();
  }

  /**
   * Sends one HTTP request, as an operator would with curl.
   * @param onResponse receives the status, or undefined if Marathon is down or crashed during the request. If the disk is full,
   * it is called first with undefined, and again once the write is saved or definitely lost. Status 503 means that nothing was
   * changed.
   */
  request(
    { method, path, body, query = {} }: MarathonRequest,
    onResponse: (status: number | undefined) => void = () => {},
  ): void {
    // A paused Marathon does not respond, so the client would time out.
    if (this.contender?.isStopped) return onResponse(undefined);
    const { marathon } = this;
    if (!marathon || !this.#isStarted) return onResponse(undefined);
    const requestId = this.#parts.random.uuid();
    const text = body === undefined ? undefined : JSON.stringify(body);
    const request = { requestId, method, path, query, headers: {}, body: text, remoteAddress: "127.0.0.1", seal: simSeal };
    const finish = (status: number | undefined): void => {
      this.#parts.note(`operator ${method} ${path} ${text ?? ""} -> ${status}`);
      if (status !== undefined && status >= 500) throw new InvariantError(`${method} ${path} returned status ${status}`);
      onResponse(status);
    };
    const result = handleApi(marathon.state, { ...request, drainFacts: {} }, this.#parts.queue.nowMs);
    if (result.kind === "response") return finish(result.response.status);
    if (result.kind === "explain") return finish(result.respond({}).status);
    if (result.kind === "dryRun") throw new InvariantError("only checkDryRun may request a dry run");
    checkDryRun(marathon.state, request, this.#parts.queue.nowMs);
    if (this.process.isShortOfSpace) return onResponse(503);
    this.#requests.set(requestId, finish);
    this.#isAbdicationRequested ||= path === "/v2/leader";
    this.process.deliver(result.event);
  }

  /** Opens a service watch stream, or returns undefined if Marathon does not respond. */
  watchServices(watcher: IdentifiedWatcher, send: (message: StreamMessage) => void): ServiceStream | undefined {
    return this.#isStarted && !this.contender?.isStopped ? this.#services.open(watcher, send) : undefined;
  }

  /** The number of requests that are waiting for a response. */
  get openRequests(): number {
    return this.#requests.size;
  }

  incarnation(): number | undefined {
    return this.process.up ? this.process.incarnation : undefined;
  }

  event(event: scheduler.Event): void {
    this.#inProgram(() => this.#event(event));
  }

  disconnected(): void {
    this.#inProgram(() => this.#disconnected());
  }

  callFailed(call: scheduler.Call, message: string): void {
    this.process.deliver({ kind: "schedulerCallFailed", call, message });
  }

  /** Runs an action in the process. Input and timers are deferred while the process is stopped. */
  #inProgram(action: () => void): void {
    if (this.contender) this.contender.run(action);
    else action();
  }

  #event(event: scheduler.Event): void {
    if (!this.process.up) return;
    if (event.type === "SUBSCRIBED") {
      this.#isSubscribed = true;
      this.#frameworkId = event.subscribed?.framework_id;
    }
    const { status } = event.update ?? {};
    this.#parts.note(
      `${this.process.name} <- ${event.type}${status ? ` ${status.task_id.value} ${status.state} ${status.reason ?? ""}` : ""}`,
    );
    this.process.deliver({ kind: "schedulerEvent", event });
  }

  #disconnected(): void {
    const wasSubscribed = this.#isSubscribed;
    this.#isSubscribed = false;
    const { incarnation } = this.process;
    this.#parts.queue.after(250 + this.#parts.random.int(1000), () => {
      this.#inProgram(() => this.incarnation() === incarnation && this.#subscribe());
    });
    if (wasSubscribed) this.process.deliver({ kind: "schedulerDisconnected" });
  }

  #firstEvent(recovered: ReadonlyMap<string, Uint8Array>): MarathonEvent {
    return {
      kind: "started",
      seed: this.#parts.random.uint32(),
      recovered,
      config: { ...defaultConfig, secretKeyId: simSeal.keyId, backupLocation, ...this.#parts.config },
    };
  }

  #newContender(group: Group): Contender {
    const { queue, random, note, clockRate = 1 } = this.#parts;
    const begin = (term: Term): void => {
      const puts = this.#parts.backups.prepare(term.recovered, queue.nowMs);
      if (puts.length === 0) return this.process.start(term);
      const recovered = new Map(term.recovered);
      for (const { key, value } of puts) {
        if (value) recovered.set(key, value);
        else recovered.delete(key);
      }
      term.commit(puts, () => term.mayAct() && this.process.start({ ...term, recovered }));
    };
    const end = (): void => this.#termEnded();
    return new Contender({ group, queue, random, clockRate, address: this.process.name, note, begin, end });
  }

  #termEnded(): void {
    this.process.crash();
    this.#isStarted = false;
    this.#isAbdicationRequested = false;
    const unanswered = [...this.#requests.values()];
    this.#requests.clear();
    for (const answer of unanswered) answer(undefined);
    this.#services.endTerm();
    this.#services = new ServiceStreams((event) => this.process.deliver(event));
    this.#subscription = undefined;
    this.#frameworkId = undefined;
    this.#isSubscribed = false;
    this.#parts.streams.clientEnded(this);
  }

  #perform(effect: MarathonEffect): void {
    const { streams, note } = this.#parts;
    if (effect.kind !== "log") this.#parts.acts?.(this);
    switch (effect.kind) {
      case "subscribe": {
        this.#isStarted = true;
        const isFirst = this.#subscription === undefined;
        this.#subscription = effect;
        if (isFirst) this.#pollMissingAgents("[]");
        return isFirst ? this.#subscribe() : undefined;
      }
      case "callScheduler":
        note(`${this.process.name} -> ${describe(effect.call)}`);
        this.#returnedAgents.called(effect.call);
        if (effect.call.acknowledge) this.#parts.acknowledged(this, effect.call.acknowledge);
        return streams.call(this, this.marathon ? withSecretValues(this.marathon.state, effect.call, openSimSeal) : effect.call);
      case "checkAgent": {
        const { incarnation } = this.process;
        return this.#parts.checkAgent?.(
          effect,
          (event) => this.incarnation() === incarnation && this.process.deliverAfter(1, event),
        );
      }
      case "startTransfer":
      case "endTransfer":
      case "reserveOnMaster": {
        const { incarnation } = this.process;
        return this.#parts.transfers?.perform(
          effect,
          (event) => this.incarnation() === incarnation && this.process.deliverAfter(1, event),
        );
      }
      case "probe":
        return this.#probe(effect);
      case "reply":
        return this.#reply(effect.requestId, effect.status);
      case "publish":
        return this.#publish(JSON.parse(eventJson(effect)) as BusEvent);
      case "log":
        return note(`${this.process.name} ${effect.level}: ${effect.message}`);
      case "abdicate":
        return this.#abdicate();
      case "listReservations":
        return this.#listReservations();
      case "measureUsage":
        return this.#measureUsage(effect.agentIds);
      case "updateServices":
        return this.#services.update(effect.update);
      case "servicesSynced":
        return this.#services.markSynced();
      case "exit":
        throw new InvariantError(`Marathon tried to exit: ${effect.message}`);
      case "persist":
      case "setTimer":
      case "clearTimer":
        throw new InvariantError(`${effect.kind} must be handled by the driver`);
      default:
        return unreachable(effect);
    }
  }

  #abdicate(): void {
    if (!this.#isAbdicationRequested) throw new InvariantError("Marathon abdicated without a request to do so");
    if (this.contender) return this.contender.broken();
    this.crash();
    this.#parts.queue.after(this.#parts.random.int(1000), () => this.start());
  }

  /**
   * Simulates a request for the master's reservations. The request and the response are both delayed, so the result may be stale.
   * Some requests fail.
   */
  #listReservations(): void {
    const { queue, random, listReservations } = this.#parts;
    const { incarnation } = this.process;
    queue.after(1 + random.int(50), () => {
      const agents = random.chance(0.05) ? undefined : listReservations();
      if (this.incarnation() !== incarnation) return;
      const delayMs = 1 + random.int(200);
      this.process.deliverAfter(delayMs, { kind: "reservationsListed", agents });
      for (const report of volumeReportsOf(agents)) this.process.deliverAfter(delayMs, report);
    });
  }

  /** Polls once a second until the term ends. @param reported the last list that Marathon got, as JSON */
  #pollMissingAgents(reported: string): void {
    const { queue, polledMaster } = this.#parts;
    if (!polledMaster) return;
    const { incarnation } = this.process;
    const poll = (): void => {
      if (this.incarnation() !== incarnation) return;
      if (this.marathon && this.process.isIdle) this.#returnedAgents.idled(this.marathon.state);
      const master = this.#isSubscribed ? polledMaster() : undefined;
      const agents = master && missingAgents(master);
      const text = agents ? JSON.stringify(agents) : reported;
      if (agents && text !== reported) this.process.deliver({ kind: "missingAgentsListed", agents });
      // A simulated machine keeps its disk.
      for (const [agentId, present] of this.marathon && this.process.isIdle ? hostPathQueries(this.marathon.state) : [])
        this.process.deliver({ kind: "hostPathsChecked", agentId, present });
      this.#pollMissingAgents(text);
    };
    queue.after(1_000, () => this.#inProgram(poll));
  }

  #measureUsage(agentIds: readonly string[]): void {
    for (const agentId of agentIds) {
      const response = this.marathon && this.#parts.measureUsage(this.marathon.state, agentId);
      if (response) this.process.deliverAfter(response.delayMs, response.event);
    }
  }

  #publish(event: BusEvent): void {
    const { eventType, plan, reasonCode } = event;
    if (eventType === "deployment_failed" && reasonCode === "deadlineExceeded") this.#parts.rolledBack(this);
    if (eventType === "deployment_info" && plan) this.#parts.deploying(this, plan.id);
    if (event.jobId !== undefined) this.#parts.jobEventPublished(event);
  }

  #reply(requestId: string, status: number): void {
    const answer = this.#requests.get(requestId);
    if (!answer) throw new InvariantError(`request ${requestId} got two responses, or was never sent`);
    this.#requests.delete(requestId);
    answer(status);
  }

  #subscribe(): void {
    if (!this.#subscription) return;
    const { frameworkInfo, suppressedRoles } = this.#subscription;
    // If `frameworkInfo` has no ID, reuse the last known framework ID, as the real client does. Marathon emits a new `subscribe`
    // effect once it has an ID, but that effect may still be waiting for a disk write.
    this.#parts.streams.subscribe(this, { ...frameworkInfo, id: frameworkInfo.id ?? this.#frameworkId }, suppressedRoles);
  }

  #probe({ probeId, protocol, host, port }: ProbeEffect): void {
    const { isListening, queue, random } = this.#parts;
    const { incarnation } = this.process;
    queue.after(1 + random.int(100), () => {
      if (this.incarnation() !== incarnation) return;
      const alive: ProbeResult = protocol === "tcp" ? { kind: "tcp" } : { kind: "http", status: 200 };
      const result: ProbeResult = isListening(host, port) ? alive : { kind: "failed", message: "connection refused" };
      this.process.deliver({ kind: "probeFinished", probeId, result });
    });
  }
}

function describe(call: scheduler.Call): string {
  const launched = call.accept?.operations
    ?.flatMap((operation) => operation.launch?.task_infos ?? [])
    .map((task) => `${task.task_id.value} on ${task.agent_id.value}`);
  return [
    call.type,
    call.kill?.task_id.value,
    call.acknowledge?.task_id.value,
    call.reconcile?.tasks?.length,
    launched?.join(", "),
  ]
    .filter((part) => part !== undefined)
    .join(" ");
}
