import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { expect, test } from "vitest";
import { type Contents, keysWith } from "./stored-records.ts";
import { withCurrentTasks } from "./with-current-tasks.ts";

const storeOf = (records: Record<string, unknown>): Contents =>
  new Map(Object.entries(records).map(([key, record]) => [key, encodeUtf8(JSON.stringify(record))]));
const instance = (id: string, appId: string) => ({ [`instances/${id}`]: { id, appId }, [`endpoints/${id}`]: {} });
const run = (n: number) => ({ [`job-runs/j/${n}`]: { job: { id: "j" } }, ...instance(`j-${n}`, `/j/${n}`) });
const ids = (store: Contents, prefix: string): string[] =>
  keysWith(store, prefix)
    .map((key) => key.slice(prefix.length))
    .sort();

test("only unchanged apps that are not being deployed keep their current instances", () => {
  const same = { "apps/same": {}, "apps/deploying": {} };
  const backup = storeOf({
    ...{ ...same, "apps/changed": { cmd: "a" }, "deployments/1": { change: { apps: { "/deploying": {} } } } },
    ...{ ...instance("same-1", "/same"), ...instance("changed-1", "/changed"), ...instance("deploying-1", "/deploying") },
    "retained-volumes/same-2": {},
  });
  const current = storeOf({
    ...{ ...same, "apps/changed": { cmd: "b" } },
    ...{ ...instance("same-2", "/same"), ...instance("changed-2", "/changed"), ...instance("deploying-2", "/deploying") },
  });
  const merged = withCurrentTasks(current, backup);
  expect(ids(merged, "instances/")).toEqual(["changed-1", "deploying-1", "same-2"]);
  expect([ids(merged, "endpoints/"), ids(merged, "retained-volumes/")]).toEqual([ids(merged, "instances/"), []]);
});

test("a job whose definition is restored keeps its current runs, history and schedule progress", () => {
  const job = (cmd: string, doneUntilMs: object) => ({ "jobs/j": { cmd }, "job-history/j": cmd, "job-marks/j": { doneUntilMs } });
  const merged = withCurrentTasks(
    storeOf({ ...job("new", { nightly: 9 }), ...run(2) }),
    storeOf({ ...job("old", { nightly: 1, weekly: 2 }), ...run(1) }),
  );
  expect([ids(merged, "job-runs/"), ids(merged, "instances/")]).toEqual([["j/2"], ["j-2"]]);
  const texts = ["jobs/j", "job-history/j", "job-marks/j"].map((key) => decodeUtf8(merged.get(key) ?? new Uint8Array()));
  expect(texts).toEqual(['{"cmd":"old"}', '"new"', '{"doneUntilMs":{"nightly":9,"weekly":2}}']);
});

test("a deleted job returns without its old runs, but a job that was lost with its store returns with them", () => {
  const backup = storeOf({ "health-recorded-after": "January", "jobs/j": {}, ...run(1) });
  const runsAfter = (firstStart: string): string[] =>
    ids(withCurrentTasks(storeOf({ "health-recorded-after": firstStart }), backup), "job-runs/");
  expect([runsAfter("January"), runsAfter("March")]).toEqual([[], ["j/1"]]);
});
