// Tests which volumes an app keeps using when it has more volumes than instances, or when some are unreachable.
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster, FakeTask } from "./fake-cluster.ts";
import { places, resident } from "./resident-app.ts";

/** Starts a resident app in a cluster with one agent per instance. */
function running(instances: number, more: Record<string, unknown> = {}): FakeCluster {
  const c = cluster(instances);
  c.http("POST", "/v2/apps", resident("/pg", instances, { constraints: [["hostname", "UNIQUE"]], ...more }));
  c.advance(30_000);
  expect(c.running("/pg")).toHaveLength(instances);
  return c;
}

function change(c: FakeCluster, fields: object): void {
  expect(c.http("PUT", "/v2/apps//pg?force=true", fields).status).toBe(200);
  c.advance(60_000);
}

function lose(c: FakeCluster, { agent, info }: FakeTask): void {
  c.away.add(agent.id);
  c.update(info.task_id.value, "TASK_UNREACHABLE");
  c.advance(10_000);
}

const settled = (c: FakeCluster): unknown[] => [places(c, "/pg"), c.http("GET", "/v2/deployments").json];

describe("Marathon also waits for an instance whose agent was lost unnoticed when the instance had to stop", () => {
  it.each<[string, (c: FakeCluster) => void, (c: FakeCluster) => void]>([
    ["for an update", (c) => c.http("PUT", "/v2/apps//pg", { env: { A: "1" } }), () => {}],
    ["for a restart", (c) => c.http("POST", "/v2/apps//pg/restart"), () => {}],
    [
      "for a temporary scale to 0",
      (c) => c.http("PUT", "/v2/apps//pg", { instances: 0 }),
      (c) => c.http("PUT", "/v2/apps//pg?force=true", { instances: 1 }),
    ],
  ])("%s", (_why, before, after) => {
    const c = cluster(2);
    c.http("POST", "/v2/apps", resident("/pg"));
    c.advance(30_000);
    const home = places(c, "/pg");
    const [task] = c.running("/pg");
    c.obeysKills = false; // The kills do not arrive.
    c.away.add(task!.agent.id);
    before(c);
    c.advance(10_000);
    c.update(task!.info.task_id.value, "TASK_UNREACHABLE");
    after(c);
    c.advance(600_000);
    expect(c.running("/pg"), "an instance without the data").toEqual([]);
    c.away.clear();
    c.obeysKills = true;
    c.update(task!.info.task_id.value, "TASK_RUNNING");
    c.advance(60_000);
    expect([places(c, "/pg"), c.http("GET", "/v2/deployments").json]).toEqual([home, []]);
  });
});

describe("unreachable instances that the app does not need block nothing", () => {
  it.each([
    ["when an update has fewer instances", [{ instances: 1, env: { A: "1" } }]],
    ["when an update follows", [{ instances: 1 }, { env: { A: "1" } }]],
  ])("%s", (_, changes) => {
    const c = running(3);
    for (const task of c.running("/pg").slice(0, 2)) lose(c, task);
    const home = places(c, "/pg");
    for (const fields of changes) change(c, fields);
    expect(settled(c)).toEqual([home, []]);
    expect(c.reservations.volumes(), "their data stays").toHaveLength(3);
  });

  it("when they turn out to be lost only after a scale-down update has stopped all instances", () => {
    const c = running(2);
    const [reached, lost] = c.running("/pg");
    c.obeysKills = false;
    change(c, { instances: 1, env: { A: "1" } });
    c.update(reached!.info.task_id.value, "TASK_KILLED");
    c.advance(10_000);
    lose(c, lost!);
    c.advance(60_000);
    expect(c.running("/pg").map(({ agent }) => agent)).toEqual([reached!.agent]);
  });

  it("but the instances that it needs are waited for", () => {
    const c = running(3);
    for (const task of c.running("/pg")) lose(c, task);
    change(c, { instances: 1, env: { A: "1" } });
    const goals = [...c.store.keys()].filter((key) => key.startsWith("instances/")).map((key) => c.storedJson(key).goal);
    expect([goals.sort(), c.running("/pg")]).toEqual([["Running", "Stopped", "Stopped"], []]);
  });
});

describe.each(["YOUNGEST_FIRST", "OLDEST_FIRST"])(
  "an instance that was suspended long ago (%s) does not replace",
  (killSelection) => {
    /** The second instance is the younger one. */
    function withSpare(): FakeCluster {
      const c = cluster(2);
      c.http("POST", "/v2/apps", resident("/pg", 1, { constraints: [["hostname", "UNIQUE"]], killSelection }));
      c.advance(30_000);
      for (const instances of [2, 1]) change(c, { instances });
      return c;
    }

    it("an instance that is updated", () => {
      const c = withSpare();
      const home = places(c, "/pg");
      change(c, { env: { A: "1" } });
      expect(settled(c)).toEqual([home, []]);
    });

    it("an instance that was briefly suspended", () => {
      const c = withSpare();
      const home = places(c, "/pg");
      for (const instances of [0, 1]) change(c, { instances });
      expect(settled(c)).toEqual([home, []]);
    });

    it("an instance whose agent is lost while it is updated", () => {
      const c = withSpare();
      c.obeysKills = false;
      change(c, { env: { A: "1" } });
      lose(c, c.running("/pg")[0]!);
      c.advance(600_000);
      expect(c.running("/pg")).toEqual([]);
    });
  },
);

it("numbered instances resume in number order, whichever stopped last", () => {
  const c = running(3, { instanceNumbers: true });
  const tasks = c.running("/pg");
  const home = places(c, "/pg");
  c.obeysKills = false;
  change(c, { instances: 1 });
  for (const { info } of tasks.slice(1)) {
    c.update(info.task_id.value, "TASK_KILLED");
    c.advance(5_000);
  }
  change(c, { instances: 2 });
  expect(places(c, "/pg")).toEqual(home.slice(0, 2));
});
