import { type CallOutcome, isTerminal, placeTasks, Scheduler, taskRequest } from "@mesolite/sdk";
import type { AgentID, Offer, TaskStatus } from "@mesolite/wire";
import { invalidTokenText } from "../cluster/request.ts";
import type { ExecuteOptions } from "./execute-options.ts";
import { OfferReport } from "./offer-report.ts";
import { statusLines } from "./status-lines.ts";

/** The output and signal handling of one run. */
export interface ExecuteIo {
  /** Prints a line about the task to standard output. */
  out(line: string): void;
  /** Prints a line about the run itself to standard error. */
  err(line: string): void;
  /**
   * Calls the handler on each SIGINT or SIGTERM, with the signal's exit status.
   * @returns a function that removes the handler
   */
  onInterrupt(handler: (exitCode: number) => void): () => void;
}

export interface ExecuteTimes {
  /** Timeout for the first subscription. */
  readonly unreachableMs: number;
  /** Timeout for resubscribing after a disconnect. Long enough for another master to be elected. */
  readonly lostMs: number;
  /** If no offer fits, a message is printed after `noFitMs` and repeated every `stillNoFitMs`. */
  readonly noFitMs: number;
  readonly stillNoFitMs: number;
  /** How long an interrupted task may take to stop, in addition to its grace period. */
  readonly killMs: number;
  /** Timeout for the final TEARDOWN call. */
  readonly teardownMs: number;
}

export const executeTimes: ExecuteTimes = {
  unreachableMs: 5_000,
  lostMs: 120_000,
  noFitMs: 5_000,
  stillNoFitMs: 60_000,
  killMs: 10_000,
  teardownMs: 2_000,
};

/** The agent's default grace period between SIGTERM and SIGKILL. */
const agentGraceMs = 3_000;

/**
 * Runs one task on a cluster and prints its status updates.
 * @returns the exit status: 0 if the task finished; 1 if it reached another terminal state, or if the master is unreachable or
 * rejects a call; the signal's exit status if the run was interrupted before the task terminated
 */
export function executeTask(options: ExecuteOptions, io: ExecuteIo, times: ExecuteTimes = executeTimes): Promise<number> {
  return new Execution(options, io, times).run();
}

class Execution {
  readonly #options: ExecuteOptions;
  readonly #io: ExecuteIo;
  readonly #times: ExecuteTimes;
  readonly #scheduler: Scheduler;
  readonly #report: OfferReport;
  readonly #timers = new Set<NodeJS.Timeout>();
  #exit: (exitCode: number) => void = () => {};
  /** Why the last subscription attempt failed. */
  #lastReason = "no response";
  #masterDeadline: NodeJS.Timeout | undefined;
  #wasSubscribed = false;
  #agentId: AgentID | undefined;
  #killAfterRuns = false;
  #isKillWanted = false;
  #isInterrupted = false;
  #hasTerminated = false;
  #hasExited = false;

