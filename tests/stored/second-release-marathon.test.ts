/**
 * A backup that release 3a85261 wrote, with the tasks and reservations of its agents. /db is resident. A group update has removed the
 * resident /g/dropped while its agent was away. /paused has a canary, /promoted was just promoted, and /twice has finished an update.
 */
import { readFileSync } from "node:fs";
import { BackupReader, backupText } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { agents, FakeCluster } from "../../packages/marathon/test/fake-cluster.ts";

const read = (name: string): string => readFileSync(new URL(`second-release/${name}`, import.meta.url), "utf8");

function storeOf(backup: string): ReadonlyMap<string, Uint8Array> {
  const reader = new BackupReader();
  reader.take(backup);
  const contents = reader.end();
  if (!contents.ok) throw new Error(contents.error);
  return contents.value;
}

function open(): FakeCluster {
  const { nowMs, tasks, reservations } = JSON.parse(read("agents.json"));
  const cluster = new FakeCluster(agents(2));
  cluster.nowMs = nowMs + 1000;
  for (const [key, value] of storeOf(read("marathon.backup"))) cluster.store.set(key, value);
  for (const { id } of cluster.agents) cluster.reservations.missed(id, reservations[id]);
  for (const { info, agentId } of tasks)
    cluster.tasks.set(info.task_id.value, {
      info,
      agent: cluster.agents.find(({ id }) => id === agentId)!,
      state: "TASK_RUNNING",
    });
  cluster.start(7).advance(60_000);
  return cluster;
}

const commands = (cluster: FakeCluster, id: string): unknown[] =>
  cluster
    .running(id)
    .map(({ info }) => info.command?.value ?? "")
    .sort();

test("a volume that the old release was about to destroy is retained", () => {
  expect(open().http("GET", "/v2/volumes").json.volumes).toMatchObject([
    { appId: "/db", state: "in-use", sizeMiB: 100 },
    { appId: "/g/dropped", state: "retained", sizeMiB: 100 },
  ]);
});

test("stored apps have services, and can be exposed without a restart", () => {
  const cluster = open();
  const tasks = cluster.running("/db");
  expect(cluster.http("PATCH", "/v2/apps/db", { expose: { listenPort: 5432 }, drainSeconds: 5 }).status).toBe(200);
  cluster.advance(60_000);
  expect(cluster.running("/db")).toEqual(tasks);
  expect(cluster.http("GET", "/v2/services").json.services).toContainEqual(
    expect.objectContaining({ id: "/db", listeners: [expect.objectContaining({ port: 5432 })] }),
  );
});

test("a paused deployment stays paused, and a promoted one finishes", () => {
  const cluster = open();
  for (const { info } of cluster.running("/paused")) cluster.update(info.task_id.value, "TASK_FAILED");
  cluster.advance(60_000);
  expect([commands(cluster, "/paused"), commands(cluster, "/promoted")]).toEqual([
    ["v1", "v2"],
    ["v2", "v2"],
  ]);
});

test("a rollback returns to a version whose health was not recorded", () => {
  const cluster = open();
  for (const id of ["/twice", "/paused"]) cluster.http("POST", `/v2/apps${id}/rollback`);
  cluster.advance(60_000);
  expect([commands(cluster, "/twice"), commands(cluster, "/paused")]).toEqual([
    ["v1", "v1"],
    ["v1", "v1"],
  ]);
});

test("a store without ACME records opens with no certificates", () => {
  expect(open().http("GET", "/v2/certificates").json).toEqual({ certificates: [] });
});

test("the instances have no endpoint records, and are published as serving", () => {
  const cluster = open();
  const states: string[] = [];
  cluster.onServices = ({ services = [] }) =>
    states.push(...services.flatMap(({ endpoints }) => endpoints.map(({ state }) => state)));
  cluster.dispatch({ kind: "watchOpened", watcher: { id: "w", kind: "dns", host: "a" } });
  expect([states.length, new Set(states)]).toEqual([cluster.running().length, new Set(["serving"])]);
});

test("stored versions have no principal, and a new version has one", () => {
  const cluster = open();
  const history = (): { principal?: string }[] => cluster.http("GET", "/v2/apps/twice/versions?embed=history").json.history;
  const stored = history();
  expect(stored.map(({ principal }) => principal)).toEqual([undefined, undefined]);
  cluster.principal = "ann";
  expect(cluster.http("PATCH", "/v2/apps/twice", { instances: 3 }).status).toBe(200);
  cluster.restart();
  expect(history().map(({ principal }) => principal)).toEqual(["ann", undefined, undefined]);
});

test("a store without a history opens with no restarts, and new entries are part of its next backup", () => {
  const cluster = open();
  const history = (of: FakeCluster): unknown => of.http("GET", "/v2/history?app=/twice").json;
  expect(history(cluster)).toEqual({ entries: [], hasMore: false, restarts: { count: 0, isCrashing: false } });
  const taskId = cluster.running("/twice")[0]!.info.task_id.value;
  cluster.update(taskId, "TASK_FAILED");
  const before = history(cluster);
  expect(before).toMatchObject({ entries: [{ code: "taskFailed", taskId }], restarts: { count: 1 } });
  const restored = new FakeCluster(agents(0));
  restored.nowMs = cluster.nowMs;
  for (const [key, value] of storeOf([...backupText(cluster.store)].join(""))) restored.store.set(key, value);
  expect(history(restored.start())).toEqual(before);
});
