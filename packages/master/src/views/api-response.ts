import type { ContentFormat, FilesAnswer, HttpReply, SetLoggingLevelAnswer } from "@mesolite/http-api";
import type { scheduler } from "@mesolite/wire";
import type { OperatorCalled } from "../events.ts";
import type { SchedulerCalled } from "../protocol/inbound.ts";

/** Feed the event to the core; its reply effect with the same `requestId` is the answer. */
export interface DispatchAnswer {
  readonly kind: "event";
  readonly event: SchedulerCalled | OperatorCalled;
}

/** The same of several with one `requestId`: the first reply effect is the answer to all. */
export interface DispatchAllAnswer {
  readonly kind: "events";
  readonly events: readonly SchedulerCalled[];
}

/**
 * Open a stream to a scheduler: draw a stream id, send 200 with `Content-Type` of the format and `Mesos-Stream-Id`, then feed
 * `schedulerSubscribed`. Whatever is wrong with the framework is said on the stream, not in the status.
 */
export interface SubscribeAnswer {
  readonly kind: "subscribe";
  readonly format: ContentFormat;
  readonly subscribe: scheduler.Call_Subscribe;
  readonly frameworkId?: string | undefined;
  readonly principal?: string | undefined;
}

/** The operator API's events as its records, or as the lines that the web pages read. */
export type EventFormat = ContentFormat | "lines";

/**
 * Open a stream of the operator API's events: send 200 with `Content-Type` of the format, then feed `operatorSubscribed`. What comes on it the
 * core says by `sendState` and `publish`.
 */
export interface SubscribeToEventsAnswer {
  readonly kind: "subscribeToEvents";
  readonly format: EventFormat;
}

export type ApiAnswer =
  | HttpReply
  | DispatchAnswer
  | DispatchAllAnswer
  | SubscribeAnswer
  | SubscribeToEventsAnswer
  | FilesAnswer
  | SetLoggingLevelAnswer;
