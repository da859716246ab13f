import type { PortFailure, ServiceWatcher } from "@mesolite/api";
import { parseAcls } from "@mesolite/http-api";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const daemonPorts = [53, 80, 443, 8443, 9090];
const proxy = { kind: "proxy", groups: ["external"], port: 80, httpsPort: 443, adminPort: 9090 } as const;
const current = {
  ...proxy,
  host: "10.0.0.1",
  ip: "0.0.0.0",
  reservedPorts: [22, ...daemonPorts],
  daemonAddresses: ["10.0.0.1:8443", "127.0.0.1:9090"],
};

function report(c: FakeCluster, ...failures: PortFailure[]): void {
  const ports = { addresses: [current.host], failures };
  c.dispatch({
    kind: "watchReported",
    watcherId: current.host,
    report: { revision: c.marathon.state.services.revision, busyEndpoints: [], ports },
  });
}

function start(proxies: readonly ServiceWatcher[] = [current], config: object = {}): FakeCluster {
  const c = cluster(1, { daemonPorts, ...config });
  for (const one of proxies) c.dispatch({ kind: "watchOpened", watcher: { ...one, id: one.host } });
  report(c);
  return c;
}

const onNetwork = {
  user: "nobody",
  networks: [{ mode: "container", name: "net" }],
  container: {
    type: "DOCKER",
    docker: { image: "web" },
    portMappings: [{ name: "p", containerPort: 60_000, hostPort: 0, protocol: "udp,tcp" }],
  },
};
const put = (c: FakeCluster, id: string, ...listens: string[]) =>
  c.http(
    "PUT",
    `/v2/apps${id}?force=true`,
    sleepApp(id, 0, { ...onNetwork, expose: listens.map((listen) => (listen === "80" ? { host: "*" } : { listen })) }),
  );
const plan = (c: FakeCluster, listen: string, more: object = {}) =>
  c.http("POST", "/v2/services::plan", { group: "/shop", ports: [{ appId: "/shop/web", port: "p", listen, ...more }] }).json
    .ports[0];
const service = (c: FakeCluster) => c.http("GET", "/v2/services/a").json.service;

it.each([
  [["7050/udp"], "already claimed by /b"],
  [["127.0.0.1:7100-7200/udp"], "already claimed by /b"],
  [["5", "127.0.0.1:1-9"], "an earlier entry"],
  [["8400-8500"], "8443 is reserved"],
  [["30990-31010"], "reserved for tasks"],
  [["[::]:443"], "443 is reserved"],
  [["10000-40000"], "the limit is 16384"],
  [["10000-20000"], "exceed 65535"],
  [["web:1"], "must be [ADDRESS:]PORT"],
])("rejects %j", (listens, message) => {
  const c = start();
  put(c, "/b", "7000-7100/udp");
  expect(put(c, "/a", ...listens)).toMatchObject({ status: 422, text: expect.stringContaining(message) });
});

it("shows an address only while a proxy reports it as open", () => {
  const c = start();
  put(c, "/a", "514/udp");
  expect(service(c).addresses).toMatchObject([{ unserved: true }]);
  expect(service(c).problems[0]).toMatchObject({ reason: "pending" });
  report(c, { listen: "514/udp", port: 514, reason: "inUse" });
  expect(service(c).addresses).toMatchObject([{ unserved: true }]);
  expect(service(c).problems[0].text).toContain("another program uses port 514");
  report(c);
  expect(service(c).addresses).toEqual([{ kind: "udp", address: "10.0.0.1:514/udp", portIndex: 0 }]);
});

it("recovers a proxy that an earlier release has stored", () => {
  const c = cluster(1);
  const stored = '{"id":"p","kind":"proxy","host":"old","port":80,"httpsPort":443,"groups":["external"],"reservedPorts":[22]}';
  c.store.set("watchers/p", new TextEncoder().encode(stored));
  c.restart();
  put(c, "/a", "7000", "514/udp");
  expect(service(c).addresses).toMatchObject([{ address: "old:7000" }, { unserved: true }]);
  expect(plan(c, "22").listen).toBe("20022");
});

