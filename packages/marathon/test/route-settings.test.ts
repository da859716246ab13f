import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const host = "shop.example.com";
const exposing = (id, expose) => sleepApp(id, 1, { expose });

test.each([
  [{ host, allow: ["::1", "10.0.0.0/33"] }, "/expose/allow(1)"],
  [{ host, allow: ["10.0.0.2/2"] }, "/expose/allow(0)"],
  [{ host, allow: ["office"] }, "/expose/allow(0)"],
  [{ host, maintenance: { except: ["1:2"] } }, "/expose/maintenance/except(0)"],
  [{ listenPort: 7000, basicAuth: { secret: "a" } }, "/expose/basicAuth"],
  [{ listen: "7000", direct: true, allow: [] }, "/expose/allow"],
  [{ host, basicAuth: { secret: "a b" } }, "/expose/basicAuth/secret"],
  [{ host, forwardAuth: { app: "http://auth:9091", path: "/" } }, "/expose/forwardAuth/app"],
  [{ host, forwardAuth: { app: "a", path: "/?a\r\nb" } }, "/expose/forwardAuth/path"],
  [{ host, forwardAuth: { app: "a", path: "/", copyHeaders: ["Host"] } }, "/expose/forwardAuth/copyHeaders(0)"],
  [{ host, responseHeaders: { A: "a\r\nb" } }, "/expose/responseHeaders/A"],
  [{ host, responseHeaders: { "Content-Length": "1" } }, "/expose/responseHeaders/Content-Length"],
  [{ host, verifyInstances: { serverName: "a" } }, "/expose/verifyInstances"],
  [{ host, redirectFrom: [host] }, "/expose/redirectFrom(0)"],
  [{ host, redirectFrom: ["http://a"] }, "/expose/redirectFrom(0)"],
  [{ host: "*", redirectFrom: ["a"] }, "/expose/redirectFrom"],
  [[{ host, redirectFrom: ["a"] }, { host: "a" }], "/expose(1)/host"],
  [Array.from({ length: 9 }, (_, i) => ({ host: `h${i}`, maintenance: { html: "x".repeat(32_000) } })), "/expose"],
])("rejects invalid settings %#", (expose, path) => {
  const { json } = cluster().http("POST", "/v2/apps", exposing("/a", expose));
  expect(json.details.map((one) => one.path)).toContain(path);
});

test.each([
  { expose: { host, basicauth: {} } },
  { expose: [{ host, allowList: [] }] },
  { expose: { host }, basicAuth: {} },
  { expose: { host, allow: null } },
  { expose: { host, alow: [] } },
  { expose: { a: 1, b: 1, c: 1, d: 1, e: 1, host, auth_request: "/a" } },
])("does not publish an app with the lost access rule in %j", (fields) => {
  const { status, json } = cluster().http("POST", "/v2/apply", [sleepApp("/a", 1, fields)]);
  expect([status, json.message]).toEqual([422, expect.stringContaining("open to everyone")]);
});

test("an app that an earlier release deployed with a lost access rule can be applied again, but a new use is an error", () => {
  const marathon = cluster();
  const apps = (more) => ["/warned", "/plain", "/scaled"].map((id) => exposing(id, { host, path: id, ...more }));
  const group = (id, more) => ({ id, apps: [exposing("web", { host, path: id, ...more })] });
  const apply = (definition) => marathon.http("POST", "/v2/apply?force=true", [definition]);
  for (const definition of [...apps(), group("/old")]) apply(definition);
  marathon.http("PUT", "/v2/apps/scaled?force=true", { instances: 2 });
  const warned = { appId: "/warned", texts: ["unknown field /expose/auth_basic is ignored"] };
  marathon.store.set("unknown-fields/warned", Buffer.from(JSON.stringify(warned)));
  marathon.store.delete("access-rules-checked-after");
  marathon.restart();
  apply(group("/new"));
  const lost = { auth_basic: "staff" };
  const definitions = [...apps(lost), group("/old", lost), group("/new", lost), exposing("/warned", { host: "other", ...lost })];
  expect(definitions.map((definition) => apply(definition).status)).toEqual([200, 422, 200, 200, 422, 422]);
  expect(apply(group("/old", { allow: null })).status).toBe(422);
  expect(apply(definitions[0]).headers["Warning"]).toContain("does not protect the route");
});

