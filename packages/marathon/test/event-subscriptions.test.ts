import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";

const url = "http://listener:9000/events";
const path = `/v2/eventSubscriptions?callbackUrl=${url}`;

test("event callback URLs persist across restarts until they are unsubscribed", () => {
  const c = cluster(1, { takesCallbacks: true });
  expect(c.http("POST", path).json).toMatchObject({ callbackUrl: url, eventType: "subscribe_event" });
  expect(c.types()).toContain("subscribe_event");
  c.restart();
  expect(c.http("GET", "/v2/eventSubscriptions").json).toEqual({ callbackUrls: [url] });
  expect(c.http("DELETE", path).json).toMatchObject({ callbackUrl: url, eventType: "unsubscribe_event" });
  expect(c.http("GET", "/v2/eventSubscriptions").json).toEqual({ callbackUrls: [] });
});

test("rejects invalid URLs, and all requests if callbacks are disabled", () => {
  const c = cluster(1, { takesCallbacks: true });
  for (const strange of ["", "ftp://x/", "http://", "listener:9000", "http://a b/"]) {
    const refused = c.http("POST", `/v2/eventSubscriptions?callbackUrl=${strange}`);
    expect([refused.status, refused.json.message]).toEqual([400, expect.stringContaining("must start with http://")]);
  }
  const without = cluster(1);
  for (const method of ["GET", "POST", "DELETE"])
    expect(without.http(method, path).json.message).toMatch(
      /^http event callback system is not running .*--event_subscriber http_callback$/,
    );
});
