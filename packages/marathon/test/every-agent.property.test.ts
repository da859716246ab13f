import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FakeCluster, sleepApp, type FakeAgent } from "./fake-cluster.ts";

const agent = (id: string, rack: string, cpus: number): FakeAgent => ({
  id,
  hostname: id,
  cpus,
  mem: 4096,
  attributes: [{ name: "rack", type: "TEXT", text: { value: rack } }],
});

type Act = (c: FakeCluster, pick: (count: number) => number) => void;
const one = <T>(all: readonly T[], pick: (count: number) => number): T | undefined => all[pick(all.length)];

const acts: Record<string, Act> = {
  agentComes: (c, pick) => {
    if (c.agents.length < 8) c.agents.push(agent(`agent-${c.agents.length}`, pick(2) ? "r1" : "r2", pick(3) ? 2 : 0.2));
  },
  taskEnds: (c, pick) => {
    const task = one(c.running("/all"), pick);
    if (task) c.update(task.info.task_id.value, pick(2) ? "TASK_FAILED" : "TASK_FINISHED");
  },
  agentIsCutOff: (c, pick) => {
    const lost = one(c.agents, pick);
    if (!lost || c.away.has(lost.id)) return;
    c.away.add(lost.id);
    for (const task of c.running()) if (task.agent === lost) c.update(task.info.task_id.value, "TASK_UNREACHABLE");
    c.dispatch({ kind: "schedulerEvent", event: { type: "FAILURE", failure: { agent_id: { value: lost.id } } } });
  },
  agentsComeBack: (c) => {
    const lost = [...c.tasks.values()].filter(({ state }) => state === "TASK_UNREACHABLE");
    for (const { info } of lost) c.update(info.task_id.value, "TASK_RUNNING");
    c.away.clear();
  },
  definitionChanges: (c, pick) =>
    void c.http("PUT", "/v2/apps//all?force=true", {
      cmd: `sleep ${1000 + pick(1000)}`,
      constraints: pick(2) ? [["rack", "IS", "r1"]] : [],
      upgradeStrategy: { minimumHealthCapacity: pick(3) / 2 },
    }),
  othersGrow: (c, pick) => void c.http("PUT", "/v2/apps//other?force=true", { instances: pick(4) }),
  deploymentIsStopped: (c) => {
    const [id] = c.marathon.state.deployments.keys();
    if (id !== undefined) c.http("DELETE", `/v2/deployments/${id}?force=true`);
  },
  leaderChanges: (c, pick) => c.restart(pick(1000)),
  masterChanges: (c) => c.disconnect(),
  peopleKill: (c) => void c.http("DELETE", "/v2/apps//all/tasks"),
};

it("no agent ever has two instances, and eventually every matching agent with capacity has one", async () => {
  const scenario = fc.array(fc.tuple(fc.constantFrom(...Object.keys(acts)), fc.nat(), fc.integer({ min: 0, max: 15_000 })), {
    minLength: 1,
    maxLength: 9,
  });
  await fc.assert(
    fc.property(scenario, (steps) => {
      const c = new FakeCluster([agent("a", "r1", 2), agent("b", "r2", 2)]).start();
      c.afterEach = () => {
        const live = c.running("/all").map((task) => task.agent.id);
        expect(new Set(live).size).toBe(live.length);
      };
      c.http("POST", "/v2/apps", sleepApp("/other", 1, { cpus: 0.9 }));
      c.http("POST", "/v2/apps", {
        id: "/all",
        cmd: "sleep 1000",
        cpus: 0.5,
        mem: 32,
        maxLaunchDelaySeconds: 5,
        onEveryAgent: true,
      });
      for (const [name, seed, ms] of steps) {
        acts[name]?.(c, (count) => (count === 0 ? 0 : seed % count));
        c.advance(ms);
      }
      acts["agentsComeBack"]?.(c, () => 0);
      c.advance(120_000);
      const { constraints } = c.marathon.state.root.apps.get("/all") ?? { constraints: [] };
      const free = ({ id, cpus }: FakeAgent): number =>
        cpus - c.running("/other").filter((task) => task.agent.id === id).length * 0.9;
      const matching = c.agents.filter(({ attributes }) => constraints.length === 0 || attributes?.[0]?.text?.value === "r1");
      const roomy = matching.filter((one) => free(one) >= 0.5).map(({ id }) => id);
      expect(
        c
          .running("/all")
          .map((task) => task.agent.id)
          .toSorted(),
      ).toEqual(roomy.toSorted());
      const { app } = c.http("GET", "/v2/apps//all").json;
      expect([app.instances, app.deployments]).toEqual([matching.length, []]);
    }),
    { numRuns: 15 },
  );
});
