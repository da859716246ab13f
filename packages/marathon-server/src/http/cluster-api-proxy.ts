import { type IncomingMessage, request as httpRequest, type RequestListener, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { clientAddress, type HttpResponse, nodeConnection, rejectCrossOrigin, Tls, writeResponse } from "@mesolite/net";
import { errorResponse } from "./error-response.ts";

const connectTimeoutMs = 5_000;
/** A backup or a restore can take minutes. */
const readTimeoutMs = 600_000;

const requestHeaders = [
  "authorization",
  "accept",
  "content-type",
  "content-length",
  "transfer-encoding",
  "user-agent",
  "x-mesolite-page",
];
const hopByHop = new Set(["connection", "keep-alive", "transfer-encoding", "trailer", "upgrade"]);

export function isClusterApiRequest({ url = "" }: IncomingMessage): boolean {
  return /^\/v2\/cluster([/?]|$)/.test(url);
}

/**
 * Forwards /v2/cluster to the member daemon of this machine. It needs no leader, and leaves authentication to the member daemon.
 */
export class ClusterApiProxy {
  readonly #origin: string | undefined;
  readonly #tls: Tls;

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

  async #forward(origin: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    const target = new URL(origin);
    const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => requestHeaders.includes(name)));
    const upstream = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = {
        ...nodeConnection(target, connectTimeoutMs, closed.signal, this.#tls),
        hostname: target.hostname.replace(/^\[|\]$/g, ""),
        port: target.port,
        method: request.method,
        path: request.url,
        headers: { ...headers, "x-forwarded-for": clientAddress(request) },
        signal: closed.signal,
      };
      const sent = httpRequest(options, resolve).on("error", reject);
      sent.setTimeout(readTimeoutMs, () => sent.destroy(new Error("timed out")));
      request.pipe(sent);
    });
    response.writeHead(
      upstream.statusCode ?? 502,
      Object.fromEntries(Object.entries(upstream.headers).filter(([name]) => !hopByHop.has(name))),
    );
    pipeline(upstream, response, () => {});
  }
}
