import type { OfferExplanation, PreemptionPrediction, RoleSharing } from "@mesolite/api";
import { Viewer } from "@mesolite/http-api";
import { describe, expect, test } from "vitest";
import type { MasterFlags } from "../src/index.ts";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import { BusyCluster, type Work } from "./kit/busy-cluster.ts";

const small = "cpus:1;mem:128";
const preemptible = { preemptibleRoles: ["batch"] };

function fullCluster(flags: Partial<MasterFlags> = {}, runMs?: number): { cluster: BusyCluster; batch: Work } {
  const cluster = new BusyCluster(flags);
  const batch = cluster.add("batch", { size: small, tasks: runMs ? 1_000 : 12, runMs });
  cluster.run(runMs ? 2 * runMs : 3_000);
  return { cluster, batch };
}

function send({ world }: BusyCluster, line: string, body = "", viewer = new Viewer()): { status: number; text: string } {
  const context = contextOf(world.state, { nowMs: world.nowMs, allocator: world.master.allocator, viewer });
  const reply = replyOf(requestOf(line, {}, body), context);
  return { status: reply.status, text: textOf(reply.body) };
}

function explain(cluster: BusyCluster, query: string): OfferExplanation {
  return JSON.parse(send(cluster, `GET /explain?${query}`).text);
}

function sharingOf(cluster: BusyCluster, query: string): RoleSharing {
  return explain(cluster, query).sharing?.[0] ?? { role: "", facts: [], remedies: [] };
}

const texts = (items: readonly { text: string }[]): string[] => items.map(({ text }) => text);
const fact = (cluster: BusyCluster, query: string, kind: string) =>
  sharingOf(cluster, query).facts.find((one) => one.kind === kind);

