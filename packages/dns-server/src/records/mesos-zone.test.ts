import { describe, expect, it } from "vitest";
import { agent, framework, labels, status, task, taskUpdated } from "../../test/fake-master.ts";
import { testCatalog } from "../../test/test-catalog.ts";
import { enumeration, zoneTransfer } from "../http/record-listings.ts";

const discovery = {
  visibility: "FRAMEWORK",
  name: "web.shop",
  ports: {
    ports: [
      { number: 80, name: "http", protocol: "tcp" },
      { number: 53, name: "My_Dns" },
    ],
  },
};
const web = task("shop_web.1", "web.shop", { ports: [[31000, 31001]], ips: ["172.17.0.2", "fd00::2"], discovery });
const plain = task("shop_web.1", "Driver 1", { on: 2, of: "Spark.Pi", ports: [31005] });
const state = {
  agents: [agent(1), agent(2), agent(3, "10.0.0.2", 5052)],
  frameworks: [
    framework("marathon", { hostname: "10.0.2.1" }),
    framework("Spark.Pi", { hostname: "other", pid: "scheduler-1@10.0.2.2:4040" }),
  ],
  tasks: [web, plain, task("staged", "staged", { state: "TASK_STAGING" }), task("orphan", "orphan", { on: 9 })],
};

function loaded(overrides = {}) {
  const dns = testCatalog(overrides).load(state);
  dns.catalog.cluster.masters = { hosts: ["10.0.1.2", "m3"], leader: { host: "10.0.1.1", port: 5050 } };
  dns.catalog.cluster.hosts.set("m3", ["10.0.1.3"]);
  return dns;
}

const onAgent = ["web-shop-i74gz-s1.marathon.slave.mesos:31000", "web-shop-i74gz-s1.marathon.slave.mesos:31001"];

