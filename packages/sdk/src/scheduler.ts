import { principalOfToken } from "@mesolite/http-api";
import {
  type CallOutcome,
  type ContentKind,
  createSchedulerClient,
  listLocator,
  type MasterLocator,
  masterLocator,
  type SchedulerClient,
  type SchedulerClientOptions,
} from "@mesolite/net";
import type {
  AgentID,
  ExecutorID,
  Filters,
  FrameworkInfo,
  Offer,
  Offer_Operation,
  OperationStatus,
  Request,
  scheduler,
  TaskID,
  TaskStatus,
} from "@mesolite/wire";
import { readTextFile } from "@mesolite/runtime";
import { type ClusterAccess, clusterAccess } from "./cluster-access.ts";
import { electedMaster } from "./elected-master.ts";
import { type FrameworkOptions, frameworkInfo } from "./framework-info.ts";
import type { SchedulerHandlers } from "./handlers.ts";
import { describeShortfalls, placeTasks } from "./place-tasks.ts";
import { type SubmitOptions, TaskQueue } from "./task-queue.ts";
import type { UnplacedTask } from "./task.ts";

/** Capture the real `setImmediate` at load time, because a test runner may replace it with a fake that never fires. */
const nextTurn = globalThis.setImmediate;

export interface SchedulerOptions extends SchedulerHandlers {
  /**
   * The master's address: `host:port`, `http://host:port`, a list of these, `zk://host1:2181,host2:2181/mesos`, or `file://path`
   * of a file that contains one. Pass a locator for custom discovery. Default: MESOLITE_MASTER, or else the masters of the context
   * from `mesolite login`, or else `mesolite up`. The context's CA and credentials apply only to its own masters.
   */
  readonly master?: string | readonly string[] | MasterLocator | undefined;
  /** The name of the context. Default: MESOLITE_CONTEXT, or else the current context. */
  readonly context?: string | undefined;
  readonly framework: FrameworkOptions;
  /**
   * The framework's credential, for a master that requires authentication. It is sent with HTTP basic authentication, which does
   * not encrypt it.
   */
  readonly credential?: { readonly principal: string; readonly secret: string } | undefined;
  /**
   * A bearer token, used instead of `credential`. If this is a function, it is called for every request, so it can renew an
   * expiring token.
   */
  readonly token?: string | (() => string) | undefined;
  /**
   * Whether the scheduler handles offers itself, for the tasks that are passed to `submit`. It then also sends REQUEST, SUPPRESS
   * and REVIVE. Cannot be combined with `onOffers`. Default false.
   */
  readonly queue?: boolean;
  /** Roles whose offers are initially suppressed. */
  readonly suppressedRoles?: readonly string[];
  /** The encoding of calls and events. Default protobuf. */
  readonly contentKind?: ContentKind;
  /**
   * Whether status updates are acknowledged automatically after the handler, or by calling `acknowledge`. Default "afterHandler".
   */
  readonly acknowledge?: "afterHandler" | "manual";
  /** The initial and maximum backoff between reconnection attempts. Defaults 500 and 15,000. */
  readonly minBackoffMs?: number;
  readonly maxBackoffMs?: number;
  /** Creates the connection. The default is HTTP to `master`. Test clusters provide their own. */
  readonly client?: (options: SchedulerClientOptions) => SchedulerClient;
}

export interface OfferFilter {
  /** How long the master waits before it offers the unused resources to this framework again. Default 5,000. */
  readonly refuseMs?: number;
}

type Offers = Offer | readonly Offer[];

/**
 * A framework scheduler for the Mesos v1 API. It connects and reconnects to the master, passes typed events to the handlers, and
 * acknowledges updates.
 *
 * Calls never reject. They resolve to `{kind: "accepted"}`, to `{kind: "refused", status, message}` with the master's error
 * message, or to `{kind: "failed", message}` if the call was not sent or its outcome is unknown. "accepted" means only that the
 * master received the call: the result for a task arrives in status updates. Refused and failed calls are also passed to
 * `onCallFailed`.
 */
