import type { ContentFormat, FilesResult, HttpReply, SetLoggingLevelResult } from "@mesolite/http-api";
import type { scheduler } from "@mesolite/wire";
import type { OperatorCalled } from "../events.ts";
import type { SchedulerCalled } from "../protocol/inbound.ts";

/** Pass the event to the core. The reply effect with the same `requestId` is the response. */
export interface DispatchResult {
  readonly kind: "event";
  readonly event: SchedulerCalled | OperatorCalled;
}

/** Pass several events with the same `requestId` to the core. The first reply effect is the response to all of them. */
export interface DispatchAllResult {
  readonly kind: "events";
  readonly events: readonly SchedulerCalled[];
}

/**
 * Open a stream to a scheduler: generate a stream ID, send 200 with the format's `Content-Type` and `Mesos-Stream-Id`, then pass
 * `schedulerSubscribed` to the core. Subscription errors are reported on the stream, not in the HTTP status.
 */
export interface SubscribeResult {
  readonly kind: "subscribe";
  readonly format: ContentFormat;
  readonly subscribe: scheduler.Call_Subscribe;
  readonly frameworkId?: string | undefined;
  readonly principal?: string | undefined;
}

/** The format of an event stream: operator API records, or the JSON lines that the web UI reads. */
export type EventFormat = ContentFormat | "lines";

/**
 * Open an operator API event stream: send 200 with the format's `Content-Type`, then pass `operatorSubscribed` to the core, which
 * writes to the stream with `sendState` and `publish`.
 */
export interface SubscribeToEventsResult {
  readonly kind: "subscribeToEvents";
  readonly format: EventFormat;
}

/** Respond with data from outside the core: the usage that the agents measure, or the addresses of all masters and agents. */
interface MonitoringResult {
  readonly kind: "agentsUsage" | "scrapeTargets";
}

export type ApiResult =
  | HttpReply
  | MonitoringResult
  | DispatchResult
  | DispatchAllResult
  | SubscribeResult
  | SubscribeToEventsResult
  | FilesResult
  | SetLoggingLevelResult;
