import { errorCodeOfStatus } from "@mesolite/api/errors";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { allowEndlessBody, clientAddress, clusterTls, isTlsProblem, type Tls, undiciConnection } from "@mesolite/net";
import type { Agent } from "undici";

export interface LeaderProxyParts {
  /** The `host:port` of this daemon. */
  readonly self: string;
  /** Returns the `host:port` of the leader, or undefined while there is none. */
  readonly leader: () => string | undefined;
  /** Returns the base URL of the leader at `host:port`. For a request that arrived over TLS it must be an HTTPS URL. */
  readonly urlOf: (leader: string, isEncrypted: boolean) => string | Promise<string>;
  /** The TLS settings for connections to the leader. Defaults to those of the process. */
  readonly tls?: Tls | undefined;
  /** Returns this daemon's own request handler if it is the leader, and undefined otherwise. */
  readonly own: () => RequestListener | undefined;
  readonly connectTimeoutMs: number;
  readonly readTimeoutMs: number;
}

/**
 * How long a standby waits for a leader to be elected, as in Marathon. It polls frequently at first, because elections are
 * usually quick.
 */
const leaderTimeoutMs = 2_500;
const initialPollMs = 10;
const maxPollMs = 250;
/** The leader responds to the upload of an artifact only after it has replicated the file, which may have gigabytes. */
const artifactTimeoutMs = 3_600_000;
/** Hop-by-hop headers, which are not forwarded. */
const hopByHop = new Set([
  "connection",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
  "expect",
]);

/**
 * Whether the request comes from this server's own web UI, which cannot follow a redirect to another origin. Browsers send the
 * Referer header with all requests, including event streams.
 */
export function isFromOwnPage({ headers }: IncomingMessage): boolean {
  const { referer, host } = headers;
  return referer !== undefined && URL.canParse(referer) && new URL(referer).host === host;
}

/**
 * Forwards every request from a standby to the leader, so that clients can use any instance. Event streams of API clients are
 * redirected instead.
 */
export class LeaderProxy {
  readonly #parts: LeaderProxyParts;
  /**
   * The connection pools: one for requests that arrived over TLS (key `true`) and one for the others. They are created on first
   * use, because most daemons never forward a request.
   */
  readonly #agents = new Map<boolean, Promise<Agent>>();
  /** This daemon's entry in the X-Marathon-Via header. */
  readonly #hop: string;

  constructor(parts: LeaderProxyParts) {
    this.#parts = parts;
    this.#hop = `1.1 ${parts.self}`;
  }

