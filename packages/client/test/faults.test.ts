/** Failover, redirects, timeouts and malformed responses, against scripted servers. */
import { readdirSync, readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type ClientOptions, fetchTransport, MarathonClient, MasterClient, type Transport } from "../src/index.ts";
import { nodeTransport } from "../src/node-transport.ts";
import { serve, unusedUrl } from "./servers.ts";

const reply =
  (status: number, body = "{}", headers = {}): RequestListener =>
  (_, response) =>
    response.writeHead(status, headers).end(body);
const redirectTo =
  (url: string): RequestListener =>
  (request, response) =>
    response.writeHead(307, { Location: url.replace("http:", "") + request.url }).end();
const eventStream = { "Content-Type": "text/event-stream" };

describe.each([
  ["node", nodeTransport],
  ["fetch", fetchTransport],
])("with the %s transport", (_, transport) => {
  const marathon = (url: ClientOptions["url"], options?: Partial<ClientOptions>): MarathonClient =>
    new MarathonClient({ url, transport, ...options });

  test("a read moves on from a server without a leader, and later requests skip that server", async () => {
    const [down, up] = [await serve(reply(503)), await serve(reply(200))];
    const client = marathon([down.url, up.url]);
    await client.info();
    await client.info();
    expect([down.requests.length, up.requests.length]).toEqual([1, 2]);
  });

  test("a write moves on from a server that refuses the connection", async () => {
    const up = await serve(reply(200, '{"deploymentId":"d"}'));
    expect(await marathon([await unusedUrl(), up.url]).apps.restart("/web")).toMatchObject({ deploymentId: "d" });
  });

  test.each<[string, RequestListener]>([
    ["unavailable", reply(503)],
    ["unreachable", (request) => request.socket.destroy()],
    ["timeout", () => {}],
  ])("a write that fails as %s may have been applied, so it is not repeated", async (code, listener) => {
    const [first, second] = [await serve(listener), await serve(reply(200))];
    const client = marathon([first.url, second.url], code === "timeout" ? { timeoutMs: 50 } : {});
    await expect(client.jobs.startRun("report")).rejects.toMatchObject({ code, isUnsent: false });
    expect(second.requests).toEqual([]);
    await client.jobs.startRun("report").catch(() => {});
    await expect.poll(() => second.requests).toHaveLength(1);
  });

  test("the first chunk of a stream can have a longer timeout than the others", async () => {
    const { url } = await serve((_, response) => {
      response.flushHeaders();
      setTimeout(() => response.write("first"), 100);
    });
    const { body } = await marathon(url).connection.open("GET", "/stream", { bodyTimeoutMs: 10, firstChunkTimeoutMs: 60_000 });
    const chunks = body[Symbol.asyncIterator]();
    expect((await chunks.next()).value).toHaveLength(5);
    await expect(chunks.next()).rejects.toMatchObject({ code: "timeout" });
  });

  test("a rejection is not retried elsewhere, and a response is preferred to a connection error", async () => {
    const [forbidden, unused] = [await serve(reply(403, "no")), await serve(reply(200))];
    await expect(marathon([forbidden.url, unused.url]).info()).rejects.toMatchObject({ code: "forbidden", message: "no" });
    expect(unused.requests).toEqual([]);
    const leaderless = await serve(reply(503));
    await expect(marathon([await unusedUrl(), leaderless.url]).info()).rejects.toMatchObject({ code: "unavailable" });
  });

  test("a body that stalls times out, and a body that is not JSON is invalid", async () => {
    const stalled = await serve((_, response) => response.write("{"));
    await expect(marathon(stalled.url, { timeoutMs: 100 }).info()).rejects.toMatchObject({ code: "timeout" });
    const html = await serve(reply(200, "<html>"));
    await expect(marathon(html.url).info()).rejects.toMatchObject({ code: "invalidResponse" });
    await expect(marathon(html.url).events().next()).rejects.toMatchObject({ code: "invalidResponse" });
  });

  test("an aborted request rejects with the signal's reason", async () => {
    const controller = new AbortController();
    const { url } = await serve(() => controller.abort(new Error("enough")));
    await expect(marathon(url).info({ signal: controller.signal })).rejects.toThrow(/^enough$/);
  });

  test("a token is read for every request, and only writes have the write headers", async () => {
    const { url, requests } = await serve(reply(200));
    let count = 0;
    const client = marathon(url, { token: () => `t${++count}`, writeHeaders: { "X-Page": "1" } });
    await client.info();
    await client.apps.remove("/web");
    expect(requests.map(({ headers }) => [headers.authorization, headers["x-page"]])).toEqual([
      ["Bearer t1", undefined],
      ["Bearer t2", "1"],
    ]);
  });

  test("an ID cannot change the route", async () => {
    const { url, requests } = await serve(reply(200));
    await expect(marathon(url).apps.remove("../groups")).rejects.toMatchObject({ code: "invalidParameter" });
    await expect(marathon(url).groups.remove("")).rejects.toMatchObject({ code: "invalidParameter" });
    await marathon(url).apps.remove("web?force=true#");
    expect(requests.map((request) => request.url)).toEqual(["/v2/apps/web%3Fforce%3Dtrue%23"]);
  });

  test("an idle stream reconnects, and reports missed events if there are no event IDs", async () => {
    const { url } = await serve((_, response) => response.writeHead(200, eventStream).write("event: a\ndata: {}\n\n"));
    const items: unknown[] = [];
    for await (const item of marathon(url).events({ idleTimeoutMs: 300, minBackoffMs: 1 })) {
      items.push(item.kind === "disconnected" ? item.error.code : item.kind);
      if (item.kind === "missed") break;
    }
    expect(items).toEqual(["connected", "event", "timeout", "connected", "missed"]);
  });

  test.each(["leaving the loop", "aborting"])("%s closes the connection of a stream", async (how) => {
    const { url, requests } = await serve((_, response) => response.writeHead(200, eventStream).write("\r\n"));
    const controller = new AbortController();
    let closed: Promise<unknown> | undefined;
    for await (const _ of marathon(url).events({ signal: controller.signal })) {
      closed = new Promise((resolve) => requests[0]?.socket.once("close", resolve));
      if (how === "aborting") controller.abort();
      else break;
    }
    await closed;
    expect(requests).toHaveLength(1);
  });
});

