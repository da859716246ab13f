import { labelsWith, networkLabels } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const id = "/p/mq";
const route = `/v2/apps${id}`;
const named = [{ containerPath: "/d", mode: "RW", named: { name: "data" } }];
const own = [{ containerPath: "d", mode: "RW", persistent: { size: 10 } }];
const hostPath = [{ containerPath: "/d", mode: "RW", hostPath: "/srv/mq" }];
const kinds = Object.entries({ "no volume": [], "a named volume": named, "its own volumes": own, "a host path": hostPath });

function service(appId: string, instances: number, volumes: object[] = [], docker = {}, more = {}): object {
  return sleepApp(appId, instances, {
    labels: labelsWith({ composeService: appId.split("/").at(-1) }),
    container: { type: "DOCKER", docker: { image: "mq:1", ...docker }, volumes },
    networks: [{ mode: "container/bridge" }],
    ...more,
  });
}

function send(c: FakeCluster, method: string, path: string, body?: object): void {
  const { status, text } = c.http(method, path, body);
  expect(status, text).toBeLessThan(300);
  c.advance(30_000);
}

const apply = (c: FakeCluster, ...apps: object[]): void => send(c, "PUT", "/v2/groups/p", { id: "/p", apps });

function running(...apps: object[]): FakeCluster {
  const c = cluster(3, { backupRepository: "/backups" });
  apply(c, ...apps);
  return c;
}

const names = (c: FakeCluster, of = id): string[] =>
  c
    .running(of)
    .map(({ info }) => info.container?.hostname ?? "none")
    .sort();
const taskNamed = (c: FakeCluster, name: string): string =>
  c.running().find(({ info }) => info.container?.hostname === name)!.info.task_id.value;
const places = (c: FakeCluster): string[] =>
  c
    .running(id)
    .map(
      ({ info, agent }) =>
        `${info.container?.hostname} ${agent.id} ${info.resources?.find(({ disk }) => disk)?.disk?.persistence?.id}`,
    )
    .sort();

function crash(c: FakeCluster): void {
  c.agents.reverse();
  for (const { info } of c.running().reverse()) c.update(info.task_id.value, "TASK_FAILED");
  c.advance(30_000);
}

/** Turns the store into that of 0.4.0, and reports a generated name for each task. */
function upgrade(c: FakeCluster, state: "TASK_RUNNING" | "TASK_FAILED" = "TASK_RUNNING"): string[] {
  for (const key of c.store.keys()) {
    if (key === "format" || key.startsWith("replicas/")) c.store.delete(key);
    if (key.startsWith("instances/")) c.store.set(key, encodeUtf8(JSON.stringify({ ...c.storedJson(key), replica: undefined })));
  }
  c.restart();
  const generated = c.running(id).map(({ info }, i) => {
    const value = `0123456789a${i}`;
    const network_infos = [{ labels: { labels: [{ key: networkLabels.generatedHostName, value }] } }];
    c.update(info.task_id.value, state, { container_status: { network_infos } });
    return value;
  });
  c.advance(30_000);
  return generated;
}

function operate(c: FakeCluster, request: object): void {
  const { status, text } = c.http("POST", "/v2/volume-operations", request);
  expect(status, text).toBe(201);
  for (let i = 0; i < 60 && c.marathon.state.volumeOperations.active.size > 0; i++) {
    for (const { id: transferId, operationId } of [...c.transfers.values()].slice(0, 1))
      c.dispatch({
        kind: "transferReported",
        operationId,
        transferId,
        status: { state: "done", doneBytes: 1, snapshotId: transferId },
      });
    c.advance(1_000);
  }
  expect(c.http("GET", "/v2/volume-operations").json.operations[0]).toMatchObject({ step: "done" });
}

describe.each(kinds)("a service with %s", (_, volumes) => {
  it.each(["new", "upgraded"])("keeps its names through crashes, updates, scaling and removal (%s cluster)", (age) => {
    const c = running(service(id, 3, volumes));
    const expected = age === "new" ? ["p-mq-1", "p-mq-2", "p-mq-3"] : upgrade(c);
    expect(c.tasks.size).toBe(3);
    crash(c);
    const before = places(c);
    const actions = [
      () => crash(c),
      () => send(c, "PUT", route, { env: { A: "1" } }),
      () => [1, 0, 3].forEach((instances) => send(c, "PUT", route, { instances })),
      () => [[], [service(id, 3, volumes)]].forEach((apps) => apply(c, ...apps)),
    ];
    for (const [i, act] of actions.entries()) {
      c.restart(10 + i);
      act();
      expect(names(c), `after action ${i}`).toEqual(expected);
      if (volumes.length > 0 && (volumes !== hostPath || i < 2)) expect(places(c), `after action ${i}`).toEqual(before);
    }
  });

  it("stops the highest numbers first", () => {
    const c = running(service(id, 3, volumes));
    c.update(taskNamed(c, "p-mq-1"), "TASK_FAILED");
    c.advance(30_000);
    send(c, "PUT", route, { instances: 1 });
    expect(names(c)).toEqual(["p-mq-1"]);
  });
});