test("a redirecting host is claimed like any other", () => {
  const { ann } = teams({ app_policies: [{ apps: ["/eng/%"], users: ["%"], hosts: ["%.example.com"] }] });
  const create = (id, expose) => ann("POST", "/v2/apps", exposing(id, expose)).status;
  expect(create("/eng/a", { host, redirectFrom: ["bank.test"] })).toBe(403);
  expect(create("/eng/a", { host, redirectFrom: ["www.example.com"] })).toBe(201);
  expect(create("/eng/b", { host: "www.example.com" })).toBe(422);
});

test("another team's passwords and private apps cannot be used", () => {
  const { ann, otto } = teams();
  const put = (fields) => ann("PUT", "/v2/apps/eng/web?force=true", exposing("/eng/web", { host, ...fields })).status;
  const forwardAuth = { app: "../ops/login", path: "/" };
  expect(put({ basicAuth: { secret: "ops/users" } })).toBe(403);
  const statuses = [[], { host: "a", allow: [] }, { host: "a", group: "internal" }, { host: "a" }, []].map((expose) => {
    otto("PUT", "/v2/apps/ops/login?force=true", exposing("/ops/login", expose));
    return put({ forwardAuth });
  });
  expect(statuses).toEqual([403, 403, 403, 201, 200]);
  expect(put({ forwardAuth: { ...forwardAuth, path: "/admin" } })).toBe(403);
});

test("a service reports the settings that keep clients away", () => {
  const c = cluster();
  const settings = { basicAuth: { secret: "/users" }, forwardAuth: { app: "login", port: "http", path: "/" }, maintenance: true };
  c.http("POST", "/v2/apps", exposing("/shop/web", { host, ...settings }));
  c.advance(10_000);
  c.dispatch({ kind: "watchOpened", watcher: { id: "p", kind: "proxy", host: "p", groups: ["external"], port: 80 } });
  const problems = () => c.http("GET", "/v2/services/shop/web").json.service.problems;
  expect(problems()).toMatchObject([
    { code: "passwordSecret", secret: "users" },
    { code: "authApp", app: "/shop/login", reason: "noSuchApp" },
    { code: "maintenance" },
  ]);
  c.http("POST", "/v2/apps", sleepApp("/shop/login", 0));
  expect(problems()[1].reason).toBe("noSuchPort");
  c.http("PATCH", "/v2/apps/shop/login?force=true", { portDefinitions: [{ name: "http" }] });
  expect(problems()[1].reason).toBe("notServing");
});

test("a login is not offered over plain HTTP on a host with a certificate", () => {
  const c = cluster();
  c.http(
    "POST",
    "/v2/apps",
    exposing("/a", [
      { host, tls: "acme" },
      { host, path: "/a", basicAuth: { secret: "a" } },
      { host, path: "/b" },
    ]),
  );
  expect(c.http("GET", "/v2/services/a").json.service.routes.map((one) => one.redirectToHttps)).toEqual([true, true, false]);
});

test("a launch names the host ports that are behind an access rule at that time", () => {
  const c = cluster();
  const ports = [{ name: "open" }, { name: "admin" }];
  const expose = [
    { host, port: "open" },
    { host, port: "admin", path: "/admin", allow: [] },
  ];
  const labelOf = ({ info }) => info.labels?.labels.find(({ key }) => key === "MESOLITE_RESTRICTED_PORTS")?.value;
  const adminPortOf = ({ info }) => `${info.discovery.ports.ports[1].number}/tcp`;
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { portDefinitions: ports, expose: expose[0] }));
  c.advance(10_000);
  c.http("PATCH", "/v2/apps/a", { instances: 2, expose });
  c.advance(10_000);
  const endpoints = ports.map((port) => ({ ...port, hostPort: 0 }));
  const containers = [{ name: "web", exec: { command: { shell: "serve" } }, resources: { cpus: 0.1, mem: 32 }, endpoints }];
  c.http("POST", "/v2/pods", { id: "/pod", containers, expose: { ...expose[1], host: "pod" } });
  c.advance(10_000);
  const [, second, pod] = c.running();
  expect(c.running().map(labelOf)).toEqual([undefined, adminPortOf(second), adminPortOf(pod)]);
});
