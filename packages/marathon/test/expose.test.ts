import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { HttpResponse } from "./http-response.ts";
import { teams } from "./teams.ts";

const shop = { host: "shop.example.com" };
const vhost = (host: string, more: object = {}) => ({ labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: host, ...more } });
const endpoints = [{ name: "http", hostPort: 0 }];
const container = { name: "a", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: "sleep 300" } }, endpoints };
const pod = (id: string, more: object = {}) => ({ id, containers: [container], ...more });
const appOf = (c: FakeCluster, id: string) => c.http("GET", `/v2/apps${id}`).json.app;
const errorsOf = ({ json }: HttpResponse): string[] =>
  (json.details ?? []).map(({ path, errors }: { path: string; errors: string[] }) => `${path}: ${errors.join("; ")}`);

function running(...apps: object[]): FakeCluster {
  const c = cluster();
  expect(c.http("POST", "/v2/apply", apps).status).toBe(200);
  c.advance(20_000);
  return c;
}

describe("traffic settings", () => {
  it("appear in responses only when they are set, and an empty list removes expose", () => {
    const c = running(sleepApp("/a"), sleepApp("/b", 1, { expose: shop, drainSeconds: 0 }));
    expect(JSON.stringify(appOf(c, "/a"))).not.toMatch(/expose|drainSeconds|clusterPort/);
    c.restart();
    expect(appOf(c, "/b")).toMatchObject({ expose: shop, drainSeconds: 0 });
    c.http("PATCH", "/v2/apps/b", { expose: [] });
    expect(appOf(c, "/b")).not.toHaveProperty("expose");
  });

  const canary = (weight: number) => ({ upgradeStrategy: { canary: { instances: 1, weight } } });

  it.each<[object, string]>([
    [{ expose: shop }, "/expose"],
    [{ drainSeconds: 5 }, "/drainSeconds"],
    [{ portDefinitions: [{ name: "default", clusterPort: 80 }] }, "/portDefinitions(0)/clusterPort"],
    [canary(50), "/upgradeStrategy/canary/weight"],
  ])("change to %j and roll back without a restart", (change, path) => {
    const c = running(sleepApp("/a", 2, canary(10)));
    const [tasks, before] = [c.running("/a"), appOf(c, "/a")];
    const plan = c.http("PUT", "/v2/apps/a?dryRun=true", change).json.apps;
    expect(plan).toMatchObject([{ restarts: false, start: 0, stop: 0, keep: 2, differences: [{ path }] }]);
    c.http("PUT", "/v2/apps/a", change);
    c.advance(20_000);
    expect(appOf(c, "/a")).toMatchObject(change);
    expect(c.http("POST", "/v2/apps/a/rollback").status).toBe(200);
    c.advance(20_000);
    const versionless = { version: undefined, versionInfo: undefined };
    expect({ ...appOf(c, "/a"), ...versionless }).toEqual({ ...before, ...versionless });
    expect(c.running("/a")).toEqual(tasks);
  });

  it("of a pod change without a restart", () => {
    const c = running(pod("/p"));
    const tasks = c.running();
    const containers = [{ ...container, endpoints: [{ ...endpoints[0], clusterPort: 80 }] }];
    const changed = pod("/p", { expose: { ...shop, port: "http" }, drainSeconds: 1, containers });
    expect(c.http("PUT", "/v2/pods/p", changed).status).toBe(200);
    c.advance(20_000);
    c.restart();
    expect(c.http("GET", "/v2/pods/p").json).toMatchObject(changed);
    expect(c.running()).toEqual(tasks);
  });

  it("change during a canary phase without promoting or replacing the canaries", () => {
    const c = running(sleepApp("/a", 3, canary(10)));
    c.http("PUT", "/v2/apps/a", { cmd: "sleep 2000" });
    c.advance(60_000);
    const tasks = c.running("/a");
    expect(c.http("PUT", "/v2/apps/a?force=true", { expose: shop, ...canary(50) }).status).toBe(200);
    c.advance(60_000);
    expect(c.running("/a")).toEqual(tasks);
    expect(c.http("GET", "/v2/apps/a/explain").json.causes[0].kind).toBe("waitsForPromotion");
    c.http("POST", "/v2/apps/a/rollback");
    c.advance(60_000);
    expect(appOf(c, "/a").cmd).toBe("sleep 1000");
  });
});

