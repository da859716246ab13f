import { errorCodeOfStatus } from "@mesolite/api/errors";
import type { IncomingHttpHeaders, IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { allowEndlessBody, clientAddress, clusterTls, isTlsProblem, type Tls } from "@mesolite/net";
import { isResponseClosed } from "@mesolite/net/node-internals";
import {
  forwardedHeaders,
  isConnectError,
  isRepeatable,
  mayHaveBody,
  relayResponse,
  RequestForwarder,
} from "../http/request-forwarder.ts";
import { WaitingRequests } from "./waiting-requests.ts";

/** Replaces the path and all headers of a request. */
interface Rewritten {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
}

export interface LeaderProxyParts {
  /** The `host:port` of this daemon. */
  readonly self: string;
  /** Returns the `host:port` of the leader, or undefined while there is none. */
  readonly leader: () => string | undefined;
  /** Returns the base URL of the leader at `host:port`. For a request that arrived over TLS it must be an HTTPS URL. */
  readonly urlOf: (leader: string, isEncrypted: boolean) => string | Promise<string>;
  /** The TLS settings for connections to the leader. Defaults to those of the process. */
  readonly tls?: Tls | undefined;
  /** Returns this daemon's own request handler if it is the leader and can take the request now. */
  readonly own: (request: IncomingMessage) => RequestListener | undefined;
  /** Absent if this daemon is not a candidate in the leader's election. */
  readonly election?: { readonly waiting: WaitingRequests; readonly isConnected: boolean };
  readonly connectTimeoutMs: number;
  readonly readTimeoutMs: number;
}

/** The delay before a request is sent to the same leader again. */
const retryMs = 250;
/** A request returns to a daemon if that daemon and the previous leader briefly disagree about the leader. */
const maxReturns = 4;
const leaderPollMs = 250;
/** A leader that has stepped down gets this many polls to pass its last requests on. */
const maxStalePolls = 4;
/** The requests that stay open until something changes. Their clients reconnect. */
const watches = /^[^?]*\/v2\/(events|services::watch|certificates\/keys)(\?|$)|^(\/mesos)?\/(terminals\?|cluster\?.*follow=true)/;
const volumeContent = /^(\/classic)?\/v2\/volume-operations\/[^/]+\/content\b/;
/** The leader responds to the upload of an artifact only after it has replicated the file, which may have gigabytes. */
const artifactTimeoutMs = 3_600_000;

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
 * redirected instead. A request waits while the leader changes, but a write that may have reached a leader is never sent again.
 */
export class LeaderProxy {
  readonly #parts: LeaderProxyParts;
  /** One for requests that arrived over TLS (key `true`), and one for the others. */
  readonly #forwarders = new Map<boolean, RequestForwarder>();
  /** This daemon's entry in the X-Marathon-Via header. */
  readonly #hop: string;
  readonly #waiting: WaitingRequests;
  readonly #watches = new Set<ServerResponse>();
  #acceptsWatches = true;

  constructor(parts: LeaderProxyParts) {
    this.#parts = parts;
    this.#hop = `1.1 ${parts.self}`;
    this.#waiting = parts.election?.waiting ?? new WaitingRequests();
  }

  readonly listener: RequestListener = (incoming, response) => this.forward(incoming, response);

  forward(incoming: IncomingMessage, response: ServerResponse, rewritten?: Rewritten): void {
    this.#forward(incoming, response, rewritten).catch((error: unknown) => {
      const hint = this.#parts.election?.isConnected === false ? " ZooKeeper is unreachable too, or has no quorum." : "";
      if (isConnectError(error)) return refuse(response, 502, `Connection to leader refused.${hint}`);
      if (isTlsProblem(error))
        return refuse(response, 502, `Cannot establish a secure connection to the leader: ${error.message}`);
      refuse(response, 500, `Failed to forward the request to the leader: ${String(error)}`);
    });
  }

  /** Closes the requests that would never finish, so that a stopping daemon waits only for the others. */
  closeWatches(): void {
    this.#acceptsWatches = false;
    for (const response of this.#watches) response.destroy();
  }

  async close(): Promise<void> {
    for (const forwarder of this.#forwarders.values()) await forwarder.close();
  }

  #forwarderFor(isEncrypted: boolean): RequestForwarder {
    const { connectTimeoutMs, tls = clusterTls() } = this.#parts;
    const forwarder =
      this.#forwarders.get(isEncrypted) ?? new RequestForwarder(connectTimeoutMs, isEncrypted ? tls.withoutDowngrade() : tls);
    this.#forwarders.set(isEncrypted, forwarder);
    return forwarder;
  }

  async #forward(incoming: IncomingMessage, response: ServerResponse, rewritten?: Rewritten): Promise<void> {
    const { self, leader: currentLeader, own, election } = this.#parts;
    const sinceMs = performance.now();
    const hops = viaOf(incoming)
      .split(",")
      .map((hop) => hop.trim());
    const returns = hops.filter((hop) => hop === this.#hop).length;
    /** The leader that has failed or returned the request. */
    let tried = returns > 0 ? currentLeader() : undefined;
    if (returns > maxReturns || (tried !== undefined && !hops.includes(`1.1 ${tried}`)))
      return refuse(response, 502, "Detected proxying loop.");
    if (watches.test(incoming.url ?? "")) {
      if (!this.#acceptsWatches) return void response.destroy();
      this.#watches.add(response);
      response.once("close", () => this.#watches.delete(response));
    }
    let triedMs = sinceMs;
    const nextLeader = (): string | undefined => {
      const leader = currentLeader();
      // The election also names this daemon while it loads the state, and shortly after it has lost leadership.
      if (leader === self || (returns > 0 && election?.isConnected === false)) return undefined;
      return leader === tried && performance.now() < triedMs + retryMs ? undefined : leader;
    };
    let failure: unknown;
    let resets = 0;
    while (await this.#waiting.until(() => (own(incoming) ?? nextLeader()) !== undefined, response, sinceMs)) {
      const [listener, leader] = [own(incoming), nextLeader()];
      if (listener) return listener(incoming, response);
      if (leader === undefined) continue;
      try {
        return await this.#send(leader, incoming, response, rewritten);
      } catch (error) {
        if (!isRepeatable(incoming, error)) throw error;
        // A stopping leader closes a connection once. The content of a volume can be requested only once.
        if (!isConnectError(error) && (++resets > 1 || volumeContent.test(incoming.url ?? ""))) throw error;
        [failure, tried, triedMs] = [error, leader, performance.now()];
      }
    }
    if (failure instanceof Error) throw failure;
    refuse(response, 502, "Could not determine the current leader");
  }

  async #send(leader: string, incoming: IncomingMessage, response: ServerResponse, rewritten?: Rewritten): Promise<void> {
    const { urlOf, readTimeoutMs } = this.#parts;
    const isEncrypted = "encrypted" in incoming.socket;
    const origin = await urlOf(leader, isEncrypted);
    const url = incoming.url ?? "/";
    const isEvents = /^(?:\/classic\/*)?\/v2\/events(?:\?|$)/.test(url);
    const isStream = isEvents || url.startsWith("/terminals?") || url.startsWith("/mesos/"); // Event streams and terminals can be idle indefinitely.
    if (isEvents && !isFromOwnPage(incoming)) {
      return void response.writeHead(302, { Location: `${origin}${url}` }).end();
    }
    const isArtifact = mayHaveBody(incoming) && /^(\/classic)?\/v2\/artifacts\b/.test(url);
    const isVolume = volumeContent.test(url);
    if (isArtifact || isVolume) allowEndlessBody(incoming); // The leader aborts an upload that stalls.
    const upstream = await this.#forwarderFor(isEncrypted).send(incoming, {
      origin,
      headers: this.#headersFor(incoming, leader),
      ...rewritten,
      headersTimeout: readTimeoutMs,
      bodyTimeout: readTimeoutMs,
      ...(isArtifact && { headersTimeout: artifactTimeoutMs, signal: this.#whileLeading(leader, response) }),
      // The agent may be silent for minutes while it prepares a consistent copy. The leader has the timeouts.
      ...(isVolume && { headersTimeout: 0, bodyTimeout: 0, signal: this.#whileLeading(leader, response) }),
      ...(isStream ? { bodyTimeout: 0, signal: this.#whileLeading(leader, response) } : {}),
    });
    relayResponse(upstream, response);
    response.flushHeaders(); // Ensures that the client gets the status even if the body fails immediately.
  }

  /** Aborts when the client disconnects or the leader changes. A machine that has lost power does not close its connections. */
  #whileLeading(leader: string, response: ServerResponse): AbortSignal {
    const controller = new AbortController();
    let stalePolls = 0;
    const timer = setInterval(() => {
      if (!isResponseClosed(response) && (this.#parts.leader() === leader || ++stalePolls <= maxStalePolls)) return;
      clearInterval(timer);
      controller.abort(new Error("the leader has changed"));
    }, leaderPollMs).unref();
    return controller.signal;
  }

  #headersFor(incoming: IncomingMessage, leader: string): IncomingHttpHeaders {
    const via = viaOf(incoming);
    return {
      ...forwardedHeaders(incoming.headers),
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

function viaOf({ headers }: IncomingMessage): string {
  return String(headers["x-marathon-via"] ?? "");
}

function refuse(response: ServerResponse, status: number, message: string): void {
  if (response.headersSent) return void response.destroy();
  response
    .writeHead(status, { "Content-Type": "application/json" })
    .end(JSON.stringify({ message, code: errorCodeOfStatus(status) }));
}
