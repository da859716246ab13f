/** The settings of a route that change the headers of its responses. */
import { invalidValueCharacter, token } from "../backends/response-parser.ts";
import type { Claim, Rule } from "../routing/balancer.ts";
import { barePrefix, type RequestTarget, withoutPrefix } from "../routing/request-target.ts";
import type { RouteTable } from "../routing/route-table.ts";
import { framingHeaders, headerValue, withoutHeaders } from "./headers.ts";

/** Half a year, as in marathon-lb. */
export const hstsSeconds = 15_768_000;
const hstsValue = `max-age=${hstsSeconds}`;

export function withRouteHeaders(headers: string[], { hsts, responseHeaders }: Rule, isSecure: boolean): string[] {
  if (isSecure && hsts && headerValue(headers, "strict-transport-security") === undefined)
    headers.push("Strict-Transport-Security", hstsValue);
  if (!responseHeaders) return headers;
  // Node.js would throw for an invalid header.
  const entries = Object.entries(responseHeaders).filter(
    ([name, value]) => token.test(name) && !invalidValueCharacter.test(value),
  );
  const replaced = entries.map(([name]) => name.toLowerCase());
  const added = entries.filter(([, value]) => value !== "").flat();
  return [...withoutHeaders(headers, replaced), ...withoutHeaders(added, framingHeaders)];
}

const ownUrl = /^(?:(?:https?:)?\/\/([^/?#]+)|(?=\/))([^?#]*)(.*)$/i;

/** Points the redirects of an app, which knows neither its prefix nor with `hostHeader` its host, back at the route. */
export function rewriteLocations(
  headers: string[],
  { rule, service }: Claim,
  routes: RouteTable,
  target: RequestTarget,
  isSecure: boolean,
): void {
  const bare = barePrefix(rule.stripPrefix ?? "");
  const prefix = withoutPrefix(target.path, bare) === undefined ? "" : bare;
  for (let i = 0; i < headers.length; i += 2) {
    if (headers[i]!.toLowerCase() !== "location") continue;
    const [, authority, path, rest] = ownUrl.exec(headers[i + 1]!) ?? [];
    const isOwn = [undefined, target.authority.toLowerCase(), rule.hostHeader?.toLowerCase()].includes(authority?.toLowerCase());
    if (path === undefined || !isOwn) continue;
    const scheme = isSecure || /^https:/i.test(headers[i + 1]!) ? "https" : "http";
    const origin = authority === undefined ? "" : `${scheme}://${target.authority}`;
    // An app may redirect to another service on its host, or add the prefix itself from `X-Forwarded-Prefix`.
    const owner = routes.match(target.host, path || "/")?.primary?.service ?? service;
    const addsSlash = `${prefix}${path}` === `${target.path}/`;
    const needsPrefix = (rule.rewriteLocation ?? (owner === service || addsSlash)) && withoutPrefix(path, prefix) === undefined;
    headers[i + 1] = `${origin}${needsPrefix ? prefix : ""}${path || "/"}${rest}`;
  }
}
