import { expect, test } from "vitest";
import { type OldCluster, type OldFramework, planCluster, planJoin } from "./plan.ts";

const marathon: OldFramework = {
  id: "m",
  name: "marathon",
  user: "root",
  roles: ["*"],
  checkpoint: true,
  failoverSeconds: 3_600,
  tasks: 2,
};
const cluster: OldCluster = {
  masters: [],
  agents: [],
  frameworks: [marathon],
  marathonId: "m",
  hasLocalMarathon: true,
  hasRegistry: true,
  usesZooKeeper: true,
  counts: {},
  unreadableSecrets: [],
  usedPorts: [],
  newlyProxiedApps: [],
  principals: [],
  hasAcls: false,
};

test("a cluster with only Marathon needs no further work", () => {
  expect(planCluster(cluster, {})).toMatchObject({ todo: [], problems: [], frameworks: [] });
});

test("the proxy avoids used ports, and chosen values stay", () => {
  const usedPorts = [80, 443, 5432].map((port) => ({ port, by: "an app" }));
  expect(planCluster({ ...cluster, usedPorts }, { "proxy.https_port": "444", "agent.private_ports": "all" }).settings).toEqual({
    "proxy.port": "8880",
    "proxy.https_port": "444",
    "agent.enforce_container_disk_quota": "false",
  });
});

test.each<[Partial<OldFramework>, string]>([
  [{ name: "Spark $(Pi)" }, "user add spark-pi --role framework\n"],
  [{ principal: "etl", roles: ["data/batch"], user: "ann" }, "user add etl --role framework --group /data --run-as ann\n"],
  [{ principal: "admin" }, "user add admin-framework --role framework\n"],
  [{ roles: ["a", "b"] }, "user add chronos --role admin\n"],
  [{ checkpoint: false }, "LOSES its tasks (2)"],
  [{ failoverSeconds: 0 }, "failover timeout is 0 s"],
])("the plan for the framework %j says %j", (change, text) => {
  const { lines, todo } = planCluster({ ...cluster, frameworks: [{ ...marathon, id: "c", name: "chronos", ...change }] }, {});
  expect([...lines, ...todo].join("\n")).toContain(text);
});

test.each<[Partial<OldCluster>, string]>([
  [{ agents: [{ hostname: "w1", isApache: true }] }, "migration.md"],
  [{ hasLocalMarathon: false }, "Marathon does not run on this machine"],
  [{ hasLocalMarathon: false, marathonId: undefined }, "Marathon does not run on this machine"],
  [{ hasRegistry: false }, "no stored registry"],
])("a cluster with %j is refused", (change, text) => {
  expect(planCluster({ ...cluster, ...change }, {}).problems).toEqual([expect.stringContaining(text)]);
});

test("a machine joins only the cluster that has adopted its agent", () => {
  const agents = [undefined, "awaited", "unreachable", "registered", "unknown"] as const;
  const accepted = (id?: string) => agents.filter((agent) => planJoin({ id, agent, ports: {} }, "S1").problems.length === 0);
  expect([accepted("id"), accepted()]).toEqual([[undefined, "awaited", "unreachable"], []]);
});
