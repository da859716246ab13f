import { expect, test } from "vitest";
import type { App } from "./app.ts";
import { appRows, hostsByApp, searchRows, stateCounts, treeRows, withUsage } from "./app-rows.ts";

const app = (id: string, more: Partial<App> = {}): App => ({
  id,
  cpus: 0.5,
  mem: 64,
  instances: 2,
  tasksStaged: 0,
  tasksRunning: 2,
  tasksHealthy: 0,
  tasksUnhealthy: 0,
  deployments: [],
  ...more,
});
const rows = appRows(
  [
    app("/shop/web", { labels: { team: "Shop" } }),
    app("/shop/db/main", { tasksUnhealthy: 1, container: { docker: { image: "postgres:17" } } }),
    app("/cron", { instances: 0, tasksRunning: 0 }),
  ],
  [],
  0,
);
const ids = (found: readonly { id: string }[]): string[] => found.map(({ id }) => id);

test("finds an app by its id, label, image or host", () => {
  const hosts = hostsByApp([
    { id: "1", appId: "/cron", host: "node-a", state: "TASK_RUNNING" },
    { id: "2", appId: "/cron", host: "node-b", state: "TASK_RUNNING" },
  ]);
  expect(ids(searchRows(rows, "WEB", hosts))).toEqual(["/shop/web"]);
  expect(ids(searchRows(rows, "team=shop", hosts))).toEqual(["/shop/web"]);
  expect(ids(searchRows(rows, "postgres", hosts))).toEqual(["/shop/db/main"]);
  expect(ids(searchRows(rows, "node-b", hosts))).toEqual(["/cron"]);
  expect(ids(searchRows(rows, " ", hosts))).toHaveLength(3);
});

test("shows each group in the tree with the totals and the most severe state of its apps", () => {
  const tree = treeRows(rows, new Set());
  expect(tree.map(({ id, depth, name }) => [depth, id, name])).toEqual([
    [0, "/shop/", "shop/"],
    [1, "/shop/db/", "db/"],
    [2, "/shop/db/main", "main"],
    [1, "/shop/web", "web"],
    [0, "/cron", "cron"],
  ]);
  expect(tree[0]).toMatchObject({ size: 2, state: "unhealthy", running: 4, wanted: 4, cpus: 2, memMiB: 256, isOpen: true });
  expect(ids(treeRows(rows, new Set(["/shop/"])))).toEqual(["/shop/", "/cron"]);
});

test("sums the measured usage of a group, and leaves the usage of an app that was not measured unknown", () => {
  const measured = withUsage(rows, [
    { id: "/shop/web", used: { cpus: 0.25, memMiB: 10 } },
    { id: "/shop/db/main", used: { memMiB: 5 } },
  ]);
  expect(treeRows(measured, new Set(["/shop/"])).map(({ id, used }) => [id, used])).toEqual([
    ["/shop/", { cpus: 0.25, memMiB: 15 }],
    ["/cron", undefined],
  ]);
});

test("shows a chip only for states that at least one app is in", () => {
  expect(stateCounts(rows)).toEqual([
    { state: "running", count: 1 },
    { state: "unhealthy", count: 1 },
    { state: "suspended", count: 1 },
  ]);
});
