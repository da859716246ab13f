// The real master core and simulated agents, in virtual time.
import { readFileSync } from "node:fs";
import { Master, defaultMasterFlags } from "../../packages/master/dist/index.js";
import { parseResources } from "../../packages/resources/dist/index.js";
import { TimerHeap } from "../../packages/runtime/dist/index.js";
import { agentInfo } from "../pipeline-messages.mjs";
import { agentSize } from "./workload.mjs";

/** A killed task always uses its whole grace period. */
export const graceMs = 10_000;
const taskStartMs = 500;

/** The master's clock does not start at 0, because status updates carry timestamps. */
export const epochMs = 1_000_000_000_000;

export class VirtualCluster {
  nowMs = 0;
  /** The most CPU time that one step of the master has spent on reviewing requests and holds. */
  longestReviewMs = 0;
  /** Returns the run time of the task with the given ID. The framework sets this function. */
  runMsOf;
  #master = new Master();
  #timers = new TimerHeap();
  /** The events that the master receives before the clock advances. */
  #inbox = [];
  #streams = new Map();
  #agentIds = new Map();
  /** The IDs of the tasks that have neither exited nor been killed. */
  #killable = new Set();
  #ids = 0;

  constructor(flags) {
    const masterInfo = { id: "m", ip: 16777343, port: 5050, pid: "master@127.0.0.1:5050", hostname: "localhost" };
    this.#inbox.push({ kind: "started", seed: 1, recovered: new Map(), masterInfo, flags: { ...defaultMasterFlags, ...flags } });
  }

  /** @param role the role for which the whole agent is reserved, or "*" */
  addAgent(index, role) {
    const body = agentInfo(index);
    const { value } = parseResources(
      `cpus(${role}):${agentSize.cpus};mem(${role}):${agentSize.mem};ports(${role}):[31000-32000]`,
    );
    const pid = `slave(1)@10.0.${index >> 8}.${index & 255}:5051`;
    this.#send(pid, "RegisterSlaveMessage", { ...body, agent: { ...body.agent, resources: value } });
  }

  operate(call) {
    this.#inbox.push({ kind: "operatorCall", requestId: `r${this.#ids++}`, call });
  }

  /** @returns a function that sends a call of the framework */
  subscribe(framework_info, suppressed_roles, onEvent) {
    const streamId = framework_info.name;
    let framework_id;
    this.#streams.set(streamId, (event) => {
      framework_id ??= event.subscribed.framework_id;
      onEvent(event);
    });
    this.#inbox.push({ kind: "schedulerSubscribed", streamId, subscribe: { framework_info, suppressed_roles } });
    return (call) =>
      this.#inbox.push({ kind: "schedulerCall", requestId: `r${this.#ids++}`, streamId, call: { framework_id, ...call } });
  }

  /** Replaces the earlier action with the same `id`. */
  after(delayMs, action, id = `action-${this.#ids++}`) {
    this.#timers.set(id, this.nowMs + delayMs, action);
  }

  cancel(id) {
    this.#timers.clear(id);
  }

  /** Returns the agents as Marathon polls them. */
  listAgents() {
    return [...this.#master.state.agents.values()].map(({ id, info }) => ({
      agent: { agentId: id, host: info.hostname, attributes: [] },
      isActive: true,
      resources: [],
      total: agentSize,
    }));
  }

  runUntil(untilMs) {
    for (;;) {
      for (const event of this.#inbox) this.#step(event);
      this.#inbox = [];
      const atMs = this.#timers.nextAtMs();
      if (atMs === undefined || atMs > untilMs) break;
      this.nowMs = Math.max(this.nowMs, atMs);
      this.#timers.popDue(atMs)();
    }
    this.nowMs = untilMs;
  }

  #step(event) {
    const step = () => this.#master.step(event, epochMs + this.nowMs);
    for (const effect of event.kind === "sharingDue" ? this.#timed(step) : step()) this.#perform(effect);
  }

  #timed(step) {
    const startMs = threadCpuMs();
    const effects = step();
    this.longestReviewMs = Math.max(this.longestReviewMs, threadCpuMs() - startMs);
    return effects;
  }

  #perform(effect) {
    if (effect.kind === "send") this.#receiveOnAgent(effect.to, effect.message);
    else if (effect.kind === "sendEvent") this.#streams.get(effect.streamId)(effect.event);
    else if (effect.kind === "setTimer") this.#timers.set(effect.id, effect.atMs - epochMs, () => this.#inbox.push(effect.event));
    else if (effect.kind === "clearTimer") this.#timers.clear(effect.id);
    else if (effect.kind === "exit" || (effect.kind === "reply" && effect.status >= 400))
      throw new Error(`The master rejected the benchmark's input: ${effect.message}`);
  }

  #receiveOnAgent(pid, { name, body }) {
    if (name === "mesos.internal.PingSlaveMessage") this.#send(pid, "PongSlaveMessage", {});
    else if (name === "mesos.internal.SlaveRegisteredMessage") this.#agentIds.set(pid, body.agent_id);
    else if (name === "mesos.internal.KillTaskMessage") this.#kill(pid, body.framework_id, body.task_id);
    else if (name === "mesos.internal.RunTaskMessage") {
      const { task_id } = body.task;
      const runMs = this.runMsOf(task_id.value);
      this.#killable.add(task_id.value);
      this.after(taskStartMs, () => this.#update(pid, body.framework_id, task_id, "TASK_RUNNING"));
      if (runMs === Infinity) return;
      const finish = () => {
        this.#killable.delete(task_id.value);
        this.#update(pid, body.framework_id, task_id, "TASK_FINISHED");
      };
      this.after(taskStartMs + runMs, finish, `exit-${task_id.value}`);
    }
  }

  #kill(pid, framework_id, task_id) {
    if (!this.#killable.delete(task_id.value)) return;
    this.after(graceMs, () => this.#update(pid, framework_id, task_id, "TASK_KILLED"), `exit-${task_id.value}`);
  }

  #update(pid, framework_id, task_id, state) {
    const uuid = new Uint8Array(16);
    new DataView(uuid.buffer).setUint32(0, this.#ids++);
    const [agent_id, timestamp] = [this.#agentIds.get(pid), (epochMs + this.nowMs) / 1000];
    const status = { task_id, state, source: "SOURCE_EXECUTOR", agent_id, timestamp, uuid };
    this.#send(pid, "StatusUpdateMessage", { update: { framework_id, agent_id, status, timestamp, uuid }, pid });
  }

  #send(from, name, body) {
    this.#inbox.push({ kind: "messageReceived", from, message: { name: `mesos.internal.${name}`, body } });
  }
}

/** Returns the CPU time of the main thread, which includes neither other processes nor V8's background threads. */
function threadCpuMs() {
  process.cpuUsage(); // Makes the kernel update the counter, which otherwise advances once per tick.
  return Number.parseInt(readFileSync("/proc/thread-self/schedstat", "utf8"), 10) / 1e6;
}
