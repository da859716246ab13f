import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { silentLog } from "@mesolite/runtime";
import { describe, expect, it, onTestFinished } from "vitest";
import { fakeEndpoint, fakeService, FakeServiceFeed } from "../../test/fake-service-feed.ts";
import { followServices } from "./follow-services.ts";

const web = fakeService("/web", { endpoints: [fakeEndpoint("a"), fakeEndpoint("b")] });
const db = fakeService("/db", { endpoints: [fakeEndpoint("c")] });
const poll = (read) => expect.poll(read, { interval: 5, timeout: 20_000 });

function follow(feed, options = {}) {
  const [changes, logged] = [[], []];
  const follower = followServices({
    marathon: feed.client(),
    log: { ...silentLog, warn: (line) => logged.push(line), error: (line) => logged.push(line) },
    watcher: { kind: "proxy", host: "edge", port: 80, groups: ["external", "internal"] },
    onChange: (id, service) => void changes.push(service ? id : `-${id}`),
    isBusy: () => false,
    ...options,
  });
  onTestFinished(() => follower.stop());
  return { follower, changes, logged };
}

async function connected(services, options = {}) {
  const feed = await FakeServiceFeed.start(services);
  const following = follow(feed, options);
  await poll(() => following.follower.isConnected).toBe(true);
  return { feed, ...following };
}