describe("validation", () => {
  const portDefinitions = [{ name: "http" }, { name: "dns", protocol: "udp" }];

  it.each<[unknown, RegExp]>([
    [{}, /^\/expose: must have a "host"/],
    [{ ...shop, listenPort: 80 }, /^\/expose: must not have both/],
    [{ host: "http://shop" }, /^\/expose\/host: .* without a scheme/],
    [{ host: "a,b" }, /^\/expose\/host: must be one host name/],
    [{ host: "a.*.com" }, /^\/expose\/host: must be a host name/],
    [{ host: `${"a".repeat(64)}.com` }, /^\/expose\/host: must be a host name/],
    [{ ...shop, path: "api" }, /^\/expose\/path: must be a path prefix/],
    [{ ...shop, path: "/api/*" }, /^\/expose\/path: must be a path prefix/],
    [{ ...shop, path: "/a/../b" }, /^\/expose\/path: must be a path prefix/],
    [{ ...shop, path: "//" }, /^\/expose\/path: must be a path prefix/],
    [{ ...shop, port: "web" }, /^\/expose\/port: .* The ports are: 0 \("http"\), 1 \("dns"\)$/],
    [{ ...shop, port: 8080 }, /^\/expose\/port: .* index of a port, not a port number/],
    [{ ...shop, port: "dns" }, /^\/expose\/port: refers to a UDP port/],
    [{ ...shop, mode: "tcp" }, /^\/expose\/mode: "tcp" requires "listenPort"/],
    [{ ...shop, group: "a,b" }, /^\/expose\/group: must be one name/],
    [{ ...shop, tls: true }, /^\/expose\/tls: .*expected one of: acme/],
    [{ ...shop, tls: { secret: "../x" } }, /^\/expose\/tls\/secret: a secret name must/],
    [{ host: "*", tls: "acme" }, /^\/expose\/tls: .* the host "\*"/],
    [{ listenPort: 80, tls: "acme" }, /^\/expose\/tls: requires "host"/],
    [{ listenPort: 80, sticky: true }, /^\/expose\/sticky: requires "mode": "http"/],
    [[shop, { listenPort: 0 }], /^\/expose\(1\)\/listenPort: error.min/],
    [[shop, { host: "SHOP.example.com", path: "/" }], /^\/expose\(1\)\/host: an earlier entry already has shop.example.com\/$/],
    [[{ listenPort: 80 }, { listenPort: 80 }], /^\/expose\(1\)\/listenPort: an earlier entry/],
    [
      [
        { ...shop, tls: "acme" },
        { ...shop, path: "/a", tls: { secret: "a" } },
      ],
      /^\/expose\(1\)\/tls: an earlier entry has another certificate/,
    ],
  ])("rejects expose %j", (expose, error) => {
    const response = cluster().http("POST", "/v2/apps", sleepApp("/a", 1, { portDefinitions, expose }));
    expect([response.status, errorsOf(response)]).toEqual([422, [expect.stringMatching(error)]]);
  });

  it("rejects an exposed pod without a port", () => {
    const response = cluster().http(
      "POST",
      "/v2/pods",
      pod("/p", { expose: shop, containers: [{ ...container, endpoints: [] }] }),
    );
    expect(errorsOf(response)).toEqual(["/expose/port: the definition has no TCP port to forward to; add one"]);
  });

  it("rejects a cluster port that two ports use with the same protocol", () => {
    const post = (second: object) =>
      cluster().http("POST", "/v2/apps", sleepApp("/a", 1, { portDefinitions: [{ clusterPort: 53 }, second] }));
    expect(post({ clusterPort: 53, protocol: "udp" }).status).toBe(201);
    for (const second of [{ clusterPort: 53, protocol: "udp,tcp" }, { labels: { VIP_0: "/dns:53" } }])
      expect(errorsOf(post(second))).toEqual([expect.stringContaining("two ports use the cluster port 53/tcp")]);
  });

  it("warns about unknown fields in a list of entries, together with ignored labels", () => {
    const c = cluster();
    const app = sleepApp("/a", 1, { expose: [{ ...shop, stiky: true }], labels: { 'HAPROXY_0_FRONTEND_"\tHEAD': "x" } });
    expect(c.http("POST", "/v2/apply?dryRun=true", [app]).json.apps[0].warningDetails).toMatchObject([{ reason: "rawTemplate" }]);
    expect(c.http("POST", "/v2/apps", app).headers["Warning"]?.split(/, (?=299)/)).toEqual([
      '299 - "unknown field /expose(0)/stiky is ignored: did you mean sticky?"',
      '299 - "/a: the label HAPROXY_0_FRONTEND_??HEAD is ignored, because the proxy does not use HAProxy configuration text"',
    ]);
    expect(c.http("PUT", "/v2/apps/a?force=true", { instances: 2 }).headers["Warning"]).toBeUndefined();
  });
});