export class Scheduler {
  readonly #options: SchedulerOptions;
  readonly #client: SchedulerClient;
  readonly #queue: TaskQueue | undefined;
  readonly #contextName: string | undefined;
  #lastReason: string | undefined;
  #started: Promise<string> | undefined;
  #isTearingDown = false;
  /** The reason why the scheduler cannot be started again. Undefined until the scheduler has stopped. */
  #end: string | undefined;
  #settle: { resolve(frameworkId: string): void; reject(error: Error): void } | undefined;

  /**
   * @throws TypeError if `master` is not a valid address, the framework's roles do not match its capabilities, or both `queue` and
   * `onOffers` are set; an Error if the context cannot be read
   */
  constructor(options: SchedulerOptions) {
    const { locator, login, context } = connectionOf(options);
    this.#options = { ...options, ...login };
    this.#contextName = context?.name;
    this.#info();
    if (options.queue) this.#queue = this.#newQueue();
    const { client = createSchedulerClient } = options;
    this.#client = client({
      locator,
      tls: context?.tls,
      contentKind: options.contentKind,
      credential: this.#options.credential,
      token: tokenOf(this.#options),
      minBackoffMs: options.minBackoffMs,
      maxBackoffMs: options.maxBackoffMs,
      onEvent: (event) => this.#received(event),
      onDisconnected: (...details) => this.#disconnected(...details),
    });
  }

  /** Assigned by the master on the first subscription. Save it to take over the framework in a later run. */
  get frameworkId(): string | undefined {
    return this.#client.frameworkId;
  }

  /** The URL of the leading master, while subscribed. */
  get masterUrl(): string | undefined {
    return this.#client.masterUrl;
  }

  /**
   * Connects to the master, and keeps reconnecting until `stop` is called. If no master is available, this waits indefinitely.
   * @returns the framework ID, once subscribed
   * @throws if the master sends ERROR or `stop` is called before the subscription succeeds. In both cases the scheduler cannot be
   * restarted: create a new Scheduler with the framework ID.
   */
  start(): Promise<string> {
    if (this.#end !== undefined) return Promise.reject(new Error(`${this.#end}: create a new Scheduler`));
    if (this.#started) return this.#started;
    this.#started = new Promise((resolve, reject) => (this.#settle = { resolve, reject }));
    // Avoid an unhandled rejection. A caller that does not await the promise receives the error through onError.
    this.#started.catch(() => {});
    this.#client.subscribe({
      frameworkInfo: this.#info(),
      suppressedRoles: this.#options.suppressedRoles,
    });
    return this.#started;
  }

  /** The submitted tasks that have not been launched yet, in order. */
  get waiting(): readonly UnplacedTask[] {
    return this.#queue?.waiting ?? [];
  }

  /**
   * Adds tasks to the queue. The scheduler requests resources for them, and launches each task once, on the first offer that fits.
   * This can be called before `start` and while disconnected.
   * @throws TypeError if the scheduler was created without `queue: true`, or an option is invalid
   */
  submit(tasks: UnplacedTask | readonly UnplacedTask[], options: SubmitOptions = {}): void {
    if (!this.#queue) throw new TypeError("submit requires a Scheduler that was created with queue: true");
    this.#queue.submit("length" in tasks ? tasks : [tasks], options);
  }

  /**
   * Removes a waiting task from the queue, together with the other tasks of its gang. They get no status updates.
   * @returns the removed tasks, or none if the task is not waiting. Use `kill` for a launched task.
   */
  cancel(taskId: TaskID): readonly UnplacedTask[] {
    return this.#queue?.cancel(taskId.value) ?? [];
  }

  /**
   * Reports the tasks that are waiting, so that a Mesolite master can hold or free resources for them. See {@link taskRequest}. The
   * list replaces the previous one, and must be sent again after each subscription. With `queue: true`, this is automatic.
   */
  request(requests: readonly Request[]): Promise<CallOutcome> {
    return this.call({ type: "REQUEST", request: { requests } });
  }

  /**
   * Launches tasks on one or more offers from the same agent, and returns the unused resources to the master. Fills in each
   * task's agent and reserved resources. If a task does not fit, nothing is sent, the outcome is "failed", and the offer must
   * still be accepted or declined.
   */
  launch(offers: Offers, tasks: readonly UnplacedTask[], filter?: OfferFilter): Promise<CallOutcome> {
    const list = listOf(offers);
    const placed = placeTasks(list, tasks);
    if (placed.ok) return this.accept(list, [{ type: "LAUNCH", launch: { task_infos: placed.value.tasks } }], filter);
    const { task, shortfalls } = placed.error;
    const message = `not sent: task '${task.task_id.value}' does not fit the offer: ${describeShortfalls(shortfalls)}`;
    const accept = { offer_ids: list.map(({ id }) => id) };
    return Promise.resolve(this.#reportOutcome({ type: "ACCEPT", accept }, { kind: "failed", message }));
  }

  /**
   * Applies Mesos operations, such as reservations, volumes and launches, to offers from one agent. If an operation has an `id`,
   * its result is passed to `onOperationUpdate`.
   */
  accept(offers: Offers, operations: readonly Offer_Operation[], filter?: OfferFilter): Promise<CallOutcome> {
    return this.call({
      type: "ACCEPT",
      accept: { offer_ids: listOf(offers).map(({ id }) => id), operations, filters: filtersOf(filter) },
    });
  }

  decline(offers: Offers, filter?: OfferFilter): Promise<CallOutcome> {
    return this.call({ type: "DECLINE", decline: { offer_ids: listOf(offers).map(({ id }) => id), filters: filtersOf(filter) } });
  }

  /** Stops offers for these roles, or for all roles, until `revive` is called. */
  suppress(roles?: readonly string[]): Promise<CallOutcome> {
    return this.call({ type: "SUPPRESS", suppress: { roles } });
  }

  /** Resumes offers and clears the filters of declined offers. */
  revive(roles?: readonly string[]): Promise<CallOutcome> {
    return this.call({ type: "REVIVE", revive: { roles } });
  }

  /** Kills a task. A status update reports when it has terminated. `graceMs` overrides the time between SIGTERM and SIGKILL. */
  kill(taskId: TaskID, options: { readonly agentId?: AgentID; readonly graceMs?: number } = {}): Promise<CallOutcome> {
    const { agentId, graceMs } = options;
    const kill_policy = graceMs === undefined ? undefined : { grace_period: { nanoseconds: Math.round(graceMs * 1e6) } };
    return this.call({ type: "KILL", kill: { task_id: taskId, agent_id: agentId, kill_policy } });
  }

  /** Requests a status update for each of these tasks or, if the list is empty, for all tasks that the master knows. */
  reconcile(tasks: readonly { readonly taskId: TaskID; readonly agentId?: AgentID }[] = []): Promise<CallOutcome> {
    return this.call({
      type: "RECONCILE",
      reconcile: { tasks: tasks.map(({ taskId, agentId }) => ({ task_id: taskId, agent_id: agentId })) },
    });
  }

  /** Requests the status of these operations or, if the list is empty, of all unacknowledged operations. */
  reconcileOperations(
    operations: readonly { readonly operationId: string; readonly agentId?: AgentID }[] = [],
  ): Promise<CallOutcome> {
    const requested = operations.map(({ operationId, agentId }) => ({ operation_id: { value: operationId }, agent_id: agentId }));
    return this.call({ type: "RECONCILE_OPERATIONS", reconcile_operations: { operations: requested } });
  }

  /** Sends a message to an executor. Delivery is not guaranteed. */
  message(agentId: AgentID, executorId: ExecutorID, data: Uint8Array): Promise<CallOutcome> {
    return this.call({ type: "MESSAGE", message: { agent_id: agentId, executor_id: executorId, data } });
  }

  /**
   * Acknowledges an update, which allows the task's next update to be sent. Needed only with `acknowledge: "manual"`. Does
   * nothing for an update without a uuid.
   */
  async acknowledge({ task_id, agent_id, uuid }: TaskStatus): Promise<CallOutcome> {
    if (uuid === undefined || agent_id === undefined) return { kind: "accepted" };
    return this.call({ type: "ACKNOWLEDGE", acknowledge: { task_id, agent_id, uuid } });
  }

  /** Acknowledges an operation status. Needed only with `acknowledge: "manual"`. */
  async acknowledgeOperation({ operation_id, agent_id, uuid }: OperationStatus): Promise<CallOutcome> {
    if (uuid === undefined || agent_id === undefined || operation_id === undefined) return { kind: "accepted" };
    const status = { operation_id, agent_id, uuid: uuid.value };
    return this.call({ type: "ACKNOWLEDGE_OPERATION_STATUS", acknowledge_operation_status: status });
  }

  /**
   * Sends any call of the v1 scheduler API. The framework ID is filled in, and calls arrive in the order in which they are made.
   */
  async call(call: scheduler.Call): Promise<CallOutcome> {
    return this.#reportOutcome(call, await this.#client.call(call));
  }

  #reportOutcome(call: scheduler.Call, outcome: CallOutcome): CallOutcome {
    if (outcome.kind !== "accepted") run(() => this.#options.onCallFailed?.(call, outcome));
    return outcome;
  }

  /**
   * Removes the framework, kills all its tasks, and stops the scheduler. If called in `onUpdate`, the update is acknowledged
   * first.
   */
  async teardown(): Promise<CallOutcome> {
    await new Promise<void>((resolve) => nextTurn(resolve));
    this.#isTearingDown = true;
    const outcome = await this.call({ type: "TEARDOWN" });
    this.stop();
    return outcome;
  }

  /**
   * Disconnects from the master. Tasks keep running until the failover timeout, and another run with this framework ID can take
   * them over.
   */
  stop(): void {
    this.#end ??= "this scheduler was stopped";
    this.#client.close();
    this.#settle?.reject(new Error("the scheduler was stopped before it was subscribed"));
    this.#settle = undefined;
  }

  /** The framework's principal defaults to the principal of its token or credential. */
  #info(): FrameworkInfo {
    const token = tokenOf(this.#options)?.();
    const principal = token === undefined ? this.#options.credential?.principal : principalOfToken(token);
    const { framework } = this.#options;
    return frameworkInfo(principal === undefined ? framework : { principal, ...framework });
  }

  #newQueue(): TaskQueue {
    const options = this.#options;
    if (options.onOffers) throw new TypeError("a Scheduler with queue: true handles offers itself; remove onOffers");
    return new TaskQueue({
      roles: options.framework.roles ?? ["*"],
      isSubscribed: () => this.masterUrl !== undefined && !this.#isTearingDown,
      call: (call) => this.call(call),
      onLaunch: (tasks) => run(() => options.onLaunch?.(tasks)),
    });
  }

  #received(event: scheduler.Event): void {
    run(() => this.#options.onEvent?.(event));
    switch (event.type) {
      case "SUBSCRIBED":
        if (event.subscribed) this.#subscribed(event.subscribed);
        return;
      case "OFFERS":
        if (this.#isTearingDown) return; // Ignore offers during a teardown. The master releases them when it removes the framework.
        this.#queue?.offered(event.offers?.offers ?? []);
        return run(() => this.#options.onOffers?.(event.offers?.offers ?? []));
      case "RESCIND":
        return run(() => event.rescind && this.#options.onRescind?.(event.rescind.offer_id));
      case "UPDATE":
        if (event.update) this.#updated(event.update.status);
        return;
      case "UPDATE_OPERATION_STATUS":
        if (event.update_operation_status) this.#operationUpdated(event.update_operation_status.status);
        return;
      case "MESSAGE":
        return run(() => event.message && this.#options.onMessage?.(event.message));
      case "FAILURE":
        return run(() => event.failure && this.#options.onFailure?.(event.failure));
      case "ERROR":
        return this.#refused(event.error?.message ?? "no reason given");
      default:
        return; // Heartbeats and inverse offers go only to onEvent.
    }
  }

  #disconnected(...[reason, wasSubscribed, rejection]: Parameters<SchedulerClientOptions["onDisconnected"]>): void {
    // The master closes the stream after a teardown, which is not a failure.
    if (this.#isTearingDown) return this.stop();
    const { master, onDisconnected } = this.#options;
    run(() => onDisconnected?.(reason, wasSubscribed, rejection));
    // A program that leaves the connection to the SDK cannot know what it waits for.
    if (master !== undefined || !this.#settle) return;
    if (rejection?.status === 401) {
      const source = this.#contextName === undefined ? "" : ` for the context "${this.#contextName}"`;
      this.#client.close();
      return this.#refused(`the credentials${source} are missing or invalid. Run "mesolite login"`);
    }
    if (!onDisconnected && reason !== this.#lastReason) process.stderr.write(`Waiting for a master: ${reason}\n`);
    this.#lastReason = reason;
  }

  #subscribed(event: scheduler.Event_Subscribed): void {
    this.#settle?.resolve(event.framework_id.value);
    this.#settle = undefined;
    this.#queue?.subscribed();
    run(() => this.#options.onSubscribed?.(event));
  }

  #updated(status: TaskStatus): void {
    const { onUpdate, acknowledge } = this.#options;
    this.#queue?.updated(status);
    // After a synchronous handler, acknowledge in the same tick, so that later calls are sent after the acknowledgement.
    run(
      () => onUpdate?.(status),
      () => acknowledge !== "manual" && void this.acknowledge(status),
    );
  }

  #operationUpdated(status: OperationStatus): void {
    const { onOperationUpdate, acknowledge } = this.#options;
    run(
      () => onOperationUpdate?.(status),
      () => acknowledge !== "manual" && void this.acknowledgeOperation(status),
    );
  }

  #refused(message: string): void {
    this.#end ??= `the master rejected this framework: ${message}`;
    const error = new Error(`the master rejected this framework: ${message}`);
    const { onError } = this.#options;
    if (onError) run(() => onError(message));
    else if (!this.#settle) run(() => Promise.reject(error));
    this.#settle?.reject(error);
    this.#settle = undefined;
  }
}

/**
 * Runs a handler and then `after`. An exception is rethrown as uncaught, so that it does not disrupt the client's event stream.
 */
function run(handler: () => unknown, after: () => void = () => {}): void {
  const rethrow = (error: unknown): void =>
    queueMicrotask(() => {
      throw error;
    });
  try {
    const result = handler();
    if (result instanceof Promise) result.then(after).catch(rethrow);
    else after();
  } catch (error) {
    rethrow(error);
  }
}

function tokenOf({ token }: SchedulerOptions): (() => string) | undefined {
  return typeof token === "string" ? () => token : token;
}

function connectionOf(options: SchedulerOptions): Omit<ClusterAccess, "addresses"> & { readonly locator: MasterLocator } {
  const { master } = options;
  if (master && typeof master === "object" && "current" in master) return { locator: master, login: {} };
  if (master?.length === 0) throw new TypeError('master is empty: expected an address such as "127.0.0.1:5050"');
  const { addresses, ...access } = clusterAccess("master", master, options);
  const { context } = access;
  return {
    ...access,
    locator: context && addresses.length > 1 ? listLocator(context.latestUrls, context.tls) : locatorOf(addresses.join(",")),
  };
}

function locatorOf(address: string): MasterLocator {
  const locator = masterLocator(address, { readFile: readTextFile, watchOf: electedMaster, allowsList: true });
  if (!locator.ok) throw new TypeError(locator.error);
  return locator.value;
}

function listOf(offers: Offers): readonly Offer[] {
  return "length" in offers ? offers : [offers];
}

function filtersOf(filter: OfferFilter | undefined): Filters | undefined {
  return filter?.refuseMs === undefined ? undefined : { refuse_seconds: filter.refuseMs / 1_000 };
}