function cachePath() {
  const dir = mkdtempSync(join(tmpdir(), "service-cache-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return join(dir, "services.jsonl");
}

describe("followServices", () => {
  it("applies the snapshot and later updates", async () => {
    const { feed, follower, changes } = await connected([web, db]);
    expect([...feed.streams.values()][0].query.getAll("groups")).toEqual(["external", "internal"]);
    feed.setEndpoint("/web", fakeEndpoint("d"));
    feed.remove("/db");
    await poll(() => changes).toEqual(["/web", "/db", "/web", "-/db"]);
    expect([...follower.services.get("/web").endpoints.keys()]).toEqual(["a", "b", "d"]);
    expect(follower.frameworkId).toBe("marathon-framework");
  });

  it("applies a change without copying the other endpoints, and reports which endpoints have changed", async () => {
    const calls = [];
    const { feed, follower } = await connected([web], { onChange: (_id, _service, endpointIds) => void calls.push(endpointIds) });
    const { endpoints } = follower.services.get("/web");
    const change = { id: "/web", endpoints: [fakeEndpoint("d")], removedEndpoints: ["a"] };
    feed.send({ type: "update", revision: 9, services: [change], removedServices: [] });
    await poll(() => calls).toEqual([undefined, ["d", "a"]]);
    expect(follower.services.get("/web").endpoints).toBe(endpoints);
    expect([...endpoints.keys()]).toEqual(["b", "d"]);
    expect(endpoints.get("d").ports).toBe(endpoints.get("b").ports);
  });

  it("keeps its services until a new stream is synced, and then reports only the differences", async () => {
    const { feed, follower, changes } = await connected([web, db, fakeService("/same")]);
    const kept = follower.services.get("/web").endpoints.get("a");
    changes.length = 0;
    feed.isStalled = true;
    feed.disconnect();
    feed.remove("/db");
    feed.setEndpoint("/web", fakeEndpoint("b", 31001));
    await poll(() => feed.streams.size).toBe(1);
    expect([follower.isConnected, follower.services.size, changes]).toEqual([false, 3, []]);
    feed.send({ type: "synced" });
    await poll(() => changes).toEqual(["/web", "-/db"]);
    expect(follower.services.get("/web").endpoints.get("a")).toBe(kept);
  });

  it("keeps its services while a Marathon with another framework ID is empty", async () => {
    const { feed, follower, logged } = await connected([web]);
    feed.disconnect();
    feed.remove("/web");
    feed.frameworkId = "new";
    await poll(() => logged.join()).toContain("Keeping the last 1 services");
    expect([...follower.services.keys()]).toEqual(["/web"]);
    feed.set(db);
    await poll(() => [...follower.services.keys()]).toEqual(["/db"]);
  });

  it("releases a draining endpoint only after onChange has finished and the endpoint is idle, also on a new stream", async () => {
    let [finish, isBusy, polls] = [undefined, true, 0];
    const { feed } = await connected([web], {
      onChange: (_, { endpoints }) =>
        endpoints.get("a").state === "draining" ? new Promise((done) => (finish = done)) : undefined,
      isBusy: () => ++polls > 0 && isBusy,
    });
    const isReleased = feed.drain("/web", "a");
    await poll(() => finish).toBeDefined();
    expect([isReleased(), polls]).toEqual([false, 0]);
    finish();
    const busy = () => [...feed.streams.values()][0]?.report?.busyEndpoints;
    await poll(busy).toEqual(["a"]);
    feed.disconnect();
    await poll(busy).toEqual(["a"]);
    isBusy = false;
    await poll(isReleased).toBe(true);
  });

  it("connects to a Marathon whose responses take longer than the timeout", async () => {
    const feed = await FakeServiceFeed.start([web]);
    const transport = async (request) => sleep(110, await nodeTransport(request), { signal: request.signal });
    const { follower } = follow(feed, { marathon: new MarathonClient({ url: feed.url, transport, timeoutMs: 100 }) });
    await poll(() => follower.isConnected).toBe(true);
  });

  it("logs a rejected credential and keeps retrying", async () => {
    const feed = await FakeServiceFeed.start([web]);
    feed.failWith = 401;
    const { follower, logged } = follow(feed);
    await poll(() => logged[0]).toMatch(/--marathon_credential.*retrying/);
    feed.failWith = undefined;
    await poll(() => follower.services.size).toBe(1);
  });

  it("reconnects after an invalid update without applying it, and survives an onChange that throws", async () => {
    const { feed, follower, logged } = await connected([web], { onChange: () => Promise.reject(new Error("no nft")) });
    feed.send({ type: "update", revision: 9, services: [{ id: "/web", endpoints: [null] }], removedServices: ["/web"] });
    await poll(() => feed.connectionCount).toBe(2);
    expect(follower.services.get("/web").endpoints.size).toBe(2);
    expect(logged).toEqual(["Cannot apply the change of service /web: Error: no nft"]);
  });

  it("starts from its cache file while Marathon is down", async () => {
    const cacheFile = cachePath();
    const large = fakeService("/large", { endpoints: Array.from({ length: 450 }, (_, i) => fakeEndpoint(`e${i}`)) });
    const { feed, follower } = await connected([large], { cacheFile });
    feed.set(db);
    await poll(() => follower.services.size).toBe(2);
    await follower.stop();
    await feed.close();
    const restarted = follow(feed, { cacheFile });
    await poll(() => restarted.changes).toEqual(["/large", "/db"]);
    expect(restarted.follower.services).toEqual(follower.services);
    expect(restarted.follower.frameworkId).toBe("marathon-framework");
  });

  it("reads a cache file whose texts have Unicode line separators", async () => {
    const cacheFile = cachePath();
    const { feed, follower } = await connected([web, fakeService("/a\u2028b\u2029c")], { cacheFile });
    await follower.stop();
    await feed.close();
    const restarted = follow(feed, { cacheFile });
    await poll(() => restarted.changes.length + restarted.logged.filter((line) => line.includes("cached")).length).not.toBe(0);
    expect(restarted.follower.services).toEqual(follower.services);
  });

  it("opens the cache file of a release that had only TCP listeners", async () => {
    const cacheFile = cachePath();
    const definition =
      '{"id":"/db","dnsName":"db.mesolite.internal","ports":[{"protocols":["tcp"],"vips":[]}],"routes":[],"listeners":[{"port":5432,"mode":"tcp","portIndex":0,"groups":["external"],"sticky":false,"redirectToHttps":false,"hsts":false}]}';
    const endpoint =
      '{"id":"c","instanceId":"i","state":"serving","weight":1,"agentId":"a","host":"10.0.0.1","ports":[{"hostPort":31000}]}';
    const line = `{"id":"/db","definition":${definition},"endpoints":[${endpoint}],"removedEndpoints":[]}`;
    writeFileSync(cacheFile, `{"format":1,"frameworkId":"old"}\n${line}\n`);
    const feed = await FakeServiceFeed.start([]);
    await feed.close();
    const { follower, changes } = follow(feed, { cacheFile });
    await poll(() => changes).toEqual(["/db"]);
    expect(follower.services.get("/db")).toEqual({
      ...JSON.parse(definition),
      endpoints: new Map([["c", JSON.parse(endpoint)]]),
    });
  });

  it.each(["{", "null\n", '{"format":1}\n{"id":3}\n'])("replaces the damaged cache file %j", async (content) => {
    const cacheFile = cachePath();
    writeFileSync(cacheFile, content);
    const { follower, logged } = await connected([web], { cacheFile });
    await follower.stop();
    expect(logged).toEqual([expect.stringContaining("Ignoring the cached services")]);
    expect(readFileSync(cacheFile, "utf8")).toContain("web.mesolite.internal");
  });
});