test("the master's redirect receives the credentials, and later requests go straight to the leader", async () => {
  const leader = await serve(reply(200));
  const standby = await serve(redirectTo(leader.url));
  const client = new MasterClient({ url: standby.url.replace("//", "//ann:p%40ß@"), transport: nodeTransport });
  await client.call({ type: "GET_STATE" });
  await client.flags();
  const basic = `Basic ${Buffer.from("ann:p@ß").toString("base64")}`;
  expect([standby.requests.length, ...leader.requests.map(({ headers }) => headers.authorization)]).toEqual([1, basic, basic]);
});

test("a write to Marathon does not take its credentials to another host", async () => {
  const other = await serve(reply(200));
  const { url } = await serve(redirectTo(other.url));
  const client = new MarathonClient({ url, token: "t", transport: nodeTransport });
  await client.apps.restart("/web");
  await client.apps.restart("/web");
  expect(other.requests.map(({ headers }) => headers.authorization)).toEqual([undefined, undefined]);
});

test("a redirect loop fails", async () => {
  const { url, requests } = await serve(reply(307, "", { Location: "/flags" }));
  await expect(new MasterClient({ url, transport: nodeTransport }).flags()).rejects.toMatchObject({ code: "unreachable" });
  expect(requests).toHaveLength(6);
});

test("server-sent events are parsed when they arrive one byte at a time, from a relative URL", async () => {
  const text = ': comment\r\n\r\nevent: a\r\ndata: {"text":\r\ndata:"é"}\r\nid: t-1\r\n\r\ndata: {"cut":';
  const sent: unknown[] = [];
  const transport: Transport = async ({ url, headers }) => {
    sent.push([url, headers["Last-Event-ID"]]);
    async function* body(): AsyncGenerator<Uint8Array> {
      for (const byte of Buffer.from(text)) yield Uint8Array.of(byte);
    }
    return { status: 200, headers: { "content-type": "text/event-stream" }, body: body() };
  };
  const events: unknown[] = [];
  for await (const item of new MarathonClient({ url: "..", transport }).events({ minBackoffMs: 1 }))
    if (item.kind === "event" && events.push(item.event) === 2) break;
  expect(events).toEqual([{ text: "é" }, { text: "é" }]);
  expect(sent).toEqual([
    ["../v2/events", undefined],
    ["../v2/events", "t-1"],
  ]);
});

test("only the Node.js transport and the contexts depend on Node.js", () => {
  const src = join(import.meta.dirname, "../src");
  const usesNode = (file: string): boolean =>
    /"node:|@mesolite\/net|node-transport|contexts\/|\bBuffer\b|\bprocess\./.test(readFileSync(join(src, file), "utf8"));
  const shared = readdirSync(src).filter((name) => name !== "contexts");
  expect(shared.filter(usesNode)).toEqual(["node-transport.ts"]);
});
