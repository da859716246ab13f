import type { OfferStats } from "./offer-stats.ts";
import type { App } from "../runspec/app/app.ts";

/** The launch queue's state for one app. */
export interface QueueEntry {
  readonly appId: string;
  /** When the app started waiting. */
  readonly sinceMs: number;
  /** The number of instances that are waiting for a task. */
  readonly scheduled: number;
  /** How many of the scheduled instances can be launched without exceeding the over-capacity limit. */
  readonly launchable: number;
  /** The configuration version of the most recently queued launches. */
  readonly configVersion: string;
  /**
   * Set while an update is on hold. Lists the definitions that have instances waiting for an offer, with the stable (pre-update)
   * definition first.
   */
  readonly specs?: readonly App[] | undefined;
  readonly backoff?: Backoff;
  /** The launch backoff of the stable (pre-update) definition while an update is on hold. */
  readonly stableBackoff?: Backoff | undefined;
  readonly stats: OfferStats;
}

/** The backoff of one configuration of an app. A different configuration starts without a delay. */
export interface Backoff {
  readonly configVersion: string;
  readonly delayMs: number;
  readonly untilMs: number;
  /** The number of failed launches since the backoff last expired or was reset. */
  readonly failures: number;
}
