import type { ClearTimer, Core, Put, Random, SetTimer } from "@mesolite/base";
import { stepBatch, TimerHeap } from "@mesolite/runtime";
import type { EventQueue } from "./event-queue.ts";
import { ProcessClock } from "./process-clock.ts";
import type { Stoppable } from "./stoppable.ts";
import { TornDisk } from "./torn-disk.ts";

/** A term of leadership: its initial state, and the shared store that replaces the process's own disk. */
export interface Term {
  readonly recovered: ReadonlyMap<string, Uint8Array>;
  /** @param done called when `puts` are durable; not called if the term ends first */
  readonly commit: (puts: readonly Put[], done: () => void) => void;
  /** Returns whether this process may still act as the leader. Checked before the effects of each batch are performed. */
  readonly mayAct: () => boolean;
  readonly program: Stoppable;
}

/** The parts of a simulated process. `boot` creates a new state machine and its first event from the contents of the disk. */
export interface ProcessParts<Event, Effect extends { readonly kind: string }> {
  readonly name: string;
  readonly boot: (recovered: ReadonlyMap<string, Uint8Array>) => { readonly core: Core<Event, Effect>; readonly first: Event };
  readonly perform: (effect: Effect, self: SimulatedProcess<Event, Effect>) => void;
  /** Called after this process has handled an event. The resulting effects may not have been performed yet. */
  readonly observe: (self: SimulatedProcess<Event, Effect>, event: Event) => void;
  /** Called before this process handles an event. */
  readonly before?: ((event: Event, self: SimulatedProcess<Event, Effect>) => void) | undefined;
  /** Called when the process has crashed in the middle of a batch, as requested by `crashMidBatch`. */
  readonly crashed: () => void;
  /** Called when this process may no longer act as the leader. Its state machine has already been discarded. */
  readonly deposed?: (() => void) | undefined;
  /**
   * The rate of the process's clock. If absent, the process is ideal: it handles each event immediately and separately, commits
   * take no time, and the clock is exact. If set, events that arrive close together share a batch, and a commit takes a few
   * milliseconds (or blocks on a full disk).
   */
  readonly clockRate?: number | undefined;
  /**
   * Called after a batch's effects have been performed. At that point, the events that the process has published reflect its
   * current state.
   */
  readonly settled?: (() => void) | undefined;
  /** Called when the disk has been full for a second, so that waiting clients get a response; see `RunCoreOptions.onFull`. */
  readonly full?: (() => void) | undefined;
  /** Returns the extra delay for a commit to the local disk. */
  readonly extraCommitMs?: (() => number) | undefined;
}

interface Batch<Effect> {
  readonly puts: readonly Put[];
  readonly effects: readonly Effect[];
}

/** The real driver's retry interval for a full disk. */
const fullDiskRetryMs = 1_000;
/** The interval for polling whether a frozen process or a hung disk has recovered. */
const stallPollIntervalMs = 200;

/**
 * One simulated daemon: a state machine, its timers, and either a local disk ({@link TornDisk}) or the leader's shared store. It
 * follows the real driver's contract (`stepBatch`): persist first, then perform effects. A crash loses the state machine, the
 * timers and all pending events, and may leave the current commit partly written.
 */
export class SimulatedProcess<Event, Effect extends { readonly kind: string }> {
  readonly name: string;
  readonly disk = new TornDisk();
  /** While this is set, commits are rejected and retried, which blocks everything that depends on them. */
  isDiskFull = false;
  /** While this is set, syncs hang and commits block. The data is already written, so it survives a process crash. */
  isDiskHung = false;
  /**
   * While this is set, the process is paused, as by SIGSTOP. Incoming events and due timers queue up and are then handled
   * together.
   */
  isFrozen = false;
  /** The number of rejected commit attempts. */
  refusedCommits = 0;
  /** Set while a commit has been waiting for disk space for more than a second. New write requests are rejected. */
  isShortOfSpace = false;
  /**
   * The number of times that the process has started. Events that were sent to it before a restart are never delivered after the
   * restart.
   */
  incarnation = 0;
  readonly #parts: ProcessParts<Event, Effect>;
  readonly #queue: EventQueue;
  readonly #random: Random;
  #core: Core<Event, Effect> | undefined;
  #term: Term | undefined;
  #hasBooted = false;
  #clock: ProcessClock;
  #timers = new TimerHeap<Event>();
  /** An iterable copy of the pending timers. */
  #armed = new Map<string, { readonly atMs: number; readonly event: Event }>();
  #inbox: Event[] = [];
  #isBusy = false;
  #committing: readonly Put[] = [];
  #crashDuringNextBatch = false;
  #failsNextCommit = false;