  readonly listener: RequestListener = (incoming, response) => {
    this.#forward(incoming, response).catch((error: unknown) => {
      const { code } = error as { code?: unknown };
      if (code === "ECONNREFUSED" || code === "ETIMEDOUT") return refuse(response, 502, "Connection to leader refused.");
      if (isTlsProblem(error))
        return refuse(response, 502, `Cannot establish a secure connection to the leader: ${error.message}`);
      refuse(response, 500, `Failed to forward the request to the leader: ${String(error)}`);
    });
  };

  async close(): Promise<void> {
    for (const agent of this.#agents.values()) await (await agent).destroy();
  }

  #agentFor(isEncrypted: boolean): Promise<Agent> {
    const agent = this.#agents.get(isEncrypted) ?? this.#openAgent(isEncrypted);
    this.#agents.set(isEncrypted, agent);
    return agent;
  }

  async #openAgent(isEncrypted: boolean): Promise<Agent> {
    const { connectTimeoutMs, readTimeoutMs, tls = clusterTls() } = this.#parts;
    const { Agent } = await import("undici");
    return new Agent({
      connect: undiciConnection(connectTimeoutMs, { tls: isEncrypted ? tls.withoutDowngrade() : tls }),
      headersTimeout: readTimeoutMs,
      bodyTimeout: readTimeoutMs,
    });
  }

  async #forward(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { urlOf } = this.#parts;
    const via = String(incoming.headers["x-marathon-via"] ?? "");
    if (via.split(",").some((hop) => hop.trim() === this.#hop)) return refuse(response, 502, "Detected proxying loop.");
    const leader = await this.#findLeader();
    if (typeof leader === "function") return leader(incoming, response);
    if (leader === undefined) return refuse(response, 502, "Could not determine the current leader");
    const isEncrypted = "encrypted" in incoming.socket;
    const origin = await urlOf(leader, isEncrypted);
    const url = incoming.url ?? "/";
    const isEvents = /^(?:\/classic\/*)?\/v2\/events(?:\?|$)/.test(url);
    const isStream = isEvents || url.startsWith("/terminals?"); // Event streams and terminals can be idle indefinitely.
    if (isEvents && !isFromOwnPage(incoming)) {
      return void response.writeHead(302, { Location: `${origin}${url}` }).end();
    }
    const hasBody = incoming.method !== "GET" && incoming.method !== "HEAD";
    const isArtifact = hasBody && /^(\/classic)?\/v2\/artifacts\b/.test(url);
    const isVolume = /^(\/classic)?\/v2\/volume-operations\/[^/]+\/content\b/.test(url);
    if (isArtifact || isVolume) allowEndlessBody(incoming); // The leader aborts an upload that stalls.
    const dispatcher = await this.#agentFor(isEncrypted);
    const upstream = await dispatcher.request({
      origin,
      path: url,
      method: (incoming.method ?? "GET") as "GET",
      headers: this.#headersFor(incoming, leader, via),
      body: hasBody ? incoming : null,
      ...(isArtifact && { headersTimeout: artifactTimeoutMs, signal: this.#whileLeading(leader, response) }),
      // The agent may be silent for minutes while it prepares a consistent copy. The leader has the timeouts.
      ...(isVolume && { headersTimeout: 0, bodyTimeout: 0, signal: this.#whileLeading(leader, response) }),
      ...(isStream ? { bodyTimeout: 0 } : {}),
    });
    const headers = Object.entries(upstream.headers).filter(([name, value]) => value !== undefined && !hopByHop.has(name));
    response.writeHead(upstream.statusCode, Object.fromEntries(headers) as Record<string, string | string[]>);
    response.flushHeaders(); // Ensures that the client gets the status even if the body fails immediately.
    // If either side closes early, the other is closed too.
    pipeline(upstream.body, response, () => {});
  }

  /** Aborts when the client disconnects or the leader changes. A machine that has lost power does not close its connections. */
  #whileLeading(leader: string, response: ServerResponse): AbortSignal {
    const controller = new AbortController();
    const timer = setInterval(() => {
      if (!response.closed && this.#parts.leader() === leader) return;
      clearInterval(timer);
      controller.abort(new Error("the leader has changed"));
    }, maxPollMs).unref();
    return controller.signal;
  }

  /**
   * Waits for a leader and returns its address. If this daemon becomes the leader, returns the daemon's own handler instead. A
   * stale election record that still names this daemon as the leader is ignored.
   */
  async #findLeader(): Promise<string | RequestListener | undefined> {
    const { self, leader, own } = this.#parts;
    for (let waitedMs = 0, waitMs = initialPollMs; ; waitMs = Math.min(2 * waitMs, maxPollMs)) {
      const found = own() ?? leader();
      if (found !== undefined && found !== self) return found;
      if (waitedMs >= leaderTimeoutMs) return undefined;
      await sleep(waitMs);
      waitedMs += waitMs;
    }
  }

  #headersFor(incoming: IncomingMessage, leader: string, via: string): Record<string, string | string[]> {
    const kept = Object.entries(incoming.headers).filter(
      ([name, value]) => value !== undefined && !hopByHop.has(name) && name !== "host",
    );
    return {
      ...(Object.fromEntries(kept) as Record<string, string | string[]>),
      // Use lowercase names like the incoming headers do, so that these headers replace the incoming ones instead of duplicating
      // them.
      host: leader,
      "x-marathon-via": via === "" ? this.#hop : `${via}, ${this.#hop}`,
      "x-forwarded-for": [incoming.headers["x-forwarded-for"], clientAddress(incoming)]
        .filter((part) => part !== undefined)
        .join(", "),
    };
  }
}

function refuse(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) return void response.destroy();
  response
    .writeHead(status, { "Content-Type": "application/json" })
    .end(JSON.stringify({ message, code: errorCodeOfStatus(status) }));
}
