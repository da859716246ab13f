import type { OfferStats } from "./offer-stats.ts";
import type { App } from "../runspec/app/app.ts";

/** What the launch queue remembers of one app. */
export interface QueueEntry {
  readonly appId: string;
  /** When the app began to wait. */
  readonly sinceMs: number;
  /** Instances that want a task. */
  readonly scheduled: number;
  /** Those of them that the over-capacity leaves room for. */
  readonly launchable: number;
  /** Configuration that was last asked for. */
  readonly configVersion: string;
  /** While an update is held: the definitions that scheduled instances are launched from, the stable one first. */
  readonly specs?: readonly App[] | undefined;
  readonly backoff?: Backoff;
  /** The backoff of the stable definition while an update is held. */
  readonly stableBackoff?: Backoff | undefined;
  readonly stats: OfferStats;
}

/** Belongs to one configuration of the app: another configuration starts without delay. */
export interface Backoff {
  readonly configVersion: string;
  readonly delayMs: number;
  readonly untilMs: number;
  /** How many launches have failed without a good while between them. */
  readonly failures: number;
}
