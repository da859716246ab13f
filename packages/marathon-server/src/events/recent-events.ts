import { eventJson, type PublishedEvent, type CanView, receivesEvent } from "@mesolite/marathon";

/** The maximum number of buffered events. That covers one night in a quiet cluster, or the last few minutes in a busy one. */
const maxEvents = 1000;
/** Limits the total size, because many events contain a large app definition or deployment plan. */
const maxChars = 2 ** 21;

export interface RecentEvent {
  readonly event: PublishedEvent;
  readonly number: number;
}

/** A bounded buffer of the latest events, for clients that connect after they happened. */
export class RecentEvents {
  readonly #term: string;
  readonly #events: RecentEvent[] = [];
  #count = 0;
  #chars = 0;

  /** @param term the prefix of event IDs, which must be unique for each period of leadership */
  constructor(term: string) {
    this.#term = term;
  }

  add(event: PublishedEvent): RecentEvent {
    const recent = { event, number: ++this.#count };
    this.#events.push(recent);
    this.#chars += charsOf(recent);
    while (this.#events.length > maxEvents || this.#chars > maxChars) this.#chars -= charsOf(this.#events.shift());
    return recent;
  }

  /** Returns the event ID that a subscriber sends to resume. */
  idOf(number: number): string {
    return `${this.#term}-${number}`;
  }

  /**
   * Returns the events that follow an event ID. Returns undefined if the ID is from another period of leadership, or if some of
   * the following events have already been evicted.
   */
  after(id: string): readonly RecentEvent[] | undefined {
    const number = Number(/-(\d+)$/.exec(id)?.[1]);
    const evicted = this.#count - this.#events.length;
    if (id !== this.idOf(number) || number < evicted || number > this.#count) return undefined;
    return this.#events.slice(number - evicted);
  }

  /** Returns the events that the caller may view as a JSON array, oldest first. */
  toJson(sees: CanView, types: readonly string[] = [], principal?: string): string {
    const seen = this.#events.filter(
      ({ event }) => (types.length === 0 || types.includes(event.eventType)) && receivesEvent(event, sees, principal),
    );
    return `[${seen.map(({ event }) => eventJson(event)).join(",")}]`;
  }
}

function charsOf(recent: RecentEvent | undefined): number {
  const json = recent?.event.json;
  return typeof json === "string" ? json.length : 0;
}
