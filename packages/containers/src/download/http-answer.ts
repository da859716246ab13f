/** Asks a server, or a proxy for it, with tolerance for what old and home-made servers send. */
import { type ClientRequest, type IncomingMessage, request as plainRequest, type RequestOptions } from "node:http";
import { request as secureRequest } from "node:https";
import { isIP, type Socket } from "node:net";
import { connect as secure } from "node:tls";
import { trustedCertificates } from "@mesolite/net/trusted-certificates";
import { endWithBareLineFeeds } from "../bare-line-feeds.ts";
import { type FetchProxies, proxyOf } from "./proxies.ts";

export interface AskOptions {
  readonly proxies: FetchProxies;
  readonly stallTimeoutMs: number;
}

const tolerant: RequestOptions = {
  insecureHTTPParser: true, // Lines that end without a carriage return.
  maxHeaderSize: 300 * 1024, // As curl.
};

/** @param credentials the value of `Authorization` */
export async function httpAnswer(url: URL, credentials: string | undefined, options: AskOptions): Promise<IncomingMessage> {
  const headers = { accept: "*/*", "user-agent": "mesolite", ...(credentials !== undefined && { authorization: credentials }) };
  const { stallTimeoutMs } = options;
  const proxy = proxyOf(url, options.proxies);
  if (proxy === undefined) return answerOf(requestTo(url, { headers, agent: false }), stallTimeoutMs);
  // Plain http is asked of the proxy itself: many allow tunnels to port 443 only.
  if (url.protocol === "http:") {
    const forProxy = { ...headers, host: url.host, ...proxyCredentials(proxy) };
    return answerOf(requestTo(proxy, { headers: forProxy, path: bare(url).href, agent: false }), stallTimeoutMs);
  }
  const socket = await tunnel(url, proxy, stallTimeoutMs);
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const servername = isIP(host) === 0 ? host : "";
  const createConnection = (): Socket => secure({ socket, host, servername, secureContext: trustedCertificates() });
  return answerOf(secureRequest(bare(url), { ...tolerant, headers, createConnection }), stallTimeoutMs);
}

function requestTo(url: URL, options: RequestOptions): ClientRequest {
  if (url.protocol !== "https:") return plainRequest(bare(url), { ...tolerant, ...options });
  const trusting = { ...tolerant, ...options, secureContext: trustedCertificates() };
  return secureRequest(bare(url), trusting);
}

/** The answer's head, of any status but 1xx. A server that is silent, or trickles, until the time is over has not answered. */
function answerOf(request: ClientRequest, timeoutMs: number): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(
      () => request.destroy(new Error(`the server did not respond within ${timeoutMs / 1000} s (--fetcher_stall_timeout)`)),
      timeoutMs,
    );
    const arrived = (answer: IncomingMessage): void => {
      clearTimeout(late);
      endWithBareLineFeeds(answer);
      answer.on("error", () => undefined); // Whoever reads it is told; nobody reads one that is refused.
      resolve(answer);
    };
    request.on("response", arrived);
    request.on("connect", arrived);
    request.on("error", (error) => {
      clearTimeout(late);
      reject(error); // After the answer's head this says nothing: the answer itself breaks off.
    });
    request.end();
  });
}

async function tunnel(url: URL, proxy: URL, timeoutMs: number): Promise<Socket> {
  const path = `${url.hostname}:${url.port || 443}`;
  const headers = { host: path, ...proxyCredentials(proxy) };
  const { statusCode, socket } = await answerOf(requestTo(proxy, { method: "CONNECT", path, headers, agent: false }), timeoutMs);
  if (statusCode === 200) return socket;
  socket.destroy();
  throw new Error(`the proxy ${proxy.host} responded with status ${statusCode} instead of 200`);
}

function proxyCredentials(proxy: URL): { readonly "proxy-authorization"?: string } {
  const credentials = credentialsIn(proxy);
  return credentials === undefined ? {} : { "proxy-authorization": credentials };
}

/** `https://user:password@host/…`, as curl sends it. */
export function credentialsIn({ username, password }: URL): string | undefined {
  if (username === "" && password === "") return undefined;
  return `Basic ${Buffer.from(`${decoded(username)}:${decoded(password)}`).toString("base64")}`;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // A percent sign that stands for itself.
  }
}

function bare(url: URL): URL {
  const without = new URL(url);
  without.username = "";
  without.password = "";
  without.hash = "";
  return without;
}
