import type { ChaosEvent } from "./history.ts";

export interface Verdict {
  /** The number of individual checks performed. */
  readonly checks: number;
  readonly violations: readonly string[];
}

export type Rule = (history: readonly ChaosEvent[], limits: Limits) => Verdict;

export interface Limits {
  /** The maximum time from the old leader's failure until a new leader serves. */
  readonly failoverMs: number;
}
