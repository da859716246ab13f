// The real Marathon core in virtual time. Services are apps, all other work is jobs, and each role is a top-level group.
import { defaultConfig, handleApi, Marathon } from "../../packages/marathon/dist/index.js";
import { epochMs, graceMs } from "./virtual-cluster.mjs";

/** The time that an event of the master takes to reach Marathon. */
const latencyMs = 20;

export class VirtualMarathon {
  #core = new Marathon();
  #cluster;
  #statistics;
  #sendsRequests;
  #call;
  /** By name, the tasks of a job in the order of their ranks. */
  #jobs = new Map();
  /** By name, the scale of a service and its waiting instances, oldest first. */
  #services = new Map();
  /** By task ID. */
  #launched = new Map();

  /** @param sendsRequests if false, REQUEST calls are dropped, as Apache Mesos does */
  constructor({ cluster, statistics, sendsRequests, agents }) {
    this.#cluster = cluster;
    this.#statistics = statistics;
    this.#sendsRequests = sendsRequests;
    // The default of 100 concurrent launches is meant for a small cluster.
    const config = { ...defaultConfig, newGroupEnforceRole: "top", launchTokens: Math.max(100, agents) };
    cluster.runMsOf = (taskId) => this.#launched.get(taskId).runMs;
    cluster.after(0, () => this.#step({ kind: "started", seed: 1, recovered: new Map(), config }));
  }

  submit({ role, name, size, runMs, instances, isGang, isInitial }) {
    const run = { cmd: name, ...size, taskKillGracePeriodSeconds: graceMs / 1000 };
    if (!runMs) return this.#scale({ role, name, size, instances }, run);
    const tasks = runMs.map((ms) => ({ role, size, runMs: ms }));
    this.#jobs.set(name, tasks);
    this.#statistics.queued(tasks, isInitial);
    this.#request("POST", "/v1/jobs", { id: `${role}.${name}`, parallelism: tasks.length, gang: isGang, run });
    this.#request("POST", `/v1/jobs/${role}.${name}/runs`, {});
  }

  #scale({ role, name, size, instances }, run) {
    const { scale, waiting } = this.#services.get(name) ?? { scale: 0, waiting: [] };
    const added = Array.from({ length: Math.max(0, instances - scale) }, () => ({ role, size, runMs: Infinity }));
    if (added.length > 0) this.#statistics.queued(added);
    // Marathon removes waiting instances before it kills running ones.
    if (instances < scale) for (const task of waiting.splice(instances - scale)) this.#statistics.canceled(task);
    this.#services.set(name, { scale: instances, waiting: [...waiting, ...added] });
    this.#request("PUT", `/v2/apps/${role}/${name}`, { ...run, instances, portDefinitions: [] });
  }

  #request(method, path, body) {
    const request = { requestId: path, method, path, query: { force: ["true"] }, headers: {}, body: JSON.stringify(body) };
    const { event, response } = handleApi(this.#core.state, request, epochMs + this.#cluster.nowMs);
    if (!event) throw new Error(`Marathon rejected ${method} ${path}: ${JSON.stringify(response)}`);
    this.#step(event);
  }

  #step(event) {
    for (const effect of this.#core.step(event, epochMs + this.#cluster.nowMs)) this.#perform(effect);
  }

  #perform(effect) {
    const cluster = this.#cluster;
    const { kind } = effect;
    if (kind === "callScheduler") this.#send(effect.call);
    else if (kind === "setTimer")
      cluster.after(effect.atMs - epochMs - cluster.nowMs, () => this.#step(effect.event), `marathon/${effect.id}`);
    else if (kind === "clearTimer") cluster.cancel(`marathon/${effect.id}`);
    else if (kind === "subscribe")
      this.#call ??= cluster.subscribe(effect.frameworkInfo, effect.suppressedRoles, (event) =>
        cluster.after(latencyMs, () => this.#receive(event)),
      );
    else if (kind === "listReservations")
      cluster.after(latencyMs, () => this.#step({ kind: "reservationsListed", agents: cluster.listAgents() }));
    else if (kind === "exit" || (kind === "reply" && effect.status >= 400))
      throw new Error(`Marathon rejected the benchmark's input: ${JSON.stringify(effect)}`);
  }

  #send(call) {
    for (const { task_id, command, labels } of call.accept?.operations.flatMap(({ launch }) => launch.task_infos) ?? []) {
      const rank = labels?.labels.find(({ key }) => key === "MARATHON_JOB_RANK")?.value ?? 0;
      this.#launched.set(
        task_id.value,
        this.#jobs.get(command.value)?.[rank] ?? this.#services.get(command.value).waiting.shift(),
      );
    }
    if (call.type !== "REQUEST" || this.#sendsRequests) this.#call(call);
  }

  #receive(event) {
    if (event.update && event.update.status.reason !== "REASON_RECONCILIATION") this.#updated(event.update.status);
    this.#step({ kind: "schedulerEvent", event });
  }

  #updated({ task_id: { value: id }, state, reason, message }) {
    const task = this.#launched.get(id);
    if (state === "TASK_RUNNING") return this.#statistics.started(task);
    if (state !== "TASK_FINISHED" && state !== "TASK_KILLED") throw new Error(`Task ${id} is ${state}: ${message}`);
    const isPreempted = reason === "REASON_CONTAINER_PREEMPTED";
    this.#launched.delete(id);
    this.#statistics.exited(task, isPreempted);
    if (isPreempted) this.#statistics.queued([task]);
  }
}
