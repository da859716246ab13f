import { errorCodeOfStatus } from "@mesolite/api/errors";
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { clientAddress, clusterTls, isTlsProblem, type Tls, undiciConnection } from "@mesolite/net";
import type { Agent } from "undici";

export interface LeaderProxyParts {
  /** `host:port` of this daemon. */
  readonly self: string;
  /** `host:port` of the leader; undefined while nobody leads. */
  readonly leader: () => string | undefined;
  /** Returns the base URL of the leader at `host:port`. For a request that arrived over TLS it must be an HTTPS URL. */
  readonly urlOf: (leader: string, isEncrypted: boolean) => string | Promise<string>;
  /** What is shown to the leader, and wanted of it; default: as for all of this process. */
  readonly tls?: Tls | undefined;
  /** What answers requests since this daemon leads; undefined while it does not. */
  readonly own: () => RequestListener | undefined;
  readonly connectTimeoutMs: number;
  readonly readTimeoutMs: number;
}

/** How long a standby waits for a leader to appear, as the original; looks come soon at first, since elections rarely take long. */
const patienceMs = 2_500;
const firstLookMs = 10;
const mostBetweenLooksMs = 250;
/** Headers of one connection, which are not passed on. */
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
 * Whether a page of this very server asks, which can't follow a redirect: browsers keep pages from other servers. Its browser says so in
 * all requests, those of event streams included.
 */
export function isFromOwnPage({ headers }: IncomingMessage): boolean {
  const { referer, host } = headers;
  return referer !== undefined && URL.canParse(referer) && new URL(referer).host === host;
}

/** A standby passes every request on to the leader, so that any of them may be asked. Event streams of programs are redirected instead. */
export class LeaderProxy {
  readonly #parts: LeaderProxyParts;
  /** One for requests that arrived over TLS (`true`) and one for the others. Created on first use: most daemons never forward a request. */
  readonly #agents = new Map<boolean, Promise<Agent>>();
  /** This daemon's place on the way of a request. */
  readonly #hop: string;

  constructor(parts: LeaderProxyParts) {
    this.#parts = parts;
    this.#hop = `1.1 ${parts.self}`;
  }

  readonly listener: RequestListener = (incoming, response) => {
    this.#pass(incoming, response).catch((error: unknown) => {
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

  async #pass(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { urlOf } = this.#parts;
    const via = String(incoming.headers["x-marathon-via"] ?? "");
    if (via.split(",").some((hop) => hop.trim() === this.#hop)) return refuse(response, 502, "Detected proxying loop.");
    const leader = await this.#findLeader();
    if (typeof leader === "function") return leader(incoming, response);
    if (leader === undefined) return refuse(response, 502, "Could not determine the current leader");
    const isEncrypted = "encrypted" in incoming.socket;
    const origin = await urlOf(leader, isEncrypted);
    const url = incoming.url ?? "/";
    const isEvents = url === "/v2/events" || url.startsWith("/v2/events?");
    const isStream = isEvents || url.startsWith("/terminals?"); // Either may be silent for as long as it likes.
    if (isEvents && !isFromOwnPage(incoming)) {
      return void response.writeHead(302, { Location: `${origin}${url}` }).end();
    }
    const hasBody = incoming.method !== "GET" && incoming.method !== "HEAD";
    const dispatcher = await this.#agentFor(isEncrypted);
    const answer = await dispatcher.request({
      origin,
      path: url,
      method: (incoming.method ?? "GET") as "GET",
      headers: this.#headersFor(incoming, leader, via),
      body: hasBody ? incoming : null,
      ...(isStream ? { bodyTimeout: 0 } : {}),
    });
    const headers = Object.entries(answer.headers).filter(([name, value]) => value !== undefined && !hopByHop.has(name));
    response.writeHead(answer.statusCode, Object.fromEntries(headers) as Record<string, string | string[]>);
    response.flushHeaders(); // An answer that breaks off at once has a status all the same.
    // Either side may end early, and takes the other one with it.
    pipeline(answer.body, response, () => {});
  }

  /**
   * Waits for a leader. It may be this daemon, which then answers itself; what only the store says of it is data of an earlier life.
   */
  async #findLeader(): Promise<string | RequestListener | undefined> {
    const { self, leader, own } = this.#parts;
    for (let waitedMs = 0, waitMs = firstLookMs; ; waitMs = Math.min(2 * waitMs, mostBetweenLooksMs)) {
      const found = own() ?? leader();
      if (found !== undefined && found !== self) return found;
      if (waitedMs >= patienceMs) return undefined;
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
      // In small letters as they came: these replace what came, and are not sent beside it.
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
