/** Job priorities, parallel runs, gangs, preemption and revocable CPUs. */
import type { Offer, TaskState } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { agents, FakeCluster, type FakeTask, sleepApp } from "./fake-cluster.ts";

type Fields = Record<string, unknown>;

const retries = { restart: { policy: "ON_FAILURE" } };
const preempted = { reason: "REASON_CONTAINER_PREEMPTED", message: "Preempted for role web" } as const;

function start(c: FakeCluster, id: string, fields: Fields = {}, run: Fields = {}) {
  expect(c.http("POST", "/v1/jobs", { id, ...fields, run: { cmd: "work", cpus: 1, mem: 32, ...run } }).status).toBe(201);
  return c.http("POST", `/v1/jobs/${id}/runs`);
}

function variable({ info }: FakeTask, name: string): string | undefined {
  return info.command?.environment?.variables?.find((one) => one.name === name)?.value;
}

function running(c: FakeCluster, jobId: string): FakeTask[] {
  return c.running().filter(({ info }) => info.name.endsWith(`.${jobId}`));
}

function ranks(c: FakeCluster, jobId: string): number[] {
  return running(c, jobId)
    .map((task) => Number(variable(task, "MARATHON_JOB_RANK")))
    .sort((a, b) => a - b);
}

function end(c: FakeCluster, jobId: string, rank: number, state: TaskState, extra = {}): void {
  const task = running(c, jobId).find((one) => Number(variable(one, "MARATHON_JOB_RANK") ?? 0) === rank);
  expect(task).toBeDefined();
  c.update(task?.info.task_id.value ?? "", state, extra);
}

function history(c: FakeCluster, id: string) {
  return c.http("GET", `/v1/jobs/${id}?embed=history`).json.history;
}

function causes(c: FakeCluster, id: string): { kind: string; text: string }[] {
  return c.http("GET", `/v1/jobs/${id}/explain`).json.causes;
}

function requests(c: FakeCluster) {
  return c.calls.findLast(({ request }) => request)?.request?.requests ?? [];
}

