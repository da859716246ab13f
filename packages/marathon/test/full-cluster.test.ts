/** Explanations and plans on a full cluster. The master's part is given. */
import type { ClusterCapacity, PredictedLaunch, PreemptionQuery, RoleSharing } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

/** Two agents, whose 8 CPUs all belong to /batch. */
function fullCluster(): FakeCluster {
  const c = cluster(2);
  c.http("POST", "/v2/apps", sleepApp("/batch", 8, { cpus: 1 }));
  c.advance(20_000);
  return c;
}

describe("a plan", () => {
  /** Gives each task one of the tasks of /batch. @returns the queries that the master receives */
  function preemptBatch(c: FakeCluster, maxTasks = Infinity): PreemptionQuery[] {
    const queries: PreemptionQuery[] = [];
    const names = { frameworkId: "framework-1", frameworkName: "marathon", role: "batch" };
    c.prediction = (query) => {
      queries.push(query);
      const launches = [...c.tasks.values()].map(({ info, agent }): PredictedLaunch => {
        const victims = [{ ...names, taskId: info.task_id.value, amounts: { cpus: 1 } }];
        return { agentId: agent.id, entitlement: "guarantee", victims };
      });
      return { requests: query.requests.map(({ count }) => launches.splice(0, Math.min(count, maxTasks))), isComplete: true };
    };
    return queries;
  }
  const planOf = (c: FakeCluster, app: object): Json => c.http("POST", "/v2/apps?dryRun=true", app).json.apps[0];

  it("names the tasks that would be preempted, and does not count their beneficiaries as waiting", () => {
    const c = fullCluster();
    expect(planOf(c, sleepApp("/web", 3, { cpus: 1 }))).toMatchObject({ waiting: 3 });
    const queries = preemptBatch(c);
    const plan = planOf(c, sleepApp("/web", 3, { cpus: 1 }));
    expect(plan).toMatchObject({ waiting: 0, preempts: [{ appId: "/batch", tasks: 3, amounts: { cpus: 3 } }] });
    expect(plan.preempts[0].text).toMatch(/^preempts 3 tasks of \/batch \(role batch\) with 3 cpus, /);
    expect(queries).toMatchObject([{ requests: [{ count: 3, amounts: { cpus: 1 }, agentIds: c.agents.map(({ id }) => id) }] }]);
  });

  it("still explains the instances for which the master finds no victims", () => {
    const c = fullCluster();
    preemptBatch(c, 1);
    expect(planOf(c, sleepApp("/web", 3, { cpus: 1 }))).toMatchObject({
      waiting: 2,
      preempts: [{ tasks: 1 }],
      causes: [{ kind: "offersDoNotFit" }],
    });
  });

  it("does not ask about an app that fits, or whose constraints no agent meets", () => {
    const c = fullCluster();
    const queries = preemptBatch(c);
    expect(planOf(c, sleepApp("/web", 1, { cpus: 1, constraints: [["hostname", "IS", "none"]] })).waiting).toBe(1);
    c.http("PUT", "/v2/apps/batch", { instances: 6 });
    c.advance(20_000);
    expect(planOf(c, sleepApp("/web", 2, { cpus: 1 })).preempts).toBeUndefined();
    expect(queries).toEqual([]);
    planOf(c, sleepApp("/web", 3, { cpus: 1 }));
    expect(queries).toMatchObject([{ requests: [{ count: 1 }], usedByRole: { "*": { cpus: 2 } } }]);
  });
});

describe("the explanation of a waiting app", () => {
  function explained(remedies: RoleSharing["remedies"]): Json {
    const c = fullCluster();
    c.http("POST", "/v2/apps", sleepApp("/web", 1, { cpus: 1 }));
    c.advance(10_000);
    const names = { frameworkId: "framework-1", frameworkName: "marathon", role: "*", text: "" };
    const facts: RoleSharing["facts"] = [
      { kind: "shortage", tasks: 1, free: { cpus: 0 }, largest: { cpus: 0 }, text: "" },
      { kind: "holder", ...names, amounts: { cpus: 8 }, offered: {}, isPreemptible: false, isGuaranteed: false },
    ];
    return c.explainWith("web", { largeEnough: 2, agents: [] }, { role: "*", facts, remedies });
  }

  it("adds the apps that use the scarce resource", () => {
    const { sharing, help } = explained([{ kind: "addAgent", amounts: { cpus: 1 }, text: "" }]);
    expect(sharing.facts[2].text).toBe("the largest users in Marathon: /batch (8 cpus)");
    expect(help).toMatchObject([{ code: "addAgent" }]);
  });

  it("suggests only waiting while the master makes room", () => {
    expect(explained([{ kind: "awaitHold", text: "" }]).help).toMatchObject([{ kind: "wait", code: "awaitHold" }]);
  });
});

describe("the explanation of a waiting job", () => {
  /** Starts the job on three agents that have 2, 2 and 4 free CPUs. */
  function explained(fields: object, cpus: number, more: Partial<ClusterCapacity> = {}): Json {
    const c = cluster(3);
    c.http("POST", "/v2/apps", sleepApp("/web", 2, { cpus: 2, constraints: [["hostname", "UNIQUE"]] }));
    c.advance(20_000);
    c.http("POST", "/v1/jobs", { id: "j", ...fields, run: { cmd: "work", cpus, mem: 32 } });
    c.http("POST", "/v1/jobs/j/runs");
    c.advance(20_000);
    const agents = c.agents.map(({ id: agentId, hostname }) => ({ agentId, hostname, total: { cpus: 4, mem: 4096 } }));
    return c.explainWith("j", { largeEnough: 3, agents, ...more }, undefined, "/v1/jobs");
  }

  it("suggests nothing to a gang that makes room for only one task", () => {
    const { causes, agents, help } = explained({ parallelism: 3, gang: true }, 4);
    expect(causes[0]).toMatchObject({ kind: "gangWaiting", fitting: 1 });
    expect([help, agents.map(({ patch }: Json) => patch)]).toEqual([[], [undefined, undefined]]);
  });

  it("does not call the job an app, and does not suggest scaling it", () => {
    expect(explained({ parallelism: 20 }, 1).help).toMatchObject([{ code: "freeResources" }]);
    expect(explained({}, 5).help[0].text).toMatch(/^lower cpus from 5 to 4: a new run then fits on /);
  });

  it("reports the revocable CPUs only if the job may use them", () => {
    const text = (fields: object, more = {}): string | undefined =>
      explained({ parallelism: 20, ...fields }, 1, more).causes.find(({ kind }: Json) => kind === "revocableCpus")?.text;
    expect(text({})).toBeUndefined();
    expect(text({ revocable: true })).toMatch(/no agent has any.*--resource_estimator/);
    expect(text({ revocable: true }, { revocableCpus: { total: 3, free: 0.9, largest: 0.5 } })).toBe(
      "the job may use revocable CPUs: a task needs 1, and the agents have 0.9 of 3 free, at most 0.5 on one agent",
    );
  });
});
