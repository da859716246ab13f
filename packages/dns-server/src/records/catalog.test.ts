import { describe, expect, it } from "vitest";
import { fakeEndpoint, fakeService } from "../../../service/test/fake-service-feed.ts";
import { agent, framework, labels, task, taskUpdated } from "../../test/fake-master.ts";
import { testCatalog } from "../../test/test-catalog.ts";

const endpoint = (id, on, fields = {}) =>
  fakeEndpoint(id, 31000 + on, { agentId: `c-S${on}`, host: `node${on}`, ipAddress: `172.17.0.${on}`, ...fields });
const db = (endpoints, vips = []) => fakeService("/shop/db", { endpoints, ports: [{ name: "SQL", protocols: ["tcp"], vips }] });
const name = "db.shop.mesolite.internal";
const backendsOf = (dns, key) =>
  dns.vips.get(key)?.ports.flatMap(({ backends }) => backends.map((b) => `${b.address}:${b.port}*${b.weight}`));

describe("the names of services", () => {
  it("returns only serving instances, and numbered instances in every state", () => {
    const dns = testCatalog().load();
    dns.setService(db([endpoint("a", 1, { number: 0 }), endpoint("b", 2, { number: 1, state: "starting" })]));
    expect([name, `TASKS.${name}`, `0.${name}`, `1.${name}`, `2.${name}`].map((each) => dns.resolve(each))).toEqual([
      ["10.0.0.1"],
      ["10.0.0.1"],
      ["10.0.0.1"],
      ["10.0.0.2"],
      "NXDOMAIN",
    ]);
    expect(dns.resolve(`_sql._tcp.${name}`, "SRV")).toEqual([`0.${name}:31001`]);
    dns.setService(
      db([endpoint("c", 2, { number: 0, state: "starting" }), endpoint("a", 1, { number: 0, state: "unreachable" })]),
    );
    expect([dns.resolve(name), dns.resolve(`0.${name}`)]).toEqual([[], ["10.0.0.2"]]);
  });

  it("accepts an underscore in place of a hyphen, as in the names of Compose services", () => {
    const dns = testCatalog().load();
    dns.setService(fakeService("/shop/my-db", { endpoints: [endpoint("a", 1)] }));
    const names = ["my-db", "my_db", "my_other"].map((label) => `${label}.shop.mesolite.internal`);
    expect(names.map((each) => dns.resolve(each))).toEqual([["10.0.0.1"], ["10.0.0.1"], "NXDOMAIN"]);
  });

  it("returns SRV records with weights, and targets that resolve", () => {
    const dns = testCatalog().load();
    dns.setService(
      db([
        endpoint("a", 1, { weight: 0.25 }),
        endpoint("b", 2, { ports: [{ containerPort: 5432 }] }),
        endpoint("c", 2, { weight: 0 }),
      ]),
    );
    const { answers, additionals } = dns.response(`_port0._tcp.${name}`, "SRV");
    expect(answers.map(({ ttl, data }) => `${ttl} ${data.weight} ${data.target}:${data.port}`).sort()).toEqual([
      `2 100 172-17-0-2.tasks.${name}:5432`,
      `2 25 10-0-0-1.tasks.${name}:31001`,
    ]);
    expect(additionals).toHaveLength(2);
    for (const { name: target, data } of additionals) expect(dns.resolve(target)).toEqual([data]);
    expect([dns.resolve(`10-9-9-9.tasks.${name}`), dns.resolve(`_sql._udp.${name}`, "SRV")]).toEqual(["NXDOMAIN", "NXDOMAIN"]);
  });

  it("distinguishes names without records from names that do not exist", () => {
    const dns = testCatalog().load();
    dns.setService(db([]));
    for (const each of [name, `_tcp.${name}`, "shop.mesolite.internal", "mesolite.internal"])
      expect(dns.response(each)).toMatchObject({
        rcode: "NOERROR",
        answers: [],
        authorities: [{ type: "SOA", ttl: 1, data: { minimum: 1 } }],
      });
    dns.removeService("/shop/db");
    expect([dns.resolve(name), dns.resolve("shop.mesolite.internal")]).toEqual(["NXDOMAIN", "NXDOMAIN"]);
  });

  it("returns SERVFAIL and leaves the virtual IP alone while the answer depends on missing data", () => {
    const dns = testCatalog();
    dns.marathon.isLoaded = false;
    dns.setService(db([endpoint("a", 1)], [{ port: 5432 }]));
    dns.setService(fakeService("/web", { endpoints: [endpoint("b", 2, { host: "10.0.0.2" })] }));
    expect([name, "other.mesolite.internal", "web.mesolite.internal"].map((each) => dns.resolve(each))).toEqual([
      "SERVFAIL",
      "SERVFAIL",
      ["10.0.0.2"],
    ]);
    expect(dns.sets).toEqual([]);
    dns.load();
    expect([dns.resolve(name), backendsOf(dns, name)]).toEqual([["198.18.0.1"], ["10.0.0.1:31001*1"]]);
  });

  it.each([[["/db.shop", "/shop/db"]], [["/shop/db", "/db.shop"]]])(
    "gives a shared name to the same service in the order %j",
    (ids) => {
      const dns = testCatalog().load();
      for (const id of ids) dns.setService(fakeService(id, { endpoints: [endpoint(id, id === "/shop/db" ? 1 : 2)] }));
      expect([dns.resolve(name), dns.warnings]).toEqual([["10.0.0.1"], [expect.stringContaining("It resolves to /shop/db")]]);
      dns.removeService("/shop/db");
      expect(dns.resolve(name)).toEqual(["10.0.0.2"]);
    },
  );

  it("warns about a name that is too long, and omits an SRV target that is", () => {
    const dns = testCatalog().load();
    dns.setService(fakeService(`/${"a".repeat(64)}`));
    expect(dns.warnings).toEqual([expect.stringContaining("has no DNS name")]);
    const longest = fakeService(`/${"a".repeat(55)}`.repeat(4), { endpoints: [endpoint("a", 1)] });
    dns.setService(longest);
    expect([dns.resolve(longest.dnsName), dns.resolve(`_http._tcp.${longest.dnsName}`, "SRV")]).toEqual([["10.0.0.1"], []]);
  });
});