describe("a direct port", () => {
  const putDirect = (c: FakeCluster, listen: string, instances = 1) =>
    c.http("PUT", "/v2/apps/a?force=true", sleepApp("/a", instances, { ...onNetwork, expose: { listen, direct: true } }));
  const published = (c: FakeCluster) =>
    c.running("/a").flatMap(({ info }) => info.container!.docker!.parameters!.filter(({ key }) => key === "publish"));

  it("opens on the agent of one instance, which a change replaces", () => {
    const c = start();
    putDirect(c, "25");
    c.advance(10_000);
    expect(published(c)).toMatchObject([{ value: "0.0.0.0:25:60000/tcp" }]);
    expect(service(c)).toMatchObject({ listeners: [], addresses: [{ address: `${c.agents[0]!.hostname}:25` }] });
    expect(put(c, "/b", "25").text).toContain("already claimed by /a");
    c.afterEach = () => expect(c.running("/a").length).toBeLessThan(2);
    for (const instances of [1, 2]) {
      putDirect(c, "26/udp", instances);
      c.advance(60_000);
      expect(published(c)).toMatchObject([{ value: "0.0.0.0:26:60000/udp" }]);
    }
  });

  it.each(["22", "53/udp", "80", "443", "127.0.0.1:25", "[::]:25", "25-26"])("cannot be %s", (listen) => {
    const c = start();
    put(c, "/a", "443");
    expect(putDirect(c, listen).status).toBe(422);
  });

  it("is planned unless the proxies share the port, or all clients are local", () => {
    const direct = (listen: string, proxy = current) => plan(start([proxy]), listen, { direct: true }).direct;
    expect(["25", "10.0.0.1:25", "443", "10.0.0.9:25"].map((one) => direct(one))).toEqual([true, true, undefined, undefined]);
    expect(direct("25", { ...current, ip: "127.0.0.1" })).toBe(false);
  });
});

describe("the plan of ports", () => {
  it.each([
    ...["80", "443", "443/udp", "8080", "9090", "127.0.0.1:8443", "10.0.0.1:7000", "[::1]:7000"].map((same) => [same, same]),
    ["22", "20022"],
    ["53/udp", "20053/udp"],
    ["8443", "28443"],
    ["30990-31010", "20990-21010"],
    ["8440-8460", "28440-28460"],
    ["127.0.0.1:9090", "127.0.0.1:29090"],
    ["127.0.0.1:443", "127.0.0.1:20443"],
    ["192.168.1.5:7000", "127.0.0.1:7000"],
  ])("gives %s as %s, which deploys and then stays", (wanted, listen) => {
    const c = start();
    expect(plan(c, wanted)).toMatchObject({ listen, ...(listen !== wanted && { conflict: expect.any(String) }) });
    expect(put(c, "/shop/web", listen).status).toBe(201);
    expect(plan(c, wanted).listen).toBe(listen);
  });

  it("keeps an alternative until the wanted port is free", () => {
    const c = start();
    put(c, "/blog", "80", "443", "20443");
    expect([plan(c, "80"), plan(c, "443")]).toMatchObject([
      { listen: "20080" },
      { listen: "20444", conflict: expect.stringContaining("/blog") },
    ]);
    put(c, "/shop/web", "20444");
    put(c, "/blog", "443");
    expect(plan(c, "443").listen).toBe("20444");
    put(c, "/blog");
    expect(plan(c, "443")).toEqual({ listen: "443" });
  });

  it("chooses a number without a warning if the file leaves the choice", () => {
    expect([plan(start(), "80", { anyPort: true }), plan(start(), "8443", { lastChoice: 8450 })]).toEqual([
      { listen: "20080" },
      { listen: "8444" },
    ]);
  });

  it("fits an unprivileged proxy on loopback", () => {
    const c = start([{ ...proxy, host: "p", ip: "127.0.0.1", port: 8000, httpsPort: 8444, minPort: 1024 }], {
      daemonPorts: [8080],
    });
    const route = { listen: "8000", isRoute: true };
    expect(["80", "8000", "443", "8080", "8444"].map((one) => plan(c, one))).toMatchObject([
      route,
      route,
      { listen: "20443" },
      { listen: "28080" },
      { listen: "28444" },
    ]);
  });

  it.each([
    [{ listen_ports: ["7000-7010"] }, "3000", "7000", "--listen-port 3000"],
    [{ listen_ports: ["7000-7010"] }, "7005-7020", undefined, "--listen-port 7005-7020"],
    [{ hosts: ["shop.test"] }, "443", "20443", "--host"],
    [{}, "443", "20443", "the host * belongs to"],
  ])("follows the policy %j for %s", (rules, wanted, listen, fix) => {
    const policy = {
      team: "shop",
      role: "shop",
      apps: ["/shop/%"],
      users: ["nobody"],
      networks: ["%"],
      default_user: "nobody",
      ...rules,
    };
    const acls = parseAcls(JSON.stringify({ app_policies: [policy] }));
    if (!acls.ok) throw new Error(acls.error);
    const c = start([current], { acls: acls.value });
    put(c, "/blog", "80");
    expect(plan(c, wanted)).toEqual({ listen, conflict: expect.stringContaining(fix) });
    expect(put(c, "/shop/web", wanted)).toMatchObject({ status: 403, text: expect.stringContaining(fix) });
  });
});
