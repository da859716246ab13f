/**
 * A virtual clock, a store and a small Mesos master with agents, for driving the Marathon core through complete scenarios. It
 * checks these invariants throughout: a launch is stored before it is sent, no resource is used twice, and every request gets
 * exactly one response.
 */
import type { ClusterCapacity, PreemptionPrediction, PreemptionQuery, RoleSharing } from "@mesolite/api";
import type { ClusterFacts } from "../src/explain/cluster-facts.ts";
import type {
  ApiResponse,
  ApiResult,
  MarathonConfig,
  MarathonEffect,
  MarathonEvent,
  ProbeEffect,
  ProbeResult,
  AvailableCapacity,
  ReplyEffect,
  SecretSeal,
  ServiceUpdate,
  TransferOrder,
  UsageMeasuredEvent,
} from "../src/index.ts";
import { defaultConfig, eventJson, handleApi, Marathon, runToCompletion, withSecretValues } from "../src/index.ts";
import { FakeReservations } from "./fake-reservations.ts";
import { toHttp, type HttpResponse, type Json } from "./http-response.ts";
import { checkEvent, checkResponse } from "./openapi-contract.ts";
import {
  decodeUtf8,
  encodeUtf8,
  scheduler,
  type Attribute,
  type ExecutorInfo,
  type Offer,
  type Resource,
  type TaskInfo,
  type TaskState,
  type TaskStatus,
} from "@mesolite/wire";
import type { AgentReservations } from "../src/messages.ts";
import type { UploadCheck, UploadChecks } from "../src/model/volume-report.ts";

export interface FakeAgent {
  readonly id: string;
  readonly hostname: string;
  readonly cpus: number;
  readonly mem: number;
  readonly attributes?: readonly Attribute[];
  readonly gpus?: number;
  /** Additional offer fields: the maintenance window, the fault domain and the address. */
  readonly more?: Pick<Offer, "unavailability" | "domain" | "url">;
}

export interface FakeTask {
  readonly info: TaskInfo;
  readonly agent: FakeAgent;
  state: TaskState;
  healthy?: boolean;
  /** Set for a task in a task group. If one task of the group fails or is killed, the others are killed too. */
  readonly group?: FakeGroup;
}

interface FakeGroup {
  readonly executor: ExecutorInfo;
  readonly taskIds: readonly string[];
}

/** Decrypts a value that `seal` encrypted. */
function decryptSecret(sealed: Uint8Array, name: string): Uint8Array {
  const text = decodeUtf8(sealed.toReversed());
  if (!text.startsWith(`${name}:`)) throw new Error(`${name} is another secret`);
  return encodeUtf8(text.slice(name.length + 1));
}

const startMs = Date.UTC(2026, 0, 31, 8, 0, 0);

