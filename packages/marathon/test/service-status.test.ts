import type { ServiceWatcher } from "@mesolite/api";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, portsOfTask, sleepApp } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const shop = { host: "shop.example.com" };
const proxy: ServiceWatcher = { kind: "proxy", host: "edge-1", port: 8000, httpsPort: 8443, groups: ["external"] };
const dns: ServiceWatcher = { kind: "dns", host: "agent-1", port: 53 };

function connect(c: FakeCluster, ...watchers: ServiceWatcher[]): void {
  for (const watcher of watchers) c.dispatch({ kind: "watchOpened", watcher: { ...watcher, id: JSON.stringify(watcher) } });
}

function running(fields: object, ...watchers: ServiceWatcher[]): FakeCluster {
  const c = cluster();
  connect(c, ...watchers);
  expect(c.http("POST", "/v2/apps", sleepApp("/shop/web", 1, { ...fields })).status).toBe(201);
  c.advance(20_000);
  return c;
}

const serviceOf = (c: FakeCluster, id = "/shop/web") => c.http("GET", `/v2/services${id}`).json.service;
const addressesOf = (c: FakeCluster): string[] => serviceOf(c).addresses.map(({ address }: { address: string }) => address);

describe("GET /v2/services", () => {
  it("shows a service with its routes, endpoints and addresses", () => {
    const c = running({ expose: shop, portDefinitions: [{ name: "http", clusterPort: 80 }] }, proxy, dns);
    const [task] = c.running("/shop/web");
    expect(serviceOf(c)).toMatchObject({
      id: "/shop/web",
      routes: [{ ...shop, path: "/" }],
      endpoints: [{ state: "serving", ports: [{ hostPort: portsOfTask(task!.info)[0] }] }],
      addresses: [
        { kind: "url", address: "http://shop.example.com:8000", portIndex: 0 },
        { kind: "dns", address: "web.shop.mesolite.internal:80", portIndex: 0 },
      ],
      problems: [],
    });
    expect(c.http("GET", "/v2/services").json.services).toEqual([serviceOf(c)]);
    expect(c.http("GET", "/v2/services/shop").json.code).toBe("serviceNotFound");
  });

  it("lists only what the caller may view, in the order of the IDs", () => {
    const { ann, olga } = teams();
    for (const id of ["/ops/db", "/eng/web", "/eng/api"]) olga("POST", "/v2/apps", sleepApp(id));
    const idsOf = (send: typeof ann, query = "") =>
      send("GET", `/v2/services${query}`).json.services.map(({ id }: { id: string }) => id);
    expect([idsOf(ann), idsOf(ann, "?app=/ops"), idsOf(olga, "?app=/ops")]).toEqual([["/eng/api", "/eng/web"], [], ["/ops/db"]]);
    expect([ann("GET", "/v2/services/ops/db").status, ann("GET", "/v2/services/ops/none").status]).toEqual([403, 403]);
  });

  it("gives old instances the right port while an update reorders the ports", () => {
    const c = running({ portDefinitions: [{ name: "http" }, { name: "admin" }], expose: { ...shop, port: "http" } });
    const [old] = serviceOf(c).endpoints;
    c.outcome = () => ["TASK_STAGING"];
    c.http("PUT", "/v2/apps/shop/web", { portDefinitions: [{ name: "admin" }, { name: "http" }] });
    c.advance(5_000);
    const { routes, endpoints } = serviceOf(c);
    expect(routes).toMatchObject([{ portIndex: 1 }]);
    expect(endpoints).toContainEqual({ ...old, ports: [old.ports[1], old.ports[0]] });
  });
});

describe("GET /v2/services::watchers", () => {
  it("lists the DNS servers and proxies, with or without an admin port, also after a failover", () => {
    const watchers = [{ ...proxy, adminHost: "0.0.0.0", adminPort: 9090 }, dns];
    const c = running({}, ...watchers);
    expect(c.http("GET", "/v2/services::watchers").json).toEqual({ watchers });
    c.restart();
    expect(c.http("GET", "/v2/services::watchers").json.watchers).toEqual(expect.arrayContaining(watchers));
  });

  it("requires the permission to view all apps", () => {
    const { ann, olga } = teams();
    expect([ann, olga].map((send) => send("GET", "/v2/services::watchers").status)).toEqual([403, 200]);
  });
});

describe("addresses", () => {
  const second = { ...proxy, host: "fd00::2", port: 80, httpsPort: 443, groups: ["*"] };

  it.each<[object, string[]]>([
    [{ ...shop, path: "/api" }, ["http://shop.example.com:8000/api", "http://shop.example.com/api"]],
    [{ ...shop, tls: "acme" }, ["https://shop.example.com:8443", "https://shop.example.com"]],
    [
      { ...shop, tls: "acme", redirectToHttps: false, group: "internal" },
      ["https://shop.example.com", "http://shop.example.com"],
    ],
    [{ host: "*" }, ["http://edge-1:8000", "http://[fd00::2]"]],
    [{ listenPort: 5432 }, ["edge-1:5432", "[fd00::2]:5432"]],
    [{ listenPort: 81, mode: "http", group: "internal" }, ["http://[fd00::2]:81"]],
  ])("of %j come from the proxies of its group", (expose, expected) => {
    expect(addressesOf(running({ expose }, proxy, second))).toEqual(expected);
  });

  it.each<[object, string]>([
    [{ ...shop, path: "/api" }, "http://shop.example.com/api"],
    [{ ...shop, tls: "acme" }, "https://shop.example.com"],
    [{ listenPort: 5432 }, "*:5432"],
  ])("of %j are marked as unserved without a proxy", (expose, address) => {
    expect(serviceOf(running({ expose })).addresses).toMatchObject([{ address, unserved: true }]);
  });

  it("include the l4lb name of a VIP label, and the fixed address of one", () => {
    const labels = { VIP_0: "/Shop/my_db.v2:5432", VIP_1: "198.18.0.10:81" };
    expect(addressesOf(running({ portDefinitions: [{ labels }] }, dns))).toEqual([
      "web.shop.mesolite.internal:5432",
      "shopmy-db.v2.marathon.l4lb.thisdcos.directory:5432",
      "198.18.0.10:81",
    ]);
  });

  it("include the plain name only while a DNS server is connected", () => {
    expect([addressesOf(running({})), addressesOf(running({}, dns))]).toEqual([[], ["web.shop.mesolite.internal"]]);
  });
});

