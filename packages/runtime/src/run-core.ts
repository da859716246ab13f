import type { ClearTimer, Core, Env, Put, SetTimer } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { commitUntilDurable } from "./commit-until-durable.ts";
import type { Log } from "./log.ts";
import { dumpEvent, StepFailure, stepBatch } from "./step-batch.ts";
import { TimerHeap } from "./timer-heap.ts";

/** The effect kinds that `runCore` performs itself. All other kinds need an executor function. */
export type DriverEffectKind = "persist" | "setTimer" | "clearTimer" | "log";

/**
 * One function per effect kind, so that a missing function is a compile error. An executor starts the work and returns, and the
 * outcome (success or failure) comes back as an event. An executor that throws is a bug and stops the daemon.
 */
export type Executors<Effect extends { readonly kind: string }> = {
  readonly [K in Exclude<Effect["kind"], DriverEffectKind>]: (effect: Extract<Effect, { readonly kind: K }>) => void;
};

export interface RunCoreOptions<Event, Effect extends { readonly kind: string }> {
  readonly core: Core<Event, Effect>;
  /** The target of `persist` effects. Any Store from the coordination package works. */
  readonly store: { commit(puts: readonly Put[]): Promise<void> };
  readonly env: Env;
  readonly executors: Executors<Effect>;
  readonly log: Log;
  /**
   * Called once when the runner stops because the core or the store failed, or because leadership was lost. A failure has already
   * been logged. A loss of leadership has not been logged, because only the caller knows what happens next.
   */
  readonly onFatal: (error: Error) => void;
  /**
   * Called with the reason when the store has been full for a second, so that the daemon can notify clients that cannot wait.
   * Called again with `undefined` once the commit succeeds.
   */
  readonly onFull?: (why: string | undefined) => void;
  /** The maximum number of queued events. Default 100,000, which is about ten messages from each of 10,000 agents. */
  readonly maxInboxSize?: number;
  /**
   * Returns whether this daemon is still the leader. Called before each batch's effects are performed. If it returns false (the
   * lease was lost), the effects are dropped and the runner stops.
   */
  readonly mayAct?: () => boolean;
  /**
   * Whether an event may be processed before the events that are already queued. Return true only if the order does not affect
   * the event's meaning.
   */
  readonly isUrgent?: (event: Event) => boolean;
  /** Called after each batch of events, when the core's state may have changed. */
  readonly onStepped?: () => void;
}

export interface CoreRunner<Event> {
  /**
   * Queues an event that may be shed under overload, such as a message or an HTTP request.
   * @returns false if the inbox is full or the runner has stopped; the caller should respond with 503 or drop the message
   */
  dispatch(event: Event): boolean;
  /**
   * Queues an event that the core must not miss, such as a broken link or a container exit. It is only dropped if the runner has
   * stopped.
   */
  dispatchFact(event: Event): void;
  /** The core's clock: the wall-clock time at which the runner started, plus the monotonic time since then. */
  nowMs(): number;
  /** Resolves when the inbox is empty and all resulting effects have been performed. */
  idle(): Promise<void>;
  /**
   * Like `idle`, but also resolves while a commit is waiting for space in a full store. This keeps a full store from blocking a
   * daemon's startup.
   */
  idleOrFull(): Promise<void>;
  /**
   * Stops accepting events, processes those in the inbox, and drops the timers. A commit that is waiting for disk space is
   * abandoned.
   */
  stop(): Promise<void>;
  readonly stats: CoreRunnerStats;
}

export interface CoreRunnerStats {
  readonly waiting: number;
  readonly events: number;
  readonly batches: number;
  readonly commits: number;
  readonly shed: number;
}

/**
 * How long the runner processes events or performs effects before it yields to the event loop. Other work therefore waits at most
 * this long for its turn.
 */
const sliceMs = 4;

/** Pending microtasks get to run after this many effects. */
const effectsPerYield = 16;

/**
 * The maximum number of due timers that are dispatched in one event loop iteration. The remaining timers follow in the next
 * iteration.
 */
const timersPerTurn = 5_000;

/** Node's maximum timeout. For a later deadline, the timer is simply re-armed. */
const maxTimeoutMs = 2 ** 31 - 1;

/** Drives one core on a real machine. See {@link Core} for the contract and {@link stepBatch} for "persist, then act". */
export function runCore<Event, Effect extends { readonly kind: string }>(
  options: RunCoreOptions<Event, Effect>,
): CoreRunner<Event> {
  return new Runner(options);
}

