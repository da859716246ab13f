import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const daemonPorts = [80, 8443];
const labels = { HAPROXY_GROUP: "external" };
const bridged = (mapping: object, docker: object = {}) => ({
  networks: [{ mode: "container/bridge" }],
  container: { type: "DOCKER", docker: { image: "web", ...docker }, portMappings: [{ containerPort: 8443, ...mapping }] },
});
const post = (c: FakeCluster, fields: object, id = "/a") => c.http("POST", "/v2/apps", sleepApp(id, 1, { ...fields }));
const connectProxy = (c: FakeCluster) =>
  c.dispatch({
    kind: "watchOpened",
    watcher: { id: "p", kind: "proxy", host: "edge", groups: ["external"], reservedPorts: [2222] },
  });

it.each([
  { expose: { listenPort: 8443 } },
  { labels: { ...labels, HAPROXY_0_PORT: "8443" } },
  { labels, portDefinitions: [{ port: 8443 }] },
  { requirePorts: true, portDefinitions: [{ port: 8443 }] },
  bridged({ hostPort: 8443 }),
  bridged({}, { parameters: [{ key: "publish", value: "0.0.0.0:8440-8450:440-450/tcp" }] }),
])("rejects a daemon's port in %j", (fields) => {
  const { status, json } = post(cluster(1, { daemonPorts }), fields);
  expect([status, JSON.stringify(json)]).toEqual([422, expect.stringContaining("port 8443 is reserved")]);
});

it.each([
  { portDefinitions: [{ port: 8443, clusterPort: 8443 }] },
  bridged({ hostPort: 8443, protocol: "udp" }),
  { labels: { ...labels, HAPROXY_0_VHOST: "web" }, portDefinitions: [{ port: 80 }] },
])("accepts %j, which cannot take a daemon's port", (fields) => {
  expect(post(cluster(1, { daemonPorts }), fields).status).toBe(201);
});

it("does not assign a reserved port as a service port", () => {
  const c = cluster(1, { daemonPorts: [2220, 2221], localPortMin: 2220, localPortMax: 2224 });
  connectProxy(c);
  expect(post(c, { labels }).json.portDefinitions).toMatchObject([{ port: 2223 }]);
});

it("rejects a port that a proxy of the same group reserves", () => {
  const c = cluster();
  connectProxy(c);
  expect(JSON.stringify(post(c, { expose: { listenPort: 2222 } }).json)).toContain("reserved for SSH or a daemon on edge");
  expect(post(c, { expose: { listenPort: 2222, group: "git" } }).status).toBe(201);
});

it("explains the reserved port of a stored app, which can still be changed", () => {
  const c = cluster();
  post(c, { expose: { listenPort: 2222 } });
  connectProxy(c);
  c.advance(20_000);
  expect(c.http("GET", "/v2/services/a").json.service).toMatchObject({
    addresses: [{ unserved: true }],
    problems: [{ code: "reservedPort", port: 2222, hosts: ["edge"] }],
  });
  expect(c.http("PUT", "/v2/apps/a", { cmd: "sleep 2", expose: [{ host: "web" }, { listenPort: 2222 }] }).status).toBe(200);
});
