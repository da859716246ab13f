import { beforeKillLabel } from "@mesolite/base";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

const beforeKill = { cmd: "leave", timeoutSeconds: 5 };

function causes(c: FakeCluster): Json[] {
  return c.http("GET", "/v2/apps//web/explain").json.causes;
}

/** @returns the task of an app with a beforeKill command; the test decides when it terminates */
function running(c: FakeCluster): string {
  c.http("POST", "/v2/apps", sleepApp("/web", 1, { beforeKill }));
  c.advance(2_000);
  c.obeysKills = false;
  return c.running("/web")[0]!.info.task_id.value;
}

test("passes the beforeKill command only to the tasks of apps that define one", () => {
  const c = cluster();
  const labels = (id: string) => c.running(id)[0]!.info.labels?.labels;
  running(c);
  c.http("POST", "/v2/apps", sleepApp("/short", 1, { beforeKill: { cmd: "leave" }, labels: { a: "b" } }));
  c.http("POST", "/v2/apps", sleepApp("/plain"));
  c.advance(10_000);
  const told = (seconds: number) => ({ key: beforeKillLabel, value: `{"command":"leave","timeoutSeconds":${seconds}}` });
  expect(labels("/web")).toEqual([told(5)]);
  expect(labels("/short")).toEqual([{ key: "a", value: "b" }, told(30)]);
  expect(labels("/plain")).toBeUndefined();
  expect(c.http("GET", "/v2/apps//web").json.app).toMatchObject({ beforeKill, labels: {} });
});

test("explain reports a stopping instance and later its failure, even for the previous definition", () => {
  const c = cluster();
  const old = running(c);
  c.http("PUT", "/v2/apps//web", { cmd: "sleep 2000" });
  c.advance(2_000);
  c.update(old, "TASK_KILLING", { message: "Its command before the kill runs, for 5 s at most" });
  expect(causes(c)).toContainEqual({
    kind: "beforeKill",
    instances: 1,
    host: expect.any(String),
    message: "Its command before the kill runs, for 5 s at most",
    text: expect.stringMatching(
      /^1 instance is stopping; the agent on \S+ reports: Its command before the kill runs, for 5 s at most$/,
    ),
  });
  const message = "Command terminated with signal Terminated. Its command before the kill failed: it did not end in its time";
  c.update(old, "TASK_KILLED", { message });
  const told = () => causes(c).find(({ kind }) => kind === "tasksFail");
  expect(told()).toMatchObject({ state: "TASK_KILLED", message, taskId: old });
  expect(c.http("GET", "/v2/apps//web?embed=app.lastTaskFailure").json.app.lastTaskFailure).toMatchObject({ message });
  c.advance(11 * 60_000);
  expect(told()).toBeUndefined();
});

test.each([
  [{ beforeKill: { cmd: "" } }, "/beforeKill/cmd"],
  [{ beforeKill: { cmd: "x", timeoutSeconds: 0 } }, "/beforeKill/timeoutSeconds"],
  [{ beforeKill: { cmd: "x", timeoutSeconds: 86_401 } }, "/beforeKill/timeoutSeconds"],
  [{ beforeKill: { cmd: "a\0b" } }, "/beforeKill/cmd"],
  [{ beforeKill, executor: "/opt/executor" }, "/beforeKill"],
])("%j is rejected", (fields, path) => {
  const answer = cluster().http("POST", "/v2/apps", sleepApp("/web", 1, fields));
  expect(answer).toMatchObject({ status: 422, json: { details: [{ path }] } });
});
