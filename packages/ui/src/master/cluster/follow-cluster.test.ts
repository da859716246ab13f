import { createServer } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { afterEach, expect, test } from "vitest";
import type { Cluster } from "./cluster.ts";
import { type Connection, followCluster } from "./follow-cluster.ts";

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0).reverse()) close();
});

/** Starts a fake master that supports either streaming or only polling, and a client that follows it. */
async function follow(streams: () => boolean) {
  const server = createServer((request, response) => {
    const isStream = request.url === "/cluster?follow=true";
    if (isStream && !streams()) return void response.writeHead(502).end("no streams here");
    response.write('{"about":{"id":"M"}}\n{"agents":[["A","h",1,"active",1,[1,0,1,1],[0,0,0,0],{}]]}\n');
    response.write('{"complete":true}\n');
    if (!isStream) response.end();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const end = new AbortController();
  closers.push(() => {
    end.abort();
    server.closeAllConnections();
    server.close();
  });
  const received: { cluster?: Cluster; connections: Connection["kind"][] } = { connections: [] };
  void followCluster(
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/cluster`,
    {
      changed: (cluster) => (received.cluster = cluster),
      connection: ({ kind }) => {
        if (received.connections.at(-1) !== kind) received.connections.push(kind);
      },
    },
    end.signal,
  );
  return { received, server };
}

test("reconnects when the stream breaks", async () => {
  const { received, server } = await follow(() => true);
  await expect.poll(() => received.connections).toEqual(["live"]);
  expect(received.cluster?.agents.size).toBe(1);
  server.closeAllConnections();
  await expect.poll(() => received.connections).toEqual(["live", "lost", "live"]);
});

test("falls back to polling when streams are blocked", async () => {
  const { received } = await follow(() => false);
  await expect.poll(() => received.connections).toEqual(["lost", "polling"]);
  expect(received.cluster?.isComplete).toBe(true);
});