describe("draining", () => {
  const names = [name, "db.marathon.mesos", "db.marathon.autoip.dcos.thisdcos.directory"];
  const started = (vips = []) => {
    const dns = testCatalog().load({ tasks: [task("a", "db", { ports: [31001] }), task("b", "db", { on: 2, ports: [31002] })] });
    const setState = (state) => dns.setService(db([...(state ? [endpoint("a", 1, { state })] : []), endpoint("b", 2)], vips));
    setState("serving");
    return { dns, setState };
  };

  it("removes an endpoint from all names until its task is gone or it serves again", () => {
    const { dns, setState } = started();
    const addresses = () => names.map((each) => dns.resolve(each).join());
    setState("draining");
    dns.apply(taskUpdated("a", "TASK_RUNNING", { healthy: true }));
    expect(addresses()).toEqual(names.map(() => "10.0.0.2"));
    setState("serving");
    expect(addresses()).toEqual(names.map(() => "10.0.0.1,10.0.0.2"));
    setState("draining");
    setState(undefined);
    expect(addresses()).toEqual(names.map(() => "10.0.0.2"));
  });

  it("removes all tasks of a pod", () => {
    const dns = testCatalog().load({ tasks: [task("pod.main", "main")] });
    dns.setService(db([endpoint("executor", 1, { state: "draining", taskIds: ["pod.main"] })]));
    expect(dns.resolve("main.marathon.mesos")).toBe("NXDOMAIN");
  });

  it.each([
    [name, "A", [], 2_000],
    [name, "AAAA", [], undefined],
    [name, "A", [{ port: 5432 }], undefined],
    [`_sql._tcp.${name}`, "SRV", [{ port: 5432 }], 2_000],
    [names[1], "A", [], 60_000],
    [names[2], "A", [], 5_000],
  ])("after a query for %s %s with the VIPs %j, holds the endpoint for %s ms", (queried, type, vips, holdMs) => {
    const { dns, setState } = started(vips);
    const queriedAtMs = dns.clock.nowMs;
    dns.resolve(queried, type);
    setState("draining");
    dns.clock.nowMs += 1_000;
    dns.resolve(queried, type);
    setState("draining");
    expect(dns.catalog.cachedUntilMs("/shop/db", "a")).toBe(holdMs === undefined ? 0 : queriedAtMs + holdMs);
  });
});