class Runner<Event, Effect extends { readonly kind: string }> implements CoreRunner<Event> {
  readonly #options: RunCoreOptions<Event, Effect>;
  readonly #maxInboxSize: number;
  readonly #epochMs: number;
  readonly #timers = new TimerHeap<Event>();
  readonly #cancelCommit = new AbortController();
  #inbox: Event[] = [];
  /** `after` is the number of ordinary events that had arrived before each. */
  readonly #urgent: { readonly event: Event; readonly after: number }[] = [];
  #arrived = 0;
  #wasUrgent = false;
  #taken = 0; // The index of the next event in #inbox. Shifting a long array would be quadratic.
  #state: "running" | "stopping" | "ended" = "running";
  #pumping = false;
  #idleWaiters: (() => void)[] = [];
  #isFull = false;
  #fullWaiters: (() => void)[] = [];
  #timeout: NodeJS.Timeout | undefined;
  #timeoutAtMs = Infinity;
  #events = 0;
  #batches = 0;
  #commits = 0;
  #shed = 0;

  constructor(options: RunCoreOptions<Event, Effect>) {
    this.#options = options;
    this.#maxInboxSize = options.maxInboxSize ?? 100_000;
    this.#epochMs = options.env.now() - options.env.monotonicMs();
  }

  get #waiting(): number {
    return this.#urgent.length + this.#inbox.length - this.#taken;
  }

  get stats(): CoreRunnerStats {
    return { waiting: this.#waiting, events: this.#events, batches: this.#batches, commits: this.#commits, shed: this.#shed };
  }

  nowMs(): number {
    // Rounded to whole milliseconds, because these times end up in messages and JSON.
    return Math.floor(this.#epochMs + this.#options.env.monotonicMs());
  }

  dispatch(event: Event): boolean {
    // A backlog of ordinary events does not delay an urgent event, so it is no reason to shed one.
    const ahead = this.#options.isUrgent?.(event) ? this.#urgent.length : this.#waiting;
    if (this.#state !== "running" || ahead >= this.#maxInboxSize) {
      this.#shed++;
      return false;
    }
    this.#push(event);
    return true;
  }

  dispatchFact(event: Event): void {
    if (this.#state === "running") this.#push(event);
  }

  async idle(): Promise<void> {
    if (!this.#pumping) return;
    await new Promise<void>((resolve) => this.#idleWaiters.push(resolve));
  }

  async idleOrFull(): Promise<void> {
    if (!this.#isFull) await Promise.race([this.idle(), new Promise<void>((resolve) => this.#fullWaiters.push(resolve))]);
  }

  async stop(): Promise<void> {
    if (this.#state === "running") this.#state = "stopping";
    this.#clearTimeout();
    this.#cancelCommit.abort();
    await this.idle();
    this.#state = "ended";
  }

  #push(event: Event): void {
    if (this.#options.isUrgent?.(event)) this.#urgent.push({ event, after: this.#arrived });
    else {
      this.#inbox.push(event);
      this.#arrived++;
    }
    if (this.#pumping) return;
    this.#pumping = true;
    // Use setImmediate rather than a microtask, so that all events from this event loop iteration share one commit.
    setImmediate(() => void this.#pump());
  }

  async #pump(): Promise<void> {
    try {
      while (this.#waiting > 0 && this.#state !== "ended") {
        await this.#runBatch();
        if (this.#waiting > 0) await nextTurn();
      }
    } catch (error) {
      this.#fail(error instanceof Error ? error : new Error(String(error)));
    }
    this.#pumping = false;
    const waiters = this.#idleWaiters;
    this.#idleWaiters = [];
    for (const waiter of waiters) waiter();
  }

  async #runBatch(): Promise<void> {
    const deadlineMs = this.#options.env.monotonicMs() + sliceMs;
    // Urgent events get their own batch, so that their effects do not wait for other events. Every second batch takes all
    // events in the order of their arrival, so that a flood of urgent ones starves nothing.
    const onlyUrgent = this.#urgent.length > 0 && !this.#wasUrgent;
    this.#wasUrgent = onlyUrgent;
    const next = (): Event | undefined => {
      if (onlyUrgent && this.#urgent.length === 0) return undefined;
      return this.#options.env.monotonicMs() < deadlineMs ? this.#take(onlyUrgent) : undefined;
    };
    const { puts, effects } = stepBatch(this.#options.core, next, () => this.nowMs());
    this.#batches++;
    this.#options.onStepped?.();
    if (puts.length > 0) {
      const { store, env, log } = this.#options;
      const durable = await commitUntilDurable(store, puts, env, log, this.#cancelCommit.signal, (why) => this.#onFull(why));
      if (!durable) return this.#end();
      this.#commits++;
    }
    await this.#perform(effects);
  }

  #onFull(why: string | undefined): void {
    this.#isFull = why !== undefined;
    this.#options.onFull?.(why);
    for (const waiter of this.#fullWaiters.splice(0)) waiter();
  }

  #take(onlyUrgent: boolean): Event | undefined {
    const [urgent] = this.#urgent;
    const ordinaryDone = this.#arrived - (this.#inbox.length - this.#taken);
    if (urgent && (onlyUrgent || urgent.after <= ordinaryDone)) {
      this.#urgent.shift();
      this.#events++;
      return urgent.event;
    }
    const event = this.#inbox[this.#taken];
    if (event === undefined) return undefined;
    this.#taken++;
    this.#events++;
    if (this.#taken === this.#inbox.length) {
      this.#inbox = [];
      this.#taken = 0;
    } else if (this.#taken >= 1024 && this.#taken * 2 > this.#inbox.length) {
      this.#inbox = this.#inbox.slice(this.#taken);
      this.#taken = 0;
    }
    return event;
  }

  async #perform(effects: readonly { readonly kind: string }[]): Promise<void> {
    const { env, mayAct } = this.#options;
    let deadlineMs = env.monotonicMs() + sliceMs;
    if (mayAct && !mayAct()) return this.#end();
    for (const [i, effect] of effects.entries()) {
      this.#performOne(effect);
      // Effects trigger microtasks, such as HTTP responses. Let them run before the clock is read, so that their time counts
      // toward this slice.
      if (i % effectsPerYield === effectsPerYield - 1) await Promise.resolve();
      if (env.monotonicMs() < deadlineMs) continue;
      await nextTurn();
      if (mayAct && !mayAct()) return this.#end();
      deadlineMs = env.monotonicMs() + sliceMs;
    }
  }

  #performOne(effect: { readonly kind: string }): void {
    switch (effect.kind) {
      case "setTimer":
        return this.#setTimer(effect as SetTimer<Event>);
      case "clearTimer":
        return this.#timers.clear((effect as ClearTimer).id);
      case "log": {
        const line = effect as unknown as { level: "info" | "warn" | "error"; message: string };
        return this.#options.log[line.level](line.message);
      }
      default: {
        const executors = this.#options.executors as Readonly<Record<string, (effect: unknown) => void>>;
        const execute = executors[effect.kind];
        if (!execute) throw new Error(`no handler for the effect ${effect.kind}`);
        try {
          execute(effect);
        } catch (cause) {
          throw new Error(`the effect ${effect.kind} failed: ${errorMessage(cause)}`, {
            cause,
          });
        }
      }
    }
  }

  #setTimer(timer: SetTimer<Event>): void {
    this.#timers.set(timer.id, timer.atMs, timer.event);
    if (timer.atMs < this.#timeoutAtMs) this.#arm();
  }

  #arm(): void {
    this.#clearTimeout();
    const atMs = this.#timers.nextAtMs();
    if (atMs === undefined || this.#state !== "running") return;
    this.#timeoutAtMs = atMs;
    const delayMs = Math.min(Math.max(0, atMs - this.nowMs()), maxTimeoutMs);
    this.#timeout = setTimeout(() => this.#fireTimers(), delayMs);
  }

  #fireTimers(): void {
    this.#timeoutAtMs = Infinity;
    const nowMs = this.nowMs();
    for (let count = 0; count < timersPerTurn; count++) {
      const event = this.#timers.popDue(nowMs);
      if (event === undefined) break;
      this.dispatchFact(event);
    }
    this.#arm();
  }

  #clearTimeout(): void {
    clearTimeout(this.#timeout);
    this.#timeout = undefined;
    this.#timeoutAtMs = Infinity;
  }

  #end(): void {
    this.#state = "ended";
    this.#inbox = [];
    this.#taken = 0;
    this.#clearTimeout();
  }

  #fail(error: Error): void {
    this.#end();
    if (!this.#isDemotion(error)) this.#logFault(error);
    this.#options.onFatal(error);
  }

  /**
   * Whether the error means lost leadership: the store is fenced or unavailable, or the lease has expired. A core failure never
   * counts.
   */
  #isDemotion(error: Error): boolean {
    if (error instanceof StepFailure) return false;
    const { fault } = error as { fault?: unknown };
    return fault === "fenced" || fault === "unavailable" || this.#options.mayAct?.() === false;
  }

  #logFault(error: Error): void {
    const cause = error.cause instanceof Error ? error.cause : error;
    const dump = error instanceof StepFailure ? `; event: ${dumpEvent(error.event)}` : "";
    this.#options.log.error(`${error.message}${dump}`, { stack: cause.stack });
  }
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
