import type { ProbeResult } from "./probe.ts";

/** A busy daemon may miss one probe. It has a problem after two or more that span this time. */
const maxSilenceMs = 10_000;
/** The time that a daemon has from its start to its first response. */
const maxStartMs = 60_000;
/** Longer than an election and the backoff of a client together. */
const maxDisconnectedMs = 30_000;
/** A crash loop is this many restarts within the window. */
const crashLoopRestarts = 3;
const crashLoopWindowMs = 180_000;
const minStableMs = 15_000;

type Failure = Exclude<ProbeResult, { kind: "responded" }>;

export type Verdict =
  | { readonly kind: "working" | "starting" | "crashing" }
  | { readonly kind: "unresponsive"; readonly failure: Failure; readonly forMs: number }
  | { readonly kind: "disconnected"; readonly from: string; readonly forMs: number };

/** Decides from a daemon's recent probes and restarts whether it works. The times are those of a monotonic clock. */
export class DaemonHistory {
  #startedMs: number;
  #hasResponded = false;
  #restarts: number | undefined;
  #restartTimesMs: readonly number[] = [];
  #outage: { readonly sinceMs: number; readonly untilMs: number; readonly probes: number; readonly failure: Failure } | undefined;
  #disconnection: { readonly sinceMs: number; readonly from: string } | undefined;

  constructor(nowMs: number) {
    this.#startedMs = nowMs;
  }

  /** When the daemon was last seen starting. */
  get startedMs(): number {
    return this.#startedMs;
  }

  get isResponding(): boolean {
    return this.#hasResponded && !this.#outage;
  }

  /** @param restarts the supervisor's counter. Its first value may be months old, and an upgrade resets it */
  countRestarts(restarts: number, nowMs: number): void {
    const added = Math.min(restarts - (this.#restarts ?? restarts), crashLoopRestarts);
    this.#restarts = restarts;
    if (added <= 0) return;
    this.#restartTimesMs = [...this.#restartTimesMs, ...Array<number>(added).fill(nowMs)].slice(-crashLoopRestarts);
    // A daemon that never gets as far as a response must not count as starting for ever.
    if (this.#hasResponded) this.#outage = undefined;
    this.#hasResponded = false;
    this.#disconnection = undefined;
    this.#startedMs = nowMs;
  }

  /** @param lostSource the server that the daemon follows, if it has no connection to it */
  responded(lostSource: string | undefined, nowMs: number): void {
    if (this.#outage?.failure.kind === "closed") this.#startedMs = nowMs;
    this.#hasResponded = true;
    this.#outage = undefined;
    this.#disconnection =
      lostSource === undefined ? undefined : { sinceMs: this.#disconnection?.sinceMs ?? nowMs, from: lostSource };
  }

  failed(failure: Failure, sentMs: number, nowMs: number): void {
    const before = this.#outage;
    // The backlog of a hung daemon fills up, and then it looks as if a firewall dropped the connections.
    const cause = failure.kind === "blocked" && before?.failure.kind === "hung" ? before.failure : failure;
    this.#outage = { sinceMs: before?.sinceMs ?? sentMs, untilMs: nowMs, probes: (before?.probes ?? 0) + 1, failure: cause };
  }

  verdict(nowMs: number): Verdict {
    if (this.#isCrashing(nowMs)) return { kind: "crashing" };
    if (this.#outage) {
      const { sinceMs, untilMs, probes, failure } = this.#outage;
      if (probes >= 2 && untilMs - sinceMs >= (this.#hasResponded ? maxSilenceMs : maxStartMs))
        return { kind: "unresponsive", failure, forMs: nowMs - sinceMs };
    }
    // The supervisor does not count a restart that the operator has requested.
    if (!this.#hasResponded || this.#outage?.failure.kind === "closed") return { kind: "starting" };
    const lost = this.#disconnection;
    return lost && nowMs - lost.sinceMs >= maxDisconnectedMs
      ? { kind: "disconnected", from: lost.from, forMs: nowMs - lost.sinceMs }
      : { kind: "working" };
  }

  /** A crash loop ends when the daemon has run for as long as its last two attempts together. */
  #isCrashing(nowMs: number): boolean {
    const [firstMs, lastMs] = [this.#restartTimesMs[0], this.#restartTimesMs[crashLoopRestarts - 1]];
    if (firstMs === undefined || lastMs === undefined) return false;
    return lastMs - firstMs <= crashLoopWindowMs && nowMs - lastMs < Math.max(minStableMs, lastMs - firstMs);
  }
}