describe("virtual IPs", () => {
  const l4lb = "shopdb.marathon.l4lb.thisdcos.directory";
  const labelled = (id, port, fields = {}) =>
    task(id, "broker", { of: "Kafka", discovery: { visibility: "CLUSTER", ports: { ports: [port] } }, ...fields });

  it("gives a service one for its name and one for each label, and keeps draining endpoints with weight 0", () => {
    const dns = testCatalog().load();
    const published = endpoint("a", 1, { ports: [{ hostPort: 31001, containerPort: 5432 }] });
    const vips = [{ port: 5432 }, { name: "/shop/db", port: 80 }, { address: "198.18.9.9", port: 80 }];
    dns.setService(db([published, endpoint("b", 2, { state: "draining" }), endpoint("c", 2, { state: "starting" })], vips));
    expect([...dns.vips].map(([key, { fixedAddress, ports }]) => [key, fixedAddress, ports.map(({ port }) => port)])).toEqual([
      [name, undefined, [5432, 80]],
      [l4lb, undefined, [80]],
      ["198.18.9.9", "198.18.9.9", [80]],
    ]);
    expect(dns.vips.get(l4lb).ports[0].backends).toEqual([
      {
        endpointId: "a",
        address: "10.0.0.1",
        port: 31001,
        weight: 1,
        agentAddress: "10.0.0.1",
        container: { address: "172.17.0.1", port: 5432 },
      },
      { endpointId: "b", address: "10.0.0.2", port: 31002, weight: 0, agentAddress: "10.0.0.2" },
    ]);
    expect([name, l4lb, `tasks.${name}`].map((each) => dns.resolve(each))).toEqual([
      ["198.18.0.1"],
      ["198.18.0.2"],
      ["10.0.0.1"],
    ]);
    dns.removeService("/shop/db");
    expect([dns.vips.size, dns.resolve(l4lb)]).toEqual([0, "NXDOMAIN"]);
  });

  it("merges the apps that use one label, ignores the labels of Marathon's tasks, and updates only what changed", () => {
    const vips = [{ name: "/shop/db", port: 80 }];
    const dns = testCatalog().load({
      tasks: [labelled("a", { number: 31001, labels: labels({ VIP_0: "/shop/db:80" }) }, { of: "marathon", ports: [31001] })],
    });
    expect(backendsOf(dns, l4lb)).toEqual(["10.0.0.1:31001*1"]);
    dns.setService(db([endpoint("a", 1, { state: "notReady" })], vips));
    dns.setService({ ...db([endpoint("b", 2)], vips), id: "/green", dnsName: "green.mesolite.internal" });
    expect(backendsOf(dns, l4lb)).toEqual(["10.0.0.1:31001*0", "10.0.0.2:31002*1"]);
    dns.sets.length = 0;
    dns.apply({ agent_added: { agent: agent(3) } });
    dns.setService(fakeService("/other"));
    expect(dns.sets).toEqual([]);
    dns.apply({ agent_added: { agent: agent(2, "10.0.5.5") } });
    expect(backendsOf(dns, l4lb)).toContain("10.0.5.5:31002*1");
  });

  it("reads the labels of other frameworks' tasks, and follows their health and state", () => {
    const key = "broker.kafka.l4lb.thisdcos.directory";
    const vip = { VIP_1: "broker:9092", VIP_2: "nonsense", VIP_3: "1.2.3.400:1" };
    const dns = testCatalog().load({
      frameworks: [framework("Kafka")],
      tasks: [
        labelled("host", { number: 31001, labels: labels(vip) }, { ports: [31001], health_check: {} }),
        labelled("overlay", { number: 9092, labels: labels({ ...vip, "network-scope": "container" }) }, { ips: ["10.9.0.2"] }),
        task("old", "old", {
          of: "Kafka",
          on: 2,
          ports: [31000, [31010, 31020]],
          labels: labels({ vip_PORT2: "udp://broker:53" }),
        }),
      ],
    });
    expect([...dns.vips.keys()]).toEqual([key]);
    expect(dns.vips.get(key).ports.map(({ protocol, port }) => `${protocol} ${port}`)).toEqual(["tcp 9092", "udp 53"]);
    expect(backendsOf(dns, key)).toEqual(["10.0.0.1:31001*0", "10.9.0.2:9092*1", "10.0.0.2:31011*1"]);
    const of = "Kafka";
    dns.apply(
      taskUpdated("host", "TASK_RUNNING", { of, healthy: true }),
      taskUpdated("overlay", "TASK_KILLING", { of }),
      taskUpdated("old", "TASK_FAILED", { of, on: 2 }),
    );
    expect(backendsOf(dns, key)).toEqual(["10.0.0.1:31001*1", "10.9.0.2:9092*0"]);
  });
});
