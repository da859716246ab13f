import type { CallOutcome } from "@mesolite/net";
import type { Offer, scheduler, TaskInfo, TaskState, TaskStatus } from "@mesolite/wire";
import type { RequestOptions } from "./task-request.ts";
import type { UnplacedTask } from "./task.ts";
import { type Launch, WaitingTasks } from "./waiting-tasks.ts";

export interface SubmitOptions extends RequestOptions {
  /** The role whose offers the tasks use. Default: the framework's first role. */
  readonly role?: string | undefined;
}

/** The part of the scheduler that the queue uses. */
export interface QueueConnection {
  readonly roles: readonly string[];
  isSubscribed(): boolean;
  call(call: scheduler.Call): Promise<CallOutcome>;
  onLaunch(tasks: readonly TaskInfo[]): void;
}

/** If a task's first status has one of these states, the task never started. */
const notStarted: ReadonlySet<TaskState> = new Set(["TASK_DROPPED", "TASK_ERROR", "TASK_GONE", "TASK_LOST", "TASK_UNKNOWN"]);

/** Handles offers for a scheduler with `queue: true`, and keeps the master informed about the waiting tasks. */
export class TaskQueue {
  readonly #connection: QueueConnection;
  readonly #waiting = new WaitingTasks();
  /** Launched tasks that have no status yet, by ID. Their launch may have been lost. */
  readonly #unconfirmed = new Map<string, TaskInfo>();
  /** The gang of each unconfirmed task that has one. */
  readonly #gangs = new Map<string, readonly TaskInfo[]>();
  /** The suppressed roles and the requests that were sent to the master in this subscription. */
  readonly #suppressed = new Set<string>();
  #sentRequests: string | undefined;
  /** Roles with new tasks, which may fit offers that were declined earlier. */
  readonly #toRevive = new Set<string>();
  #isSyncScheduled = false;

  constructor(connection: QueueConnection) {
    this.#connection = connection;
  }

  get waiting(): readonly UnplacedTask[] {
    return this.#waiting.tasks;
  }

  submit(tasks: readonly UnplacedTask[], options: SubmitOptions): void {
    const { roles } = this.#connection;
    const { role = roles[0], gang, maxPerAgent, agentIds } = options;
    if (role === undefined || !roles.includes(role))
      throw new TypeError(`submit: role: ${role}: expected one of the framework's roles (${roles.join(", ")})`);
    if (maxPerAgent !== undefined && !(gang && Number.isInteger(maxPerAgent) && maxPerAgent >= 1))
      throw new TypeError(`submit: maxPerAgent: ${maxPerAgent}: expected a whole number of at least 1, and gang: true`);
    if (agentIds?.length === 0) throw new TypeError("submit: agentIds is empty; omit it to allow all agents");
    this.#waiting.add(tasks, { ...options, role });
    this.#toRevive.add(role);
    this.#scheduleSync();
  }

  cancel(taskId: string): readonly UnplacedTask[] {
    this.#scheduleSync();
    return this.#waiting.remove(taskId);
  }

  /** The master forgets requests and suppressed roles when a framework subscribes. */
  subscribed(): void {
    this.#suppressed.clear();
    this.#sentRequests = undefined;
    for (const role of this.#waiting.roles) this.#toRevive.add(role);
    this.#reconcile([...this.#unconfirmed.values()]);
    this.#scheduleSync();
  }

  offered(offers: readonly Offer[]): void {
    const { launches, gangs } = this.#waiting.place(offers, this.#connection.roles);
    for (const gang of gangs) for (const { task_id } of gang) this.#gangs.set(task_id.value, gang);
    const placed = launches.flatMap(({ tasks }) => tasks);
    if (placed.length > 0) this.#connection.onLaunch(placed);
    for (const launch of launches) if (launch.tasks.length > 0) void this.#launch(launch);
    const offer_ids = launches.flatMap((launch) => (launch.tasks.length > 0 ? [] : launch.offers.map(({ id }) => id)));
    if (offer_ids.length > 0) void this.#connection.call({ type: "DECLINE", decline: { offer_ids } });
    this.#scheduleSync();
  }

  updated({ task_id, state }: TaskStatus): void {
    this.#confirm(task_id.value, !notStarted.has(state));
  }

  /** Records whether a launch succeeded. If not, kills the other tasks of its gang. */
  #confirm(taskId: string, hasStarted: boolean): void {
    const gang = this.#gangs.get(taskId) ?? [];
    this.#unconfirmed.delete(taskId);
    this.#gangs.delete(taskId);
    if (hasStarted) return;
    for (const { task_id, agent_id } of gang) {
      this.#gangs.delete(task_id.value);
      if (task_id.value !== taskId) void this.#connection.call({ type: "KILL", kill: { task_id, agent_id } });
    }
  }

  async #launch({ offers, tasks }: Launch): Promise<void> {
    for (const task of tasks) this.#unconfirmed.set(task.task_id.value, task);
    // The master lowers the count of a request when a task launches, so its copy no longer equals the one that was sent.
    this.#sentRequests = undefined;
    const { kind } = await this.#connection.call({
      type: "ACCEPT",
      accept: { offer_ids: offers.map(({ id }) => id), operations: [{ type: "LAUNCH", launch: { task_infos: tasks } }] },
    });
    if (kind === "refused") for (const { task_id } of tasks) this.#confirm(task_id.value, false);
    if (kind === "failed" && this.#connection.isSubscribed()) this.#reconcile(tasks);
  }

  #reconcile(launched: readonly TaskInfo[]): void {
    const tasks = launched.map(({ task_id, agent_id }) => ({ task_id, agent_id }));
    if (tasks.length > 0) void this.#connection.call({ type: "RECONCILE", reconcile: { tasks } });
  }

  /** Combines all changes of the current tick into one REQUEST. */
  #scheduleSync(): void {
    if (this.#isSyncScheduled) return;
    this.#isSyncScheduled = true;
    queueMicrotask(() => {
      this.#isSyncScheduled = false;
      if (this.#connection.isSubscribed()) this.#sync();
    });
  }

  #sync(): void {
    const { requests, roles: waitingRoles } = this.#waiting;
    const text = JSON.stringify(requests);
    if (text !== this.#sentRequests) void this.#connection.call({ type: "REQUEST", request: { requests } });
    this.#sentRequests = text;

    const revived = [...this.#toRevive].filter((role) => waitingRoles.has(role));
    this.#toRevive.clear();
    for (const role of revived) this.#suppressed.delete(role);
    if (revived.length > 0) void this.#connection.call({ type: "REVIVE", revive: { roles: revived } });

    const idle = this.#connection.roles.filter((role) => !waitingRoles.has(role) && !this.#suppressed.has(role));
    for (const role of idle) this.#suppressed.add(role);
    if (idle.length > 0) void this.#connection.call({ type: "SUPPRESS", suppress: { roles: idle } });
  }
}
