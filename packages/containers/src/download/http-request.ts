/** Sends an HTTP request, directly or through a proxy, and tolerates the malformed responses of old and hand-written servers. */
import { type ClientRequest, type IncomingMessage, request as plainRequest, type RequestOptions } from "node:http";
import { request as secureRequest } from "node:https";
import { type FetchProxies, proxyCredentials, proxyOf, throughProxy } from "@mesolite/net/proxies";
import { trustedCertificates } from "@mesolite/net/trusted-certificates";
import { endWithBareLineFeeds } from "../bare-line-feeds.ts";

export interface HttpRequestOptions {
  readonly proxies: FetchProxies;
  readonly stallTimeoutMs: number;
}

const lenient: RequestOptions = {
  insecureHTTPParser: true, // Accept lines that end without a carriage return.
  maxHeaderSize: 300 * 1024, // The same limit as curl.
};

/** @param credentials the value of the `Authorization` header */
export async function httpRequest(
  url: URL,
  credentials: string | undefined,
  options: HttpRequestOptions,
): Promise<IncomingMessage> {
  const headers = { accept: "*/*", "user-agent": "mesolite", ...(credentials !== undefined && { authorization: credentials }) };
  const { stallTimeoutMs } = options;
  const proxy = proxyOf(url, options.proxies);
  if (proxy === undefined) return responseOf(requestTo(url, { headers, agent: false }), stallTimeoutMs);
  // Send plain HTTP requests to the proxy itself, because many proxies allow tunnels only to port 443.
  if (url.protocol === "http:") {
    const forProxy = { ...headers, host: url.host, ...proxyCredentials(proxy) };
    return responseOf(requestTo(proxy, { headers: forProxy, path: bare(url).href, agent: false }), stallTimeoutMs);
  }
  const tunnel = await throughProxy(proxy, url, AbortSignal.timeout(stallTimeoutMs), trustedCertificates());
  return responseOf(secureRequest(bare(url), { ...lenient, headers, ...tunnel }), stallTimeoutMs);
}

function requestTo(url: URL, options: RequestOptions): ClientRequest {
  if (url.protocol !== "https:") return plainRequest(bare(url), { ...lenient, ...options });
  const trusting = { ...lenient, ...options, secureContext: trustedCertificates() };
  return secureRequest(bare(url), trusting);
}

/**
 * Resolves when the headers of the final (non-1xx) response arrive. Times out if the server sends nothing, or sends the headers
 * too slowly.
 */
function responseOf(request: ClientRequest, timeoutMs: number): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => request.destroy(new Error(`the server did not respond within ${timeoutMs / 1000} s (--fetcher_stall_timeout)`)),
      timeoutMs,
    );
    const arrived = (response: IncomingMessage): void => {
      clearTimeout(timer);
      endWithBareLineFeeds(response);
      response.on("error", () => undefined); // Prevents an unhandled error if the response is discarded without being read. Code that reads the response still receives the error.
      resolve(response);
    };
    request.on("response", arrived);
    request.on("error", (error) => {
      clearTimeout(timer);
      reject(error); // Has no effect once the headers have arrived. The response stream then reports the error.
    });
    request.end();
  });
}

function bare(url: URL): URL {
  const without = new URL(url);
  without.username = "";
  without.password = "";
  without.hash = "";
  return without;
}
