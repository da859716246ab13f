import type { IncomingMessage } from "node:http";
import { bareHost } from "../host-and-port.ts";
import { type HttpResponse, textResponse } from "./http-response.ts";

export interface OriginGuardOptions {
  /** The names and addresses of this machine's servers, such as `127.0.0.1` and `localhost`. */
  readonly hosts: readonly string[];
  /**
   * Returns the ports of related servers. Web pages from any of these servers may send requests to the others. The guard's error
   * message suggests the first port.
   */
  readonly ports: () => readonly number[];
}

/**
 * Protects an unauthenticated server on a developer's machine from malicious web pages. The guard responds with 403 if the Host
 * header is unknown (DNS rebinding), or if a browser marks the request as cross-site. Clients other than browsers never mark a
 * request that way.
 *  A request without a Host header is allowed: it cannot come from a browser, and HTTP/1.0 health checks from load balancers omit
 * the header. The port in the Host header is ignored, because a local tunnel or proxy has its own port, and a web page cannot
 * choose that port.
 */
export function originGuard({ hosts, ports }: OriginGuardOptions): (request: IncomingMessage) => HttpResponse | undefined {
  const isOurHost = (authority: string): boolean => hosts.includes(split(authority).host);
  const isOurOrigin = (origin: string, host: string | undefined, isSecure: boolean): boolean => {
    const [, scheme, authority = ""] = /^(https?):\/\/(.*)$/.exec(origin) ?? [];
    if (scheme !== "http" && !(scheme === "https" && isSecure)) return false;
    return authority === host || (isOurHost(authority) && ports().includes(split(authority).port));
  };
  return (request) => {
    const { host, origin } = request.headers;
    const isSecure = isEncrypted(request);
    if (host !== undefined && !isOurHost(host)) {
      const url = `${isSecure ? "https" : "http"}://${hosts[0]}:${ports()[0]}`;
      return textResponse(403, `The Host header "${host}" does not match this server: use ${url}\n`);
    }
    const isRead = request.method === "GET" || request.method === "HEAD";
    if (!isRead && origin !== undefined && !isOurOrigin(origin, host, isSecure) && !isOwnPage(request))
      return textResponse(403, `Requests from the Origin "${origin}" are not allowed to make changes\n`);
    // A request from a script tag has no Origin header, so detect cross-site reads by the Sec-Fetch headers. Following a link
    // counts as a navigation and is allowed.
    const isForeign = request.headers["sec-fetch-site"] === "cross-site" && request.headers["sec-fetch-mode"] !== "navigate";
    if (isForeign) return textResponse(403, "Cross-site read requests are not allowed\n");
    return undefined;
  };
}

function isEncrypted({ socket }: Partial<IncomingMessage>): boolean {
  return socket !== undefined && "encrypted" in socket;
}

/** Splits an authority into its host, without IPv6 brackets, and its port. */
function split(authority: string): { readonly host: string; readonly port: number } {
  const [, host = "", port = ""] = /^(\[[^\]]*\]|[^:]*)(?::(\d+))?$/.exec(authority.toLowerCase()) ?? [];
  return { host: bareHost(host), port: Number(port === "" ? 80 : port) };
}

/** Checks for the web UI's CSRF header, which cross-origin pages cannot set without CORS permission. */
function isOwnPage({ headers }: IncomingMessage): boolean {
  return headers["x-mesolite-page"] !== undefined;
}

/**
 * CSRF protection: rejects state-changing requests from pages of other origins. Comparing `Origin` with `Host` is not enough,
 * because behind a proxy they also differ for requests from Mesolite's own web UI.
 */
export function rejectCrossOrigin(request: IncomingMessage): HttpResponse | undefined {
  const { method, headers } = request;
  const { origin, host } = headers;
  if (origin === undefined || method === "GET" || method === "HEAD" || method === "OPTIONS") return undefined;
  if (isOwnPage(request) || headers["sec-fetch-site"] === "same-origin") return undefined;
  const from = URL.canParse(origin) ? new URL(origin).host : undefined;
  if (from !== undefined && (from === host || from === headers["x-forwarded-host"])) return undefined;
  return textResponse(403, `Requests from the Origin "${origin}" are not allowed to make changes\n`);
}