export class FakeCluster {
  nowMs = startMs;
  marathon = new Marathon();
  readonly store = new Map<string, Uint8Array>();
  readonly agents: FakeAgent[];
  readonly tasks = new Map<string, FakeTask>();
  readonly reservations = new FakeReservations();
  /** The transfers that agents are running, by ID. A test reports their results. */
  readonly transfers = new Map<string, TransferOrder & { readonly operationId: string }>();
  /** The kinds of transfers that succeed by themselves. */
  readonly instantTransfers = new Set(["pull", "outdate"]);
  /** The roles that are at their quota limit, and are offered only their reservations and ports. */
  readonly rolesAtQuota = new Set<string>();
  /** If false, SUBSCRIBE calls get no response. */
  hasMaster = true;
  /** The ids of unreachable agents. The master does not offer their resources. */
  readonly away = new Set<string>();
  /** The ids of the agents that the master lists as deactivated. */
  readonly inactive = new Set<string>();
  readonly calls: scheduler.Call[] = [];
  readonly published: { type: string; data: Json; about: readonly string[] }[] = [];
  /** The principal of API requests, for tests with authentication. */
  principal: string | undefined;
  /** Fake encryption for secrets: `x` becomes `<name>:x` reversed. */
  seal: SecretSeal | undefined = {
    keyId: "k1",
    encrypt: (value, name) => encodeUtf8(`${name}:${decodeUtf8(value)}`).reverse(),
  };
  uploadCheck: UploadCheck = { kind: "compared" };
  #uploadChecks: UploadChecks | undefined;
  hasContent: (() => boolean) | undefined;
  readonly logs: string[] = [];
  /** The states that a launched task goes through. By default it ends up in TASK_RUNNING. */
  outcome: (info: TaskInfo) => readonly TaskState[] = () => ["TASK_STARTING", "TASK_RUNNING"];
  /** Whether the master reports its available capacity for dry runs. */
  reportsCapacity = true;
  /** Responds to POST /prospects. If it is set, the master has preemptible roles. */
  prediction: ((query: PreemptionQuery) => PreemptionPrediction) | undefined;
  #clusterFacts: ClusterFacts = {};
  /** Whether the master responds to a request for the reservations on all agents. */
  listsReservations = true;
  /** Whether a KILL terminates the task immediately. */
  obeysKills = true;
  ignoresReconciliation = false;
  probe: (probe: ProbeEffect) => ProbeResult | undefined = () => ({ kind: "http", status: 200 });
  /** Responds to `measureUsage` for one agent. Undefined means that the agent does not respond. */
  measure: (agentId: string) => Pick<UsageMeasuredEvent, "samples" | "error"> | undefined = () => undefined;
  /** Called after every event, so that tests can check invariants continuously. */
  afterEach: () => void = () => {};
  onServices: (update: ServiceUpdate | "synced") => void = () => {};
  /** Called with each timer event that fires as time advances. */
  afterTimer: (event: MarathonEvent) => void = () => {};
  readonly #timers = new Map<string, { atMs: number; event: MarathonEvent }>();
  readonly #inbox: MarathonEvent[] = [];
  readonly #replies = new Map<string, ReplyEffect>();
  readonly #offers = new Map<string, { agent: FakeAgent; role: string; resources: readonly Resource[] }>();
  /** Decline filters by agent and role. These resources, or fewer, are not offered again before `untilMs`. */
  readonly #refused = new Map<string, { untilMs: number; resources: readonly Resource[] }>();
  #roles: readonly string[] = [];
  #suppressed = new Set<string>();
  #connected = false;
  #ids = 0;
  readonly #config: MarathonConfig;

  constructor(agents: readonly FakeAgent[], config: Partial<MarathonConfig> = {}) {
    this.agents = [...agents];
    this.#config = { ...defaultConfig, secretKeyId: "k1", ...config };
  }

  start(seed = 1): this {
    this.#inbox.push({ kind: "started", seed, recovered: new Map(this.store), config: this.#config });
    this.drain();
    return this;
  }

  /** Simulates a crash and restart. Memory, timers and the connection are lost, but the store and the tasks survive. */
  restart(seed = 2): void {
    this.#timers.clear();
    this.#offers.clear();
    this.#inbox.length = 0;
    this.#connected = false;
    this.marathon = new Marathon();
    this.start(seed);
  }

  dispatch(event: MarathonEvent): void {
    this.#inbox.push(event);
    this.drain();
  }

  drain(): void {
    for (let event = this.#inbox.shift(); event; event = this.#inbox.shift()) {
      this.#perform(this.marathon.step(event, this.nowMs));
      this.afterEach();
    }
  }

