import { type Answer, Slices, type StreamedBody } from "@mesolite/net";

/** Lists that clients ask for again and again. Other answers change with the time alone. */
const paths = new Set(["/v2/apps", "/v2/groups", "/v2/tasks"]);
/** Of all answers that are kept: the lists of some ten thousand apps. */
const mostBytes = 32 * 2 ** 20;

export interface Question {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly principal?: string | undefined;
}

/**
 * Answers that are still true, because Marathon has done nothing since: dashboards and load balancers ask for the same list every second, and
 * to write it takes far longer than to send it.
 */
export class ResponseCache {
  readonly #steps: () => number;
  readonly #bodies = new Map<string, Uint8Array>();
  #knownAt = -1;
  #bytes = 0;

  /** @param steps how many Marathon has done */
  constructor(steps: () => number) {
    this.#steps = steps;
  }

  /**
   * An answer that is about to be written, with its body from memory if it can be.
   * @param steps how many Marathon had done when the answer was begun: what it says may be older than its writing
   */
  of({ method, path, query, principal = "" }: Question, answer: Answer, steps = this.#steps()): Answer {
    const { body } = answer;
    const text = query.toString();
    if (method !== "GET" || !paths.has(path) || text.includes("taskStats")) return answer;
    if (body === undefined || typeof body === "string" || body instanceof Uint8Array) return answer;
    if (this.#knownAt !== this.#steps()) this.#forget();
    const key = `${principal}\n${path}?${text}`;
    return { ...answer, body: this.#bodies.get(key) ?? this.#kept(key, body, steps) };
  }

  /** The same in larger pieces. When all are written, and nothing has happened since `steps`, they are kept. */
  *#kept(key: string, body: StreamedBody, steps: number): Generator<Uint8Array> {
    const slices = new Slices(body);
    const parts: Uint8Array[] = [];
    let bytes = 0;
    try {
      for (let slice = slices.next(); slice !== undefined; slice = slices.next()) {
        const part = Buffer.from(slice === "pause" ? "" : slice);
        bytes += part.length;
        if (this.#bytes + bytes <= mostBytes) parts.push(part);
        else parts.length = 0;
        yield part;
      }
    } finally {
      slices.stop();
    }
    if (steps !== this.#steps() || this.#bytes + bytes > mostBytes || this.#bodies.has(key)) return;
    this.#bodies.set(key, Buffer.concat(parts));
    this.#bytes += bytes;
  }

  #forget(): void {
    this.#bodies.clear();
    this.#bytes = 0;
    this.#knownAt = this.#steps();
  }
}