describe("the plan of an access rule", () => {
  const login = { ...shop, basicAuth: { secret: "users" } };
  const office = { ...shop, allow: ["10.0.0.0/8"] };
  const warningsOf = (c, expose) =>
    c.http("POST", "/v2/apply?dryRun=true", [sleepApp("/a", 2, { expose })]).json.apps[0].warningDetails ?? [];

  it.each([
    [[login], [{ code: "passwordWithoutHttps", claim: "shop.example.com/" }]],
    [[{ ...login, redirectToHttps: true }], []],
    [[office, { listenPort: 7000 }], [{ code: "portBypassesRule", claim: ":7000" }]],
    [[office, { listenPort: 7000, allow: office.allow }], []],
    [[office, { listen: "127.0.0.1:7000" }], []],
    [[shop, { listenPort: 7000 }], []],
  ])("warns of what weakens it: %j", (expose, warnings) => {
    expect(warningsOf(cluster(), expose)).toMatchObject(warnings);
  });

  it("does not repeat a warning", () => {
    const expose = [office, { listenPort: 7000 }];
    expect(warningsOf(running(sleepApp("/a", 1, { expose })), expose)).toEqual([]);
  });
});

describe("claims", () => {
  it("of another app are rejected, whether they come from expose or from labels", () => {
    const c = running(sleepApp("/a", 1, { expose: [shop, { listenPort: 5432 }] }));
    const post = (fields: object) => errorsOf(c.http("POST", "/v2/apps", sleepApp("/b", 1, fields))).join();
    expect(post({ expose: { host: "SHOP.example.com" } })).toMatch(/^\/expose\/host: shop.example.com\/ .* by \/a/);
    expect(post(vhost(shop.host))).toMatch(/^\/labels\/HAPROXY_0_VHOST: shop.example.com\/ is already claimed by \/a/);
    expect(post(vhost("b", { HAPROXY_0_PORT: "5432" }))).toMatch(/^\/labels\/HAPROXY_0_PORT: the listen port 5432 is already/);
    expect(c.http("POST", "/v2/pods", pod("/p", { expose: shop })).status).toBe(422);
    expect(post({ expose: [{ ...shop, path: "/b" }, { host: "*.example.com" }] })).toBe("");
  });

  it("are indexed again after a failover, and released when their app is deleted", () => {
    const c = running(sleepApp("/a", 1, { expose: shop }));
    c.restart();
    expect(c.http("POST", "/v2/apps", sleepApp("/b", 1, { expose: shop })).status).toBe(422);
    c.http("DELETE", "/v2/apps/a");
    expect(c.http("POST", "/v2/apps", sleepApp("/b", 1, { expose: shop })).status).toBe(201);
  });

  it("cannot be made twice in one request, but can move between two apps", () => {
    const c = running(sleepApp("/a", 1, { expose: shop }));
    const twice = c.http("POST", "/v2/apply", [
      sleepApp("/b", 1, { expose: { host: "b" } }),
      pod("/p", { expose: { host: "b" } }),
    ]);
    expect(errorsOf(twice)).toEqual([
      expect.stringMatching(/^\/apps\(0\).* by \/p/),
      expect.stringMatching(/^\/pods\(1\).* by \/b/),
    ]);
    expect(c.http("POST", "/v2/apply", [sleepApp("/b", 1, { expose: shop }), sleepApp("/a")]).status).toBe(200);
    expect([...c.marathon.state.root.tally.claims]).toEqual([["shop.example.com/", ["/b"]]]);
  });

  it("keep Marathon from assigning their listen port as a service port", () => {
    const c = cluster(1, { localPortMin: 10_000, localPortMax: 10_002 });
    const first = { portDefinitions: [{ port: 9000 }], expose: { listenPort: 10_000 } };
    c.http("POST", "/v2/apps", sleepApp("/a", 1, first));
    expect(c.http("POST", "/v2/apps", sleepApp("/b", 1, vhost("b"))).json.portDefinitions).toMatchObject([{ port: 10_001 }]);
    expect(errorsOf(c.http("POST", "/v2/apps", sleepApp("/c")))).toEqual([expect.stringContaining("are already in use")]);
  });

  it.each<[string, object, object]>([
    ["expose", { expose: [shop, { host: "kept" }] }, { expose: [{ host: "kept" }] }],
    ["labels", vhost(`${shop.host},kept`), vhost("kept")],
  ])("that another app took during a deployment are dropped from %s by the automatic rollback", (_, before, after) => {
    const c = running(sleepApp("/a", 1, { ...before, upgradeStrategy: { deadlineSeconds: 60 } }));
    const tasks = c.running("/a");
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps/a", { cmd: "broken", expose: [], labels: {} });
    expect(c.http("POST", "/v2/apps", sleepApp("/b", 0, { expose: shop })).status).toBe(201);
    expect(errorsOf(c.http("POST", "/v2/apps/a/rollback"))).toEqual([expect.stringContaining("already claimed by /b")]);
    c.advance(90_000);
    expect(appOf(c, "/a")).toMatchObject({ cmd: "sleep 1000", ...after });
    expect([c.running("/a"), c.marathon.state.root.tally.claims.get("shop.example.com/")]).toEqual([tasks, ["/b"]]);
  });

  it("do not name an app that the caller may not view", () => {
    const { ann, otto } = teams();
    otto("POST", "/v2/apps", sleepApp("/ops/secret", 1, { expose: shop }));
    const response = ann("POST", "/v2/apps", sleepApp("/eng/web", 1, { expose: shop }));
    expect(errorsOf(response)).toEqual([expect.stringContaining("already claimed by another app or pod")]);
  });

  it("are shared by a blue-green pair, if the caller may change both apps", () => {
    const { ann, otto } = teams();
    const colour = (id: string) =>
      sleepApp(id, 1, vhost(shop.host, { HAPROXY_DEPLOYMENT_GROUP: "web", HAPROXY_0_PORT: "10000" }));
    expect(ann("POST", "/v2/apps", colour("/eng/blue")).status).toBe(201);
    expect(ann("POST", "/v2/apps", colour("/eng/green")).status).toBe(201);
    expect(otto("POST", "/v2/apps", colour("/ops/green")).status).toBe(422);
  });
});

