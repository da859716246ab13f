import { connect } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { createHttpApp } from "@mesolite/net";
import { silentLog } from "@mesolite/runtime";
import { followServices } from "@mesolite/service/discovery";
import { expect, onTestFinished, test } from "vitest";
import { fakeEndpoint, fakeService } from "../../../service/test/fake-service-feed.ts";
import { serve } from "../../../service/test/servers.ts";
import { ServiceFeed } from "./service-feed.ts";
import { reportWatch, watchServices } from "./watch-routes.ts";

const poll = (read) => expect.poll(read, { interval: 5, timeout: 20_000 });

async function started(options = {}) {
  const [events, warnings] = [[], []];
  const dispatch = (event) => events.push(event) > 0;
  const warn = (_, message) => warnings.push(message);
  const services = new ServiceFeed({ feed: dispatch, dispatch, frameworkId: () => "f", warn, ...options });
  const parts = { services, state: () => ({ config: {}, services: { watchers: new Map() } }) };
  const app = createHttpApp({});
  app.route("GET", "/v2/services::watch", (request) => watchServices(parts, request, {}));
  app.route("POST", "/v2/services::watch/:watchId", (request) =>
    reportWatch(parts, request, { principal: request.headers.from }),
  );
  const url = `http://${await serve(app.listener)}`;
  onTestFinished(() => services.close());
  let revision = 0;
  const update = (changes, removedServices = []) =>
    services.update({ type: "update", revision: ++revision, services: changes, removedServices });
  const put = (id, endpoints, isNew = true) => {
    const { endpoints: _, ...definition } = fakeService(id);
    update([{ id, ...(isNew && { definition }), endpoints, removedEndpoints: [] }]);
  };
  const marathon = new MarathonClient({ url, transport: nodeTransport });
  const open = async (id = "w") => {
    const stream = marathon.watchServices({ watcher: { id, kind: "dns", host: "a" } });
    return { stream, watchId: (await stream.next()).value.watchId };
  };
  return { services, events, warnings, url, marathon, update, put, open };
}

test("a follower that connects during changes to a large cluster ends with the current services", async () => {
  const { services, marathon, update, put } = await started();
  for (let i = 0; i < 2_000; i++)
    put(
      `/s${i}`,
      Array.from({ length: 10 }, (_, j) => fakeEndpoint(`e${i}-${j}`)),
    );
  const follower = followServices({
    marathon,
    log: silentLog,
    watcher: { kind: "dns", host: "a" },
    onChange() {},
    isBusy: () => false,
  });
  onTestFinished(() => follower.stop());
  await poll(() => follower.lastContactMs).toBeDefined();
  expect(follower.isConnected).toBe(false);
  services.markSynced();
  put("/s0", [fakeEndpoint("e0-0", 1)], false);
  put("/s1999", [fakeEndpoint("e1999-0", 2)], false);
  update([], ["/s1", "/s1998"]);
  put("/new", []);
  await poll(() => follower.services.has("/new")).toBe(true);
  const portOf = (i) => follower.services.get(`/s${i}`).endpoints.get(`e${i}-0`).ports[0].hostPort;
  expect([follower.services.size, portOf(0), portOf(1999), portOf(5)]).toEqual([1_999, 1, 2, 31000]);
});

/** Adds 40 services of 1 MiB each, which is more than the socket buffers hold. Returns a function that counts those serialized. */
function putLargeServices(put) {
  const host = "x".repeat(2 ** 20 / 200);
  const serialized = new Set();
  for (let i = 0; i < 40; i++) {
    const toJSON = () => serialized.add(i) && host;
    put(
      `/s${i}`,
      Array.from({ length: 200 }, (_, j) => fakeEndpoint(`e${j}`, 1, { host: { toJSON } })),
    );
  }
  return () => serialized.size;
}

async function readUntil(stream, isLast) {
  const events = [];
  while (events.length === 0 || !isLast(events.at(-1))) {
    const { value } = await stream.next();
    if (value.type !== "heartbeat") events.push(value);
  }
  return events;
}

const isSynced = ({ type }) => type === "synced";
const serviceCountOf = (events) => events.flatMap((event) => event.services ?? []).length;

test("a snapshot above the backlog limit reaches a fast client and one that starts reading late", async () => {
  const { services, warnings, open, put } = await started({ maxBacklogBytes: 2 ** 20, stalledAfterMs: 60_000 });
  putLargeServices(put);
  const [fast, late] = [await open("fast"), await open("late")];
  services.markSynced();
  expect(serviceCountOf(await readUntil(fast.stream, isSynced))).toBe(40);
  expect(serviceCountOf(await readUntil(late.stream, isSynced))).toBe(40);
  expect(warnings).toEqual([]);
});

