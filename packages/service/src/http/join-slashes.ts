import type { RequestListener } from "node:http";

/**
 * Collapses repeated slashes in the path, as libprocess does, because clients append `/state` to base URLs that end in a slash.
 * Do not use this for Marathon, whose paths contain IDs that start with a slash.
 */
export function joinSlashes(listener: RequestListener): RequestListener {
  return (request, response) => {
    const { url = "/" } = request;
    const [path = ""] = url.split("?", 1);
    if (path.includes("//")) request.url = path.replace(/\/{2,}/g, "/") + url.slice(path.length);
    listener(request, response);
  };
}
