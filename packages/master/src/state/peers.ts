/** The state that the master keeps for libprocess peers, which are agents and scheduler drivers. */
import type { LinkBroken, MessageReceived } from "../protocol/inbound.ts";

/** An authentication exchange in progress. There is at most one per pid. */
export interface OpenAuthentication {
  readonly number: number;
  /** The last registration received from the pid during the exchange. */
  readonly waiting?: MessageReceived;
}

/** The `frameworks/PRINCIPAL/messages_…` metrics. A message throttled by --rate_limits counts as received but not processed. */
export interface DriverMessages {
  received: number;
  processed: number;
}

/**
 * An event from a scheduler driver. Broken links are queued together with messages, so that a broken link is never handled before
 * the driver's earlier messages.
 */
export type FromDriver = MessageReceived | LinkBroken;

export interface Limit {
  /**
   * The principal that the limit applies to. If absent, the limit is shared by all principals that --rate_limits does not list.
   */
  readonly principal?: string;
  readonly perSecond: number;
  /** The maximum number of queued messages. */
  readonly capacity: number;
}

/** The queue of throttled events from the drivers that share one limit. */
export interface Throttle {
  readonly limit: Limit;
  readonly waiting: FromDriver[];
  /** The earliest time at which the next event may be handled. */
  freeAtMs: number;
}