it("keeps the name of an older task that has ended during the upgrade", () => {
  const c = running(service(id, 1, named));
  expect(upgrade(c, "TASK_FAILED")).toEqual(names(c));
  expect(c.http("GET", `/v2/services${id}`).text).toContain('"names":["p-mq-1","0123456789a0"]');
});

it("keeps the name of the remaining replica, although a lower number is free", () => {
  const c = running(service(id, 2, named));
  send(c, "DELETE", `${route}/tasks/${taskNamed(c, "p-mq-1")}?scale=true`);
  send(c, "PUT", route, { env: { A: "1" } });
  expect(names(c)).toEqual(["p-mq-2"]);
});

it("stops the replica that a canary has replaced", () => {
  const c = running(service(id, 3));
  send(c, "PUT", route, { env: { A: "1" }, upgradeStrategy: { canary: { instances: 1 } } });
  expect([c.tasks.size, names(c)]).toEqual([4, ["p-mq-1", "p-mq-2", "p-mq-3"]]);
});

it("hands the names over when an agent is drained", () => {
  const c = running(service(id, 6));
  const before = names(c);
  send(c, "PUT", "/v2/evacuations/agent-0", {});
  expect([names(c), places(c).join()]).toEqual([before, expect.not.stringContaining("agent-0")]);
});

it("keeps each name of a global service on its machine", () => {
  const c = running(service(id, 1, hostPath, {}, { onEveryAgent: true, instances: undefined }));
  const before = places(c);
  crash(c);
  expect([new Set(names(c)).size, places(c)]).toEqual([3, before]);
});

it("gives the names of a renamed service to its successor, and not to another new user of the volume", () => {
  const c = running(service(id, 1, named));
  apply(c, service("/p/archive", 1, named, { image: "tar" }), service("/p/broker", 1, named, { image: "mq:2" }));
  expect([names(c, "/p/archive"), names(c, "/p/broker")]).toEqual([["p-archive-1"], ["p-mq-1"]]);
});

it.each(kinds.slice(1, 3))("moves and restores the names with %s, also into another project", (_, volumes) => {
  const c = running(service(id, 2, volumes));
  const generated = upgrade(c);
  c.dispatch({ kind: "backupsChecked", listing: { backups: [], recorded: 0 } });
  operate(c, { kind: "backup", target: id });
  operate(c, { kind: "move", target: id });
  expect(names(c)).toEqual(generated);
  operate(c, { kind: "restore", target: id });
  expect(names(c)).toEqual(generated);
  send(c, "POST", "/v2/apps", service("/q/mq", 2, volumes));
  operate(c, { kind: "restore", target: "/q/mq", from: id });
  expect(names(c, "/q/mq")).toEqual(generated);
});

it.each([
  ["its own host name", { parameters: [{ key: "hostname", value: "x" }] }, {}],
  ["the machine's host name", { parameters: [{ key: "uts", value: "host" }] }, {}],
  ["the machine's network", {}, { networks: [{ mode: "host" }] }],
  ["the network of another service", {}, { sidecar: { of: "/p/owner" } }],
  ["no Compose file", {}, { labels: {} }],
])("sets no host name for an app with %s", (_, docker, more) => {
  expect(names(running(service("/p/owner", 1), service(id, 1, [], docker, more)))).toEqual(["none"]);
});

it("does not give a replica's name to a run of the service", () => {
  const c = running(service(id, 1, named));
  send(c, "POST", "/v1/jobs", { id: "p.once", run: { app: id, cmd: "ls", cpus: 0.1, mem: 32, disk: 0 } });
  send(c, "POST", "/v1/jobs/p.once/runs");
  expect(c.running().map(({ info }) => info.container?.hostname)).toEqual(["p-mq-1", undefined]);
});

it("shortens a name that is too long for a host", () => {
  const long = `/p/${"a".repeat(62)}`;
  expect(names(running(service(long, 1)), long)).toEqual([`${"a".repeat(61)}-1`]);
});
