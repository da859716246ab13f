/** Sends an HTTP request, directly or through a proxy, and tolerates the malformed responses of old and hand-written servers. */
import { type ClientRequest, type IncomingMessage, request as plainRequest, type RequestOptions } from "node:http";
import { request as secureRequest } from "node:https";
import { isIP, type Socket } from "node:net";
import { connect as secure } from "node:tls";
import { trustedCertificates } from "@mesolite/net/trusted-certificates";
import { endWithBareLineFeeds } from "../bare-line-feeds.ts";
import { type FetchProxies, proxyOf } from "./proxies.ts";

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
  const socket = await tunnel(url, proxy, stallTimeoutMs);
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const servername = isIP(host) === 0 ? host : "";
  const createConnection = (): Socket => secure({ socket, host, servername, secureContext: trustedCertificates() });
  return responseOf(secureRequest(bare(url), { ...lenient, headers, createConnection }), stallTimeoutMs);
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
    request.on("connect", arrived);
    request.on("error", (error) => {
      clearTimeout(timer);
      reject(error); // Has no effect once the headers have arrived. The response stream then reports the error.
    });
    request.end();
  });
}

async function tunnel(url: URL, proxy: URL, timeoutMs: number): Promise<Socket> {
  const path = `${url.hostname}:${url.port || 443}`;
  const headers = { host: path, ...proxyCredentials(proxy) };
  const { statusCode, socket } = await responseOf(
    requestTo(proxy, { method: "CONNECT", path, headers, agent: false }),
    timeoutMs,
  );
  if (statusCode === 200) return socket;
  socket.destroy();
  throw new Error(`the proxy ${proxy.host} responded with status ${statusCode} instead of 200`);
}

function proxyCredentials(proxy: URL): { readonly "proxy-authorization"?: string } {
  const credentials = credentialsIn(proxy);
  return credentials === undefined ? {} : { "proxy-authorization": credentials };
}

/** Returns the Basic authorization for `https://user:password@host/…`, as curl sends it. */
export function credentialsIn({ username, password }: URL): string | undefined {
  if (username === "" && password === "") return undefined;
  return `Basic ${Buffer.from(`${decoded(username)}:${decoded(password)}`).toString("base64")}`;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // Decoding fails if the text contains a literal percent sign.
  }
}

function bare(url: URL): URL {
  const without = new URL(url);
  without.username = "";
  without.password = "";
  without.hash = "";
  return without;
}