describe("priority", () => {
  it("orders waiting runs before their age does, and explains the position", () => {
    const c = cluster(1);
    start(c, "busy", {}, { cpus: 4 });
    c.advance(1_000);
    for (const [id, priority] of Object.entries({ low: -1, old: 0, young: 0, high: 5 })) {
      start(c, id, { priority }, { cpus: 4 });
      c.advance(10_000);
    }
    c.restart();
    c.advance(2_000);
    expect(requests(c).map(({ name }) => name)).toEqual(["high", "old", "young", "low"]);
    expect(causes(c, "young")[0]?.text).toMatch(/number 3 in the queue, behind high \(run \w+, priority 5\), old \(/);
    for (const id of ["busy", "high", "old", "young", "low"]) {
      end(c, id, 0, "TASK_FINISHED");
      c.advance(10_000);
    }
  });

  it("gives a run all offers before a lower one, which gets what the first cannot use", () => {
    const c = new FakeCluster([]).start();
    start(c, "low", { parallelism: 20 });
    start(c, "high", { parallelism: 3, priority: 1 }, { cpus: 3 });
    c.agents.push(...agents(3));
    c.advance(10_000);
    expect([ranks(c, "high"), ranks(c, "low")]).toEqual([
      [0, 1, 2],
      [0, 1, 2],
    ]);
  });

  it.each([
    [1, 0, 8],
    [-1, 8, 0],
  ])("%i of a run against a gang leaves %i and %i tasks", (priority, ofGang, ofRun) => {
    const c = new FakeCluster([]).start();
    start(c, "gang", { parallelism: 8, gang: true });
    start(c, "plain", { parallelism: 8, priority });
    c.agents.push(...agents(1, 8));
    c.advance(20_000);
    expect([running(c, "gang").length, running(c, "plain").length]).toEqual([ofGang, ofRun]);
  });
});

describe("a parallel run", () => {
  it("runs each rank once, in waves and across a failover", () => {
    const c = cluster(1);
    start(c, "p", { parallelism: 6 });
    c.advance(1_000);
    expect(ranks(c, "p")).toEqual([0, 1, 2, 3]);
    expect(running(c, "p").map((task) => variable(task, "MARATHON_JOB_SIZE"))).toEqual(["6", "6", "6", "6"]);
    for (const rank of [2, 0]) end(c, "p", rank, "TASK_FINISHED");
    c.restart();
    c.advance(0);
    expect(ranks(c, "p")).toEqual([1, 3, 4, 5]);
    expect(c.http("GET", "/v1/jobs/p/runs").json[0].ranks).toEqual({ total: 6, running: 4, succeeded: 2 });
    for (const rank of [1, 3, 4, 5]) end(c, "p", rank, "TASK_FINISHED");
    c.advance(60_000);
    expect([history(c, "p").successCount, c.tasks.size]).toEqual([1, 6]);
    expect([...c.store.keys()].filter((key) => /^(instances|job-runs)/.test(key))).toEqual([]);
  });

  it("retries failed and lost ranks with the same rank, after one shared backoff", () => {
    const c = cluster();
    start(c, "p", { parallelism: 10 }, retries);
    c.advance(10_000);
    for (let rank = 0; rank < 8; rank++) end(c, "p", rank, "TASK_FAILED");
    const lost = running(c, "p")[0]?.info.task_id.value ?? "";
    c.update(lost, "TASK_UNREACHABLE");
    c.tasks.delete(lost);
    c.advance(8_000);
    expect([ranks(c, "p"), c.tasks.size]).toEqual([[0, 1, 2, 3, 4, 5, 6, 7, 8, 9], 18]);
  });

  it("starts later ranks after the retry deadline, if no retry is pending", () => {
    const c = cluster(1);
    start(c, "p", { parallelism: 3 }, { cpus: 2, restart: { policy: "ON_FAILURE", activeDeadlineSeconds: 30 } });
    c.advance(1_000);
    end(c, "p", 0, "TASK_FAILED");
    c.advance(60_000);
    end(c, "p", 1, "TASK_FINISHED");
    c.advance(10_000);
    expect(ranks(c, "p")).toEqual([0, 2]);
  });

  it("kills its other tasks when a rank fails for good, and names that rank", () => {
    const c = cluster(6);
    start(c, "p", { parallelism: 30 });
    c.advance(10_000);
    end(c, "p", 1, "TASK_FAILED", { message: "exit 3" });
    c.advance(60_000);
    expect([c.running(), c.tasks.size]).toEqual([[], 24]);
    expect(history(c, "p").failedFinishedRuns).toMatchObject([{ taskCount: 24, lastTask: { rank: 1, message: "exit 3" } }]);
  });

  it("launches nothing while it is being stopped", () => {
    const c = cluster(1);
    const { id } = start(c, "p", { parallelism: 6 }).json;
    c.advance(1_000);
    c.obeysKills = false;
    c.http("POST", `/v1/jobs/p/runs/${id}/actions/stop`);
    for (const rank of [0, 1, 2, 3]) {
      end(c, "p", rank, "TASK_KILLED");
      c.advance(10_000);
    }
    expect([history(c, "p").failedFinishedRuns[0].reason, c.tasks.size]).toEqual(["stopped", 4]);
  });
});

describe("a gang", () => {
  const gang = { parallelism: 6, gang: true };
  const all = [0, 1, 2, 3, 4, 5];

  it("starts only as a whole, even if the master offers freed agents one by one", () => {
    const c = cluster(2);
    start(c, "busy", {}, { cpus: 3 });
    c.advance(10_000);
    start(c, "g", gang);
    c.advance(31_000);
    expect(c.tasks.size).toBe(1);
    expect(requests(c)).toMatchObject([{ name: "g", count: 6, gang: true }]);
    expect(causes(c, "g")[0]).toMatchObject({ kind: "gangWaiting", size: 6, fitting: 5 });
    end(c, "busy", 0, "TASK_FINISHED");
    c.advance(10_000);
    expect(ranks(c, "g")).toEqual(all);
    for (const task of running(c, "g"))
      expect(variable(task, "MARATHON_JOB_HOSTS")?.split(",")[Number(variable(task, "MARATHON_JOB_RANK"))]).toBe(
        task.agent.hostname,
      );
    for (const rank of all) end(c, "g", rank, "TASK_FINISHED");
    expect([history(c, "g").successCount, c.tasks.size]).toEqual([1, 7]);
  });

  it("may exceed the launch limits, and obeys UNIQUE", () => {
    const c = new FakeCluster(agents(3, 64, 8192)).start();
    start(c, "large", { parallelism: 128, gang: true });
    start(
      c,
      "apart",
      { parallelism: 3, gang: true },
      { mem: 64, cpus: 0.1, placement: { constraints: [{ attribute: "hostname", operator: "UNIQUE" }] } },
    );
    c.advance(10_000);
    expect(running(c, "large")).toHaveLength(128);
    expect(running(c, "apart")).toEqual([]);
    end(c, "large", 0, "TASK_FAILED");
    c.advance(10_000);
    expect(new Set(running(c, "apart").map(({ agent }) => agent.id)).size).toBe(3);
  });

  it.each(["TASK_FAILED", "TASK_UNREACHABLE"] as const)("restarts all ranks after %s, also across a failover", (state) => {
    const c = cluster();
    start(c, "g", gang, retries);
    c.advance(1_000);
    end(c, "g", 0, "TASK_FINISHED");
    c.obeysKills = false;
    end(c, "g", 1, state);
    c.advance(10_000);
    expect([ranks(c, "g"), requests(c)]).toEqual([[2, 3, 4, 5], []]);
    expect(causes(c, "g").at(-1)).toMatchObject({ kind: "ranksStopping", instances: 4, restarts: true });
    c.obeysKills = true;
    c.restart();
    c.advance(10_000);
    expect([ranks(c, "g"), c.tasks.size]).toEqual([all, 12]);
  });

  it("fails without a restart policy", () => {
    const c = cluster();
    start(c, "g", gang);
    c.advance(1_000);
    end(c, "g", 4, "TASK_FAILED");
    c.advance(60_000);
    expect([c.running(), history(c, "g").failedFinishedRuns[0].lastTask.rank]).toEqual([[], 4]);
  });

  it("whose launch half fails is killed and launched again, without a failed attempt", () => {
    const c = cluster();
    let launched = 0;
    c.outcome = () => [launched++ === 3 ? "TASK_DROPPED" : "TASK_RUNNING"];
    start(c, "g", gang);
    c.advance(20_000);
    expect([ranks(c, "g"), c.tasks.size]).toEqual([all, 12]);
  });

  it("of which a failover loses some launches is launched again", () => {
    const c = cluster();
    c.outcome = () => [];
    start(c, "g", gang);
    c.advance(0);
    for (const id of [...c.tasks.keys()].slice(4)) c.tasks.delete(id);
    c.outcome = () => ["TASK_RUNNING"];
    c.restart();
    c.advance(20_000);
    expect([ranks(c, "g"), c.tasks.size]).toEqual([all, 10]);
  });

  it("is requeued after a preemption, even if another member crashes first", () => {
    const c = cluster();
    start(c, "g", gang);
    c.advance(20_000);
    c.obeysKills = false;
    end(c, "g", 0, "TASK_FAILED");
    end(c, "g", 1, "TASK_KILLED", preempted);
    for (const rank of [2, 3, 4, 5]) end(c, "g", rank, "TASK_FAILED");
    expect(causes(c, "g").map(({ kind }) => kind)).not.toContain("backingOff");
    c.advance(10_000);
    expect([ranks(c, "g"), history(c, "g").failureCount]).toEqual([all, 0]);
  });
});

describe("a run that is larger than the cluster", () => {
  it("is refused, until the cluster has grown", () => {
    const c = cluster(2);
    expect(start(c, "g", { parallelism: 3, gang: true }, { cpus: 3 })).toMatchObject({
      status: 422,
      json: { code: "runTooLarge", message: expect.stringContaining("room for only 2") },
    });
    expect(start(c, "p", { parallelism: 3 }, { cpus: 5 }).json.code).toBe("runTooLarge");
    c.advance(200_000);
    c.agents.push({ id: "new", hostname: "new", cpus: 3, mem: 64 });
    expect(c.http("POST", "/v1/jobs/g/runs").status).toBe(201);
  });

  it("names the constraints that limit a gang", () => {
    const c = cluster(3);
    const unique = { attribute: "hostname", operator: "UNIQUE" };
    const twoEach = { attribute: "hostname", operator: "MAX_PER", value: "2" };
    const anyHost = { attribute: "hostname", operator: "LIKE", value: ".*" };
    const refusal = (id: string, cpus: number, ...constraints: Fields[]): string =>
      start(c, id, { parallelism: 4, gang: true }, { cpus, placement: { constraints } }).json.message;
    expect(refusal("a", 1, anyHost, twoEach, unique)).toContain(
      "but with the constraint hostname UNIQUE, the empty cluster would have room for only 3. Lower parallelism, change the constraints, or add agents",
    );
    expect(causes(c, "a")).toContainEqual(expect.objectContaining({ constraints: [["hostname", "UNIQUE"]] }));
    const oneHost = { attribute: "hostname", operator: "IS", value: c.agents[0]?.hostname };
    expect(refusal("b", 1, anyHost, twoEach, oneHost)).toContain(
      `with the constraints hostname MAX_PER 2 and hostname IS ${oneHost.value}, the empty cluster would have room for only 2`,
    );
    // Each agent has room for only one such task, so the constraint is not the cause.
    expect(refusal("c", 3, unique)).toContain(
      "but the empty cluster would have room for only 3. Lower parallelism, request less",
    );
  });

  it("waits if the size is unknown or a schedule started it, and requests nothing", () => {
    const empty = new FakeCluster([]).start();
    empty.advance(2_000);
    expect(start(empty, "g", { parallelism: 9, gang: true }).status).toBe(201);
    const c = cluster(2);
    start(c, "g", { parallelism: 9, gang: true, schedules: [{ id: "s", cron: "1 * * * *" }] });
    c.advance(120_000);
    expect([causes(c, "g").map(({ kind }) => kind), requests(c)]).toEqual([["runTooLarge"], []]);
    c.advance(900_000);
    expect(history(c, "g").failedFinishedRuns).toMatchObject([{ reason: "startedTooLate" }]);
  });

  it("is rejected as a definition if the gang exceeds the limit", () => {
    const { json } = cluster().http("POST", "/v1/jobs", { id: "g", parallelism: 129, gang: true, run: { cmd: "work" } });
    expect(json.details).toEqual([{ path: "/parallelism", errors: ["must be at most 128 for a gang"] }]);
  });
});

it.each([
  [{ priority: 5_000 }, "/priority", "must be from -1000 to 1000"],
  [{ priority: -1e30 }, "/priority", "must be from -1000 to 1000"],
  [{ parallelism: 0 }, "/parallelism", "must be from 1 to 1000"],
  [{ parallelism: 1_001 }, "/parallelism", "must be from 1 to 1000"],
  [{ parallelism: 2.5 }, "/parallelism", "error.expected.int"],
  [{ run: { cmd: "work", cpus: -1 } }, "/run/cpus", "error.min"],
])("a job with %j is rejected", (fields, path, error) => {
  const { status, json } = cluster().http("POST", "/v1/jobs", { id: "j", run: { cmd: "work" }, ...fields });
  expect([status, json.details]).toEqual([422, [{ path, errors: [error] }]]);
});

describe.each(["TASK_KILLED", "TASK_GONE", "TASK_LOST", "TASK_FAILED", "TASK_FINISHED"] as const)(
  "a preemption with %s",
  (state) => {
    it("requeues a run without retries, and shows the master's message after a failover", () => {
      const c = cluster();
      start(c, "j");
      c.advance(20_000);
      end(c, "j", 0, state, preempted);
      c.advance(0);
      expect(running(c, "j")).toHaveLength(1);
      c.restart();
      expect(c.http("GET", "/v1/jobs/j/runs").json[0].tasks[0]).toMatchObject({ isPreempted: true, message: preempted.message });
      expect(causes(c, "j")[0]).toMatchObject({ kind: "preempted", text: expect.stringContaining(preempted.message) });
      end(c, "j", 0, "TASK_FAILED");
      expect(history(c, "j").failureCount).toBe(1);
    });

    it("is not a failure of an app", () => {
      const c = cluster();
      c.http("POST", "/v2/apps", sleepApp("/web", 1, { backoffSeconds: 100 }));
      c.advance(6_000);
      c.update(c.running()[0]?.info.task_id.value ?? "", state, preempted);
      c.advance(6_000);
      expect(c.running()).toHaveLength(1);
      const { json } = c.http("GET", "/v2/apps/web/explain");
      expect([json.causes[0].kind, json.lastTaskFailure]).toEqual(["preempted", undefined]);
      expect(c.marathon.state.healthyVersions.get("/web")?.versions).toHaveLength(1);
    });
  },
);

it("a deployment is not rolled back while a preempted instance waits", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", sleepApp("/web", 1, { upgradeStrategy: { deadlineSeconds: 60 } }));
  c.advance(30_000);
  c.outcome = () => ["TASK_STARTING"];
  c.http("PUT", "/v2/apps/web", { cmd: "new" });
  c.advance(10_000);
  c.away.add("agent-0");
  c.update([...c.tasks.keys()].at(-1) ?? "", "TASK_KILLED", preempted);
  c.advance(200_000);
  c.away.clear();
  c.outcome = () => ["TASK_RUNNING"];
  c.advance(60_000);
  expect(c.running().map(({ info }) => info.command?.value)).toEqual(["new"]);
});

