import type { ApiError } from "@mesolite/api";
import type { RequestListener } from "node:http";

/**
 * Refuses requests while so many others wait for their answer. Streams of events don't count: they last as long as their client likes.
 * @param most absent: there is no limit
 */
export function limitRequests(listener: RequestListener, most: number | undefined): RequestListener {
  if (most === undefined) return listener;
  let underWay = 0;
  return (request, response) => {
    if (request.url?.split("?", 1)[0] === "/v2/events") return listener(request, response);
    if (underWay >= most) {
      const message = `Too many concurrent requests! Allowed: ${most}.`;
      return void response
        .writeHead(503, { "Content-Type": "application/json" })
        .end(JSON.stringify({ message, code: "tooManyRequests" } satisfies ApiError));
    }
    underWay++;
    response.once("close", () => underWay--);
    listener(request, response);
  };
}
