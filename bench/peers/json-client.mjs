import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";

/** Returns a function that calls a JSON API. `options` are those of Node's `request`, such as `ca` or `socketPath`. */
export function jsonClient(base, options = {}) {
  const { request } = base.startsWith("https:") ? https : http;
  return async (path, body, method = body ? "POST" : "GET") => {
    const response = await new Promise((resolve, reject) => {
      request(base + path, { ...options, method, headers: { "Content-Type": "application/json" } }, resolve)
        .on("error", reject)
        .end(JSON.stringify(body));
    });
    const content = await text(response);
    if (response.statusCode >= 300) throw new Error(`${path}: ${response.statusCode} ${content}`);
    return content === "" ? undefined : JSON.parse(content);
  };
}