describe("revocable CPUs", () => {
  function offer(c: FakeCluster, regular: number): void {
    const scalar = (name: string, value: number) => ({ name, type: "SCALAR" as const, scalar: { value } });
    const resources = [scalar("cpus", regular), { ...scalar("cpus", 2.5), revocable: {} }, scalar("mem", 1024)];
    const one: Offer = {
      id: { value: "o" },
      framework_id: { value: "f" },
      agent_id: { value: "agent-0" },
      hostname: "h",
      resources,
    };
    c.dispatch({ kind: "schedulerEvent", event: { type: "OFFERS", offers: { offers: [one] } } });
  }

  it("are preferred by jobs that opt in, and used by nothing else", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/web", 1, { cpus: 2 }));
    start(c, "plain", {}, { cpus: 2 });
    start(c, "spare", { revocable: true, parallelism: 4 });
    offer(c, 1);
    const cpus = c
      .running()
      .map(({ info }) => info.resources?.filter(({ name }) => name === "cpus").map(({ revocable }) => !!revocable));
    expect([cpus, running(c, "spare").length]).toEqual([[[true], [true], [false]], 3]);
  });

  it("are declared as a capability only while such a run is active", () => {
    const c = cluster(1);
    start(c, "spare", { revocable: true });
    c.advance(1_000);
    end(c, "spare", 0, "TASK_FINISHED");
    const updates = c.calls.flatMap(({ update_framework }) => update_framework?.framework_info ?? []);
    expect(updates.map(({ capabilities }) => capabilities?.some(({ type }) => type === "REVOCABLE_RESOURCES"))).toEqual([
      true,
      false,
    ]);
  });
});

