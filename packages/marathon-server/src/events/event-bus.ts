import { eventJson, optInEventTypes, type PublishedEvent, type CanView, receivesEvent } from "@mesolite/marathon";
import { type EventStream, type HttpRequest, openEventStream, sseFrame, sseHeartbeat } from "@mesolite/net";
import { classicEventJson, isClassicRequest } from "../http/classic-api.ts";
import { type RecentEvent, RecentEvents } from "./recent-events.ts";

export interface EventBusOptions {
  /** The prefix of event IDs. It changes each time that this process becomes the leader. */
  readonly term: string;
  /** Maximum number of events buffered for a slow subscriber. The stream is closed beyond that. */
  readonly maxWaitingFrames: number;
  readonly onAttached: (remoteAddress: string, principal: string | undefined) => void;
  /** @param isSlow whether the stream was closed because too many events were buffered */
  readonly onDetached: (remoteAddress: string, isSlow: boolean, principal: string | undefined) => void;
}

interface Subscriber {
  readonly stream: EventStream;
  /** The requested event types. Empty means all types except job events. */
  readonly types: ReadonlySet<string>;
  readonly sees: CanView;
  readonly principal: string | undefined;
  readonly toJson: typeof eventJson;
}

/** Delivers events to the subscribers of GET /v2/events. Each event is framed once for each format. */
export class EventBus {
  readonly #options: EventBusOptions;
  readonly #subscribers = new Set<Subscriber>();
  readonly recent: RecentEvents;

  constructor(options: EventBusOptions) {
    this.#options = options;
    this.recent = new RecentEvents(options.term);
  }

  /**
   * Adds a subscriber. If the subscriber sends Last-Event-ID, as browsers do on reconnect, it first receives the events that it
   * missed.
   * @param sees whether the subscriber may view an app. The subscriber receives events only about apps that it may view.
   */
  attach(request: HttpRequest, headers: Readonly<Record<string, string>>, sees: CanView, principal?: string): void {
    const { maxWaitingFrames, onAttached, onDetached } = this.#options;
    const stream = openEventStream(request.response, {
      contentType: "text/event-stream",
      headers: { "Cache-Control": "no-cache", ...headers },
      maxWaitingFrames,
      heartbeat: sseHeartbeat,
      onClose: (reason) => {
        this.#subscribers.delete(subscriber);
        onDetached(request.remoteAddress, reason === "slow", principal);
      },
    });
    const toJson = isClassicRequest(request) ? classicEventJson : eventJson;
    const subscriber: Subscriber = { stream, types: new Set(request.query.getAll("event_type")), sees, principal, toJson };
    this.#subscribers.add(subscriber);
    const missed = this.#missedBy(subscriber, request.headers["last-event-id"]?.toString());
    if (missed !== "") stream.send(missed); // Send the missed events as one frame, because separate frames could exceed the buffer limit.
    onAttached(request.remoteAddress, principal);
  }

  publish(published: PublishedEvent): void {
    const event = this.recent.add(published);
    if (this.#subscribers.size === 0) return;
    const frames = new Map<Subscriber["toJson"], Buffer>();
    for (const subscriber of this.#subscribers) {
      if (!wants(subscriber, event)) continue;
      const frame = frames.get(subscriber.toJson) ?? Buffer.from(this.#frameOf(event, subscriber));
      frames.set(subscriber.toJson, frame);
      subscriber.stream.send(frame);
    }
  }

  #missedBy(subscriber: Subscriber, lastId: string | undefined): string {
    if (lastId === undefined) return "";
    const missed = this.recent.after(lastId);
    if (!missed && subscriber.toJson === classicEventJson) return "";
    if (!missed) return sseFrame("events_missed", JSON.stringify({ eventType: "events_missed", lastEventId: lastId }));
    return missed
      .filter((event) => wants(subscriber, event))
      .map((event) => this.#frameOf(event, subscriber))
      .join("");
  }

  #frameOf({ event, number }: RecentEvent, { toJson }: Subscriber): string {
    return sseFrame(event.eventType, toJson(event), this.recent.idOf(number));
  }

  closeAll(): void {
    for (const { stream } of this.#subscribers) stream.close();
  }
}

function wants({ types, sees, principal }: Subscriber, { event }: RecentEvent): boolean {
  const isOfType = types.size === 0 ? !optInEventTypes.some((type) => type === event.eventType) : types.has(event.eventType);
  return isOfType && receivesEvent(event, sees, principal);
}
