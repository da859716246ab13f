import { eventJson, jobEventTypes, type PublishedEvent, type CanView } from "@mesolite/marathon";
import { type EventStream, type HttpRequest, openEventStream, sseFrame, sseHeartbeat } from "@mesolite/net";
import { type RecentEvent, RecentEvents } from "./recent-events.ts";

export interface EventBusOptions {
  /** Begins the events' ids: another one for each time that a Marathon leads. */
  readonly term: string;
  /** Events that wait for a slow subscriber at most; beyond it the stream is closed. */
  readonly maxWaitingFrames: number;
  readonly onAttached: (remoteAddress: string) => void;
  /** @param isSlow it was closed, as too many events waited */
  readonly onDetached: (remoteAddress: string, isSlow: boolean) => void;
}

interface Subscriber {
  readonly stream: EventStream;
  /** Wanted event types; when empty, those of Marathon. */
  readonly types: ReadonlySet<string>;
  readonly sees: CanView;
}

/** The subscribers of GET /v2/events. Each event is put into its frame once, whoever listens. */
export class EventBus {
  readonly #options: EventBusOptions;
  readonly #subscribers = new Set<Subscriber>();
  readonly recent: RecentEvents;

  constructor(options: EventBusOptions) {
    this.#options = options;
    this.recent = new RecentEvents(options.term);
  }

  /**
   * Somebody who was here before names the last event that he saw, as browsers do by themselves, and is sent what he missed.
   * @param sees whether the subscriber may see an app: it hears of what is about such alone
   */
  attach(request: HttpRequest, headers: Readonly<Record<string, string>>, sees: CanView): void {
    const { maxWaitingFrames, onAttached, onDetached } = this.#options;
    const stream = openEventStream(request.response, {
      contentType: "text/event-stream",
      headers: { "Cache-Control": "no-cache", ...headers },
      maxWaitingFrames,
      heartbeat: sseHeartbeat,
      onClose: (reason) => {
        this.#subscribers.delete(subscriber);
        onDetached(request.remoteAddress, reason === "slow");
      },
    });
    const subscriber: Subscriber = { stream, types: new Set(request.query.getAll("event_type")), sees };
    this.#subscribers.add(subscriber);
    const missed = this.#missedBy(subscriber, request.headers["last-event-id"]?.toString());
    if (missed !== "") stream.send(missed); // In one piece: as many events would be too many to wait.
    onAttached(request.remoteAddress);
  }

  publish(published: PublishedEvent): void {
    const event = this.recent.add(published);
    if (this.#subscribers.size === 0) return;
    const frame = Buffer.from(this.#frameOf(event));
    for (const subscriber of this.#subscribers) if (wants(subscriber, event)) subscriber.stream.send(frame);
  }

  #missedBy(subscriber: Subscriber, lastId: string | undefined): string {
    if (lastId === undefined) return "";
    const missed = this.recent.after(lastId);
    if (!missed) return sseFrame("events_missed", JSON.stringify({ eventType: "events_missed", lastEventId: lastId }));
    return missed
      .filter((event) => wants(subscriber, event))
      .map((event) => this.#frameOf(event))
      .join("");
  }

  #frameOf({ event, number }: RecentEvent): string {
    return sseFrame(event.eventType, eventJson(event), this.recent.idOf(number));
  }

  closeAll(): void {
    for (const { stream } of this.#subscribers) stream.close();
  }
}

function wants({ types, sees }: Subscriber, { event: { eventType, about } }: RecentEvent): boolean {
  const isOfType = types.size === 0 ? !jobEventTypes.some((type) => type === eventType) : types.has(eventType);
  return isOfType && about.every(sees);
}