describe("a drain", () => {
  it.each([{}, { parallelism: 2, gang: true }])("queues a run again without a restart policy: %j", (fields) => {
    const c = cluster(1);
    start(c, "j", fields);
    c.advance(5_000);
    const size = running(c, "j").length;
    c.http("PUT", "/v2/evacuations/agent-0", { jobTimeoutSeconds: 10 });
    c.restart();
    c.advance(20_000);
    expect(running(c, "j")).toEqual([]);
    expect(causes(c, "j")[0]?.text).toContain("is being drained");
    c.agents.push(agents(2)[1]!);
    c.advance(10_000);
    expect([running(c, "j").length, history(c, "j").failureCount]).toEqual([size, 0]);
  });

  it.each(["TASK_KILLED", "TASK_GONE_BY_OPERATOR"] as const)("by the master, with %s, queues the run again", (state) => {
    const c = cluster(2);
    start(c, "j");
    c.advance(5_000);
    end(c, "j", 0, state, { reason: "REASON_AGENT_DRAINING" });
    c.advance(10_000);
    expect([running(c, "j").length, history(c, "j").failureCount]).toEqual([1, 0]);
  });

  it("does not save a gang that fails by itself while it may still finish", () => {
    const c = cluster(1);
    start(c, "j", { parallelism: 2, gang: true });
    c.advance(5_000);
    c.http("PUT", "/v2/evacuations/agent-0", { jobTimeoutSeconds: 600 });
    end(c, "j", 0, "TASK_FAILED");
    c.advance(10_000);
    expect(history(c, "j").failureCount).toBe(1);
  });
});

