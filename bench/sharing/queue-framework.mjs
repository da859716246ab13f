// A framework that launches the oldest waiting tasks that fit an offer. It suppresses offers while no task waits, and launches a
// preempted task again from the beginning.
import { acknowledgement, frameworkInfo } from "../pipeline-messages.mjs";
import { graceMs } from "./virtual-cluster.mjs";

/** The time that the framework takes to respond to offers and to report a change of its demand. */
const responseMs = 50;

/** Like Marathon, the framework declines offers for two minutes, and revives them when it has a new kind of task. */
const filters = { refuse_seconds: 120 };
const kill_policy = { grace_period: { nanoseconds: BigInt(graceMs) * 1_000_000n } };

export class QueueFramework {
  #cluster;
  #role;
  #statistics;
  #sendsRequests;
  #call;
  /** The waiting tasks by name, oldest first. A queue is never empty. */
  #queues = new Map();
  #launched = new Map();
  /** The instances of each service that wait or run, oldest first. */
  #instances = new Map();
  /** Without REQUEST, the only way to start a gang is to keep offers until they suffice. */
  #keptOffers = [];
  #isSuppressed = false;
  #needsRevive = false;
  #isReportDue = false;
  #ids = 0;

  constructor({ cluster, role, statistics, sendsRequests }) {
    this.#cluster = cluster;
    this.#role = role;
    this.#statistics = statistics;
    this.#sendsRequests = sendsRequests;
    this.#call = cluster.subscribe({ ...frameworkInfo, name: role.name, roles: [role.name] }, (event) => this.#receive(event));
  }

  submit({ name, size, runMs, instances }) {
    const newTask = (ms) => ({ role: this.#role.name, name, size, runMs: ms, submittedAtMs: this.#cluster.nowMs });
    if (runMs) return this.#enqueue(runMs.map(newTask));
    const current = this.#instances.get(name) ?? [];
    const added = Array.from({ length: Math.max(0, instances - current.length) }, () => newTask(Infinity));
    for (const task of current.splice(instances)) this.#cancel(task);
    this.#instances.set(name, [...current, ...added]);
    if (added.length > 0) this.#enqueue(added);
  }

  #enqueue(tasks) {
    const [{ name }] = tasks;
    this.#needsRevive ||= !this.#queues.has(name);
    const queue = [...(this.#queues.get(name) ?? []), ...tasks].sort((a, b) => a.submittedAtMs - b.submittedAtMs);
    this.#queues.set(name, queue);
    this.#statistics.queued(tasks);
    this.#reportSoon();
  }

  #dequeue(task) {
    const queue = this.#queues.get(task.name);
    queue.splice(queue.indexOf(task), 1);
    if (queue.length > 0) return;
    this.#queues.delete(task.name);
    this.#reportSoon();
  }

  #cancel(task) {
    if (this.#launched.has(task.id)) return this.#call({ type: "KILL", kill: { task_id: { value: task.id } } });
    this.#dequeue(task);
    this.#statistics.canceled(task);
    this.#reportSoon();
  }

  #reportSoon() {
    if (!this.#isReportDue) this.#cluster.after(responseMs, () => this.#report());
    this.#isReportDue = true;
  }

  #report() {
    const isIdle = this.#queues.size === 0;
    if (isIdle ? !this.#isSuppressed : this.#needsRevive) this.#call({ type: isIdle ? "SUPPRESS" : "REVIVE" });
    [this.#isSuppressed, this.#needsRevive, this.#isReportDue] = [isIdle, false, false];
    if (!this.#sendsRequests) return;
    const requests = this.#oldestFirst().map(({ 0: { name, size }, length }) => ({
      name,
      count: length,
      gang: this.#role.isGang === true,
      resources: Object.entries(size).map(([resource, value]) => ({ name: resource, type: "SCALAR", scalar: { value } })),
    }));
    this.#call({ type: "REQUEST", request: { requests } });
  }

  #oldestFirst() {
    return [...this.#queues.values()].sort((a, b) => a[0].submittedAtMs - b[0].submittedAtMs);
  }

  #receive({ type, offers, update }) {
    if (type === "SUBSCRIBED") this.#reportSoon();
    else if (type === "UPDATE") this.#updated(update.status);
    else if (type === "OFFERS") this.#cluster.after(responseMs, () => this.#use(offers.offers));
  }

  #updated(status) {
    if (status.uuid) this.#call(acknowledgement(status));
    const task = this.#launched.get(status.task_id.value);
    if (status.state === "TASK_RUNNING") return this.#statistics.started(task);
    if (status.state !== "TASK_FINISHED" && status.state !== "TASK_KILLED")
      throw new Error(`Task ${task.id} is ${status.state}: ${status.message}`);
    const isPreempted = status.reason === "REASON_CONTAINER_PREEMPTED";
    this.#launched.delete(task.id);
    this.#statistics.exited(task, isPreempted);
    if (isPreempted) this.#enqueue([task]);
  }

  #use(offers) {
    const slots = [...this.#keptOffers, ...offers].map((offer) => ({
      offer,
      cpus: resourceOf(offer, "cpus")?.scalar.value ?? 0,
      mem: resourceOf(offer, "mem")?.scalar.value ?? 0,
      task_infos: [],
    }));
    if (this.#role.isGang) this.#placeGangs(slots);
    else for (const slot of slots) this.#fill(slot);
    const nextGang = this.#role.isGang && !this.#sendsRequests ? this.#oldestFirst()[0] : undefined;
    this.#keptOffers = [];
    for (const slot of slots) {
      const { offer, task_infos } = slot;
      // The rest of a used offer is not filtered, because the next gang may need it.
      const accept = { offer_ids: [offer.id], operations: [{ type: "LAUNCH", launch: { task_infos } }] };
      if (task_infos.length > 0) this.#call({ type: "ACCEPT", accept: { ...accept, filters: { refuse_seconds: 0 } } });
      else if (nextGang && capacity(slot, nextGang[0]) > 0) this.#keptOffers.push(offer);
      else this.#call({ type: "DECLINE", decline: { offer_ids: [offer.id], filters } });
    }
  }

  #fill(slot) {
    while (slot.cpus > 0) {
      const queue = this.#oldestFirst().find(([task]) => capacity(slot, task) > 0);
      if (!queue) return;
      this.#launch(slot, queue[0]);
    }
  }

  /** While the framework collects offers for the oldest gang, younger gangs do not take them. */
  #placeGangs(slots) {
    for (const gang of this.#oldestFirst()) {
      if (slots.reduce((sum, slot) => sum + capacity(slot, gang[0]), 0) >= gang.length)
        for (const slot of slots) while (gang.length > 0 && capacity(slot, gang[0]) > 0) this.#launch(slot, gang[0]);
      else if (!this.#sendsRequests) return;
    }
  }

  #launch(slot, task) {
    this.#dequeue(task);
    task.id = `${this.#role.name}-${this.#ids++}`;
    this.#launched.set(task.id, task);
    slot.cpus -= task.size.cpus;
    slot.mem -= task.size.mem;
    slot.task_infos.push({
      name: task.name,
      task_id: { value: task.id },
      agent_id: slot.offer.agent_id,
      resources: Object.entries(task.size).map(([name, value]) => ({ ...resourceOf(slot.offer, name), scalar: { value } })),
      command: { value: `${task.runMs}` },
      kill_policy,
    });
  }
}

function resourceOf(offer, name) {
  return offer.resources.find((resource) => resource.name === name);
}

function capacity({ cpus, mem }, { size }) {
  return Math.floor(Math.min(cpus / size.cpus, mem / size.mem));
}
