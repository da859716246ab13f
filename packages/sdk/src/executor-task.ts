import { type Data, bytesOf } from "./bytes-of.ts";
import { isTerminal, type KillPolicy, type TaskInfo, type TaskState, type TaskStatus } from "@mesolite/wire";

type Given = "task_id" | "agent_id" | "executor_id" | "source" | "uuid" | "timestamp";

/** What a task says of itself; all of it reaches the scheduler's `onUpdate`. */
export interface TaskReport extends Partial<Omit<TaskStatus, Given | "data">> {
  /** A result, for instance. */
  readonly data?: Data | undefined;
}

/** One task of an {@link Executor}, as its `launch` gets it. */
export interface ExecutorTask {
  readonly id: string;
  /** All that the scheduler said of the task. */
  readonly info: TaskInfo;
  /** The task's `data` as UTF-8 text; empty when it has none. */
  readonly text: string;
  /** Aborted when the task is to end: somebody killed it, or the executor is shut down. */
  readonly signal: AbortSignal;
  /** TASK_RUNNING. Said by itself as soon as `launch` has returned (a promise, say), unless that said something else. */
  running(report?: TaskReport): void;
  /** TASK_FINISHED; TASK_KILLED when it was to end. Nothing that is said afterwards counts. */
  finished(report?: TaskReport): void;
  /** TASK_FAILED; TASK_KILLED when it was to end. Nothing that is said afterwards counts. */
  failed(message: string): void;
  /** Any update, such as `{ message: "half done" }`. The state stays as it is unless the update names another. */
  update(report: TaskReport): void;
}

interface Surroundings {
  readonly send: (status: Omit<TaskStatus, "executor_id">) => void;
  /** The framework knows TASK_KILLING. */
  readonly isKillingKnown: boolean;
  readonly onEnded: () => void;
}

/** Of the message of an exception, which may quote whole pages: masters keep it in memory. */
const keptCharacters = 10_000;
/** As Mesos's own executors have it. */
const usualGraceMs = 3_000;
const longestTimerMs = 2 ** 31 - 1;

/** The state of one task, from its launch to its last update. */
export class TaskRun implements ExecutorTask {
  readonly info: TaskInfo;
  readonly #surroundings: Surroundings;
  readonly #controller = new AbortController();
  #state: TaskState | undefined;
  #force: NodeJS.Timeout | undefined;

  constructor(info: TaskInfo, surroundings: Surroundings) {
    this.info = info;
    this.#surroundings = surroundings;
  }

  get id(): string {
    return this.info.task_id.value;
  }

  get text(): string {
    return new TextDecoder().decode(this.info.data);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** The last that was said. */
  get state(): TaskState | undefined {
    return this.#state;
  }

  get isOver(): boolean {
    return this.#state !== undefined && isTerminal(this.#state);
  }

  /** Calls `launch`. The end of its promise is the end of the task. */
  run(launch: () => unknown): void {
    try {
      const result = launch();
      if (this.#state === undefined) this.running();
      if (result instanceof Promise) result.then((report: TaskReport | undefined) => this.finished(report)).catch(this.#threw);
    } catch (error) {
      this.#threw(error);
    }
  }

  running(report?: TaskReport): void {
    this.update({ ...report, state: "TASK_RUNNING" });
  }

  finished(report?: TaskReport): void {
    this.update({ ...report, state: this.signal.aborted ? "TASK_KILLED" : "TASK_FINISHED" });
  }

  failed(message: string): void {
    this.update({ message, state: this.signal.aborted ? "TASK_KILLED" : "TASK_FAILED" });
  }

  update(report: TaskReport): void {
    if (this.isOver) return;
    const state = report.state ?? this.#state ?? "TASK_RUNNING";
    this.#surroundings.send({
      ...report,
      data: report.data === undefined ? undefined : bytesOf(report.data),
      task_id: this.info.task_id,
      state,
      source: "SOURCE_EXECUTOR",
      timestamp: Date.now() / 1_000,
      uuid: Buffer.from(crypto.randomUUID().replaceAll("-", ""), "hex"),
    });
    this.#state = state;
    if (!this.isOver) return;
    clearTimeout(this.#force);
    this.#surroundings.onEnded();
  }

  /**
   * Asks the task to end, and says after its grace period that it has: a function can't be ended by force. Another policy replaces the
   * grace period of a task that is ending already.
   */
  kill(policy?: KillPolicy, longestMs = longestTimerMs): void {
    if (this.isOver || (this.signal.aborted && !policy)) return;
    if (this.#state === undefined) return this.update({ state: "TASK_KILLED", message: "killed before it started" });
    const grace = policy?.grace_period ?? this.info.kill_policy?.grace_period;
    const graceMs = Math.min(grace === undefined ? usualGraceMs : grace.nanoseconds / 1e6, longestMs);
    clearTimeout(this.#force);
    this.#force = setTimeout(() => this.failed(`the task did not stop within ${graceMs / 1_000} s`), graceMs);
    if (this.signal.aborted) return;
    if (this.#surroundings.isKillingKnown) this.update({ state: "TASK_KILLING" });
    this.#controller.abort();
  }

  readonly #threw = (error: unknown): void => {
    if (this.isOver) return;
    const isObedient = this.signal.aborted && error instanceof Error && error.name === "AbortError";
    if (isObedient) return this.finished();
    console.error(`task ${this.id}:`, error); // With its stack, for the sandbox.
    this.failed((error instanceof Error ? error.message : String(error)).slice(0, keptCharacters));
  };
}
