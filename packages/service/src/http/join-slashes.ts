import type { RequestListener } from "node:http";

/**
 * Takes several slashes in a row for one, as libprocess does when it looks for an endpoint: clients put an address that ends in a slash
 * before `/state`. Not for Marathon, whose paths have ids that begin with a slash.
 */
export function joinSlashes(listener: RequestListener): RequestListener {
  return (request, response) => {
    const { url = "/" } = request;
    const [path = ""] = url.split("?", 1);
    if (path.includes("//")) request.url = path.replace(/\/{2,}/g, "/") + url.slice(path.length);
    listener(request, response);
  };
}
