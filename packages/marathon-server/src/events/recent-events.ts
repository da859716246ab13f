import { eventJson, type PublishedEvent, type CanView } from "@mesolite/marathon";

/** Enough for a night of a quiet cluster, or the last minutes of a busy one. */
const mostEvents = 1000;
/** Many have the definition of an app or the plan of a deployment in them, which may be large; small ones are bounded by their number. */
const mostChars = 2 ** 21;

export interface RecentEvent {
  readonly event: PublishedEvent;
  readonly number: number;
}

/** The last events, for those who come after they happened. Older ones are forgotten. */
export class RecentEvents {
  readonly #term: string;
  readonly #events: RecentEvent[] = [];
  #count = 0;
  #chars = 0;

  /** @param term differs between leaders, and between the times that one leads */
  constructor(term: string) {
    this.#term = term;
  }

  add(event: PublishedEvent): RecentEvent {
    const recent = { event, number: ++this.#count };
    this.#events.push(recent);
    this.#chars += charsOf(recent);
    while (this.#events.length > mostEvents || this.#chars > mostChars) this.#chars -= charsOf(this.#events.shift());
    return recent;
  }

  /** By which a subscriber says what he has had. */
  idOf(number: number): string {
    return `${this.#term}-${number}`;
  }

  /** What came after an event; undefined when nobody can tell: it is of another leader, or what followed it has been forgotten. */
  after(id: string): readonly RecentEvent[] | undefined {
    const number = Number(/-(\d+)$/.exec(id)?.[1]);
    const forgotten = this.#count - this.#events.length;
    if (id !== this.idOf(number) || number < forgotten || number > this.#count) return undefined;
    return this.#events.slice(number - forgotten);
  }

  /** A JSON array, the oldest first, of those about apps that somebody may see. */
  toJson(sees: CanView): string {
    const seen = this.#events.filter(({ event }) => event.about.every(sees));
    return `[${seen.map(({ event }) => eventJson(event)).join(",")}]`;
  }
}

function charsOf(recent: RecentEvent | undefined): number {
  const json = recent?.event.json;
  return typeof json === "string" ? json.length : 0;
}
