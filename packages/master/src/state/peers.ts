/** What the master keeps of agents and scheduler drivers as those who send it libprocess messages. */
import type { LinkBroken, MessageReceived } from "../protocol/inbound.ts";

/** An exchange that somebody has begun; at most one for a pid. */
export interface OpenAuthentication {
  readonly number: number;
  /** The last registration that came from the pid meanwhile. */
  readonly waiting?: MessageReceived;
}

/** `frameworks/PRINCIPAL/messages_…` of the metrics. What waits for --rate_limits is received, and not processed yet. */
export interface DriverMessages {
  received: number;
  processed: number;
}

/** The end of a driver's link must not overtake what it said before. */
export type FromDriver = MessageReceived | LinkBroken;

export interface Limit {
  /** A principal; absent: all together whom the flag does not name. */
  readonly principal?: string;
  readonly perSecond: number;
  /** So many messages may wait. */
  readonly capacity: number;
}

/** What the drivers under one limit have said too early. */
export interface Throttle {
  readonly limit: Limit;
  readonly waiting: FromDriver[];
  /** When the next is handled. */
  freeAtMs: number;
}