describe("an array", () => {
  it("retries a bad rank, finishes the others within its limit, and repeats only what has failed", () => {
    const c = cluster(2);
    start(
      c,
      "a",
      { parallelism: 4, array: { maxConcurrent: 2 } },
      { restart: { policy: "ON_FAILURE", maxRetries: 1 }, outputs: ["out"] },
    );
    const uriOf = () => running(c, "a").find((task) => variable(task, "MARATHON_JOB_RANK") === "1").info.run.outputs_uri;
    c.advance(6_000);
    const uri = uriOf();
    const steps = [
      [1, "FAILED", [0, 1]],
      [1, "FAILED", [0, 2]],
      [0, "FINISHED", [2, 3]],
      [2, "FINISHED", [3]],
      [3, "FINISHED", []],
    ];
    for (const [rank, state, left] of steps) {
      end(c, "a", rank, `TASK_${state as string}`);
      c.restart();
      c.advance(6_000);
      expect(ranks(c, "a")).toEqual(left);
    }
    expect(history(c, "a").failedFinishedRuns).toMatchObject([{ unfinishedRanks: [1], lastTask: { rank: 1 } }]);
    const repeat = () => c.http("POST", "/v1/jobs/a/runs?resume=true").status;
    expect([repeat(), repeat()]).toEqual([201, 409]);
    c.advance(6_000);
    expect([ranks(c, "a"), uriOf()]).toEqual([[1], uri]);
    end(c, "a", 1, "TASK_FINISHED");
    expect([history(c, "a").successCount, repeat()]).toEqual([1, 409]);
  });

  it("loses only the rank that reaches the time limit, and none to a preemption", () => {
    const c = cluster(1);
    start(c, "a", { parallelism: 2, array: {}, timeLimitSeconds: 60 });
    c.advance(40_000);
    end(c, "a", 1, "TASK_KILLED", preempted);
    c.advance(40_000);
    expect(ranks(c, "a")).toEqual([1]);
    end(c, "a", 1, "TASK_FINISHED");
    expect(history(c, "a").failedFinishedRuns).toMatchObject([
      { unfinishedRanks: [0], lastTask: { message: "The time limit was reached" } },
    ]);
  });
});

