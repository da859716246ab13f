/**
 * The contract between a state machine (a "core") and its driver: the runtime in production, the simulator in tests.
 *
 * `step` is synchronous and total: it handles every event in every state. It validates before it mutates, so a rejected event
 * changes nothing. It performs no I/O, and returns its side effects as an ordered list. The driver persists the batch's writes
 * once, and only then performs the remaining effects.
 */
export interface Core<Event, Effect> {
  /**
   * @param event describes something that happened, and is named in the past tense. It carries every ID and random value that the
   * core needs to handle it.
   * @param nowMs milliseconds since the epoch on the driver's monotonic clock, which never goes back during a core's lifetime
   */
  step(event: Event, nowMs: number): readonly Effect[];
}

/** Requests that the driver deliver `event` at or after `atMs`. A second timer with the same `id` replaces the first. */
export interface SetTimer<Event> {
  readonly kind: "setTimer";
  readonly id: string;
  readonly atMs: number;
  readonly event: Event;
}

/** Cancels a timer. Unknown IDs are ignored. */
export interface ClearTimer {
  readonly kind: "clearTimer";
  readonly id: string;
}

/**
 * A class whose instances may be part of a core's state. It must use `private` fields, not `#` fields, so that snapshots can read
 * them.
 */
export type StateClass = abstract new (...args: never[]) => object;

/** Everything needed to record and replay one kind of core. */
export interface Recordable<C extends object> {
  /** The name of this kind of core in recordings. */
  readonly kind: string;
  /** Creates a core in its initial state. */
  make(): C;
  /**
   * Returns the state as chunks of text. The chunks are a snapshot taken at the time of the call, so the caller may consume them
   * slowly.
   */
  digest(core: C): Iterable<string>;
  /**
   * All classes that occur in the core's state, other than plain data, Maps, Sets and typed arrays. The core's own class comes
   * first.
   */
  readonly classes: readonly StateClass[];
}
