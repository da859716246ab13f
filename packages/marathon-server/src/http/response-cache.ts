import { type HttpResponse, Slices, type StreamedBody } from "@mesolite/net";

/** The lists that clients poll. Other responses can change with time alone. */
const paths = new Set(["/v2/apps", "/v2/groups", "/v2/tasks"]);
/** Total size of the cache: enough for the lists of tens of thousands of apps. */
const maxBytes = 32 * 2 ** 20;

export interface CacheableRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly principal?: string | undefined;
}

/**
 * Caches response bodies until Marathon's next step. Dashboards and load balancers request the same list every second, and
 * serializing it takes far longer than sending it.
 */
export class ResponseCache {
  readonly #steps: () => number;
  readonly #bodies = new Map<string, Uint8Array>();
  #cachedAtStep = -1;
  #bytes = 0;

  /** @param steps returns the number of steps that the core has taken */
  constructor(steps: () => number) {
    this.#steps = steps;
  }

  /**
   * Returns the response, with a cached body if there is one.
   * @param steps the step count when the response was created, since the state may change before it is written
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

  /** Yields the body in larger chunks, and caches it if it is written completely and the step count is still `steps`. */
  *#writeAndCache(key: string, body: StreamedBody, steps: number): Generator<Uint8Array> {
    const slices = new Slices(body);
    const parts: Uint8Array[] = [];
    let bytes = 0;
    try {
      for (let slice = slices.next(); slice !== undefined; slice = slices.next()) {
        const part = Buffer.from(slice === "pause" ? "" : slice);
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

  #clear(): void {
    this.#bodies.clear();
    this.#bytes = 0;
    this.#cachedAtStep = this.#steps();
  }
}
