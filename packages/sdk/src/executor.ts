import {
  type CallOutcome,
  createExecutorClient,
  type ExecutorClient,
  type ExecutorSettings,
  executorSettings,
} from "@mesolite/net";
import type { executor, TaskInfo, TaskStatus } from "@mesolite/wire";
import { bytesOf, type Data } from "./bytes-of.ts";
import { type ExecutorTask, type TaskReport, TaskRun } from "./executor-task.ts";

/** The handlers and settings that define an executor. */
export interface ExecutorHandlers {
  /**
   * Runs one task. Several tasks may run concurrently. If this is an async function, the task terminates when the promise
   * settles: as TASK_FINISHED with the returned report (such as `{ data }`), or as TASK_FAILED with the message of the error. A
   * function that is not async must call `task.finished()` or `task.failed(…)` when the task is done.
   */
  launch(task: ExecutorTask, executor: Executor): void | Promise<TaskReport | void>;
  /** Receives a message from the scheduler. An exception here is not caught, and terminates the process. */
  message?(data: Uint8Array, executor: Executor): void | Promise<void>;
  /** Called after all tasks have terminated, just before the process exits. */
  shutdown?(): void | Promise<void>;
  /** The executor exits and releases its resources after this long without a task. By default it runs until it is shut down. */
  readonly idleMs?: number;
}

/** Why an executor exited: it was stopped, or it permanently lost its agent. */
export type ExecutorEnd = { readonly kind: "stopped" } | { readonly kind: "agentLost"; readonly reason: string };

/**
 * The executor's time budgets, as fractions of the agent's shutdown grace period. `tasksShare` is for stopping the tasks, and
 * `wholeShare` is for the whole shutdown.
 */
const tasksShare = 0.6;
const wholeShare = 0.8;
/**
 * How long the executor waits for the final acknowledgements. The wait is limited because an agent sends no acknowledgements
 * after the framework has been removed.
 */
const lastUpdatesMs = 1_000;

/**
 * Runs an executor in this process until its agent shuts it down, then exits with status 0. If the agent is permanently lost,
 * prints an error message and exits with status 1.
 */
export function runExecutor(handlers: ExecutorHandlers): void {
  const settings = executorSettings(process.env);
  if (!settings.ok) {
    console.error(settings.error);
    process.exit(1);
  }
  void new Executor(handlers, settings.value).ended.then((end) => {
    if (end.kind === "agentLost") console.error(`The executor is exiting: ${end.reason}`);
    process.exit(end.kind === "stopped" ? 0 : 1);
  });
}

/**
 * An executor for the Mesos v1 API. It receives tasks from its agent, reports their status, and reconnects after an agent
 * restart. Created by {@link runExecutor} and by the fake agent of `@mesolite/sdk/testing`.
 */
export class Executor {
  /** Resolves when the executor has shut down. Never rejects. */
  readonly ended: Promise<ExecutorEnd>;
  readonly #handlers: ExecutorHandlers;
  readonly #settings: ExecutorSettings;
  readonly #client: ExecutorClient;
  readonly #tasks = new Map<string, TaskRun>();
  #subscribed: executor.Event_Subscribed | undefined;
  #settle: (end: ExecutorEnd) => void = () => {};
  #isEnding = false;
  /** Once set, no more acknowledgements will arrive. */
  #isAgentLost = false;
  #idle: NodeJS.Timeout | undefined;
  /** Wakes the shutdown sequence when something that it waits for has changed. */
  #wake: () => void = () => {};

  constructor(handlers: ExecutorHandlers, settings: ExecutorSettings) {
    this.#handlers = handlers;
    this.#settings = settings;
    this.ended = new Promise((resolve) => (this.#settle = resolve));
    this.#client = createExecutorClient({
      settings,
      onEvent: (event) => this.#received(event),
      onAgentLost: (reason) => void this.#end({ kind: "agentLost", reason }),
      onUpdateRefused: ({ task_id, state }, reason) =>
        console.error(`task ${task_id.value}: the agent rejected ${state}: ${reason}`),
    });
    this.#client.start();
  }

