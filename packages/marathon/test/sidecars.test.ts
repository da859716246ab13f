import { sidecarParameter } from "@mesolite/base";
import { expect, it } from "vitest";
import { endpointsOf } from "../src/services/endpoints-of.ts";
import { cluster } from "./cluster.ts";
import type { FakeCluster, FakeTask } from "./fake-cluster.ts";
import { deploy, explained, hostsOf, listed, mount, on, taskOf, user } from "./named-app.ts";
import { allow, teamRules, teams } from "./teams.ts";

const size = { cpus: 0.1, mem: 32 };
const docker = { image: "shop" };

function owner(more: object = {}): object {
  return { id: "/eng/vpn", ...size, instances: 2, container: { docker }, networks: [{ mode: "container/bridge" }], ...more };
}

function sidecar(more: object = {}, volumes: readonly object[] = []): object {
  return { id: "/eng/side", ...size, container: { docker, volumes }, sidecar: { of: "vpn" }, ...more };
}

function joined({ info, agent }: FakeTask): string {
  return `${agent.id} ${info.container?.docker?.parameters?.find(({ key }) => key === sidecarParameter)?.value}`;
}

function expectPairs(c: FakeCluster, count: number): void {
  c.advance(40_000);
  const owners = c.running("/eng/vpn").map(({ info, agent }) => `${agent.id} network:${info.task_id.value}`);
  expect(c.running("/eng/side").map(joined).sort()).toEqual(owners.sort());
  expect([owners.length, c.http("GET", "/v2/apps/eng/side").json.app.instances]).toEqual([count, count]);
  expect(c.http("GET", "/v2/deployments").json).toEqual([]);
}

function deployed(volumes: readonly object[] = [], instances = 2): FakeCluster {
  const c = cluster();
  deploy(c, owner({ instances }), sidecar({}, volumes));
  expectPairs(c, instances);
  return c;
}

const changes: readonly (readonly [string, number, (c: FakeCluster) => unknown])[] = [
  ["a crash of the owner", 2, (c) => c.update(taskOf(c, "/eng/vpn"), "TASK_FAILED")],
  ["its own crash", 2, (c) => c.update(taskOf(c, "/eng/side"), "TASK_FAILED")],
  ["scaling up", 4, (c) => deploy(c, owner({ instances: 4 }))],
  ["scaling to 0", 0, (c) => deploy(c, owner({ instances: 0 }))],
  ["an update of the owner", 2, (c) => deploy(c, owner({ args: ["2"] }))],
  ["a failover during an update", 2, (c) => [c.http("POST", "/v2/apps/eng/vpn/restart"), c.advance(1_000), c.restart()]],
];

it.each(changes)("a sidecar follows %s", (_, count, change) => {
  for (const volumes of [[], [mount("data")], [{ containerPath: "own", persistent: { size: 10 } }]]) {
    const c = deployed(volumes);
    change(c);
    expectPairs(c, count);
    expect(listed(c).length).toBeLessThanOrEqual(Math.max(2, count));
  }
});

it("a sidecar is updated one instance at a time, without a restart of its owner", () => {
  const c = deployed();
  const owners = c.running("/eng/vpn");
  c.afterEach = () => expect([1, 2]).toContain(c.running("/eng/side").length);
  deploy(c, sidecar({ args: ["2"] }));
  expectPairs(c, 2);
  expect([c.running("/eng/vpn"), c.running("/eng/side").map(({ info }) => info.command?.arguments)]).toEqual([
    owners,
    [["2"], ["2"]],
  ]);
});

it("a new owner gets no traffic and replaces nothing until its sidecar works", () => {
  const c = deployed([], 1);
  const states = (): string[] =>
    endpointsOf(c.marathon.state, c.marathon.state.root.apps.get("/eng/vpn")!).map(({ state }) => state);
  c.outcome = ({ name }) => [name.startsWith("side") ? "TASK_FAILED" : "TASK_RUNNING"];
  deploy(c, owner({ instances: 1, args: ["2"] }), sidecar({ args: ["2"] }));
  expect([states(), c.running("/eng/side").length]).toEqual([["serving", "notReady"], 1]);
  expect(explained(c, "/eng/vpn")).toContain("waitsForSidecar");
  c.outcome = () => ["TASK_RUNNING"];
  expectPairs(c, 1);
});

it("a drain moves both, and the owner of a sidecar with a volume waits for that agent", () => {
  for (const volumes of [[], [mount("data")]]) {
    const c = deployed(volumes, 1);
    const { id, hostname } = c.running("/eng/vpn")[0]!.agent;
    c.http("PUT", `/v2/evacuations/${id}`);
    c.advance(30_000);
    expect(hostsOf(c).map((host) => host === hostname)).toEqual(volumes.length > 0 ? [] : [false, false]);
    c.http("DELETE", `/v2/evacuations/${id}`);
    expectPairs(c, 1);
  }
});

