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

/** What an executor does. */
export interface ExecutorHandlers {
  /**
   * Does the work of one task; several may be under way. An async function's end is the task's end: TASK_FINISHED, with what it returns
   * (`{ data }`, say), or TASK_FAILED with the message of what it throws. Any other function says `task.finished()` or `task.failed(…)` when it is time.
   */
  launch(task: ExecutorTask, executor: Executor): void | Promise<TaskReport | void>;
  /** Bytes from the scheduler. An exception here is a bug: it ends the process as any uncaught one does. */
  message?(data: Uint8Array, executor: Executor): void | Promise<void>;
  /** All tasks have ended, and the process is about to. */
  shutdown?(): void | Promise<void>;
  /** After so long without a task the executor ends and gives its resources back. Default: it waits for more until it is shut down. */
  readonly idleMs?: number;
}

/** Why an executor has ended: it was to, or its agent is gone for good. */
export type ExecutorEnd = { readonly kind: "stopped" } | { readonly kind: "agentLost"; readonly reason: string };

/** Parts of the time that an agent gives an executor to shut down: for its tasks, and for everything. */
const tasksShare = 0.6;
const wholeShare = 0.8;
/** An agent whose framework has ended acknowledges nothing any more. */
const lastUpdatesMs = 1_000;

/**
 * Runs the executor of this process until its agent shuts it down, and ends the process then: with 0, or with 1 and a sentence when the
 * agent is gone for good.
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
 * An executor on Mesos's v1 API: takes tasks from its agent, tells it how they are, and finds it again when it was restarted. Made by
 * {@link runExecutor}, and by the fake agent of `@mesolite/sdk/testing`.
 */
export class Executor {
  /** Fulfilled when all is over; never rejected. */
  readonly ended: Promise<ExecutorEnd>;
  readonly #handlers: ExecutorHandlers;
  readonly #settings: ExecutorSettings;
  readonly #client: ExecutorClient;
  readonly #tasks = new Map<string, TaskRun>();
  #subscribed: executor.Event_Subscribed | undefined;
  #settle: (end: ExecutorEnd) => void = () => {};
  #isEnding = false;
  /** Nothing will be acknowledged any more. */
  #isAgentLost = false;
  #idle: NodeJS.Timeout | undefined;
  /** Called when something has ended that the end of the executor waits for. */
  #wake: () => void = () => {};

  constructor(handlers: ExecutorHandlers, settings: ExecutorSettings) {
    this.#handlers = handlers;
    this.#settings = settings;
    this.ended = new Promise((resolve) => (this.#settle = resolve));
    this.#client = createExecutorClient({
      settings,
      onEvent: (event) => this.#received(event),
      onGivenUp: (reason) => void this.#end({ kind: "agentLost", reason }),
      onUpdateRefused: ({ task_id, state }, reason) =>
        console.error(`task ${task_id.value}: the agent rejected ${state}: ${reason}`),
    });
    this.#client.start();
  }

  /** What the agent said of this executor (its `data`, for instance), the framework and itself. Known before the first task comes. */
  get info(): executor.Event_Subscribed | undefined {
    return this.#subscribed;
  }

  /** Sends bytes to the scheduler's `onMessage`; they may get lost. Never rejects. */
  send(data: Data): Promise<CallOutcome> {
    return this.#client.message(bytesOf(data));
  }

  /** Ends all tasks and then the executor, as when its agent shuts it down. */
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

  /** The tasks of a group share their fate: when one does not finish, the others are killed. */
  #launch(group: readonly TaskInfo[]): void {
    // An agent that was restarted may tell of a task again.
    const fresh = this.#isEnding ? [] : group.filter((info) => !this.#tasks.has(info.task_id.value));
    const framework = this.#subscribed?.framework_info;
    const isKillingKnown = framework?.capabilities?.some(({ type }) => type === "TASK_KILLING_STATE") ?? false;
    const runs = fresh.map((info): TaskRun => {
      const onEnded = (): void => {
        this.#tasks.delete(run.id);
        if (run.state !== "TASK_FINISHED") for (const other of runs) other.kill();
        this.#restIfIdle();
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

  #restIfIdle(): void {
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
    const late = setTimeout(() => this.#close(end), shutdownGraceMs * wholeShare);
    for (const task of this.#tasks.values()) task.kill(undefined, shutdownGraceMs * tasksShare);
    await this.#until(() => this.#tasks.size === 0);
    try {
      await this.#handlers.shutdown?.();
    } catch (error) {
      console.error("shutdown:", error);
    }
    const unheard = setTimeout(() => this.#close(end), lastUpdatesMs);
    await this.#until(() => this.#isAgentLost || this.#client.unacknowledged === 0);
    clearTimeout(late);
    clearTimeout(unheard);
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