describe("problems", () => {
  const overlay = {
    networks: [{ mode: "container", name: "overlay" }],
    container: { docker: { image: "web" }, portMappings: [{ containerPort: 80, name: "http" }] },
  };

  it.each<[object, object[]]>([
    [{ instances: 0 }, []],
    [{ expose: [shop, { ...shop, path: "/a", group: "internal" }] }, [{ code: "noProxy", groups: ["internal"] }]],
    [{ expose: { ...shop, tls: "acme" } }, [{ code: "noHttpsPort", ...shop }]],
    [{ portDefinitions: [{ labels: { VIP_0: "/web:80" } }] }, [{ code: "noDnsServer" }]],
    [{ expose: shop, instances: 0 }, [{ code: "noServingInstance", text: "no instance can receive traffic: none is running" }]],
    [
      { expose: shop, instances: 2, healthChecks: [{ protocol: "COMMAND", command: { value: "false" } }] },
      [
        {
          code: "noServingInstance",
          states: { starting: 2 },
          awaitingHealthCheck: 2,
          text: expect.stringContaining("2 instances are running but have not passed a health check yet"),
        },
      ],
    ],
    [{ expose: shop, ...overlay }, [{ code: "noHostPort", port: "http" }]],
    [
      { labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: "a", HAPROXY_0_AUTH: "realm:user:hash" } },
      [{ code: "ignoredLabel", reason: "restrictsPort", text: expect.stringContaining("do not serve this port") }],
    ],
  ])("of %j are shown by the service and by explain", (fields, expected) => {
    const c = running(fields, { ...proxy, httpsPort: undefined });
    const { problems, addresses } = serviceOf(c);
    expect(problems).toMatchObject(expected);
    const explanation = c.http("GET", "/v2/apps/shop/web/explain").json;
    expect([explanation.trafficProblems ?? [], explanation.addresses ?? []]).toEqual([problems, addresses]);
  });

  it("include a certificate that is missing or cannot be renewed", () => {
    const c = running({ expose: { ...shop, tls: "acme" } }, proxy);
    const report = (status: "valid" | "failed", problem?: string) => {
      c.dispatch({ kind: "certificatesChecked", changed: [{ ...shop, services: ["/shop/web"], status, problem }], removed: [] });
      return serviceOf(c).problems.map(({ text }: { text: string }) => text);
    };
    expect(report("failed", "rate limited")).toEqual(["the certificate for shop.example.com is not available: rate limited"]);
    expect(report("valid", "renewal failed")).toHaveLength(1);
    expect(report("valid")).toEqual([]);
  });
});

describe("stored definitions that claim the same host", () => {
  const labelled = (id: string, host: string, more = {}) =>
    sleepApp(id, 1, { labels: { HAPROXY_GROUP: "external", HAPROXY_0_VHOST: host, ...more } });

  /** An older release accepted any labels. The test gets the same records by editing the store. */
  function conflicting(labels = {}) {
    const t = teams();
    t.olga("POST", "/v2/apply", [
      labelled("/ops/web", "edited.example.com,own", labels),
      labelled("/eng/web", shop.host, labels),
    ]);
    t.c.advance(20_000);
    for (const [key, bytes] of t.c.store) {
      const text = decodeUtf8(bytes);
      if (text.includes("edited.example.com")) t.c.store.set(key, encodeUtf8(text.replaceAll("edited.example.com", shop.host)));
    }
    t.c.restart();
    connect(t.c, proxy);
    return t;
  }

  it("are served by the app with the smallest ID, until that app releases the host", () => {
    const { c, otto, olga } = conflicting();
    const conflict = { code: "conflict", claim: "shop.example.com/", text: expect.stringContaining("another app or pod") };
    expect(otto("GET", "/v2/services/ops/web").json.service).toMatchObject({ routes: [{ host: "own" }], problems: [conflict] });
    expect(olga("GET", "/v2/services/ops/web").json.service.problems).toMatchObject([{ holder: "/eng/web" }]);
    expect(serviceOf(c, "/eng/web")).toMatchObject({ routes: [shop], problems: [] });
    olga("DELETE", "/v2/apps/eng/web");
    expect(serviceOf(c, "/ops/web")).toMatchObject({ routes: [shop, { host: "own" }], problems: [] });
  });

  it("block no change of either app", () => {
    const { ann, otto } = conflicting();
    expect(otto("PUT", "/v2/apps/ops/web?partialUpdate=false", labelled("/ops/web", `${shop.host},new`)).status).toBe(200);
    expect(ann("PUT", "/v2/apps/eng/web", { cmd: "sleep 1" }).status).toBe(200);
  });

  it("are both served if they are a blue-green pair", () => {
    const { olga } = conflicting({ HAPROXY_DEPLOYMENT_GROUP: "web" });
    expect(olga("GET", "/v2/services").json.services).toMatchObject([
      { routes: [shop], problems: [] },
      { routes: [shop, { host: "own" }], problems: [] },
    ]);
  });
});
