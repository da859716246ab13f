import { createSocket } from "node:dgram";
import { once } from "node:events";
import packet from "dns-packet";
import { expect, it, onTestFinished, vi } from "vitest";
import { queryOf, summaryOf } from "../../test/dns-client.ts";
import { answering, mockResolver, poll } from "../../test/test-server.ts";
import { readQuery } from "../protocol/read-query.ts";
import { Forwarder } from "./forwarder.ts";

function forwarderWith(options = {}) {
  const forwarder = new Forwarder({ timeoutMs: 20_000, note: () => {}, ...options });
  onTestFinished(() => forwarder.close());
  const forward = (resolvers, { name = "example.test", id = 7, client = "127.0.0.1", transport = "udp" } = {}) =>
    forwarder.forward(readQuery(queryOf(name, "A", { id })), client, transport, resolvers);
  return { forwarder, forward };
}

async function boundSocket() {
  const socket = createSocket("udp4").bind(0, "127.0.0.1");
  onTestFinished(() => socket.close());
  await once(socket, "listening");
  return socket;
}

it("accepts only a response from the resolver with the ID and the question of the request", async () => {
  const [resolver, other] = [await boundSocket(), await boundSocket()];
  const forwarded = forwarderWith().forward([resolver.address()]);
  const [request, { port }] = await once(resolver, "message");
  const { id, questions } = packet.decode(request);
  const respond = (socket, data, fields = {}) =>
    new Promise((sent) => {
      socket.send(
        packet.encode({ type: "response", id, questions, ...answering(data)({ questions }), ...fields }),
        port,
        "127.0.0.1",
        sent,
      );
    });
  await respond(other, "192.0.2.1");
  await respond(resolver, "192.0.2.2", { id: id ^ 1 });
  await respond(resolver, "192.0.2.3", { questions: [{ name: "exbmple.test", type: "A" }] });
  await respond(resolver, "192.0.2.4", { questions: [{ name: "example.test", type: "MX" }] });
  await respond(resolver, "192.0.2.5", { questions: [] });
  await respond(resolver, "192.0.2.6", { type: "query" });
  await respond(resolver, "192.0.2.7");
  expect(packet.decode(await forwarded)).toMatchObject({ id: 7, answers: [{ data: "192.0.2.7" }] });
});

it.each(["udp", "tcp"])(
  "over %s, skips resolvers that are silent or refuse, and then tries the silent one last",
  async (transport) => {
    const silent = await mockResolver(() => new Promise(() => {}));
    const resolvers = [silent, await mockResolver(() => ({ flags: 5 })), await mockResolver(answering("192.0.2.1"))];
    const { forward } = forwarderWith({ timeoutMs: 200 });
    for (const _ of [1, 2]) expect(summaryOf(await forward(resolvers, { transport }))).toEqual(["192.0.2.1"]);
    expect(silent.queries.filter(({ questions }) => questions[0].name === "example.test")).toHaveLength(1);
  },
);

it("sets the TC bit instead of relaying a response that the client cannot receive", async () => {
  const answers = Array.from({ length: 40 }, (_, i) => ({ type: "A", name: "example.test", data: `192.0.2.${i}` }));
  const response = await forwarderWith().forward([await mockResolver(() => ({ answers }))]);
  expect(packet.decode(response)).toMatchObject({ flag_tc: true, answers: [] });
});

it("sends identical queries once, and limits the pending queries of one client and of all", async () => {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  const resolvers = [await mockResolver((query) => released.then(() => answering("192.0.2.1")(query)))];
  const { forwarder, forward } = forwarderWith({ maxPending: 3, maxPendingPerClient: 2 });
  const responses = Promise.all(["a", "a", "a", "b", "c"].map((client, id) => forward(resolvers, { client, id })));
  await poll(() => resolvers[0].queries.length).toBe(1);
  release();
  expect((await responses).map((response) => response?.readUInt16BE())).toEqual([0, 1, undefined, 3, undefined]);
  expect([resolvers[0].queries.length, forwarder.counts]).toEqual([1, { pending: 0, overLimit: 2, resolverFailures: 0 }]);
});

it("cancels pending queries when it is closed", async () => {
  const { forwarder, forward } = forwarderWith();
  const response = forward([await mockResolver(() => undefined)]);
  forwarder.close();
  expect(await response).toBeUndefined();
});

it("accepts the late response of a slow resolver after the next one has refused", async () => {
  const refusing = await mockResolver(() => ({ flags: 5 }));
  const slow = await mockResolver(async (query) => {
    await vi.waitUntil(() => refusing.queries.length > 0, { interval: 5, timeout: 20_000 });
    return answering("192.0.2.1")(query);
  });
  expect(summaryOf(await forwarderWith({ timeoutMs: 10 }).forward([slow, refusing]))).toEqual(["192.0.2.1"]);
});

it("repeats a lost query, and stops waiting for a dead resolver", async () => {
  const resolver = await boundSocket();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const response = forwarderWith({ timeoutMs: 2_000 }).forward([resolver.address()]);
  const [first] = await once(resolver, "message");
  vi.advanceTimersByTime(1_500);
  expect((await once(resolver, "message"))[0]).toEqual(first);
  await vi.advanceTimersByTimeAsync(7_500);
  expect(await response).toBeUndefined();
});

it("shares a cached response between spellings and cookies, but not between types or DNSSEC settings", async () => {
  const resolver = await mockResolver(answering("192.0.2.1"));
  const { forwarder } = forwarderWith({ maxCacheTtlSeconds: 60 });
  const send = async (name, type, id, flags = 0) => {
    const opt = { flags, options: [{ code: 10, data: Buffer.alloc(8, id) }] };
    return packet.decode(
      await forwarder.forward(readQuery(queryOf(name, type, { id, edns: 1232, opt })), "a", "udp", [resolver]),
    );
  };
  await send("a.test", "A", 1);
  expect(await send("A.tEst", "A", 2)).toMatchObject({
    id: 2,
    questions: [{ name: "A.tEst" }],
    answers: [{ data: "192.0.2.1" }],
  });
  expect(resolver.queries).toMatchObject([{ additionals: [{ options: [] }] }]);
  await send("a.test", "AAAA", 3);
  await send("a.test", "A", 4, packet.DNSSEC_OK);
  expect(forwarder.cacheHits).toBe(1);
});

it("detects a resolver that forwards back, and then neither waits for it nor prefers it", async () => {
  const notes = [];
  const { forward } = forwarderWith({ timeoutMs: 20, maxWaitMs: 600_000, note: (_, line) => notes.push(line) });
  const looping = await mockResolver(async ({ questions: [{ name }] }) => {
    const response = await forward([looping], { name, client: "192.0.2.53" });
    return { flags: response ? response[3] & 15 : 2 };
  });
  void forward([looping]);
  await poll(() => notes.join()).toContain(`Forwarding loop: the resolver ${looping.text}`);
  expect(summaryOf(await forward([looping], { name: "b.test" }))).toBe("SERVFAIL");
  const resolvers = [{ ...looping }, await mockResolver(answering("192.0.2.1"))];
  expect(summaryOf(await forward(resolvers, { name: "c.test" }))).toEqual(["192.0.2.1"]);
  expect(looping.queries.map(({ questions }) => questions[0].name)).not.toContain("c.test");
});
