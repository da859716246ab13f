import { once } from "node:events";
import type { RequestListener } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { badAnswers, uglyServer } from "../../../../tests/support/ugly-server.ts";
import { serve } from "../../test/servers.ts";
import { LeaderProxy } from "./leader-proxy.ts";

/** @returns the standby's address */
async function standbyOf(
  leader: string | undefined,
  own: () => RequestListener | undefined = () => undefined,
  readTimeoutMs = 60_000,
): Promise<string> {
  const proxy = new LeaderProxy({
    self: "m1:8080",
    leader: () => leader,
    urlOf: (to) => `http://${to}`,
    own,
    connectTimeoutMs: 5_000,
    readTimeoutMs,
  });
  onTestFinished(() => proxy.close());
  return `http://${await serve(proxy.listener)}`;
}

test("requests go to the leader with the way they came", async () => {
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
  // Another Marathon, whose name only ends like this one's.
  expect(await text("1.1 web-m1:8080")).toBe("PUT /v2/apps?x=1 via 1.1 web-m1:8080, 1.1 m1:8080 for c, 127.0.0.1");
  expect(await text("1.1 m2:8080, 1.1 m1:8080")).toBe('{"message":"Detected proxying loop.","code":"badGateway"}');
});

test("an event stream is for programs to follow to the leader, and comes through to a page, whose browser would not", async () => {
  const leader = await serve((_request, response) => response.end("event: x"));
  const standby = await standbyOf(leader);
  const ask = (headers: Record<string, string>) => fetch(`${standby}/v2/events`, { headers, redirect: "manual" });
  expect((await ask({})).headers.get("location")).toBe(`http://${leader}/v2/events`);
  expect((await ask({ Referer: "http://elsewhere/ui/" })).status).toBe(302);
  expect(await (await ask({ Referer: `${standby}/ui/` })).text()).toBe("event: x");
});

test("a client that leaves in the middle of an answer leaves the leader too", async () => {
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

test("a leader that breaks off breaks the answer off", async () => {
  const leader = await serve((_request, response) => {
    response.writeHead(200).write("first", () => response.destroy());
  });
  await expect(fetch(`${await standbyOf(leader)}/v2/apps`).then((answer) => answer.text())).rejects.toThrow();
});

test.each([undefined, "m1:8080"])(
  "what comes just before this one leads is answered by itself (known leader: %s)",
  async (leader) => {
    let looks = 0;
    const standby = await standbyOf(leader, () => (++looks < 3 ? undefined : (_, response) => void response.end("mine")));
    const answer = await fetch(`${standby}/v2/apps`, { method: "POST", body: "{}" });
    expect(await answer.text()).toBe("mine");
  },
);

test.each(Object.entries(badAnswers))("a leader that %s: a sentence, or an answer that breaks off", async (_name, behaviour) => {
  const port = await uglyServer(() => behaviour);
  const standby = await standbyOf(`127.0.0.1:${port}`, undefined, 300);
  // An answer without end is passed on for as long as its reader wants it.
  const answer = await fetch(`${standby}/v2/apps`, { signal: AbortSignal.timeout(4_000) });
  if (answer.status === 200) await expect(answer.text()).rejects.toThrow();
  else
    expect(await answer.json()).toEqual({
      message: expect.stringMatching(/^Failed to forward the request to the leader: ./) as string,
      code: "internalError",
    });
  expect((await fetch(`${standby}/v2/events`, { redirect: "manual" })).status).toBe(302); // It goes on.
});
