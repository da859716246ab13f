/** Gets a connection to some instance of a route. Nothing has been sent at this stage, so a failure can always be retried. */
import { backendOf, type Balancer, type Instance } from "./routing/balancer.ts";
import type { Traffic } from "./traffic.ts";
import { type Backend, type BackendConnection, tlsErrorPrefix } from "./backends/backend.ts";
import { notHttp2Error } from "./backends/http2-pool.ts";
import { type InstanceTls, instanceTlsOf } from "./backends/instance-tls.ts";
import type { Reason } from "./reasons.ts";

/** How often a waiting request checks whether its route has an instance. */
const pollIntervalMs = 25;

/** A request pauses after it has tried this many instances, or all of them, so that it cannot flood a broken service. */
const maxAttemptsPerRound = 5;
const roundPauseMs = 200;

export interface DialTimeouts {
  readonly connectTimeoutMs: number;
  /** The time from the first failure or wait until the request fails. */
  readonly instanceTimeoutMs: number;
  /** Whether the proxy has just started from its stored routes, whose container addresses may have new owners. */
  readonly awaitsMarathon: () => boolean;
}

/**
 * - `any`: the request can be repeated, so any pooled connection will do.
 * - `recent`: only a pooled connection that the server is not about to close.
 * - `none`: a new connection.
 * - `tunnel`: a new connection that can be detached from HTTP.
 */
export type Reuse = "any" | "recent" | "none" | "tunnel";

/** A connection or an HTTP/2 stream. */
export interface Link {
  readonly backend: Backend;
  markLongLived(): void;
  close(): void;
}

export interface Connector<L extends Link> {
  take(backend: Backend, tls: InstanceTls | undefined, reuse: Reuse, nowMs: number): L | undefined;
  /** Unless the caller closes the link first, `done` is called once, and never synchronously. */
  open(
    backend: Backend,
    tls: InstanceTls | undefined,
    timeoutMs: number,
    done: (error: string | undefined) => void,
    reuse: Reuse,
  ): L;
}

export const connections: Connector<BackendConnection> = {
  take: (backend, tls, reuse, nowMs) =>
    reuse === "none" || reuse === "tunnel" ? undefined : backend.takeIdle(nowMs, reuse === "any", tls),
  open: (backend, tls, timeoutMs, done, reuse) => backend.connect(timeoutMs, reuse === "tunnel", done, tls),
};

export interface DialClient<L extends Link> {
  readonly connector: Connector<L>;
  /** May be called synchronously. */
  onConnected(link: L, instance: Instance): void;
  onDialFailed(reason: Reason): void;
}

export class Dialer<L extends Link> {
  readonly #balancer: Balancer;
  readonly #timeouts: DialTimeouts;
  readonly #traffic: Traffic;
  readonly #client: DialClient<L>;
  readonly #cookie: string | undefined;
  readonly #portOffset: number;
  #failed: readonly Backend[] = [];
  #deadlineMs: number | undefined;
  #connecting: L | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** @param traffic receives the instance, the number of attempts and the last error */
  constructor(
    balancer: Balancer,
    timeouts: DialTimeouts,
    traffic: Traffic,
    client: DialClient<L>,
    cookie?: string,
    portOffset = 0,
  ) {
    this.#portOffset = portOffset;
    this.#balancer = balancer;
    this.#timeouts = timeouts;
    this.#traffic = traffic;
    this.#client = client;
    this.#cookie = cookie;
  }

  /** Picks an instance and counts the request on it in one step, so that a draining endpoint is never released in between. */
  dial(reuse: Reuse): void {
    const nowMs = performance.now();
    const mayTry = this.#failed.length < maxAttemptsPerRound;
    const picked =
      (mayTry ? this.#balancer.pick(nowMs, this.#failed, this.#cookie) : undefined) ??
      (this.#portOffset === 0 ? this.#balancer.pickStandby(this.#failed) : undefined);
    const instance = picked && this.#portOffset > 0 ? { ...picked, port: picked.port + this.#portOffset } : picked;
    if (!instance) return this.#retry(reuse, this.#failed.length > 0 ? roundPauseMs : pollIntervalMs);
    if (instance.endpoint.networks && this.#timeouts.awaitsMarathon()) return this.#retry(reuse, pollIntervalMs);
    const backend = backendOf(instance);
    this.#traffic.instance = instance;
    this.#traffic.attempts++;
    const { connector } = this.#client;
    const tls = instanceTlsOf(instance.claim.rule);
    const pooled = connector.take(backend, tls, reuse, nowMs);
    if (pooled) return this.#client.onConnected(pooled, instance);
    const done = (error: string | undefined): void => {
      this.#connecting = undefined;
      if (error === undefined) return this.#client.onConnected(link, instance);
      this.#traffic.error = error;
      this.exclude(backend);
      this.#retry(reuse, 0);
    };
    const link = connector.open(backend, tls, this.#timeouts.connectTimeoutMs, done, reuse);
    this.#connecting = link;
  }

  /** Prefers other backends in further attempts. */
  exclude(backend: Backend): void {
    this.#failed = [...this.#failed, backend];
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#connecting?.close();
    this.#connecting = undefined;
  }

  #retry(reuse: Reuse, delayMs: number): void {
    const nowMs = performance.now();
    this.#deadlineMs ??= nowMs + this.#timeouts.instanceTimeoutMs;
    if (nowMs >= this.#deadlineMs)
      return this.#client.onDialFailed(
        this.#balancer.hasInstances && this.#traffic.error ? reasonFor(this.#traffic.error) : "no_instances",
      );
    if (delayMs === 0) return this.dial(reuse);
    this.#failed = [];
    this.#timer = setTimeout(() => this.dial(reuse), Math.min(delayMs, this.#deadlineMs - nowMs));
  }
}

function reasonFor(error: string): Reason {
  if (error === notHttp2Error) return "invalid_response";
  return error.startsWith(tlsErrorPrefix) ? "instance_tls" : "connect_failed";
}