  constructor(options: ExecuteOptions, io: ExecuteIo, times: ExecuteTimes) {
    this.#options = options;
    this.#io = io;
    this.#times = times;
    this.#report = new OfferReport(options.task.resources ?? []);
    this.#scheduler = new Scheduler({
      master: options.locator,
      framework: options.framework,
      credential: options.credential,
      token: options.token,
      contentKind: options.contentKind,
      onSubscribed: ({ framework_id }) => this.#subscribed(framework_id.value),
      onDisconnected: (reason, wasSubscribed, rejection) => this.#disconnected(reason, wasSubscribed, rejection),
      onOffers: (offers) => this.#offered(offers),
      onUpdate: (status) => this.#updated(status),
      onError: (message) => this.#fail(`The master terminated the framework: ${message}`),
    });
  }

  async run(): Promise<number> {
    const ended = new Promise<number>((resolve) => (this.#exit = resolve));
    const stopListening = this.#io.onInterrupt((exitCode) => this.#interrupted(exitCode));
    this.#masterDeadline = this.#after(this.#times.unreachableMs, () => this.#masterMissing());
    void this.#scheduler.start();
    const exitCode = await ended;
    this.#hasExited = true;
    for (const timer of this.#timers) clearTimeout(timer);
    await this.#teardown();
    stopListening();
    return exitCode;
  }

  /** Tears down the framework and its task, with a timeout so that an unresponsive master cannot block the exit. */
  async #teardown(): Promise<void> {
    if (this.#scheduler.masterUrl === undefined) {
      const task = `Task '${this.#options.task.task_id.value}' of framework ${this.#scheduler.frameworkId}`;
      if (this.#isInterrupted && !this.#hasTerminated)
        this.#io.err(`${task} may still be running, because no master could be asked to kill it`);
      return this.#scheduler.stop();
    }
    let timeout: NodeJS.Timeout | undefined;
    const timedOut = new Promise<void>((resolve) => (timeout = setTimeout(resolve, this.#times.teardownMs)));
    await Promise.race([this.#scheduler.teardown(), timedOut]);
    clearTimeout(timeout);
    this.#scheduler.stop();
  }

  #subscribed(frameworkId: string): void {
    clearTimeout(this.#masterDeadline);
    this.#io.out(`Subscribed with ID ${frameworkId}`);
    if (!this.#wasSubscribed) this.#after(this.#times.noFitMs, () => this.#stillNoFit());
    this.#wasSubscribed = true;
    this.#request();
    if (!this.#agentId) return;
    this.#reconcile();
    if (this.#isKillWanted) this.#kill();
  }

  /** Reports whether the task is waiting, so that the master can hold resources for it on a full cluster. */
  #request(): void {
    const { task, framework } = this.#options;
    const request = taskRequest([task], { role: framework.roles?.[0] ?? "*" });
    void this.#scheduler.request(this.#agentId || !request.resources?.length ? [] : [request]);
  }

  #disconnected(reason: string, wasSubscribed: boolean, rejection?: { readonly status: number; readonly message: string }): void {
    this.#lastReason = reason;
    if (rejection?.status === 401) return this.#fail(this.#unauthenticatedText(rejection.message));
    if (!wasSubscribed) return;
    this.#io.err(`Lost the connection to the master (${reason}); reconnecting`);
    this.#masterDeadline = this.#after(this.#times.lostMs, () => this.#masterMissing());
  }

  #unauthenticatedText(body: string): string {
    const where = `The master at --master=${this.#options.master}`;
    return (
      invalidTokenText(where, body) ??
      `${where} requires valid credentials. Use --principal and --secret, or set MESOLITE_PRINCIPAL and MESOLITE_SECRET`
    );
  }

  #masterMissing(): void {
    const { master } = this.#options;
    this.#fail(
      `Cannot subscribe to the master at --master=${master}: ${this.#lastReason}. Check that the master is running and that the address is correct`,
    );
  }

  #offered(offers: readonly Offer[]): void {
    for (const offer of offers) if (this.#agentId || !this.#tryLaunch(offer)) void this.#scheduler.decline(offer);
  }

  #tryLaunch(offer: Offer): boolean {
    const { task } = this.#options;
    const placed = placeTasks([offer], [task]);
    if (!placed.ok) {
      this.#report.missed(offer, placed.error.shortfalls);
      return false;
    }
    this.#agentId = offer.agent_id;
    this.#io.out(`Submitted task '${task.name}' to agent '${offer.agent_id.value}'`);
    const launch = this.#scheduler.accept(offer, [{ type: "LAUNCH", launch: { task_infos: placed.value.tasks } }]);
    void this.#scheduler.suppress();
    this.#request();
    void launch.then((outcome) => this.#onLaunchOutcome(outcome));
    return true;
  }

  #onLaunchOutcome(outcome: CallOutcome): void {
    if (outcome.kind === "refused") this.#fail(`The master rejected the launch: ${outcome.status} ${outcome.message}`);
    if (outcome.kind !== "failed" || this.#hasExited) return;
    this.#io.err(`The launch request may not have reached the master: ${outcome.message}`);
    if (this.#scheduler.masterUrl !== undefined) this.#reconcile();
  }

  /** Requests the task's state, because an update or the response to the launch may have been lost. */
  #reconcile(): void {
    void this.#scheduler.reconcile([{ taskId: this.#options.task.task_id, agentId: this.#agentId }]);
  }

  #stillNoFit(): void {
    if (this.#agentId) return;
    this.#io.err(this.#report.message());
    this.#after(this.#times.stillNoFitMs, () => this.#stillNoFit());
  }

  #updated(status: TaskStatus): void {
    const { task, killAfterMs } = this.#options;
    if (status.task_id.value !== task.task_id.value) return;
    for (const line of statusLines(status)) this.#io.out(line);
    // TASK_UNKNOWN means that the launch was lost.
    this.#hasTerminated = isTerminal(status.state) || status.state === "TASK_UNKNOWN";
    if (this.#hasTerminated) return this.#exit(status.state === "TASK_FINISHED" ? 0 : 1);
    if (status.state !== "TASK_RUNNING" || killAfterMs === undefined || this.#killAfterRuns) return;
    this.#killAfterRuns = true;
    this.#after(killAfterMs, () => this.#kill());
  }

  #kill(): void {
    const { task_id } = this.#options.task;
    this.#isKillWanted = true;
    this.#io.out(`Asked to kill task '${task_id.value}' on agent '${this.#agentId?.value}'`);
    void this.#scheduler.kill(task_id, { agentId: this.#agentId }).then((outcome) => {
      if (outcome.kind !== "accepted" && !this.#hasExited) this.#io.err(`The kill request failed: ${outcome.message}`);
    });
  }

  #interrupted(exitCode: number): void {
    if (!this.#agentId || this.#isInterrupted) return this.#exit(exitCode);
    this.#isInterrupted = true;
    // After a failover, the new master keeps the task of a framework that never resubscribes, so the kill must not be skipped.
    this.#isKillWanted = true;
    if (this.#scheduler.masterUrl !== undefined) this.#kill();
    else this.#io.err("Waiting for a master, to kill the task. Interrupt again to exit without killing it");
    const graceMs = (this.#options.task.kill_policy?.grace_period?.nanoseconds ?? agentGraceMs * 1e6) / 1e6;
    this.#after(graceMs + this.#times.killMs, () => {
      if (this.#scheduler.masterUrl !== undefined)
        this.#io.err("The task did not stop in time; tearing down the framework and its task");
      this.#exit(exitCode);
    });
  }

  #fail(message: string): void {
    this.#io.err(message);
    this.#exit(1);
  }

  #after(ms: number, action: () => void): NodeJS.Timeout {
    // Node treats a delay of more than about 25 days as 1 ms.
    const timer = setTimeout(action, Math.min(ms, 2 ** 31 - 1));
    this.#timers.add(timer);
    return timer;
  }
}