describe("app policies", () => {
  const rules = { hosts: ["%.eng.example.com", "example.com/eng"], listen_ports: ["8000-8010"], virtual_ips: ["/eng/%"] };
  const policies = (more: object) => ({ app_policies: [{ apps: ["/eng/%"], users: ["%"], ...more }] });
  const vip = (value: string) => ({ portDefinitions: [{ labels: { VIP_0: value } }] });

  it.each<[object, string | undefined]>([
    [{ expose: [{ host: "a.b.eng.example.com" }, { host: "*.eng.example.com" }, { listenPort: 8010 }] }, undefined],
    [{ expose: { host: "example.com", path: "/eng/a" }, ...vip("/eng/db:80") }, undefined],
    [vhost("a.eng.example.com", { HAPROXY_0_PORT: "8000" }), undefined],
    [{ expose: { host: "eng.example.com" } }, '/expose/host claims eng.example.com/, but "hosts" of policy 1'],
    [{ expose: { host: "xeng.example.com" } }, '"hosts"'],
    [{ expose: { host: "*" } }, '"hosts"'],
    [{ expose: { host: "example.com", path: "/engine" } }, '"hosts"'],
    [{ expose: { listenPort: 8011 } }, '/expose/listenPort claims the listen port 8011, but "listen_ports"'],
    [vhost("ops.example.com"), '/labels/HAPROXY_0_VHOST claims ops.example.com/, but "hosts"'],
    [vhost("a.eng.example.com"), '"listen_ports"'],
    [vip("10.0.0.1:5050"), 'a VIP label claims 10.0.0.1, but "virtual_ips"'],
  ])("decide on %j", (fields, denial) => {
    const { status, json } = teams(policies(rules)).ann("POST", "/v2/apps", sleepApp("/eng/web", 1, fields));
    expect([status, json.message]).toEqual(denial === undefined ? [201, undefined] : [403, expect.stringContaining(denial)]);
  });

  it("let an app keep the claims that it had before the rule existed", () => {
    const { ann, setAcls } = teams(policies({}));
    expect(ann("POST", "/v2/apps", sleepApp("/eng/web", 1, { ...vhost("old"), ...vip("/old:80") })).status).toBe(201);
    setAcls(policies(rules));
    expect(ann("PATCH", "/v2/apps/eng/web?force=true", { cmd: "sleep 1" }).status).toBe(200);
    expect(ann("PATCH", "/v2/apps/eng/web?force=true", { expose: shop }).status).toBe(403);
  });

  it.each([{ hosts: ["*.example.com"] }, { hosts: ["a%"] }, { listen_ports: ["9-8"] }, { listen_ports: ["70000"] }])(
    "reject the rule %j",
    (rule) => expect(() => teams(policies(rule))).toThrow("contains the invalid value"),
  );
});