  /** Advances the clock. Timers fire in order, and the master offers free resources every second. */
  advance(ms: number): void {
    const endMs = this.nowMs + ms;
    for (;;) {
      this.offerFree();
      const next = [...this.#timers].sort(([, a], [, b]) => a.atMs - b.atMs)[0];
      const tickMs = this.nowMs + 1000;
      if (next && next[1].atMs <= Math.min(endMs, tickMs)) {
        this.#timers.delete(next[0]);
        this.nowMs = Math.max(this.nowMs, next[1].atMs);
        this.dispatch(next[1].event);
        this.afterTimer(next[1].event);
      } else if (tickMs <= endMs) this.nowMs = tickMs;
      else break;
    }
    this.nowMs = endMs;
    this.offerFree();
  }

  /** Sends a request. Every response must match the OpenAPI document. */
  http(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): HttpResponse {
    const [plain = "", queryText = ""] = path.split("?");
    const query: Record<string, string[]> = {};
    for (const pair of queryText.split("&").filter((part) => part !== "")) {
      const at = pair.indexOf("=");
      const [key, value] = at < 0 ? [pair, ""] : [pair.slice(0, at), pair.slice(at + 1)];
      query[key] = [...(query[key] ?? []), value];
    }
    const requestId = `request-${this.#ids++}`;
    const isRaw = body === undefined || typeof body === "string" || body instanceof Uint8Array;
    const raw = isRaw ? body : JSON.stringify(body);
    const request = {
      requestId,
      method,
      path: plain,
      query,
      headers,
      body: raw,
      remoteAddress: "127.0.0.1",
      principal: this.principal,
      seal: this.seal,
      hasContent: this.hasContent,
    };
    const result = handleApi(this.marathon.state, request, this.nowMs);
    const answer = this.#answer(requestId, result);
    const response = toHttp(answer);
    checkResponse({ method, target: path, status: response.status, contentType: answer.contentType, text: response.text });
    return response;
  }

  #answer(requestId: string, result: ApiResult): ApiResponse {
    if (result.kind === "response") return result.response;
    if (result.kind === "explain") return result.respond(this.#clusterFacts);
    if (result.kind === "dryRun") {
      const { roles, uploads = [], ...dryRun } = runToCompletion(result.work);
      this.#uploadChecks = Object.fromEntries(uploads.map(({ key }) => [key, this.uploadCheck]));
      const respond: typeof dryRun.respond = (capacities, preemptions) =>
        dryRun.respond(capacities, preemptions, this.#uploadChecks);
      if (!this.reportsCapacity) return runToCompletion(respond({ code: "notRegistered" }));
      const capacities = roles.map((role) => this.availableCapacity(role));
      const { lookup, ...response } = runToCompletion(respond(capacities));
      if (!lookup || !this.prediction) return response;
      return runToCompletion(respond(capacities, { ...this.prediction(lookup.query), appIds: lookup.appIds }));
    }
    const checked =
      result.check && (this.#answer(requestId, { kind: "dryRun", work: result.check }) as { rejection?: ApiResponse });
    if (checked?.rejection) return checked.rejection;
    this.dispatch(checked ? { ...result.event, uploadChecks: this.#uploadChecks } : result.event);
    while (!this.#replies.has(requestId) && this.fireDue());
    const reply = this.#replyTo(requestId);
    return { ...reply, headers: { ...result.headers, ...reply.headers } };
  }

  /** Returns the response to a request that was dispatched directly. */
  replyTo(requestId: string): HttpResponse {
    return toHttp(this.#replyTo(requestId));
  }

  #replyTo(requestId: string): ReplyEffect {
    const reply = this.#replies.get(requestId);
    if (!reply) throw new Error(`${requestId} is not answered`);
    return reply;
  }

  get answered(): readonly string[] {
    return [...this.#replies.keys()];
  }

  /**
   * Fires one timer that is already due.
   * @returns false if no timer is due
   */
  fireDue(): boolean {
    const due = [...this.#timers].find(([, { atMs }]) => atMs <= this.nowMs);
    if (!due) return false;
    this.#timers.delete(due[0]);
    this.dispatch(due[1].event);
    return true;
  }

  running(appId?: string): FakeTask[] {
    const name = appId?.split("/").filter(Boolean).reverse().join(".");
    return [...this.tasks.values()].filter(
      (task) => task.state === "TASK_RUNNING" && (name === undefined || task.info.name === name),
    );
  }

  /** Sends a status update from an agent. */
  update(taskId: string, state: TaskState, extra: Partial<TaskStatus> = {}): void {
    const task = this.tasks.get(taskId);
    if (task) {
      task.state = state;
      if (extra.healthy !== undefined) task.healthy = extra.healthy;
    }
    const agent = task?.agent ?? this.agents[0];
    const status: TaskStatus = {
      task_id: { value: taskId },
      state,
      agent_id: { value: agent?.id ?? "" },
      uuid: new Uint8Array([++this.#ids & 255]),
      timestamp: this.nowMs / 1000,
      ...extra,
    };
    this.#inbox.push({ kind: "schedulerEvent", event: { type: "UPDATE", update: { status } } });
    if (task) this.#endGroup(task);
    this.drain();
  }

  disconnect(): void {
    this.#connected = false;
    this.#offers.clear();
    this.dispatch({ kind: "schedulerDisconnected" });
  }

  types(): string[] {
    return this.published.map(({ type }) => type);
  }

  storedJson(key: string): Json {
    const value = this.store.get(key);
    return value && JSON.parse(decodeUtf8(value));
  }

  /** Offers the free resources of each agent that has no outstanding offer to a role that is not suppressed. */
  offerFree(): void {
    if (!this.#connected) return;
    const offers: Offer[] = [];
    for (const agent of this.agents) {
      for (const role of this.#roles.filter((candidate) => !this.#suppressed.has(candidate))) {
        const isOut = [...this.#offers.values()].some((out) => out.agent === agent);
        if (this.away.has(agent.id)) this.#refused.delete(`${agent.id}/${role}`); // The master drops the filters of an agent that it loses.
        if (isOut || this.away.has(agent.id)) continue;
        const resources = this.#free(agent, role);
        if (resources.length === 0 || this.#isRefused(agent, role, resources)) continue;
        const id = `offer-${this.#ids++}`;
        this.#offers.set(id, { agent, role, resources });
        offers.push({
          id: { value: id },
          framework_id: { value: "framework-1" },
          agent_id: { value: agent.id },
          hostname: agent.hostname,
          attributes: agent.attributes,
          resources,
          allocation_info: { role },
          ...agent.more,
        });
      }
    }
    if (offers.length > 0) this.dispatch({ kind: "schedulerEvent", event: { type: "OFFERS", offers: { offers } } });
  }

  #isRefused(agent: FakeAgent, role: string, resources: readonly Resource[]): boolean {
    const refused = this.#refused.get(`${agent.id}/${role}`);
    if (!refused || refused.untilMs <= this.nowMs) return false;
    const amount = (of: readonly Resource[], name: string): number =>
      of.reduce((sum, one) => (one.name === name ? sum + (one.scalar?.value ?? 0) : sum), 0);
    return ["cpus", "mem"].every((name) => amount(resources, name) <= amount(refused.resources, name));
  }

  /** Explains an app as if the master had reported this capacity. */
  explainWith(id: string, capacity: ClusterCapacity, sharing?: RoleSharing, route = "/v2/apps"): HttpResponse["json"] {
    const offers = { role: "*", text: "", share: 0, roleShare: 0, summary: [], agents: [] };
    this.#clusterFacts = { master: { offers, capacity, sharing, atMs: this.nowMs } };
    const { json } = this.http("GET", `${route}/${id}/explain`);
    this.#clusterFacts = {};
    return json;
  }

  /** Returns the capacity that the master could offer to a role. */
  availableCapacity(role: string): AvailableCapacity {
    const agents = this.agents
      .filter(({ id }) => !this.away.has(id))
      .map((agent) => ({
        offer: {
          id: { value: "" },
          framework_id: { value: "framework-1" },
          agent_id: { value: agent.id },
          hostname: agent.hostname,
          attributes: agent.attributes,
          resources: this.#free(agent, role),
          allocation_info: { role },
          ...agent.more,
        },
        total: { cpus: agent.cpus, mem: agent.mem, disk: 10_000 },
        used: this.#used(agent, role),
      }));
    return { role, agents, limitLeft: {}, headroomLeft: {}, excluded: [], canPreempt: this.prediction !== undefined };
  }

  #used(agent: FakeAgent, role: string): Record<"cpus" | "mem", number> {
    const free = this.#free(agent, role);
    const used = (name: "cpus" | "mem"): number =>
      free.reduce((left, one) => (one.name === name && !one.revocable ? left - (one.scalar?.value ?? 0) : left), agent[name]);
    return { cpus: used("cpus"), mem: used("mem") };
  }

  #free(agent: FakeAgent, role: string): Resource[] {
    const live = [...this.tasks.values()].filter((task) => task.agent === agent && !ended.has(task.state));
    const executors = new Map(live.flatMap(({ group }) => (group ? [[group.executor.executor_id.value, group.executor]] : [])));
    const held = [...live.map(({ info }) => info), ...executors.values()].flatMap(({ resources = [] }) => resources);
    const kept = this.reservations.of(agent.id);
    const taken = [...held.filter((resource) => !resource.reservations?.length), ...kept];
    const used = (name: string): number => taken.reduce((sum, r) => (r.name === name ? sum + (r.scalar?.value ?? 0) : sum), 0);
    const allocation_info = { role };
    const scalar = (name: string, total: number): Resource[] => {
      const left = Math.round((total - used(name)) * 1000) / 1000;
      if (left < 0) throw new Error(`${name} of ${agent.id} used twice: ${left}`);
      return left > 0 ? [{ name, type: "SCALAR", scalar: { value: left }, allocation_info }] : [];
    };
    const takenPorts = new Set(portsOfTask({ resources: taken }));
    const range = Array.from({ length: 200 }, (_, i) => 31_000 + i)
      .filter((port) => !takenPorts.has(port))
      .map((port) => ({ begin: port, end: port }));
    const ports: Resource = { name: "ports", type: "RANGES", ranges: { range }, allocation_info };
    const free = [
      ...scalar("cpus", agent.cpus),
      ...scalar("mem", agent.mem),
      ...scalar("disk", 10_000),
      ...scalar("gpus", agent.gpus ?? 0),
      ports,
    ];
    const reserved = held.filter((resource) => resource.reservations?.length);
    return [...(this.rolesAtQuota.has(role) ? [ports] : free), ...this.reservations.free(agent.id, role, reserved)];
  }

  #perform(effects: readonly MarathonEffect[]): void {
    const isPersist = (effect: MarathonEffect): boolean => effect.kind === "persist";
    for (const effect of [...effects.filter(isPersist), ...effects.filter((effect) => !isPersist(effect))])
      this.#performOne(effect);
  }

  #performOne(effect: MarathonEffect): void {
    switch (effect.kind) {
      case "persist":
        for (const { key, value } of effect.puts) {
          if (value) this.store.set(key, value);
          else this.store.delete(key);
        }
        return;
      case "setTimer":
        this.#timers.set(effect.id, { atMs: effect.atMs, event: effect.event });
        return;
      case "clearTimer":
        this.#timers.delete(effect.id);
        return;
      case "log":
        this.logs.push(effect.message);
        return;
      case "publish":
        this.published.push({
          type: effect.eventType,
          data: JSON.parse(eventJson(effect)),
          about: effect.about,
          requester: effect.requester,
        });
        checkEvent(this.published.at(-1)?.data);
        return;
      case "reply":
        if (this.#replies.has(effect.requestId)) throw new Error(`${effect.requestId} answered twice`);
        this.#replies.set(effect.requestId, effect);
        return;
      case "subscribe":
        return this.#subscribe(effect.frameworkInfo.roles ?? [], effect.suppressedRoles);
      case "callScheduler":
        this.calls.push(overTheWire(effect.call));
        return this.#call(overTheWire(withSecretValues(this.marathon.state, effect.call, decryptSecret)));
      case "probe": {
        const result = this.probe(effect);
        if (result) this.#inbox.push({ kind: "probeFinished", probeId: effect.probeId, result });
        return;
      }
      case "listReservations":
        this.#inbox.push({ kind: "reservationsListed", agents: this.listsReservations ? this.#listReservations() : undefined });
        return;
      case "measureUsage":
        for (const agentId of effect.agentIds) {
          const result = this.measure(agentId);
          if (result) this.#inbox.push({ kind: "usageMeasured", agentId, ...result });
        }
        return;
      case "startTransfer":
        if (this.instantTransfers.has(effect.order.transfer.kind)) {
          const ids = { operationId: effect.operationId, transferId: effect.order.id };
          return void this.#inbox.push({ kind: "transferReported", ...ids, status: { state: "done", doneBytes: 0 } });
        }
        return void this.transfers.set(effect.order.id, { ...effect.order, operationId: effect.operationId });
      case "endTransfer":
        return void this.transfers.delete(effect.id);
      case "reserveOnMaster":
        for (const { reserve_resources: reserve, unreserve_resources: unreserve, create_volumes: create } of effect.calls)
          this.reservations.apply((reserve ?? unreserve ?? create)?.agent_id?.value ?? "", { reserve, unreserve, create });
        return;
      case "updateServices":
        return this.onServices(effect.update);
      case "servicesSynced":
        return this.onServices("synced");
      case "abdicate":
      case "exit":
        this.logs.push(effect.kind === "exit" ? `exit ${effect.code}` : effect.kind);
        return;
    }
  }

  #listReservations(): AgentReservations[] {
    return this.agents
      .filter(({ id }) => !this.away.has(id))
      .map(({ id: agentId, hostname: host, attributes = [], cpus, mem, gpus = 0, more }) => ({
        ip: more?.url?.address.ip,
        agent: { agentId, host, attributes },
        isActive: !this.inactive.has(agentId),
        resources: this.reservations.of(agentId),
        total: { cpus, mem, disk: 10_000, gpus },
      }));
  }

  /** The roles that the master makes offers to. */
  get unsuppressedRoles(): readonly string[] {
    return this.#roles.filter((role) => !this.#suppressed.has(role));
  }

  #subscribe(roles: readonly string[], suppressed: readonly string[]): void {
    if (!this.hasMaster) return;
    this.#roles = roles;
    this.#suppressed = new Set(suppressed);
    this.#refused.clear();
    this.#connected = true;
    const master_info = { id: "m", ip: 0, port: 5050, address: { hostname: "master", port: 5050 } };
    this.#inbox.push({
      kind: "schedulerEvent",
      event: { type: "SUBSCRIBED", subscribed: { framework_id: { value: "framework-1" }, master_info } },
    });
  }

  #call(call: scheduler.Call): void {
    switch (call.type) {
      case "ACCEPT":
        return this.#accept(call);
      case "DECLINE":
        for (const { value } of call.decline?.offer_ids ?? []) {
          const offer = this.#offers.get(value);
          const seconds = call.decline?.filters?.refuse_seconds ?? 5;
          if (offer) this.#refuse(offer, seconds);
          this.#offers.delete(value);
        }
        return;
      case "REVIVE":
        this.#refused.clear();
        for (const role of call.revive?.roles ?? []) this.#suppressed.delete(role);
        return;
      case "SUPPRESS":
        for (const role of call.suppress?.roles ?? []) this.#suppressed.add(role);
        return;
      case "UPDATE_FRAMEWORK":
        this.#roles = call.update_framework?.framework_info.roles ?? [];
        return;
      case "KILL":
        return this.#kill(call.kill?.task_id.value ?? "");
      case "RECONCILE":
        if (this.ignoresReconciliation) return;
        return this.#reconcile((call.reconcile?.tasks ?? []).map((task) => task.task_id.value));
      default:
        return;
    }
  }

  #refuse({ agent, role, resources }: { agent: FakeAgent; role: string; resources: readonly Resource[] }, seconds: number): void {
    this.#refused.set(`${agent.id}/${role}`, { untilMs: this.nowMs + seconds * 1000, resources });
  }

  #accept(call: scheduler.Call): void {
    const offer = this.#offers.get(call.accept?.offer_ids?.[0]?.value ?? "");
    this.#offers.delete(call.accept?.offer_ids?.[0]?.value ?? "");
    const refuseSeconds = call.accept?.filters?.refuse_seconds ?? 5;
    if (offer) this.#refuse(offer, refuseSeconds);
    if (offer) for (const operation of call.accept?.operations ?? []) this.reservations.apply(offer.agent.id, operation);
    const agent = offer?.agent ?? this.agents[0];
    for (const { launch, launch_group } of (agent && call.accept?.operations) ?? []) {
      for (const info of launch?.task_infos ?? []) this.#launch({ info, agent: agent as FakeAgent, state: "TASK_STAGING" });
      const tasks = launch_group?.task_group.tasks ?? [];
      const group = launch_group && { executor: launch_group.executor, taskIds: tasks.map(({ task_id }) => task_id.value) };
      for (const info of tasks) this.#launch({ info, agent: agent as FakeAgent, state: "TASK_STAGING", group });
    }
  }

  #launch(task: FakeTask): void {
    const taskId = task.info.task_id.value;
    const instanceId = /^.+\.(?:instance-|marathon-)[^.]+/.exec(taskId)?.[0] ?? "";
    if (!this.store.has(`instances/${instanceId}`)) throw new Error(`${instanceId} was launched before it was stored`);
    this.tasks.set(taskId, task);
    for (const state of this.outcome(task.info)) this.#later(taskId, state);
  }

  /** The executor of a task group kills the other tasks when one fails or is killed. */
  #endGroup({ group, state }: FakeTask): void {
    if (!ended.has(state) || state === "TASK_FINISHED") return;
    for (const id of group?.taskIds ?? []) if (!ended.has(this.tasks.get(id)?.state ?? state)) this.#later(id, "TASK_KILLED");
  }

