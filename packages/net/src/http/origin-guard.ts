import type { IncomingMessage } from "node:http";
import { type Answer, textAnswer } from "./answer.ts";

export interface OriginGuardOptions {
  /** Names and addresses under which this machine's servers are reached: `127.0.0.1`, `localhost`. */
  readonly hosts: readonly string[];
  /** Ports of the servers that belong together; their pages may call each other. The first is recommended to who is refused. */
  readonly ports: () => readonly number[];
}

/**
 * Protects a server without passwords on a developer's machine from web pages: a foreign Host (DNS rebinding), and whatever a
 * browser marks as coming from a page that is not ours, is refused with 403. Programs that are not browsers send none of those headers;
 * load balancers that ask in HTTP/1.0 whether a server lives have not even a Host, which a browser always sends. The Host's port does
 * not count: a tunnel or a proxy of this machine has one of its own, and a page can't choose it.
 */
export function originGuard({ hosts, ports }: OriginGuardOptions): (request: IncomingMessage) => Answer | undefined {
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
      return textAnswer(403, `The Host header "${host}" does not match this server: use ${url}\n`);
    }
    const isRead = request.method === "GET" || request.method === "HEAD";
    if (!isRead && origin !== undefined && !isOurOrigin(origin, host, isSecure) && !isOwnPage(request))
      return textAnswer(403, `Requests from the Origin "${origin}" are not allowed to make changes\n`);
    // A script tag needs no Origin: browsers say by these two whether a foreign page asks (a followed link is a navigation).
    const isForeign = request.headers["sec-fetch-site"] === "cross-site" && request.headers["sec-fetch-mode"] !== "navigate";
    if (isForeign) return textAnswer(403, "Cross-site read requests are not allowed\n");
    return undefined;
  };
}

function isEncrypted({ socket }: Partial<IncomingMessage>): boolean {
  return socket !== undefined && "encrypted" in socket;
}

/** An authority's name or address, without the brackets of IPv6, and its port. */
function split(authority: string): { readonly host: string; readonly port: number } {
  const [, host = "", port = ""] = /^(\[[^\]]*\]|[^:]*)(?::(\d+))?$/.exec(authority.toLowerCase()) ?? [];
  return { host: host.replace(/^\[|\]$/g, ""), port: Number(port === "" ? 80 : port) };
}

/** Our pages say by a header of their own who they are: those of other sites can't send one without being let. */
function isOwnPage({ headers }: IncomingMessage): boolean {
  return headers["x-mesolite-page"] !== undefined;
}

/**
 * Refuses changes that a page of another site asks for in a reader's name. Browsers name that page in `Origin`, which differs from `Host` also for our own
 * page where a proxy is in between.
 */
export function rejectForeignPage(request: IncomingMessage): Answer | undefined {
  const { method, headers } = request;
  const { origin, host } = headers;
  if (origin === undefined || method === "GET" || method === "HEAD" || method === "OPTIONS") return undefined;
  if (isOwnPage(request) || headers["sec-fetch-site"] === "same-origin") return undefined;
  const from = URL.canParse(origin) ? new URL(origin).host : undefined;
  if (from !== undefined && (from === host || from === headers["x-forwarded-host"])) return undefined;
  return textAnswer(403, `Requests from the Origin "${origin}" are not allowed to make changes\n`);
}