describe("a certificate in a secret", () => {
  const expose = { ...shop, tls: { secret: "ops/cert" } };

  it("needs the permission for the secret, except for scaling", () => {
    const { ann, olga } = teams();
    ann("POST", "/v2/apps", sleepApp("/eng/web"));
    const patch = (send: typeof ann, change: object) => send("PATCH", "/v2/apps/eng/web?force=true", change).status;
    expect([patch(ann, { expose }), patch(olga, { expose })]).toEqual([403, 200]);
    expect([patch(ann, { cmd: "mine" }), patch(ann, { expose: { ...expose, host: "other" } })]).toEqual([403, 403]);
    expect([patch(ann, { instances: 2 }), patch(ann, { expose: shop })]).toEqual([200, 200]);
  });

  it("is not needed to launch tasks, and cannot be deleted while a route uses it", () => {
    const c = running(sleepApp("/a", 1, { expose }));
    expect(c.running("/a")).toHaveLength(1);
    expect(c.http("PUT", "/v2/secrets/ops/cert", { value: "pem" }).json.apps).toEqual(["/a"]);
    expect(c.http("DELETE", "/v2/secrets/ops/cert").json.code).toBe("inUse");
    c.http("PATCH", "/v2/apps/a", { expose: shop });
    c.advance(1_000);
    expect(c.http("DELETE", "/v2/secrets/ops/cert").status).toBe(204);
  });
});
