import type { CommonEffect } from "@mesolite/base";
import type { FrameworkInfo, Resource, scheduler } from "@mesolite/wire";
import type { MarathonConfig } from "./config.ts";
import type { PublishedEvent } from "./events/event-types.ts";
import type { AgentInfo } from "./model/instance.ts";

/** What happens to Marathon. */
export type MarathonEvent =
  /** First event. `recovered` holds the store's contents. */
  | {
      readonly kind: "started";
      readonly seed: number;
      readonly recovered: ReadonlyMap<string, Uint8Array>;
      readonly config: MarathonConfig;
    }
  | { readonly kind: "schedulerEvent"; readonly event: scheduler.Event }
  /** The SUBSCRIBE stream ended. The driver connects again after the next `subscribe` effect. */
  | { readonly kind: "schedulerDisconnected" }
  | SchedulerCallFailedEvent
  | ApiRequestEvent
  /** The result of `listReservations`. `agents` is absent if the request failed. */
  | { readonly kind: "reservationsListed"; readonly agents?: readonly AgentReservations[] | undefined }
  | { readonly kind: "probeFinished"; readonly probeId: string; readonly result: ProbeResult }
  /**
   * The machine's clock is so far ahead of the core's, which only counts what passes: it was set, or the machine slept. Schedules go by the
   * machine's.
   */
  | { readonly kind: "clockSet"; readonly aheadMs: number }
  | { readonly kind: "eventStreamAttached"; readonly remoteAddress: string }
  | { readonly kind: "eventStreamDetached"; readonly remoteAddress: string }
  | { readonly kind: "timer"; readonly timer: MarathonTimer };

/** An agent that is registered with the master, and the reservations that any Marathon has made on it. */
export interface AgentReservations {
  readonly agent: AgentInfo;
  /** It is connected and not deactivated, so its resources are offered. */
  readonly isActive: boolean;
  readonly resources: readonly Resource[];
}

/** A call did not do what it should: logged, and the instances that an ACCEPT was to launch are seen to. */
export interface SchedulerCallFailedEvent {
  readonly kind: "schedulerCallFailed";
  readonly call: scheduler.Call;
  /** `refused`: the master said no, nothing of it has happened. `failed` (also when absent): nobody knows whether it arrived. */
  readonly outcome?: "refused" | "failed";
  readonly message: string;
}

/** A write over REST; answered by exactly one `reply` effect. Made by `handleApi`, not by hand. */
export interface ApiRequestEvent {
  readonly kind: "apiRequest";
  readonly requestId: string;
  readonly method: string;
  /** Decoded path without query, as in "/v2/apps//nginx". */
  readonly path: string;
  readonly query: Query;
  /** The parsed JSON; `undefined` = no body. */
  readonly body?: unknown;
  /** A sentence for each field of a definition that nobody knows, up to a few. */
  readonly unknownFields?: readonly string[];
  readonly remoteAddress: string;
  /** Who has logged in. */
  readonly principal?: string | undefined;
}

export type Query = Readonly<Record<string, readonly string[]>>;

export type MarathonTimer =
  | { readonly kind: "scaleCheck" }
  | { readonly kind: "reconcile" }
  | { readonly kind: "pollReservations" }
  | { readonly kind: "overdueCheck" }
  | { readonly kind: "unreachableCheck" }
  | { readonly kind: "killRetry" }
  | { readonly kind: "revive" }
  | { readonly kind: "backoffEnded"; readonly appId: string }
  | { readonly kind: "matchOffers" }
  /** More was touched than fits into one step. */
  | { readonly kind: "unsettledApps" }
  /** An instance may have run for long enough to count. */
  | { readonly kind: "steadyCheck"; readonly appId: string }
  /** It should be done by now. */
  | { readonly kind: "deploymentOverdue"; readonly deploymentId: string }
  /** The canaries of an app have run for their `pauseSeconds`. */
  | { readonly kind: "pauseEnded"; readonly deploymentId: string; readonly appId: string }
  /** The next slice of a long change over REST, or the next change. */
  | { readonly kind: "changeContinued" }
  | { readonly kind: "launchTokens" }
  /** Schedules of jobs may be due. */
  | { readonly kind: "agenda" }
  /** A run of a job must have begun by now. */
  | { readonly kind: "runStartDue"; readonly specId: string }
  | { readonly kind: "healthCheck"; readonly instanceId: string; readonly index: number }
  | { readonly kind: "readinessCheck"; readonly instanceId: string; readonly index: number };

export type ProbeResult =
  | { readonly kind: "http"; readonly status: number; readonly contentType?: string; readonly body?: string }
  | { readonly kind: "tcp" }
  | { readonly kind: "failed"; readonly message: string };

/** What Marathon wants done. */
export type MarathonEffect =
  | CommonEffect<MarathonEvent>
  | ReplyEffect
  /** Opens the SUBSCRIBE stream (again). */
  | { readonly kind: "subscribe"; readonly frameworkInfo: FrameworkInfo; readonly suppressedRoles: readonly string[] }
  /** The driver adds framework id and stream id. */
  | { readonly kind: "callScheduler"; readonly call: scheduler.Call }
  | ({ readonly kind: "publish" } & PublishedEvent)
  | ProbeEffect
  /** Requests the reservations on all agents from the master. The driver responds with `reservationsListed`. */
  | { readonly kind: "listReservations" }
  /** Leadership was given up by DELETE /v2/leader: the driver ends this core, after replies are written. */
  | { readonly kind: "abdicate" }
  /** Marathon cannot go on; `code` as in Marathon's table of exit codes. */
  | { readonly kind: "exit"; readonly code: number; readonly message: string };

export interface ReplyEffect extends Answer {
  readonly kind: "reply";
  readonly requestId: string;
}

/** An HTTP answer. `body` text is UTF-8; without `contentType` it is JSON. */
export interface Answer {
  readonly status: number;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Iterable<string>;
}

/** Asks the driver to try an HTTP GET or a TCP connection and to feed `probeFinished` back. */
export interface ProbeEffect {
  readonly kind: "probe";
  readonly probeId: string;
  readonly protocol: "http" | "https" | "tcp";
  readonly host: string;
  readonly port: number;
  readonly path?: string;
  readonly timeoutMs: number;
  /** The answer's body and content type are wanted (readiness checks that preserve the last response). */
  readonly wantBody?: boolean;
}
