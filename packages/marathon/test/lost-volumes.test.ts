import { expect, it } from "vitest";
import { listNotices, runToCompletion } from "../src/index.ts";
import type { FakeCluster, FakeTask } from "./fake-cluster.ts";
import { causeOf, database, listed, measure, runningDatabase } from "./measured-volumes.ts";

const residency = { taskLostBehavior: "RELAUNCH_AFTER_TIMEOUT", relaunchEscalationTimeoutSeconds: 100 };

function loseAgent(c: FakeCluster): FakeTask {
  const task = c.running()[0]!;
  c.away.add(task.agent.id);
  c.update(task.info.task_id.value, "TASK_GONE_BY_OPERATOR");
  c.advance(60_000);
  return task;
}

function loseDirectory(c: FakeCluster): void {
  measure(c, (path) => ({ isMissing: path === "data" }));
  c.update(c.running()[0]!.info.task_id.value, "TASK_FAILED");
  c.advance(60_000);
}

it("waits when its agent is gone, also after a failover and an update, and resumes when the machine returns", () => {
  const c = runningDatabase({ data: 100 }, {}, 2);
  const { agent } = loseAgent(c);
  const [{ id, state }] = listed(c);
  expect([c.running(), state]).toEqual([[], "missing"]);
  expect(causeOf(c, "waitsForData").text).toMatch(
    new RegExp(`no longer in the cluster.*volumes restore /pg.*volumes delete ${id.slice(0, 8)}`),
  );
  expect(runToCompletion(listNotices(c.marathon.state, c.nowMs)).notices).toMatchObject([{ kind: "dataLost" }]);
  c.restart();
  c.http("PUT", "/v2/apps//pg", { cmd: "new" });
  c.advance(60_000);
  expect(c.running()).toEqual([]);
  c.agents.push({ ...agent, id: "agent-9" });
  c.reservations.renamed(agent.id, "agent-9");
  c.advance(30_000);
  expect([c.running().length, listed(c)]).toMatchObject([1, [{ id, state: "in-use" }]]);
});

it("starts empty on another agent after a wipe", () => {
  const c = runningDatabase({ data: 100, logs: 100 }, {}, 2);
  const taskId = loseAgent(c).info.task_id.value;
  expect(causeOf(c, "waitsForData").text).toContain(`kill --wipe ${taskId}`);
  c.http("POST", "/v2/tasks/delete?wipe=true", { ids: [taskId] });
  c.advance(30_000);
  expect(c.running()).toHaveLength(1);
});

it("starts empty on another agent with RELAUNCH_AFTER_TIMEOUT", () => {
  const c = runningDatabase({ data: 100 }, { residency }, 2);
  loseAgent(c);
  expect(c.running()).toHaveLength(1);
});

it("waits for a directory that has vanished, and resumes when it is back", () => {
  const c = runningDatabase({ data: 100 });
  loseDirectory(c);
  expect([c.running(), listed(c)[0].state]).toEqual([[], "missing"]);
  measure(c);
  c.advance(6_000);
  expect([c.running().length, listed(c)]).toMatchObject([1, [{ state: "in-use" }]]);
});

it.each([
  ["an instance's", { containerPath: "data", persistent: {} }],
  ["a named", { containerPath: "data", named: { name: "/media" } }],
])("does not call %s volume lost while its disk is not mounted", (_, volume) => {
  const c = runningDatabase({}, { container: { type: "MESOS", volumes: [volume] } });
  measure(c, () => ({ isMissing: true, diskProblem: "The disk is not mounted. Mount it" }));
  c.update(c.running()[0]!.info.task_id.value, "TASK_FAILED");
  c.advance(60_000);
  expect(causeOf(c, "waitsForData").text).toMatch(
    /is on a disk that agent \S+ cannot use: The disk is not mounted. Mount it. If the disk is permanently lost, restore/,
  );
  expect(c.running()).toEqual([]);
  measure(c);
  c.advance(6_000);
  expect([c.running().length, causeOf(c, "waitsForData")]).toEqual([1, undefined]);
});

it.each(["a deletion", "the timeout"])("replaces only the vanished volume after %s", (consent) => {
  const c = runningDatabase({ data: 100, logs: 100 }, consent === "the timeout" ? { residency } : {});
  const [data, logs] = listed(c);
  loseDirectory(c);
  expect(c.running()).toEqual([]);
  if (consent === "a deletion") c.http("DELETE", `/v2/volumes/${causeOf(c, "waitsForData").volumeId}`);
  c.advance(60_000);
  const inUse = listed(c).filter(({ state }) => state === "in-use");
  expect([c.running().length, inUse.map(({ id }) => id)]).toEqual([1, [expect.not.stringContaining(data.id), logs.id]]);
});

it("reports a missing volume soon after its agent is reactivated", () => {
  const c = runningDatabase({ data: 100 });
  const { agent, info } = c.running()[0];
  c.inactive.add(agent.id);
  c.reservations.missed(agent.id, []);
  c.update(info.task_id.value, "TASK_FAILED");
  c.advance(1_500_000);
  expect(listed(c)[0].state).not.toBe("missing");
  c.inactive.clear();
  c.advance(20_000);
  expect(listed(c)[0].state).toBe("missing");
});

it("the plan that corrects a mistyped path names the retained data", () => {
  const c = runningDatabase({ data: 100 });
  const [{ id }] = listed(c);
  c.http("DELETE", "/v2/apps/pg");
  c.advance(30_000);
  c.http("POST", "/v2/apps", database({ dta: 100 }));
  c.advance(30_000);
  const [{ warnings }] = c.http("PUT", "/v2/apps/pg?dryRun=true", database({ data: 100 })).json.apps;
  expect(warnings).toEqual([expect.stringContaining(`"mesolite volumes restore /pg --from ${id.slice(0, 8)}"`)]);
});
