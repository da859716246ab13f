import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { MissingAgentsWatch } from "./missing-agents-watch.ts";

/** Polls a mock master once for each response, and returns the events and the numbers of requests and connections. */
async function polled(responses: readonly (readonly [number, object])[]) {
  let [requests, polls, connections] = [0, 0, 0];
  const server = createServer((_, response) => {
    const [status, body] = responses[requests++] ?? [];
    polls = 0;
    if (status) response.writeHead(status).end(JSON.stringify(body));
  });
  server.on("connection", () => connections++);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const events: unknown[] = [];
  const masterUrl = (): string => (polls++, url);
  const watch = new MissingAgentsWatch({ masterUrl, authorization: undefined, feed: (event) => events.push(event) }, 1);
  onTestFinished(() => {
    watch.stop();
    server.close();
  });
  watch.start();
  await vi.waitUntil(() => requests > responses.length || (requests > 0 && polls > 200), { timeout: 10_000 });
  return { events, requests, connections };
}

const missing = { missing_agents: [{ id: "a", missing_since: 1.5 }], removal_pause: { missing: 2, total: 3 } };

test("reports only changes, and keeps the list while the master is unavailable", async () => {
  const none = { missing_agents: [] };
  const { events, connections } = await polled([
    [200, none],
    [200, missing],
    [503, {}],
    [200, missing],
    [200, none],
  ]);
  expect(connections).toBe(1);
  expect(events).toMatchObject([
    { agents: [{ id: "a", sinceMs: 1_500 }], removalPause: { missing: 2, total: 3, isEnding: false } },
    { agents: [] },
  ]);
});

test.each([
  ["returns all agents", 200],
  ["denies the request", 403],
])("stops polling a master that %s", async (_, status) => {
  const response = [status, { slaves: [] }] as const;
  expect(await polled([response, response, response])).toEqual({ events: [], requests: 1, connections: 1 });
});

test("leaves a held request when another master leads", async () => {
  const paths: unknown[] = [];
  const server = createServer(({ url }, response) => paths.push(url) > 1 && response.end(JSON.stringify(missing)));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const masterUrl = () => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${paths.length > 0 ? "new" : "old"}`;
  const watch = new MissingAgentsWatch({ masterUrl, authorization: undefined, feed: () => {} }, 1);
  onTestFinished(() => {
    watch.stop();
    server.close();
  });
  watch.start();
  await expect
    .poll(() => paths.slice(0, 3))
    .toEqual(["/old/slaves?view=missing&wait=missing", "/new/slaves?view=missing&wait=missing", "/new/slaves?view=missing"]);
});
