import { expect, test } from "vitest";
import type { Contents } from "./archive.ts";
import { marathonChanges, withCurrentTasks } from "./marathon-plan.ts";

const storeOf = (records: Record<string, unknown>): Contents =>
  new Map(Object.entries(records).map(([key, record]) => [key, Buffer.from(JSON.stringify(record))]));
const instance = (id: string, appId: string) => ({ [`instances/${id}`]: { id, appId }, [`endpoints/${id}`]: {} });

test("changes name pods, secrets and groups, and show no values", async () => {
  const current = { "apps/p": { pod: { a: 1 }, instances: 3 }, "secrets/db": { sealed: "x" }, "groups/g": { version: "2" } };
  const backup = { "apps/p": { pod: { a: 2 }, instances: 1 }, "secrets/db": { sealed: "y" }, "groups/g": { version: "1" } };
  expect(await marathonChanges(storeOf({ ...current, "groups/h": {} }), storeOf(backup))).toEqual([
    { kind: "pod", id: "/p", action: "update", detail: "pod, instances 3 -> 1" },
    { kind: "secret", id: "db", action: "update", detail: "value" },
    { kind: "group", id: "/h", action: "delete" },
  ]);
});

test("only unchanged apps and jobs that are not being deployed keep their current tasks and runs", async () => {
  const same = { "apps/same": {}, "apps/deploying": {}, "jobs/j": {} };
  const backup = storeOf({
    ...{ ...same, "apps/changed": { cmd: "a" }, "deployments/1": { change: { apps: { "/deploying": {} } } } },
    ...{ ...instance("same-1", "/same"), ...instance("changed-1", "/changed"), ...instance("deploying-1", "/deploying") },
    ...{ "retained-volumes/same-2": {}, "job-marks/j": "old", "job-runs/j/1": { job: { id: "j" } }, ...instance("j-1", "/j/1") },
  });
  const current = storeOf({
    ...{ ...same, "apps/changed": { cmd: "b" } },
    ...{ ...instance("same-2", "/same"), ...instance("changed-2", "/changed"), ...instance("deploying-2", "/deploying") },
    ...{ "job-marks/j": "new", "job-runs/j/2": { job: { id: "j" } }, ...instance("j-2", "/j/2") },
  });
  const merged = await withCurrentTasks(current, backup);
  const ids = (prefix: string): string[] =>
    [...merged.keys()].flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : [])).sort();
  expect(ids("instances/")).toEqual(["changed-1", "deploying-1", "j-2", "same-2"]);
  expect(ids("endpoints/")).toEqual(ids("instances/"));
  expect([ids("retained-volumes/"), ids("job-runs/"), String(merged.get("job-marks/j"))]).toEqual([[], ["j/2"], '"new"']);
});

test("a volume deletion in the backup is not repeated", async () => {
  expect((await withCurrentTasks(storeOf({}), storeOf({ "volume-deletions/db-1": {} }))).size).toBe(0);
});