it.each([{}, { parallelism: 2, gang: true }])("retries a run maxRetries times: %j", (fields) => {
  const c = cluster(1);
  start(c, "a", fields, { restart: { policy: "ON_FAILURE", maxRetries: 2 } });
  for (let attempt = 0; attempt < 3; attempt++) {
    c.advance(60_000);
    end(c, "a", 0, "TASK_FAILED");
  }
  c.advance(60_000);
  expect([running(c, "a"), history(c, "a").failureCount]).toEqual([[], 1]);
});

it("gives two gangs on one machine their own ports for torchrun", () => {
  const c = cluster(1);
  for (const id of ["a", "b"]) start(c, id, { parallelism: 2, gang: true });
  c.advance(20_000);
  const [a, b] = ["a", "b"].map((id) => [...new Set(running(c, id).map((task) => variable(task, "PET_MASTER_PORT")))]);
  expect([a.length, b.length, a[0] === b[0]]).toEqual([1, 1, false]);
  expect(running(c, "a").map((task) => variable(task, "PET_NODE_RANK"))).toEqual(["0", "1"]);
});

it("lets the users of a role take turns", () => {
  const c = cluster(1);
  for (const id of ["ann1", "ann2", "ann3", "bob1", "bob2"]) {
    c.principal = id.slice(0, 3);
    start(c, id, {}, { cpus: 4 });
    c.advance(6_000);
  }
  for (const id of ["ann1", "bob1", "ann2", "bob2", "ann3"]) {
    end(c, id, 0, "TASK_FINISHED");
    c.advance(6_000);
  }
});