  constructor(parts: ProcessParts<Event, Effect>, queue: EventQueue, random: Random) {
    this.name = parts.name;
    this.#parts = parts;
    this.#queue = queue;
    this.#random = random;
    this.#clock = new ProcessClock(queue, 1);
  }

  get up(): boolean {
    return this.#core !== undefined;
  }

  /** Whether all events so far have been handled, and their effects performed. */
  get isIdle(): boolean {
    return !this.#isBusy && !this.isFrozen;
  }

  /** The time on this process's clock. */
  get nowMs(): number {
    return this.#clock.nowMs();
  }

  /** Undefined while the process is down, and until it has handled its first event. */
  get core(): Core<Event, Effect> | undefined {
    return this.#hasBooted ? this.#core : undefined;
  }

  /** @param term if absent, the process runs standalone from its own disk */
  start(term?: Term): void {
    if (this.#core) return;
    this.incarnation++;
    this.#term = term;
    this.#clock = new ProcessClock(this.#queue, this.#parts.clockRate ?? 1);
    const { core, first } = this.#parts.boot(term?.recovered ?? this.disk.read());
    this.#core = core;
    this.deliver(first);
  }

  crash(): void {
    if (!this.#term && !this.isDiskFull) this.disk.crashDuring(this.#committing, this.#random, this.isDiskHung);
    this.#committing = [];
    this.isShortOfSpace = false;
    this.#core = undefined;
    this.#hasBooted = false;
    this.#timers = new TimerHeap();
    this.#armed = new Map();
    this.#inbox = [];
    this.#isBusy = false;
    this.isFrozen = false;
    this.#crashDuringNextBatch = false;
    this.#failsNextCommit = false;
  }

  /** Yields the events of the timers that fire within `ms`. */
  *dueWithin(ms: number): Iterable<Event> {
    const untilMs = this.#clock.nowMs() + ms;
    for (const { atMs, event } of this.#armed.values()) if (atMs <= untilMs) yield event;
  }

  /** Schedules a crash at the worst moment: during the next batch's commit, or partway through its effects. */
  crashMidBatch(): void {
    this.#crashDuringNextBatch = true;
  }

  /** Makes the next commit fail. As after any disk error other than a full disk, the daemon exits and is restarted. */
  failNextCommit(): void {
    this.#failsNextCommit = true;
  }

  /** Cancels a pending `crashMidBatch` or `failNextCommit`. */
  cancelPendingFaults(): void {
    this.#crashDuringNextBatch = false;
    this.#failsNextCommit = false;
  }

  /** Delivers an event. The event is dropped if the process is down. */
  deliver(event: Event): void {
    if (!this.#core) return;
    this.#inbox.push(event);
    if (this.#parts.clockRate === undefined) return this.#finish(this.#step());
    if (!this.#isBusy) this.#nextTurn();
  }

  /** Delivers an event after a delay, unless the process has crashed or restarted by then. */
  deliverAfter(delayMs: number, event: Event): void {
    this.#later(delayMs, () => this.deliver(event));
  }

  #nextTurn(): void {
    this.#isBusy = true;
    this.#later(this.#random.int(3), () => this.#runBatch());
  }

  #runBatch(): void {
    if (this.isFrozen) return this.#later(stallPollIntervalMs, () => this.#runBatch());
    const batch = this.#step();
    if (batch.puts.length === 0) return this.#finish(batch);
    this.#committing = batch.puts;
    const { incarnation } = this;
    this.#term?.commit(batch.puts, () => this.incarnation === incarnation && this.#core && this.#finish(batch));
    if (this.#crashDuringNextBatch && this.#random.chance(0.3)) return this.#crashNow();
    if (!this.#term) this.#later(1 + this.#random.int(4) + (this.#parts.extraCommitMs?.() ?? 0), () => this.#commit(batch));
  }

  #commit(batch: Batch<Effect>, isRetry = false): void {
    if (this.#failsNextCommit) return this.#crashNow();
    if (this.isFrozen || this.isDiskHung) return this.#later(stallPollIntervalMs, () => this.#commit(batch, isRetry));
    if (!this.isDiskFull) return this.#finish(batch);
    this.refusedCommits++;
    if (isRetry && !this.isShortOfSpace) {
      this.isShortOfSpace = true;
      this.#parts.full?.();
    }
    this.#later(fullDiskRetryMs, () => this.#commit(batch, true));
  }

  /** Passes all queued events to the state machine. */
  #step(): Batch<Effect> {
    const { before, observe } = this.#parts;
    const events = this.#inbox;
    this.#inbox = [];
    let taken = 0;
    const next = (): Event | undefined => {
      const handled = events[taken - 1];
      if (handled !== undefined) {
        this.#hasBooted = true;
        observe(this, handled);
      }
      const event = events[taken++];
      if (event !== undefined) before?.(event, this);
      return event;
    };
    return stepBatch(this.#core as Core<Event, Effect>, next, () => this.#clock.nowMs()) as Batch<Effect>;
  }

  #finish({ puts, effects }: Batch<Effect>): void {
    if (!this.#term) this.disk.commit(puts);
    this.#committing = [];
    this.isShortOfSpace = false;
    if (this.#term && !this.#term.mayAct()) return this.#halt();
    const crashAfter = this.#crashDuringNextBatch && effects.length > 0 ? this.#random.int(effects.length + 1) : undefined;
    const { incarnation } = this;
    for (const [index, effect] of effects.entries()) {
      if (index === crashAfter) break;
      this.#perform(effect);
      if (!this.#core || this.incarnation !== incarnation) return; // An `exit` was among the effects.
    }
    if (crashAfter !== undefined) return this.#crashNow();
    this.#isBusy = false;
    this.#parts.settled?.();
    if (this.#inbox.length > 0) this.#nextTurn();
  }

  #halt(): void {
    this.crash();
    this.#parts.deposed?.();
  }

  #crashNow(): void {
    this.crash();
    this.#parts.crashed();
  }

  #perform(effect: Effect): void {
    if (effect.kind === "setTimer") return this.#setTimer(effect as unknown as SetTimer<Event>);
    if (effect.kind === "clearTimer") return this.#clearTimer((effect as unknown as ClearTimer).id);
    this.#parts.perform(effect, this);
  }

  #clearTimer(id: string): void {
    this.#timers.clear(id);
    this.#armed.delete(id);
  }

  #setTimer(timer: SetTimer<Event>): void {
    this.#timers.set(timer.id, timer.atMs, timer.event);
    this.#armed.set(timer.id, timer);
    const timers = this.#timers;
    const fire = (): void => {
      if (timers !== this.#timers) return; // The timer was set before the process restarted.
      const event = timers.popDue(this.#clock.nowMs());
      if (this.#armed.get(timer.id) === timer) this.#armed.delete(timer.id);
      if (event !== undefined) this.deliver(event);
    };
    this.#queue.at(this.#clock.trueMs(timer.atMs), () => this.#inProgram(fire));
  }

  /** Schedules an action that runs only if the process has not crashed or restarted by then. */
  #later(delayMs: number, action: () => void): void {
    const { incarnation } = this;
    const act = (): void => {
      if (this.incarnation === incarnation && this.#core) action();
    };
    this.#queue.after(delayMs, () => this.#inProgram(act));
  }

  #inProgram(action: () => void): void {
    if (this.#term) this.#term.program.run(action);
    else action();
  }
}
