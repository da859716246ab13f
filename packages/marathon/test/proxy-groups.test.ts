import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const host = "shop.example.com";
const inGroups = (groups: string, more: object = {}) => ({
  labels: { HAPROXY_GROUP: groups, HAPROXY_0_VHOST: host, HAPROXY_0_PORT: "7000", ...more },
});
const put = (c: FakeCluster, id: string, fields: object) =>
  c.http("PUT", `/v2/apps${id}?force=true`, sleepApp(id, 1, { ...fields })).status;
const serviceOf = (c: FakeCluster, id: string) => c.http("GET", `/v2/services${id}`).json.service;

it("apps share a host and a port unless they have a proxy group in common", () => {
  const c = cluster();
  expect(put(c, "/a", inGroups("external,edge"))).toBe(201);
  expect(put(c, "/b", inGroups("external", { HAPROXY_0_GROUP: "internal" }))).toBe(201);
  expect(
    put(c, "/c", {
      expose: [
        { host, group: "lab" },
        { listenPort: 7000, group: "lab" },
      ],
    }),
  ).toBe(201);
  c.restart();
  for (const id of ["/a", "/b", "/c"])
    expect(serviceOf(c, id)).toMatchObject({ routes: [{ host }], listeners: [{ port: 7000 }] });
  expect([put(c, "/d", inGroups("other,edge")), put(c, "/a", inGroups("external,internal"))]).toEqual([422, 422]);
});

it.each([
  inGroups("external", { HAPROXY_1_GROUP: "external,internal", HAPROXY_1_VHOST: host }),
  { expose: [{ host }, { host, group: "internal", port: 1 }] },
])("one app routes a host to a different port in each group: %j", (fields) => {
  const c = cluster();
  expect(put(c, "/a", { portDefinitions: [{}, {}], ...fields })).toBe(201);
  expect(serviceOf(c, "/a").routes).toMatchObject([
    { portIndex: 0, groups: ["external"] },
    { portIndex: 1, groups: ["internal"] },
  ]);
});

it("a proxy that serves both groups causes a conflict for the app that it does not prefer", () => {
  const c = cluster();
  c.dispatch({ kind: "watchOpened", watcher: { id: "p", kind: "proxy", host: "edge", groups: ["*"] } });
  put(c, "/a", { expose: { host, group: "admin" } });
  put(c, "/b", { expose: { host } });
  c.advance(20_000);
  expect([serviceOf(c, "/a").problems, serviceOf(c, "/b").problems]).toMatchObject([[{ code: "conflict", holder: "/b" }], []]);
});

it.each([
  ["lab", ["external", "internal"]],
  ["internal", ["external"]],
])("after another app has claimed the host in %s, an automatic rollback restores it in %j", (group, kept) => {
  const c = cluster();
  put(c, "/a", { expose: [{ host }, { host, group: "internal" }], upgradeStrategy: { deadlineSeconds: 60 } });
  c.advance(20_000);
  c.outcome = () => ["TASK_STAGING"];
  c.http("PUT", "/v2/apps/a", { cmd: "broken", expose: [] });
  expect(put(c, "/b", { instances: 0, expose: { host, group } })).toBe(201);
  c.advance(90_000);
  expect(serviceOf(c, "/a").routes).toMatchObject(kept.map((one) => ({ groups: [one] })));
});
