import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { HttpRequest } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { EventBus } from "./event-bus.ts";

/** @returns what a new subscriber receives immediately */
async function received(bus: EventBus, headers: IncomingHttpHeaders, query = ""): Promise<string> {
  const server = createServer((raw, response) => {
    const { searchParams } = new URL(raw.url ?? "", "http://x");
    const request = { response, query: searchParams, headers: raw.headers, remoteAddress: "a" } as unknown as HttpRequest;
    bus.attach(request, {}, (id) => id !== "/hidden");
    setImmediate(() => bus.closeAll());
  });
  onTestFinished(() => void server.close().closeAllConnections());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return (await fetch(`http://127.0.0.1:${port}/${query}`, { headers: headers as Record<string, string> })).text();
}

test("a subscriber that reconnects with the last event ID receives the missed events of its types", async () => {
  const attached: string[] = [];
  const bus = new EventBus({ term: "t", maxWaitingFrames: 2, onAttached: (who) => attached.push(who), onDetached: () => {} });
  for (const [n, type] of ["a", "b", "a", "a", "a"].entries())
    bus.publish({ eventType: type, json: `{"n":${n}}`, about: ["/app"] });
  bus.publish({ eventType: "a", json: `{"n":5}`, about: ["/app", "/hidden"] });
  const frame = (n: number, type: string): string => `event: ${type}\r\ndata: {"n":${n}}\r\nid: t-${n + 1}\r\n\r\n`;
  expect(await received(bus, {})).toBe("");
  expect(await received(bus, { "last-event-id": "t-1" })).toBe([frame(1, "b"), ...[2, 3, 4].map((n) => frame(n, "a"))].join(""));
  expect(await received(bus, { "last-event-id": "t-1" }, "?event_type=b")).toBe(frame(1, "b"));
  expect(await received(bus, { "last-event-id": "another leader's-7" })).toBe(
    `event: events_missed\r\ndata: {"eventType":"events_missed","lastEventId":"another leader's-7"}\r\n\r\n`,
  );
  expect(attached).toHaveLength(4);
});