test("a snapshot waits for its only client, but not while another client needs one", async () => {
  const { services, open, put } = await started({ stalledAfterMs: 60_000 });
  const serializedCount = putLargeServices(put);
  await open("idle");
  services.markSynced();
  // Without a pause, each event loop iteration serializes at least one service.
  for (let i = 0; i < 100; i++) await nextTurn();
  expect(serializedCount()).toBeLessThan(40);
  expect(serviceCountOf(await readUntil((await open("second")).stream, isSynced))).toBe(40);
});

test("the updates of one event loop iteration are merged, up to the removal of a service", async () => {
  const { services, open, update, put } = await started();
  services.markSynced();
  const { stream } = await open();
  await readUntil(stream, isSynced);
  put("/a", [fakeEndpoint("x"), fakeEndpoint("y")]);
  update([{ id: "/a", endpoints: [], removedEndpoints: ["x", "y"] }]);
  put("/a", [fakeEndpoint("y", 2)], false);
  update([], ["/b"]);
  put("/b", []);
  expect(await readUntil(stream, ({ revision }) => revision === 5)).toMatchObject([
    {
      revision: 4,
      services: [{ definition: { id: "/a" }, endpoints: [fakeEndpoint("y", 2)], removedEndpoints: ["x"] }],
      removedServices: ["/b"],
    },
    { revision: 5, services: [{ definition: { id: "/b" } }], removedServices: [] },
  ]);
});

test("invalid reports are rejected and never reach the core", async () => {
  const { url, events, open, put } = await started();
  put("/a", []);
  const { watchId } = await open();
  const post = async (body, headers = {}) =>
    (await fetch(`${url}/v2/services::watch/${watchId}`, { method: "POST", body, headers })).status;
  const report = (revision, busyEndpoints = []) => JSON.stringify({ revision, busyEndpoints });
  const bodies = [
    "",
    "null",
    "[".repeat(1e6),
    report(-1),
    report(0.5),
    report(2),
    report(1, [1]),
    report(1, Array(10_001).fill("")),
    ...[null, [1], { "/a": -1 }, { "/a": "1" }].map((requestRates) =>
      JSON.stringify({ revision: 1, busyEndpoints: [], requestRates }),
    ),
  ];
  for (const body of bodies) expect(await post(body)).toBe(422);
  expect(await post(report(1), { from: "another principal" })).toBe(404);
  expect(events.map(({ kind }) => kind)).toEqual(["watchOpened"]);
  for (const body of [report(1), report(1), report(1, ["t"]), report(1)]) expect(await post(body)).toBe(204);
  expect(events.slice(1).map((event) => event.report.busyEndpoints)).toEqual([[], ["t"], []]);
});

test.each([
  "kind=x",
  "kind=dns&host=a",
  "kind=dns&id=../a&host=a",
  "kind=dns&id=a&host=a%0A",
  "kind=dns&id=a&host=a&port=70000",
  "kind=dns&id=a&host=a&adminHost=a/b",
])("the query %s is rejected", async (query) =>
  expect((await fetch(`${(await started()).url}/v2/services::watch?${query}`)).status).toBe(422),
);

test("a watcher that stops reporting is disconnected", async () => {
  const { events, warnings, open } = await started({ reportTimeoutMs: 50 });
  await open();
  await poll(() => events.at(-1)).toEqual({ kind: "watchClosed", watcherId: "w" });
  expect(warnings).toEqual([expect.stringContaining("DNS server at a: it has sent no report")]);
});

test("a watcher that does not read is disconnected", async () => {
  const { services, url, events, warnings, put } = await started({ stalledAfterMs: 20 });
  services.markSynced();
  const socket = connect(Number(new URL(url).port), "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  socket.write("GET /v2/services::watch?kind=dns&id=w&host=a HTTP/1.1\r\nHost: a\r\n\r\n");
  await poll(() => events.length).toBe(1);
  const host = "x".repeat(2 ** 20);
  await poll(() => put("/a", [fakeEndpoint("e", 1, { host })]) ?? warnings[0]).toContain("reads too slowly");
  expect(events.at(-1).kind).toBe("watchClosed");
});

test("a reconnect replaces the old stream, and the end of the term leaves the watcher registered", async () => {
  const { services, events, marathon, open } = await started();
  const [old] = [await open(), await open()];
  await expect(marathon.reportWatch(old.watchId, { revision: 0, busyEndpoints: [] })).rejects.toMatchObject({ code: "notFound" });
  services.close();
  expect([events.at(-1).kind, services.watcherCount]).toEqual(["watchOpened", 0]);
});
