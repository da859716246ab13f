import { type HttpResponse, Slices, type StreamedBody } from "@mesolite/net";

/**
 * The cacheable paths: the lists that clients poll. Other responses are not cached, because they can change as time passes even
 * if the state does not.
 */
const paths = new Set(["/v2/apps", "/v2/groups", "/v2/tasks"]);
/** Total size of the cache: enough for the lists of tens of thousands of apps. */
const maxBytes = 32 * 2 ** 20;
/** The limits on the number and length of the slices whose bytes are kept for the next response. */
const maxEncodedSlices = 256;
const maxEncodedChars = 128 * 1024;

export interface CacheableRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly principal?: string | undefined;
}

/**
 * Caches response bodies until Marathon's core handles its next event. Dashboards and load balancers request the same list every
 * second, and serializing the list takes far longer than sending it.
 */
export class ResponseCache {
  readonly #steps: () => number;
  readonly #bodies = new Map<string, Uint8Array>();
  /** The most recently written slices by position. Most slices of a list are unchanged in the next response. */
  readonly #encoded: { readonly text: string; readonly bytes: Uint8Array }[] = [];
  #cachedAtStep = -1;
  #bytes = 0;

  /** @param steps returns the step count, which is the number of events that the core has handled */
  constructor(steps: () => number) {
    this.#steps = steps;
  }

  /**
   * Returns the response, with a cached body if there is one.
   * @param steps the number of events that the core had handled when the response was created. The state may change before the
   * body is written
   */
  of({ method, path, query, principal = "" }: CacheableRequest, response: HttpResponse, steps = this.#steps()): HttpResponse {
    const { body } = response;
    const text = query.toString();
    if (method !== "GET" || !paths.has(path) || text.includes("taskStats")) return response;
    if (body === undefined || typeof body === "string" || body instanceof Uint8Array) return response;
    if (this.#cachedAtStep !== this.#steps()) this.#clear();
    const key = `${principal}\n${path}?${text}`;
    return { ...response, body: this.#bodies.get(key) ?? this.#writeAndCache(key, body, steps) };
  }

  /**
   * Yields the body in larger chunks. The body is cached if it is written completely and the core has handled no event since the
   * response was created.
   */
  *#writeAndCache(key: string, body: StreamedBody, steps: number): Generator<Uint8Array> {
    const slices = new Slices(body);
    const parts: Uint8Array[] = [];
    let bytes = 0;
    try {
      for (let slice = slices.next(), index = 0; slice !== undefined; slice = slices.next()) {
        const part = slice === "pause" ? new Uint8Array() : this.#encode(slice, index++);
        bytes += part.length;
        if (this.#bytes + bytes <= maxBytes) parts.push(part);
        else parts.length = 0;
        yield part;
      }
    } finally {
      slices.stop();
    }
    if (steps !== this.#steps() || this.#bytes + bytes > maxBytes || this.#bodies.has(key)) return;
    this.#bodies.set(key, Buffer.concat(parts));
    this.#bytes += bytes;
  }

  #encode(slice: string | Uint8Array, index: number): Uint8Array {
    if (typeof slice !== "string" || index >= maxEncodedSlices || slice.length > maxEncodedChars) return Buffer.from(slice);
    const known = this.#encoded[index];
    if (known?.text === slice) return known.bytes;
    const bytes = Buffer.from(slice);
    this.#encoded[index] = { text: slice, bytes };
    return bytes;
  }

  #clear(): void {
    this.#bodies.clear();
    this.#bytes = 0;
    this.#cachedAtStep = this.#steps();
  }
}