  /**
   * The executor, framework and agent info from the SUBSCRIBED event, including the executor's `data`. Available before the first
   * task is launched.
   */
  get info(): executor.Event_Subscribed | undefined {
    return this.#subscribed;
  }

  /** Sends a message to the scheduler's `onMessage`. Delivery is not guaranteed. The promise never rejects. */
  send(data: Data): Promise<CallOutcome> {
    return this.#client.message(bytesOf(data));
  }

  /** Stops all tasks and then the executor, as a shutdown by the agent does. */
  stop(): Promise<ExecutorEnd> {
    void this.#end({ kind: "stopped" });
    return this.ended;
  }

  #received(event: executor.Event): void {
    switch (event.type) {
      case "SUBSCRIBED":
        this.#subscribed = event.subscribed;
        return;
      case "LAUNCH":
        return this.#launch(event.launch ? [event.launch.task] : []);
      case "LAUNCH_GROUP":
        return this.#launch(event.launch_group?.task_group.tasks ?? []);
      case "KILL":
        return event.kill && this.#tasks.get(event.kill.task_id.value)?.kill(event.kill.kill_policy);
      case "ACKNOWLEDGED":
        return this.#wake();
      case "MESSAGE": {
        const { data } = event.message ?? {};
        return data && queueMicrotask(() => void this.#handlers.message?.(data, this));
      }
      case "SHUTDOWN":
        return void this.#end({ kind: "stopped" });
      default:
    }
  }

  /** If one task of a group terminates in any state other than TASK_FINISHED, the others are killed. */
  #launch(group: readonly TaskInfo[]): void {
    // A restarted agent may send a task again.
    const fresh = this.#isEnding ? [] : group.filter((info) => !this.#tasks.has(info.task_id.value));
    const framework = this.#subscribed?.framework_info;
    const isKillingKnown = framework?.capabilities?.some(({ type }) => type === "TASK_KILLING_STATE") ?? false;
    const runs = fresh.map((info): TaskRun => {
      const onEnded = (): void => {
        this.#tasks.delete(run.id);
        if (run.state !== "TASK_FINISHED") for (const other of runs) other.kill();
        this.#stopIfIdle();
        this.#wake();
      };
      const run = new TaskRun(info, { send: (status) => this.#update(status), isKillingKnown, onEnded });
      return run;
    });
    clearTimeout(this.#idle);
    for (const run of runs) this.#tasks.set(run.id, run);
    for (const run of runs) if (!run.isOver) run.run(() => this.#handlers.launch(run, this));
  }

  #update(status: Omit<TaskStatus, "executor_id">): void {
    this.#client.update({ ...status, executor_id: { value: this.#settings.executorId } });
  }

  #stopIfIdle(): void {
    const { idleMs } = this.#handlers;
    clearTimeout(this.#idle);
    if (idleMs !== undefined && this.#tasks.size === 0 && !this.#isEnding)
      this.#idle = setTimeout(() => void this.stop(), idleMs);
  }

  async #end(end: ExecutorEnd): Promise<void> {
    if (end.kind === "agentLost") {
      this.#isAgentLost = true;
      this.#wake();
    }
    if (this.#isEnding) return;
    this.#isEnding = true;
    clearTimeout(this.#idle);
    const { shutdownGraceMs } = this.#settings;
    const shutdownTimeout = setTimeout(() => this.#close(end), shutdownGraceMs * wholeShare);
    for (const task of this.#tasks.values()) task.kill(undefined, shutdownGraceMs * tasksShare);
    await this.#until(() => this.#tasks.size === 0);
    try {
      await this.#handlers.shutdown?.();
    } catch (error) {
      console.error("shutdown:", error);
    }
    const ackTimeout = setTimeout(() => this.#close(end), lastUpdatesMs);
    await this.#until(() => this.#isAgentLost || this.#client.unacknowledged === 0);
    clearTimeout(shutdownTimeout);
    clearTimeout(ackTimeout);
    this.#close(end);
  }

  async #until(isTrue: () => boolean): Promise<void> {
    while (!isTrue()) await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  #close(end: ExecutorEnd): void {
    this.#client.close();
    this.#settle(end);
  }
}