describe("the names of mesos-dns and DC/OS", () => {
  it.each([
    ["web.shop.marathon.mesos", "A", ["172.17.0.2"]],
    ["WEB-Shop.Marathon.MESOS", "AAAA", ["fd00::2"]],
    ["web.shop-i74gz-s1.marathon.mesos", "A", ["172.17.0.2"]],
    ["web-shop.marathon.slave.mesos", "A", ["10.0.0.1"]],
    ["web-shop-i74gz-s1.marathon.slave.mesos", "A", ["10.0.0.1"]],
    ["web-shop.*.marathon.mesos", "A", ["172.17.0.2"]],
    ["_web-shop._udp.marathon.slave.mesos", "SRV", onAgent],
    ["_web.shop._tcp.marathon.mesos", "SRV", ["web.shop-i74gz-s1.marathon.mesos:53", "web.shop-i74gz-s1.marathon.mesos:80"]],
    ["_web-shop._udp.marathon.mesos", "SRV", ["web-shop-i74gz-s1.marathon.mesos:53"]],
    ["_http._web.shop._tcp.marathon.mesos", "SRV", ["web.shop-i74gz-s1.marathon.mesos:80"]],
    ["_my-dns._web-shop._udp.marathon.mesos", "SRV", ["web-shop-i74gz-s1.marathon.mesos:53"]],
    ["_http._web-shop._udp.marathon.mesos", "SRV", []],
    ["driver1.spark.pi.mesos", "A", ["10.0.0.2"]],
    ["_driver1._udp.spark.pi.mesos", "SRV", ["driver1-i74gz-s2.spark.pi.slave.mesos:31005"]],
    ["driver1.marathon.mesos", "A", "NXDOMAIN"],
    ["driver1-i74gz-s1.spark.pi.mesos", "A", "NXDOMAIN"],
    ["staged.marathon.mesos", "A", "NXDOMAIN"],
    ["orphan.marathon.mesos", "A", "NXDOMAIN"],
    ["marathon.mesos", "A", ["10.0.2.1"]],
    ["_framework._tcp.marathon.mesos", "SRV", []],
    ["spark.pi.mesos", "A", ["10.0.2.2"]],
    ["_framework._tcp.spark.pi.mesos", "SRV", ["spark.pi.mesos:4040"]],
    ["leader.mesos", "A", ["10.0.1.1"]],
    ["_leader._udp.mesos", "SRV", ["leader.mesos:5050"]],
    ["master.mesos", "A", ["10.0.1.1", "10.0.1.2", "10.0.1.3"]],
    ["master1.mesos", "A", ["10.0.1.3"]],
    ["master2.mesos", "A", ["10.0.1.1"]],
    ["master3.mesos", "A", "NXDOMAIN"],
    ["slave.mesos", "A", ["10.0.0.1", "10.0.0.2"]],
    ["_slave._tcp.mesos", "SRV", ["slave.mesos:5051", "slave.mesos:5052"]],
    ...["shop.marathon", "pi", "marathon.slave", "_tcp.marathon", "shop._tcp.marathon", "_tcp"].map((name) => [
      `${name}.mesos`,
      "A",
      [],
    ]),
    ["web-shop.marathon.agentip.dcos.thisdcos.directory", "A", ["10.0.0.1"]],
    ["web-shop.marathon.containerip.dcos.thisdcos.directory", "A", ["172.17.0.2"]],
    ["web-shop.marathon.autoip.dcos.thisdcos.directory", "A", ["10.0.0.1"]],
    ["driver1.spark-pi.containerip.dcos.thisdcos.directory", "A", ["10.0.0.2"]],
    ["driver1.marathon.autoip.dcos.thisdcos.directory", "A", "NXDOMAIN"],
    ["zk-2.zk", "A", ["10.0.1.3"]],
    ["zk-5.zk", "A", ["10.0.1.2"]],
    ["zk-6.zk", "A", "NXDOMAIN"],
    ["notmesos", "A", "REFUSED"],
  ])("%s %s", (name, type, expected) => {
    expect(loaded().resolve(name, type)).toEqual(expected);
  });

  it("returns the task's address as autoip if it has no host port", () => {
    const dns = testCatalog().load({ tasks: [task("a", "db", { ips: ["10.9.0.2"] })] });
    expect(dns.resolve("db.marathon.autoip.dcos.thisdcos.directory")).toEqual(["10.9.0.2"]);
  });

  it("takes addresses from the first of IPSources that has any, and ignores health", () => {
    const docker = labels({ "Docker.NetworkSettings.IPAddress": "172.17.0.9" });
    const statuses = [status("a", "TASK_RUNNING", { ips: ["10.9.0.2", "nonsense"], labels: docker, healthy: false })];
    const resolve = (ipSources) =>
      testCatalog({ ipSources })
        .load({ tasks: [task("a", "db", { statuses })] })
        .resolve("db.marathon.mesos");
    expect([["mesos", "docker"], ["netinfo"], ["mesos", "host", "netinfo"]].map(resolve)).toEqual([
      ["172.17.0.9"],
      ["10.9.0.2"],
      ["10.0.0.1"],
    ]);
  });

  it("lists exactly the records that it serves", () => {
    const dns = loaded();
    const { Records } = JSON.parse([...zoneTransfer(dns.catalog, dns.settings)].join(""));
    const { frameworks } = JSON.parse([...enumeration(dns.catalog)].join(""));
    const records = frameworks.flatMap(({ tasks }) => tasks).flatMap((each) => each.records);
    expect(records).toHaveLength(40);
    for (const { name, host, rtype } of records) {
      expect(dns.resolve(name, rtype)).toContain(host.replace(".:", ":"));
      expect(Records[`${rtype}s`][name]).toContain(host);
    }
  });

  it("follows changes of tasks, agents and frameworks in a group whose records are remembered", () => {
    const numbers = Array.from({ length: 10 }, (_, i) => i + 1);
    const dns = testCatalog().load({
      agents: numbers.map((i) => agent(i)),
      tasks: numbers.map((on) => task(`t${on}`, "web", { on })),
    });
    expect(dns.resolve("web.marathon.mesos")).toHaveLength(10);
    dns.apply(taskUpdated("t1", "TASK_KILLING"));
    expect(dns.resolve("web.marathon.mesos")).toHaveLength(9);
    dns.apply({ agent_added: { agent: agent(2, "10.0.5.5") } });
    expect(dns.resolve("web.marathon.mesos")).toContain("10.0.5.5");
    dns.apply({ framework_updated: { framework: framework("renamed", { id: "marathon-id" }) } });
    expect([dns.resolve("web.marathon.mesos"), dns.resolve("web.renamed.mesos").length]).toEqual(["NXDOMAIN", 9]);
  });

  it("keeps the records of a recovered agent until the master adds or removes it", () => {
    const agents = [1, 2, 3].map((number) => agent(number));
    const dns = testCatalog().load({
      agents,
      tasks: [1, 2, 3].map((on) => task(`t${on}`, "web", { on })).concat(task("gone", "old")),
    });
    dns.load({ agents: [], recovered: agents.slice(0, 2), frameworks: [] });
    expect(dns.resolve("web.marathon.mesos")).toEqual(["10.0.0.1", "10.0.0.2"]);
    dns.apply(
      { framework_added: { framework: framework("marathon") } },
      { task_added: { task: task("t1", "web") } },
      { agent_added: { agent: agent(1) } },
    );
    expect([dns.resolve("web.marathon.mesos"), dns.resolve("old.marathon.mesos")]).toEqual([
      ["10.0.0.1", "10.0.0.2"],
      "NXDOMAIN",
    ]);
    dns.apply({ agent_removed: { agent_id: { value: "c-S2" } } });
    expect([dns.resolve("web.marathon.mesos"), dns.catalog.cluster.taskCount]).toEqual([["10.0.0.1"], 1]);
  });
});
