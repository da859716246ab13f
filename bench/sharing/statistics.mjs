// Measures utilisation, waits and lost work from what the framework observes. It reads nothing from the master.
import { agentSize, guarantee, roles } from "./workload.mjs";

/** The share that each role without a guarantee can claim even when all other roles want as much as they can get. */
const fairShare = (1 - guarantee) / (roles.length - 1);

/** A task within its role's fair share starves if it waits longer than this. */
const starvationMs = 300_000;

export class Statistics {
  #clock;
  #cpus;
  #waiting = new Set();
  /** By role, the CPUs of the tasks that wait or run. CPUs are the dominant resource of every task. */
  #demand = new Map(roles.map(({ name }) => [name, 0]));
  #runningCpus = 0;
  #totals;

  constructor(clock, agents) {
    this.#clock = clock;
    this.#cpus = agents * agentSize.cpus;
    this.reset();
  }

  /** Discards the measurements so far. */
  reset() {
    this.#totals = {
      untilMs: this.#clock.nowMs,
      workCpuMs: 0,
      lostCpuMs: 0,
      backlogMs: 0,
      backlogCpuMs: 0,
      preempted: 0,
      starved: 0,
      longestFairWaitMs: 0,
      longestWaitMs: new Map(roles.map(({ name }) => [name, 0])),
    };
  }

  /** @param tasks the tasks of one job. They are within the fair share if all of them are. */
  queued(tasks, isInitial = false) {
    this.#advance();
    for (const task of tasks) this.#addDemand(task, 1);
    // The initial backlog is submitted in one instant, so its first jobs only appear to be within the fair share.
    const isFair = !isInitial && this.#demand.get(tasks[0].role) <= fairShare * this.#cpus;
    for (const task of tasks) this.#waiting.add(Object.assign(task, { queuedAtMs: this.#clock.nowMs, isFair }));
  }

  started(task) {
    this.#endWait(task);
    task.startedAtMs = this.#clock.nowMs;
    this.#runningCpus += task.size.cpus;
  }

  canceled(task) {
    this.#endWait(task);
    this.#addDemand(task, -1);
  }

  exited(task, isPreempted) {
    this.#advance();
    this.#addDemand(task, -1);
    this.#runningCpus -= task.size.cpus;
    if (!isPreempted) return;
    this.#totals.preempted++;
    this.#totals.lostCpuMs += task.size.cpus * (this.#clock.nowMs - task.startedAtMs);
  }

  /** Ends the measurement. Tasks that are still waiting count with their wait so far. */
  finish() {
    this.#advance();
    for (const task of this.#waiting) this.#endWait(task);
    const totals = this.#totals;
    return {
      ...totals,
      utilisation: totals.backlogCpuMs / totals.backlogMs / this.#cpus,
      lost: totals.lostCpuMs / totals.workCpuMs,
    };
  }

  #addDemand({ role, size }, factor) {
    this.#demand.set(role, this.#demand.get(role) + factor * size.cpus);
  }

  #endWait(task) {
    this.#advance();
    this.#waiting.delete(task);
    const totals = this.#totals;
    const waitMs = this.#clock.nowMs - task.queuedAtMs;
    totals.longestWaitMs.set(task.role, Math.max(totals.longestWaitMs.get(task.role), waitMs));
    if (!task.isFair) return;
    totals.longestFairWaitMs = Math.max(totals.longestFairWaitMs, waitMs);
    if (waitMs > starvationMs) totals.starved++;
  }

  #advance() {
    const totals = this.#totals;
    const elapsedMs = this.#clock.nowMs - totals.untilMs;
    totals.untilMs = this.#clock.nowMs;
    totals.workCpuMs += this.#runningCpus * elapsedMs;
    if (this.#waiting.size === 0) return;
    totals.backlogMs += elapsedMs;
    totals.backlogCpuMs += this.#runningCpus * elapsedMs;
  }
}