describe("GET /explain on a full cluster", () => {
  test("names the holder, the unmet guarantee and the remedies, and never suggests waiting for a filter", () => {
    const { cluster } = fullCluster();
    cluster.setQuota("etl", { guarantee: 4 });
    cluster.add("etl", { size: "cpus:2;mem:128", tasks: 2 });
    cluster.run(3_000);
    const { facts, remedies } = sharingOf(cluster, "role=etl");
    expect(texts(facts)).toEqual([
      "role etl has a guarantee of cpus 4, and uses cpus 0: the guarantee is unmet by cpus 4",
      "the cluster is full: a task needs cpus 2, but the usable agents have no free cpus",
      "framework batch-work (role batch) holds cpus 12",
      "the master holds no resources for 2 tasks of /etl in etl-work (role etl): not enough running tasks are likely to finish, and preemption is disabled",
    ]);
    expect(texts(remedies)).toEqual([
      'add "batch" to the master\'s --preemptible_roles, so that the tasks of that role give way',
      "scale down batch-work (role batch): the closest agent lacks cpus 2",
      "add an agent with at least cpus 2 and mem 128",
    ]);
    const { agents } = explain(cluster, "role=etl").frameworks[0].roles[0];
    expect(agents.map(({ changeTexts }) => changeTexts)).toEqual(cluster.agents.map(() => ["free cpus 2 on the agent"]));
  });

  test("reports nothing while the task fits", () => {
    const cluster = new BusyCluster();
    cluster.add("web", { size: small, tasks: 3 });
    cluster.run(2_000);
    expect(explain(cluster, "role=web").sharing).toBeUndefined();
  });

  test("reports nothing for a framework that is not waiting", () => {
    expect(explain(fullCluster().cluster, "role=batch").sharing).toBeUndefined();
  });

  test("does not suggest preemption to a role that is above its fair share", () => {
    const cluster = new BusyCluster();
    cluster.add("batch", { size: small, tasks: 2 });
    cluster.run(2_000);
    cluster.add("web", { size: small, tasks: 20 });
    cluster.run(8_000);
    expect(sharingOf(cluster, "role=web").remedies.map(({ kind }) => kind)).toEqual(["stopTasks", "addAgent"]);
  });

  test("suggests a guarantee with which preemption then happens", () => {
    const cluster = new BusyCluster(preemptible);
    cluster.add("batch", { size: small, tasks: 2 });
    cluster.run(2_000);
    const web = cluster.add("web", { size: small, tasks: 20 });
    cluster.run(8_000);
    expect(sharingOf(cluster, "role=web").remedies[0]).toMatchObject({ kind: "raiseGuarantee", amounts: { cpus: 11 } });
    cluster.setQuota("web", { guarantee: 11 });
    cluster.run(8_000);
    expect(cluster.running(web)).toBe(11);
  });

  test("reports a framework without REQUEST, and a task that no agent can hold", () => {
    const { cluster } = fullCluster();
    cluster.add("spark", { size: small, tasks: 1, requests: false });
    cluster.add("huge", { size: "cpus:5;mem:128", tasks: 1 });
    cluster.run(3_000);
    expect(sharingOf(cluster, "role=spark").facts.map(({ kind }) => kind)).toEqual(["shortage", "holder", "noRequest"]);
    expect(sharingOf(cluster, "role=huge")).toMatchObject({ facts: [{ kind: "tooLarge" }], remedies: [{ kind: "addAgent" }] });
    // Freeing resources cannot help such a task.
    expect(send(cluster, "GET /explain?role=huge").text).not.toContain(`"lacking"`);
  });

  test("knows a role that has only a quota, and names it to the roles that it blocks", () => {
    const cluster = new BusyCluster();
    cluster.setQuota("night", { guarantee: 4 });
    cluster.add("web", { size: small, tasks: 12 });
    cluster.run(8_000);
    expect(texts(sharingOf(cluster, "role=night").facts).slice(1)).toEqual([
      "no framework is subscribed to role night",
      "the unused guarantee of role night keeps cpus 4 from other roles",
    ]);
    expect(sharingOf(cluster, "role=night").remedies).toMatchObject([{ kind: "lowerGuarantees", amounts: { cpus: 4 } }]);
    expect(sharingOf(cluster, "role=web")).toMatchObject({
      facts: [{ kind: "idleGuarantee", role: "night" }, { kind: "notHeld" }],
      remedies: [
        { kind: "lowerGuarantees", role: "night", amounts: { cpus: 1 } },
        { kind: "enableLending", role: "web" },
      ],
    });
    expect(send(cluster, "GET /explain?role=day").status).toBe(404);
  });

  test("suggests agents for all tasks of a gang that lack room", () => {
    const cluster = new BusyCluster();
    cluster.add("web", { size: "cpus:2;mem:128", tasks: 2, request: { max_per_agent: 1 } });
    cluster.run(3_000);
    cluster.add("mpi", { size: "cpus:4;mem:128", tasks: 3, request: { gang: true } });
    cluster.run(3_000);
    expect(texts(sharingOf(cluster, "role=mpi").remedies).slice(-2)).toEqual([
      "scale down web-work (role web)",
      "add agents with room for 2 more tasks of the gang, each of which needs cpus 4 and mem 128",
    ]);
  });

  test("does not suggest scaling down the waiting framework, or a framework that holds too little", () => {
    const cluster = new BusyCluster();
    cluster.add("web", { size: small, tasks: 1 });
    cluster.run(2_000);
    cluster.add("batch", { size: small, tasks: 20 });
    cluster.run(8_000);
    const scaled = (query: string) => sharingOf(cluster, query).remedies.filter(({ kind }) => kind === "stopTasks");
    expect(scaled("role=batch")).toMatchObject([{ role: "web" }]);
    expect(scaled("role=batch&cpus=2")).toEqual([]);
  });

  test("suggests preemption, not a lower guarantee, to a role that has only a quota", () => {
    const remedies = (flags: Partial<MasterFlags>, batchGuarantee?: number) => {
      const { cluster } = fullCluster(flags);
      cluster.setQuota("web", { guarantee: 4 });
      if (batchGuarantee) cluster.setQuota("batch", { guarantee: batchGuarantee });
      return sharingOf(cluster, "role=web").remedies;
    };
    const addAgent = { kind: "addAgent", amounts: { cpus: 4 } };
    expect(remedies({})).toMatchObject([{ kind: "enablePreemption", roles: ["batch"] }, addAgent]);
    expect(remedies({}, 13)).toMatchObject([addAgent]);
    expect(remedies(preemptible)).toEqual([]);
  });

  test("follows a preemption from its delay to its victim", () => {
    const { cluster, batch } = fullCluster(preemptible);
    const web = cluster.add("web", { size: "cpus:2;mem:128", tasks: 1 });
    cluster.run(3_000);
    const victims = [{ frameworkName: "batch-work", tasks: 2 }];
    expect(fact(cluster, "role=web", "preemptionDue")).toMatchObject({ victims, entitlement: "fairShare", leftMs: 7_000 });
    cluster.run(8_000);
    expect(fact(cluster, "role=web", "preempting")).toMatchObject({ victims, agents: 1 });
    expect(sharingOf(cluster, "role=web").remedies).toMatchObject([{ kind: "awaitHold" }]);
    expect(send(cluster, "GET /metrics/snapshot").text).toMatch(/agents_held":1\b.*tasks_preempted":2\b.*tasks_waiting":1\b/);
    cluster.run(5_000);
    expect(cluster.running(web)).toBe(1);
    const taskId = batch.preempted[0].task_id.value;
    expect(fact(cluster, `framework_id=${batch.scheduler.id}`, "preempted")).toMatchObject({ beneficiary: { name: "/web" } });
    expect(texts(sharingOf(cluster, `task_id=${taskId}`).facts)).toEqual([
      expect.stringMatching(/was preempted .* ago for \/web in web-work \(role web\), whose role was below its fair share$/),
    ]);
    expect(send(cluster, "GET /explain?task_id=other").status).toBe(404);
  });

  test("shows a hold to the request that saves up and to the framework that it keeps waiting", () => {
    const { cluster } = fullCluster({}, 20_000);
    cluster.add("big", { size: "cpus:4;mem:128", tasks: 1 });
    const isCollecting = (): boolean => (fact(cluster, "role=big", "savingUp")?.collected.cpus ?? 0) > 0;
    for (let i = 0; i < 200 && !isCollecting(); i++) cluster.run(250);
    expect(fact(cluster, "role=big", "savingUp")).toMatchObject({ name: "/big", agents: 1, amounts: { cpus: 4, mem: 128 } });
    expect(fact(cluster, "role=batch", "heldForOther")).toMatchObject({ name: "/big", frameworkName: "big-work" });
  });

  test("hides what the caller may not view", () => {
    const { cluster, batch } = fullCluster(preemptible);
    cluster.setQuota("etl", { guarantee: 2 });
    cluster.add("etl", { size: "cpus:2;mem:128", tasks: 9 });
    cluster.run(6_000);
    const viewer = Object.assign(new Viewer(), {
      seesAll: false,
      may: (action: string, object: string) => action === "view_frameworks" || (action === "view_roles" && object === "etl"),
      mayAlways: () => false,
      refusal: () => undefined,
    });
    const { text } = send(cluster, "GET /explain?role=etl", "", viewer);
    expect(text).toContain("batch-work (hidden role) holds");
    expect(text).not.toMatch(/"batch"|role batch|"quota"|\/etl/);
    expect(send(cluster, `GET /explain?task_id=${batch.preempted[0].task_id.value}`, "", viewer).status).toBe(404);
  });
});

describe("POST /prospects", () => {
  function prediction(cluster: BusyCluster, { scheduler }: Work, requests: readonly object[], more = {}): PreemptionPrediction {
    const agentIds = cluster.agents.map(({ id }) => id);
    const body = {
      requests: requests.map((one) => ({ role: "etl", amounts: { cpus: 2, mem: 128 }, agentIds, ...one })),
      ...more,
    };
    return JSON.parse(send(cluster, `POST /prospects?framework_id=${scheduler.id}`, JSON.stringify(body)).text);
  }
  const victimsOf = ({ requests }: PreemptionPrediction) =>
    requests.flat().flatMap(({ victims }) => victims.map((one) => one.taskId));

  test("predicts the tasks that are then preempted, and changes nothing", () => {
    const { cluster, batch } = fullCluster(preemptible);
    cluster.setQuota("etl", { guarantee: 4 });
    const predicted = prediction(cluster, batch, [{ count: 2 }]);
    expect(predicted.requests[0].map(({ victims }) => victims.length)).toEqual([2, 2]);
    expect(cluster.world.state.sharing.preemptions).toEqual([]);
    cluster.add("etl", { size: "cpus:2;mem:128", tasks: 2 });
    cluster.run(8_000);
    expect(batch.preempted.map(({ task_id }) => task_id.value).sort()).toEqual(victimsOf(predicted).sort());
  });

  test("names no victim twice, and stops at the fair share", () => {
    const { cluster, batch } = fullCluster(preemptible);
    cluster.setQuota("etl", { guarantee: 2 });
    const predicted = prediction(cluster, batch, [{ count: 2 }, { count: 5 }]);
    expect(predicted.requests.map((launches) => launches.map(({ entitlement }) => entitlement))).toEqual([
      ["guarantee", "fairShare"],
      ["fairShare"],
    ]);
    expect(new Set(victimsOf(predicted)).size).toBe(6);
  });

  test("counts what the change allocates and frees without preemption", () => {
    const { cluster, batch } = fullCluster(preemptible);
    const usedByAgent = { [cluster.agents[1].id]: { cpus: -1 } };
    expect(victimsOf(prediction(cluster, batch, [{ count: 1 }], { usedByAgent }))).toHaveLength(1);
    expect(prediction(cluster, batch, [{ count: 1 }], { usedByRole: { etl: { cpus: 10 } } }).requests).toEqual([[]]);
    const spread = prediction(cluster, batch, [{ count: 9, amounts: { cpus: 1 }, maxPerAgent: 1 }]);
    expect(spread.requests[0]).toHaveLength(3);
  });

  test.each([
    "",
    "null",
    '{"requests":[{}]}',
    '{"requests":[],"usedByRole":{"a b":{}}}',
    '{"requests":[],"usedByAgent":{"a":1}}',
  ])("rejects the body %j", (body) =>
    expect(send(new BusyCluster({}, 0), "POST /prospects?framework_id=F", body).status).toBe(400),
  );
});

describe("GET /explain for tasks that do not fit the empty agents", () => {
  const textFor = (cluster: BusyCluster, options: Work["options"]): string | undefined => {
    cluster.add("etl", options);
    cluster.run(3_000);
    return fact(cluster, "role=etl", "tooLarge")?.text;
  };

  test("names only the resource that is lacking, and how much of it an agent has", () => {
    expect(textFor(new BusyCluster(), { size: "cpus:1;mem:8192", tasks: 1 })).toBe(
      "a task needs mem 8192, but no usable agent has more than mem 4096 in total",
    );
  });

  test("says that there are too few agents for a gang of small tasks", () => {
    expect(textFor(new BusyCluster(), { size: small, tasks: 20, request: { gang: true, max_per_agent: 1 } })).toBe(
      "a gang needs 20 times cpus 1 and mem 128, but the usable agents have room for only 3 of its tasks even when they are empty, with at most 1 on each agent",
    );
  });

  test("counts the agents that are large enough but excluded", () => {
    const cluster = new BusyCluster();
    cluster.world.newAgent("cpus:16;mem:4096;gpus:1").register();
    expect(textFor(cluster, { size: "cpus:8;mem:128", tasks: 1 })).toContain("1 other agent is large enough, but");
  });

  test("still names who holds the resources of an unmet guarantee", () => {
    const { cluster } = fullCluster();
    cluster.setQuota("etl", { guarantee: 5 });
    textFor(cluster, { size: "cpus:5;mem:128", tasks: 1 });
    expect(sharingOf(cluster, "role=etl").facts.map(({ kind }) => kind)).toEqual(["quota", "tooLarge", "holder"]);
  });
});

test("GET /explain names the limit of the parent to a sub-role", () => {
  const cluster = new BusyCluster();
  cluster.setQuota("data", { limit: 2 });
  cluster.add("data/x", { size: small, tasks: 4 });
  cluster.run(3_000);
  expect(texts(sharingOf(cluster, "role=data/x").remedies)).toEqual(["raise the quota limit of role data by cpus 1"]);
});
