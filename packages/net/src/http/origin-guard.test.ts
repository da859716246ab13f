import type { IncomingMessage } from "node:http";
import { expect, test } from "vitest";
import { rejectCrossOrigin } from "./origin-guard.ts";

const isRejected = (method: string, headers: Record<string, string>): boolean =>
  rejectCrossOrigin({ method, headers: { host: "master:5050", ...headers } } as unknown as IncomingMessage) !== undefined;

test("rejects cross-origin writes, and allows same-origin pages and non-browser clients", () => {
  expect(isRejected("POST", { origin: "http://elsewhere" })).toBe(true);
  expect(isRejected("DELETE", { origin: "null" })).toBe(true);
  expect(isRejected("GET", { origin: "http://elsewhere" })).toBe(false);
  expect(isRejected("POST", {})).toBe(false);
  expect(isRejected("POST", { origin: "http://master:5050" })).toBe(false);
});

test("recognizes the web UI behind a proxy", () => {
  const origin = "https://cluster.example";
  expect(isRejected("POST", { origin, "x-forwarded-host": "cluster.example" })).toBe(false);
  expect(isRejected("POST", { origin, "sec-fetch-site": "same-origin" })).toBe(false);
  expect(isRejected("POST", { origin, "x-mesolite-page": "1" })).toBe(false);
  expect(isRejected("POST", { origin, "sec-fetch-site": "cross-site" })).toBe(true);
});
