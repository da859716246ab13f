import { once } from "node:events";
import type { RequestListener } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { badResponses, misbehavingServer } from "../../../../tests/support/misbehaving-server.ts";
import { serve } from "../../test/servers.ts";
import { LeaderProxy } from "./leader-proxy.ts";

/** @returns the standby's address */
async function standbyOf(
  leader: string | undefined | (() => string),
  own: () => RequestListener | undefined = () => undefined,
  readTimeoutMs = 60_000,
): Promise<string> {
  const proxy = new LeaderProxy({
    self: "m1:8080",
    leader: typeof leader === "function" ? leader : () => leader,
    urlOf: (to) => `http://${to}`,
    own,
    connectTimeoutMs: 5_000,
    readTimeoutMs,
  });
  onTestFinished(() => proxy.close());
  return `http://${await serve(proxy.listener)}`;
}

test("forwards requests to the leader with the via and forwarded-for headers", async () => {
  const leader = await serve((request, response) => {
    const { "x-marathon-via": via, "x-forwarded-for": clients } = request.headers;
    request.resume().on("end", () => response.end(`${request.method} ${request.url} via ${String(via)} for ${String(clients)}`));
  });
  const standby = await standbyOf(leader);
  const text = async (via: string): Promise<string> =>
    (
      await fetch(`${standby}/v2/apps?x=1`, {
        method: "PUT",
        body: "{}",
        headers: { "X-Marathon-Via": via, "X-Forwarded-For": "c" },
      })
    ).text();
  expect(await text("")).toBe("PUT /v2/apps?x=1 via 1.1 m1:8080 for c, 127.0.0.1");
  // A different Marathon, whose name merely ends with this one's.
  expect(await text("1.1 web-m1:8080")).toBe("PUT /v2/apps?x=1 via 1.1 web-m1:8080, 1.1 m1:8080 for c, 127.0.0.1");
  expect(await text("1.1 m2:8080, 1.1 m1:8080")).toBe('{"message":"Detected proxying loop.","code":"badGateway"}');
});

test("redirects an API client's event stream to the leader, but proxies it for the web UI", async () => {
  const leader = await serve((_request, response) => response.end("event: x"));
  const standby = await standbyOf(leader);
  const getEvents = (headers: Record<string, string>) => fetch(`${standby}/v2/events`, { headers, redirect: "manual" });
  expect((await getEvents({})).headers.get("location")).toBe(`http://${leader}/v2/events`);
  expect((await getEvents({ Referer: "http://elsewhere/ui/" })).status).toBe(302);
  expect(await (await getEvents({ Referer: `${standby}/ui/` })).text()).toBe("event: x");
});

test("closes the request to the leader when the client disconnects mid-response", async () => {
  let left: Promise<unknown> | undefined;
  const leader = await serve((_request, response) => {
    left = once(response, "close");
    response.writeHead(200).write("first");
  });
  const leave = new AbortController();
  const { body } = await fetch(`${await standbyOf(leader)}/v2/apps`, { signal: leave.signal });
  await body?.getReader().read();
  leave.abort();
  await left;
});

test("aborts the response when the leader disconnects", async () => {
  const leader = await serve((_request, response) => {
    response.writeHead(200).write("first", () => response.destroy());
  });
  await expect(fetch(`${await standbyOf(leader)}/v2/apps`).then((answer) => answer.text())).rejects.toThrow();
});

test.each([undefined, "m1:8080"])(
  "serves a request itself if it becomes the leader while the request waits (known leader: %s)",
  async (leader) => {
    let polls = 0;
    const standby = await standbyOf(leader, () => (++polls < 3 ? undefined : (_, response) => void response.end("mine")));
    const answer = await fetch(`${standby}/v2/apps`, { method: "POST", body: "{}" });
    expect(await answer.text()).toBe("mine");
  },
);

test("sends a write with its whole body to the next leader if the previous one refuses the connection", async () => {
  const next = await serve((request, response) => void request.pipe(response));
  let polls = 0;
  const standby = await standbyOf(() => (++polls < 5 ? "127.0.0.1:1" : next));
  const body = "x".repeat(200_000);
  expect(await (await fetch(`${standby}/v2/apps`, { method: "POST", body })).text()).toBe(body);
});

test.each([
  [{ method: "GET" }, 200, 2],
  [{ method: "POST", body: "{}" }, 500, 1],
  [{ method: "DELETE" }, 500, 1],
])("repeats only a read after the leader has closed the connection: %j", async (init, status, expectedCount) => {
  let count = 0;
  const leader = await serve((_, response) => void (++count === 1 ? response.destroy() : response.end()));
  const response = await fetch(`${await standbyOf(leader)}/v2/apps`, init);
  expect([response.status, count]).toEqual([status, expectedCount]);
});

test("serves a request that the previous leader has sent back, but ends a lasting loop", async () => {
  let polls = 0;
  const standby = await standbyOf("127.0.0.1:1", () => (++polls < 3 ? undefined : (_, response) => void response.end("mine")));
  const afterRounds = async (count: number): Promise<string> =>
    (await fetch(standby, { headers: { "X-Marathon-Via": Array(count).fill("1.1 m1:8080, 1.1 127.0.0.1:1").join() } })).text();
  expect(await afterRounds(1)).toBe("mine");
  expect(await afterRounds(5)).toContain("Detected proxying loop.");
});

test.each(Object.entries(badResponses))(
  "returns an error or aborts the response for a leader that %s",
  async (_name, behaviour) => {
    const port = await misbehavingServer(() => behaviour);
    const standby = await standbyOf(`127.0.0.1:${port}`, undefined, 300);
    // An endless response is forwarded for as long as the client reads it.
    const answer = await fetch(`${standby}/v2/apps`, { signal: AbortSignal.timeout(4_000) });
    if (answer.status === 200) await expect(answer.text()).rejects.toThrow();
    else
      expect(await answer.json()).toEqual({
        message: expect.stringMatching(/^Failed to forward the request to the leader: ./) as string,
        code: "internalError",
      });
    expect((await fetch(`${standby}/v2/events`, { redirect: "manual" })).status).toBe(302); // The standby still works.
  },
);

test("the upload of an artifact fails when the leader changes, even if the connection stays open", async () => {
  let leader: string = await serve(() => void (leader = "m2:8080"));
  const timeouts = { connectTimeoutMs: 5_000, readTimeoutMs: 60_000 };
  const proxy = new LeaderProxy({
    self: "m1:8080",
    leader: () => leader,
    urlOf: (to) => `http://${to}`,
    own: () => undefined,
    ...timeouts,
  });
  onTestFinished(() => proxy.close());
  const response = await fetch(`http://${await serve(proxy.listener)}/v2/artifacts/f`, { method: "PUT", body: "x" });
  expect(await response.text()).toContain("the leader has changed");
});