  #later(taskId: string, state: TaskState): void {
    const task = this.tasks.get(taskId);
    if (task) task.state = state;
    if (task) this.#endGroup(task);
    const status: TaskStatus = {
      task_id: { value: taskId },
      state,
      agent_id: { value: task?.agent.id ?? "" },
      uuid: new Uint8Array([1]),
    };
    this.#inbox.push({ kind: "schedulerEvent", event: { type: "UPDATE", update: { status } } });
  }

  #kill(taskId: string): void {
    const task = this.tasks.get(taskId);
    if (task && ended.has(task.state)) return this.#later(taskId, task.state);
    if (task && this.obeysKills) this.#later(taskId, "TASK_KILLED");
  }

  #reconcile(ids: readonly string[]): void {
    const wanted = ids.length > 0 ? ids : [...this.tasks].filter(([, task]) => !ended.has(task.state)).map(([id]) => id);
    for (const id of wanted) {
      const state = this.tasks.get(id)?.state ?? "TASK_UNKNOWN";
      const status: TaskStatus = { task_id: { value: id }, state, reason: "REASON_RECONCILIATION" };
      this.#inbox.push({ kind: "schedulerEvent", event: { type: "UPDATE", update: { status } } });
    }
  }
}

const ended = new Set<TaskState>([
  "TASK_FINISHED",
  "TASK_FAILED",
  "TASK_KILLED",
  "TASK_ERROR",
  "TASK_DROPPED",
  "TASK_GONE",
  "TASK_LOST",
]);

export function portsOfTask(info: Pick<TaskInfo, "resources">): number[] {
  const ranges = (info.resources ?? []).filter((r) => r.name === "ports").flatMap((r) => r.ranges?.range ?? []);
  return ranges.flatMap(({ begin, end }) => Array.from({ length: end - begin + 1 }, (_, i) => begin + i));
}

/** Encodes and decodes a call as the master would receive it, so that a missing required field fails the test. */
function overTheWire(call: scheduler.Call): scheduler.Call {
  return scheduler.Call.decode(scheduler.Call.encode(call));
}

export function agents(count: number, cpus = 4, mem = 4096): FakeAgent[] {
  return Array.from({ length: count }, (_, i) => ({ id: `agent-${i}`, hostname: `host-${i}`, cpus, mem }));
}

export function sleepApp(id: string, instances = 1, more: Record<string, unknown> = {}): Record<string, unknown> {
  return { id, cmd: "sleep 1000", cpus: 0.1, mem: 32, instances, ...more };
}
