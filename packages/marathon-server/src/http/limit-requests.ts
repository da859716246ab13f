import type { ApiError } from "@mesolite/api";
import type { RequestListener } from "node:http";
import { withoutClassicBase } from "./classic-api.ts";

const uncountedPaths: ReadonlySet<string | undefined> = new Set(["/v2/events", "/v2/services::watch", "/v2/certificates/keys"]);

/**
 * Rejects requests while too many are in progress. Streams do not count, because they stay open indefinitely. Neither do the
 * long polls for certificates, because each proxy always has one open.
 * @param max undefined for no limit
 */
export function limitRequests(listener: RequestListener, max: number | undefined): RequestListener {
  if (max === undefined) return listener;
  let inProgress = 0;
  return (request, response) => {
    if (uncountedPaths.has(withoutClassicBase(request.url ?? "").split("?", 1)[0])) return listener(request, response);
    if (inProgress >= max) {
      const message = `Too many concurrent requests! Allowed: ${max}.`;
      return void response
        .writeHead(503, { "Content-Type": "application/json" })
        .end(JSON.stringify({ message, code: "tooManyRequests" } satisfies ApiError));
    }
    inProgress++;
    response.once("close", () => inProgress--);
    listener(request, response);
  };
}
