import { badRequest, type HttpBody, type HttpReply, jsonReply } from "./http-reply.ts";
import { chunked } from "./chunks.ts";

/** Matches ordinary callback names such as `angular.callbacks._0`, `cb` and `a[1]`. Anything else could inject a script. */
const callbackName = /^[\w$.[\]]{1,200}$/;

/**
 * Returns JSON, or with `?jsonp=NAME` a script that passes the JSON to NAME, for cross-origin pages. Responds with 400 if NAME is
 * invalid.
 */
export function jsonOrJsonp(body: HttpBody, callback: string | null | undefined): HttpReply {
  if (callback === undefined || callback === null) return jsonReply(body);
  if (!callbackName.test(callback)) return badRequest("Query parameter 'jsonp' is not a valid function name");
  const parts = typeof body === "string" ? [body] : (body as Iterable<string>);
  const wrapped = (function* () {
    yield `${callback}(`;
    yield* parts;
    yield ")";
  })();
  return { kind: "reply", status: 200, headers: { "Content-Type": "text/javascript" }, body: chunked(wrapped) };
}