it("a drain that moves the volumes of a sidecar takes its owner along", () => {
  for (const volume of [mount("data"), { containerPath: "own", persistent: { size: 10 } }]) {
    const c = deployed([volume], 1);
    const { id, hostname } = c.running("/eng/vpn")[0]!.agent;
    c.http("PUT", `/v2/evacuations/${id}`, { moveVolumes: true });
    for (let second = 0; second < 40; second++) {
      for (const { id: transferId, operationId } of [...c.transfers.values()])
        c.dispatch({ kind: "transferReported", operationId, transferId, status: { state: "done", doneBytes: 1 } });
      c.advance(1_000);
    }
    expectPairs(c, 1);
    expect(hostsOf(c)).not.toContain(hostname);
  }
});

it("an app becomes a sidecar and an ordinary app again, and a group is removed with both", () => {
  const c = cluster();
  const plain = owner({ id: "/eng/side", instances: 3 });
  const apply = (other: object): unknown => [c.http("PUT", "/v2/groups/eng", { apps: [owner(), other] }), c.advance(30_000)];
  apply(plain);
  apply(sidecar());
  expectPairs(c, 2);
  apply(plain);
  expect(c.running("/eng/side").map((task) => joined(task).includes("network"))).toEqual([false, false, false]);
  apply(sidecar());
  c.http("DELETE", "/v2/groups/eng");
  c.advance(5_000);
  expect(c.running()).toEqual([]);
});

it("an owner moves to the volume of a new sidecar", () => {
  const c = cluster();
  deploy(c, owner({ instances: 1 }));
  const { hostname } = c.agents.find((one) => one.hostname !== hostsOf(c)[0])!;
  deploy(c, user("/eng/other", [mount("data")], on(hostname)));
  deploy(c, sidecar({}, [mount("data")]));
  expectPairs(c, 1);
  expect(hostsOf(c, "/eng/vpn")).toEqual([hostname]);
});

it("a sidecar that depends on its owner waits for the health of each instance", () => {
  const c = cluster();
  deploy(
    c,
    owner({ instances: 1, healthChecks: [{ intervalSeconds: 2, timeoutSeconds: 1 }] }),
    sidecar({ dependencies: ["/eng/vpn"] }),
  );
  expectPairs(c, 1);
  c.probe = () => ({ kind: "http", status: 500 });
  c.update(taskOf(c, "/eng/vpn"), "TASK_FAILED");
  c.advance(20_000);
  expect([c.running("/eng/vpn").length, c.running("/eng/side").length]).toEqual([1, 0]);
  expect(explained(c, "/eng/side")).toContain("when an instance of /eng/vpn is ready");
});

it.each([
  ["untilDone", 2],
  ["once", 1],
])("a sidecar with the lifecycle %s runs %i times for two tasks of its owner", (lifecycle, count) => {
  const c = cluster();
  c.outcome = ({ name }) => (name.startsWith("side") ? ["TASK_RUNNING", "TASK_FINISHED"] : ["TASK_RUNNING"]);
  deploy(c, owner({ instances: 1 }), sidecar({ lifecycle }));
  c.update(taskOf(c, "/eng/vpn"), "TASK_FAILED");
  c.advance(30_000);
  expect([c.tasks.size - 2, c.http("GET", "/v2/deployments").json]).toEqual([count, []]);
});

it("a one-off run of a sidecar joins the owner too", () => {
  const c = deployed([], 1);
  expect(c.http("POST", "/v1/runs", { id: "eng.once", run: { app: "side" } }).text).toContain("STARTING");
  c.advance(8_000);
  expect(c.running().slice(2).map(joined)).toEqual(c.running("/eng/side").map(joined));
});

it.each([
  ["PUT", "side", { sidecar: { of: "/ops/db" } }, "another app of the same group"],
  ["PUT", "side", { sidecar: { of: "nope" } }, "must exist"],
  ["PUT", "side", { instances: 5 }, "scale /eng/vpn instead"],
  ["PUT", "side", { container: { docker, portMappings: [{ containerPort: 80 }] } }, "set it in /eng/vpn"],
  ["DELETE", "vpn", undefined, "/eng/side is a sidecar of /eng/vpn"],
])("%s of %s with %j is rejected", (method, name, body, message) => {
  expect(deployed().http(method, `/v2/apps/eng/${name}`, body).text).toContain(message);
});

it("a sidecar needs the permission to update its owner, and a policy forbids naming a task", () => {
  const app_policies = [{ apps: ["/eng/%"], users: ["nobody"], default_user: "nobody" }];
  const { ann, otto } = teams({ create_apps: [...teamRules, allow("otto", "/eng/side")], app_policies });
  ann("POST", "/v2/apps", owner());
  const direct = owner({
    id: "/eng/x",
    container: { docker: { ...docker, parameters: [{ key: sidecarParameter, value: "pid:x" }] } },
  });
  const responses = [otto("POST", "/v2/apps", sidecar()), ann("POST", "/v2/apps", direct), ann("POST", "/v2/apps", sidecar())];
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 201]);
});
