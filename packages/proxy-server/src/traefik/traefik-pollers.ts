import type { ServiceEndpoint } from "@mesolite/api";

/** A Traefik that has not polled for this long no longer holds draining instances. Its default poll interval is 5 s. */
const pollerTimeoutMs = 30_000;
const maxPollers = 1_000;

/** Tracks which version of the routes each Traefik has, so that no instance is stopped while a Traefik still sends it requests. */
export class TraefikPollers {
  /** Least recently seen first. */
  readonly #pollers = new Map<string, { readonly revision: number; readonly seenAtMs: number }>();
  readonly #draining = new WeakMap<ServiceEndpoint, { readonly revision: number; releaseAtMs?: number }>();
  readonly #drainDelayMs: number;

  /** @param drainDelayMs the time that Traefik needs to apply a document, and to finish the requests in flight */
  constructor(drainDelayMs: number) {
    this.#drainDelayMs = drainDelayMs;
  }

  /** Records that a poller has the routes of `revision`. */
  record(id: string, revision: number, nowMs: number): void {
    this.#pollers.delete(id);
    this.#pollers.set(id, { revision, seenAtMs: nowMs });
    this.#expire(nowMs);
  }

  /** @param revision the current revision of the routes, in which the endpoint is draining */
  isBusy(endpoint: ServiceEndpoint, revision: number, nowMs: number): boolean {
    this.#expire(nowMs);
    if (this.#pollers.size === 0) return false;
    const draining = this.#draining.get(endpoint) ?? { revision };
    this.#draining.set(endpoint, draining);
    if ([...this.#pollers.values()].some((poller) => poller.revision < draining.revision)) return true;
    draining.releaseAtMs ??= nowMs + this.#drainDelayMs;
    return nowMs < draining.releaseAtMs;
  }

  #expire(nowMs: number): void {
    for (const [id, { seenAtMs }] of this.#pollers) {
      if (nowMs - seenAtMs < pollerTimeoutMs && this.#pollers.size <= maxPollers) return;
      this.#pollers.delete(id);
    }
  }
}
