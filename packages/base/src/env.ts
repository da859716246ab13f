/** A daemon's source of time and randomness. The runtime and the simulator each provide an implementation. */
export interface Env {
  /** Wall-clock milliseconds since the epoch. This clock can jump, so use it only for display. */
  now(): number;
  /** Monotonic milliseconds. Use this clock for all timeouts. */
  monotonicMs(): number;
  /** Uniform integer in [0, bound). */
  randomInt(bound: number): number;
  /**
   * Returns a random UUID (RFC 4122, lowercase). A core does not generate IDs itself: the daemon generates them and passes them
   * in events.
   */
  newId(): string;
}
