import { type ApiRequest, emptyReply, type HttpReply, leaderPidHeader, notFound, textReply } from "@mesolite/http-api";
import type { ApiContext } from "../views/context.ts";

/**
 * Returns a 307 or 503 if this master is not the leader or has not finished recovery, and undefined if the request may proceed.
 */
export function rejectUnlessLeading(request: ApiRequest, context: ApiContext): HttpReply | undefined {
  if (context.role === "following") return redirect(request, context);
  if (context.role === "recovering") return textReply(503, "Master has not finished recovery");
  return undefined;
}

/**
 * Redirects to the same URL on the leader, using a scheme-relative URL. `/redirect` itself redirects to the leader's root, and
 * paths below `/redirect` return 404. Uses the leader's advertised hostname, or its IP address if it has no hostname.
 */
export function redirect(request: ApiRequest, { leader }: ApiContext): HttpReply {
  if (leader === undefined) return textReply(503, "No leader elected");
  const base = `//${leader.hostname ?? leader.address?.ip ?? ""}:${leader.port}`;
  if (request.path === "/redirect" || request.path === "/master/redirect")
    return emptyReply(307, { Location: base, ...(leader.pid === undefined ? {} : { [leaderPidHeader]: leader.pid }) });
  if (/^(\/master)?\/redirect\//.test(request.path)) return notFound();
  return emptyReply(307, { Location: base + request.url });
}
