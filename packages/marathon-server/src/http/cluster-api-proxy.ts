import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import {
  clientAddress,
  fetchText,
  type HttpResponse,
  rejectCrossOrigin,
  responseSignal,
  sessionHeader,
  Tls,
  writeResponse,
} from "@mesolite/net";
import { forwardedHeaders, isRepeatable, maxWaitMs, relayResponse, RequestForwarder, WaitingRequests } from "@mesolite/service";
import { errorResponse } from "./error-response.ts";

const connectTimeoutMs = 5_000;
/** A backup or a restore can take minutes. */
const readTimeoutMs = 600_000;
const retryMs = 250;

const requestHeaders = [
  "authorization",
  "accept",
  "content-type",
  "content-length",
  "user-agent",
  "x-mesolite-page",
  sessionHeader,
];

export function isClusterApiRequest({ url = "" }: IncomingMessage): boolean {
  return /^\/v2\/cluster([/?]|$)/.test(url);
}

/**
 * Forwards /v2/cluster to the member daemon of this machine. It needs no leader, and leaves authentication to the member daemon.
 * Requests wait while that daemon restarts.
 */
export class ClusterApiProxy {
  readonly #origin: string | undefined;
  readonly #tls: Tls;
  readonly #waiting = new WaitingRequests(() => performance.now() - (this.#downSinceMs ?? Infinity) < maxWaitMs);
  /** When the member daemon stopped responding. No request waits for a daemon that has never responded. */
  #downSinceMs: number | undefined = -Infinity;

  /** @param origin the value of --cluster_api */
  constructor(origin: string | undefined, { settings }: Tls) {
    this.#origin = origin;
    // The requests contain passwords, so the certificate is always verified.
    const verification = { verifiesServers: true, verifiesAddresses: true, nameScheme: "openssl" } as const;
    this.#tls = new Tls({ ...settings, ...verification, supportsDowngrade: false });
  }

  readonly listener: RequestListener = (request, response) => {
    const respond = (error: HttpResponse): void =>
      writeResponse(request, response, error, { gzip: false, headers: {}, onBug: () => {} });
    const origin = this.#origin;
    if (origin === undefined) {
      const message = "This Marathon has no cluster API (--cluster_api). Only a cluster from `mesolite init` has one";
      return respond(errorResponse(404, "featureDisabled", message));
    }
    const rejection = rejectCrossOrigin(request);
    if (rejection) return respond(rejection);
    this.#forward(origin, request, response).catch((error: Error) => {
      if (response.headersSent) response.destroy();
      else respond(errorResponse(502, "badGateway", `No response from the member daemon at ${origin}: ${error.message}`));
    });
  };

  /** Whether IP:PORT is the address of a daemon. Returns undefined if the member daemon does not say. */
  async isDaemon(address: string, authorization: string | undefined): Promise<boolean | undefined> {
    const options = { authorization, tls: this.#tls, deadlineMs: connectTimeoutMs, maxRedirects: 0 };
    const response = await fetchText(`${this.#origin}/v2/cluster/daemons/${address}`, options).catch(() => undefined);
    return response?.status === 200 || (response?.status === 404 ? false : undefined);
  }

  async #forward(origin: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    // Each request has its own connection, because the member daemon could close a pooled one just as a request is sent. With
    // `reset`, the daemon would close the connection during an upload that it rejects, and the write error could hide its response.
    const forwarder = new RequestForwarder(connectTimeoutMs, this.#tls);
    const signal = responseSignal(response);
    signal.addEventListener("abort", () => void forwarder.close());
    const sinceMs = performance.now();
    for (;;) {
      try {
        const upstream = await forwarder.send(request, {
          origin,
          headers: { ...forwardedHeaders(request.headers, requestHeaders), "x-forwarded-for": clientAddress(request) },
          headersTimeout: readTimeoutMs,
          bodyTimeout: readTimeoutMs,
          signal,
        });
        relayResponse(upstream, response);
        this.#downSinceMs = undefined;
        return;
      } catch (error) {
        if (!isRepeatable(request, error)) throw error;
        const failedMs = performance.now();
        this.#downSinceMs ??= failedMs;
        if (!(await this.#waiting.until(() => performance.now() >= failedMs + retryMs, response, sinceMs))) throw error;
      }
    }
  }
}