it("selects GPUs by their model, and lists the models for an unknown one", () => {
  const attributes = (value: string) => [{ name: "mesolite_gpu_model", type: "TEXT", text: { value } }];
  const c = cluster(2, { enableFeatures: ["gpu_resources"] });
  for (const [i, name] of ["NVIDIA A100-SXM4-40GB", "NVIDIA A10"].entries())
    c.agents[i] = { ...c.agents[i], gpus: 1, attributes: attributes(name) };
  c.restart();
  start(c, "a", {}, { gpus: 1, gpuModel: "a10" });
  c.advance(20_000);
  expect(running(c, "a").map(({ agent }) => agent.hostname)).toEqual(["host-1"]);
  expect(start(c, "b", { parallelism: 1 }, { gpus: 1, gpuModel: "H100" }).text).toContain("NVIDIA A100-SXM4-40GB, NVIDIA A10");
});

it("kills a starting task only when its download has stalled", () => {
  const c = cluster(1);
  c.outcome = () => [];
  start(c, "a");
  c.advance(1_000);
  const [[id, task]] = c.tasks;
  for (let minute = 0; minute < 12; minute++) {
    c.update(id, "TASK_STARTING", { launch_progress: "data.bin: 3.0 MiB" });
    expect(causes(c, "a").map(({ text }) => text)).toContain("downloading data.bin: 3.0 MiB");
    c.advance(60_000);
    expect(task.state).toBe("TASK_STARTING");
  }
  c.advance(300_000);
  expect(task.state).toBe("TASK_KILLED");
});

it.each([
  [{ array: {} }, {}],
  [{ array: {}, parallelism: 2 }, retries],
  [{}, { outputs: ["../other"] }],
  [{}, { outputs: ["/etc"] }],
  [{}, { outputs: ["out", "out/a"] }],
  [{ parallelism: 2 }, { framework: true }],
])("rejects %j with %j", (fields, run) => {
  expect(cluster(1).http("POST", "/v1/jobs", { id: "a", ...fields, run: { cmd: "x", ...run } }).status).toBe(422);
});
