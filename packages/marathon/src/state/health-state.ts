import type { ProbeEffect } from "../messages.ts";

/** The results of one health check of one instance. Times are in milliseconds since the epoch. */
export interface HealthResult {
  readonly index: number;
  readonly alive: boolean;
  readonly consecutiveFailures: number;
  readonly firstSuccessMs?: number;
  readonly lastSuccessMs?: number;
  readonly lastFailureMs?: number;
  readonly lastFailureCause?: string;
}

export interface ReadinessResult {
  readonly name: string;
  readonly ready: boolean;
  readonly lastResponse?: { readonly status: number; readonly contentType: string; readonly body: string };
  /** A human-readable reason why the check did not pass. */
  readonly problem?: string;
}

/** A failure that is ignored because it occurred within the grace period and before the first success. */
export interface ExcusedFailure {
  readonly cause: string;
  /** The end of the grace period. */
  readonly untilMs: number;
}

/** Kept only in memory. After a restart, every instance is checked again. */
export interface HealthState {
  /** Keyed by instance ID, then by the index in the app's `healthChecks`. */
  readonly results: Map<string, Map<number, HealthResult>>;
  /** Keyed by instance ID, then by check index. Contains only instances that an active deployment waits for or has waited for. */
  readonly readiness: Map<string, Map<number, ReadinessResult>>;
  /** The last ignored failure of each instance. */
  readonly excused: Map<string, ExcusedFailure>;
  /** When Marathon started checking each instance, which is when its grace period starts. */
  readonly watchedSinceMs: Map<string, number>;
  /** Limited by --max_concurrent_marathon_health_checks. */
  readonly inFlight: Map<string, PendingProbe>;
  /** Queued probes, at most one per check. */
  readonly waiting: Map<string, PendingProbe>;
}

export interface PendingProbe {
  readonly purpose: "health" | "readiness";
  readonly instanceId: string;
  /** The result is ignored if the instance no longer has this task. */
  readonly taskId: string;
  readonly index: number;
  readonly effect: Omit<ProbeEffect, "kind">;
}

export function newHealthState(): HealthState {
  return {
    results: new Map(),
    readiness: new Map(),
    excused: new Map(),
    watchedSinceMs: new Map(),
    inFlight: new Map(),
    waiting: new Map(),
  };
}
