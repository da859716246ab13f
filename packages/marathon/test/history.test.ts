import { appState, appStateEmbeds, type HistoryEntry, podStateFacts } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { maxDeletedApps, maxEntriesPerKind } from "../src/state/app-histories.ts";
import { cluster } from "./cluster.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const embeds = appStateEmbeds.map((name) => `embed=${name}`).join("&");
const entries = (c: FakeCluster, query = ""): HistoryEntry[] => c.http("GET", `/v2/history?${query}`).json.entries;
const messages = (c: FakeCluster, query = ""): string[] => entries(c, query).map(({ message }) => message);
const restarts = (c: FakeCluster, id = "/web"): unknown => c.http("GET", `/v2/history?app=${id}`).json.restarts;
const storedKeys = (c: FakeCluster): string[] => [...c.store.keys()].filter((key) => /^(history|restarts)\//.test(key));
const taskIds = (c: FakeCluster, id?: string): string[] => c.running(id).map(({ info }) => info.task_id.value);

function stateOf(c: FakeCluster, id = "/web"): string {
  const queued = c.http("GET", "/v2/queue").json.queue.find((item: { app?: { id: string } }) => item.app?.id === id);
  return appState(c.http("GET", `/v2/apps${id}?${embeds}`).json.app, queued, c.nowMs);
}

function change(c: FakeCluster, method: string, path: string, body?: unknown): void {
  expect(c.http(method, path, body).status).toBeLessThan(300);
  c.advance(10_000);
}

function running(instances = 1, more: Record<string, unknown> = {}): FakeCluster {
  const c = cluster();
  change(c, "POST", "/v2/apps", sleepApp("/web", instances, { backoffFactor: 1, ...more }));
  return c;
}

/** Fails all running tasks, and waits for their replacements. */
function crash(c: FakeCluster, message = "Command exited with status 3"): void {
  for (const id of taskIds(c)) c.update(id, "TASK_FAILED", { message });
  c.advance(8000);
}

describe("changes", () => {
  it("lists the changes of an app with their authors, also after a failover", () => {
    const c = cluster();
    c.principal = "ann";
    change(c, "POST", "/v2/apps", sleepApp("/web"));
    c.principal = "otto";
    change(c, "PUT", "/v2/apps/web", { mem: 20, env: { PASSWORD: "hunter2" } });
    change(c, "PUT", "/v2/apps/web", { instances: 2 });
    change(c, "PUT", "/v2/apps/web", { instances: 2 });
    change(c, "POST", "/v2/apps/web/restart");
    change(c, "DELETE", "/v2/apps/web/tasks");
    change(c, "DELETE", "/v2/apps/web");
    const before = entries(c, "app=/web");
    expect(before.map(({ message, principal }) => [message, principal])).toEqual([
      ["Created with 1 instance", "ann"],
      ["Deployment finished", undefined],
      ["Changed env, mem", "otto"],
      ["Deployment finished", undefined],
      ["Scaled from 1 to 2 instances", "otto"],
      ["Restarted", "otto"],
      ["Deployment finished", undefined],
      ["2 tasks were killed on request", "otto"],
      ["Deleted", "otto"],
    ]);
    expect(JSON.stringify(before)).not.toContain("hunter2");
    c.restart();
    expect(entries(c, "app=/web")).toEqual(before);
  });

  it("records a rollback, and the deployment that it stopped", () => {
    const c = running();
    const { deploymentId } = c.http("PUT", "/v2/apps/web", { cpus: 100 }).json;
    c.principal = "ann";
    change(c, "DELETE", `/v2/deployments/${deploymentId}`);
    expect(entries(c).slice(2)).toMatchObject([
      { code: "updated", fields: ["cpus"], deploymentId },
      { code: "deploymentStopped", reason: "rolledBack", deploymentId, principal: "ann" },
      { code: "rolledBack", principal: "ann" },
      { code: "deployed" },
    ]);
  });

  it("each app of a stuck deployment has its own state and entries, which a failover does not repeat", () => {
    const c = running();
    const later = sleepApp("/later", 1, { dependencies: ["/huge"] });
    change(c, "PUT", "/v2/apps", [sleepApp("/ok"), sleepApp("/huge", 1, { cpus: 100 }), later]);
    const shown = (): unknown => [["/ok", "/huge", "/later"].map((id) => stateOf(c, id)), entries(c)];
    const before = shown();
    expect(before).toEqual([["running", "waiting", "waiting"], expect.anything()]);
    expect([messages(c, "app=/ok"), messages(c, "app=/huge")].map(({ length }) => length)).toEqual([2, 1]);
    expect(c.http("GET", `/v2/apps/later?${embeds}`).json.app.rollout).toBe("blocked");
    c.restart();
    c.advance(20_000);
    expect(shown()).toEqual(before);
  });

  it("records the promotion of a canary", () => {
    const c = running(2, { upgradeStrategy: { canary: { instances: 1 } } });
    const { deploymentId } = c.http("PUT", "/v2/apps/web", { mem: 20 }).json;
    c.advance(20_000);
    expect(c.http("GET", `/v2/apps/web?${embeds}`).json.app.rollout).toBe("paused");
    change(c, "POST", `/v2/deployments/${deploymentId}/promote`);
    expect(messages(c).slice(2)).toEqual(["Changed mem", "Canary was promoted", "Deployment finished"]);
  });

  it("a change to many apps is recorded in slices, and a new leader completes it", () => {
    const c = new FakeCluster(agents(0)).start();
    c.http("PUT", "/v2/groups/g", { apps: Array.from({ length: 120 }, (_, i) => sleepApp(`a${i}`)) });
    c.fireDue();
    expect(storedKeys(c).length).toBeLessThanOrEqual(50);
    c.restart();
    c.advance(1000);
    expect(entries(c).map(({ code }) => code)).toEqual(Array(120).fill("created"));
  });

  it("keeps the history of only the most recently deleted apps", () => {
    const c = new FakeCluster(agents(0)).start();
    for (let i = 0; i < maxDeletedApps + 5; i++) {
      c.http("POST", "/v2/apps", sleepApp(`/a${i}`, 0));
      c.http("DELETE", `/v2/apps/a${i}`);
      if (i === 50) c.restart();
    }
    expect(["/a4", "/a5"].map((id) => c.http("GET", `/v2/history?app=${id}`).status)).toEqual([404, 200]);
    expect(storedKeys(c)).toHaveLength(maxDeletedApps * messages(c, "app=/a5").length);
  });
});

describe("failures", () => {
  it("a failure names the task and its agent, and counts as a restart after a failover too", () => {
    const c = running();
    const { info, agent } = c.running()[0]!;
    const timestamp = new Date(c.nowMs).toISOString();
    crash(c);
    c.restart();
    c.update(info.task_id.value, "TASK_FAILED");
    expect(entries(c, "kind=failure")).toMatchObject([
      {
        timestamp,
        taskId: info.task_id.value,
        agentId: agent.id,
        host: agent.hostname,
        message: `Task failed on ${agent.hostname}: Command exited with status 3`,
      },
    ]);
    expect(restarts(c)).toEqual({ count: 1, lastAt: timestamp, isCrashing: false });
  });

  it("a crash loop evicts only failures, and adds one small entry to the store for each", () => {
    const c = running();
    for (let i = 0; i < 3 * maxEntriesPerKind; i++) {
      const before = new Map(c.store);
      crash(c, "x".repeat(100_000));
      const written = storedKeys(c).filter((key) => c.store.get(key) !== before.get(key));
      expect(written.map((key) => c.store.get(key)!.length < 1000)).toEqual([true, true]);
    }
    expect(messages(c).slice(0, 2)).toEqual(["Created with 1 instance", "Deployment finished"]);
    expect([entries(c).length, storedKeys(c).length]).toEqual([maxEntriesPerKind + 2, maxEntriesPerKind + 3]);
    expect(restarts(c)).toMatchObject({ count: 3 * maxEntriesPerKind });
  });

  it("an app that exits while its database starts after a reboot is crashing only if it keeps failing", () => {
    const c = running();
    c.http("POST", "/v2/apps", sleepApp("/db", 1));
    c.http("PUT", "/v2/apps/web", { dependencies: ["/db"] });
    c.advance(600_000);
    const failTwice = () => {
      for (let i = 0; i < 2; i++) {
        c.update(c.running("/web")[0].info.task_id.value, "TASK_FAILED");
        c.advance(10_000);
      }
    };
    c.update(c.running("/db")[0].info.task_id.value, "TASK_KILLED", { reason: "REASON_AGENT_DRAINING" });
    failTwice();
    expect(restarts(c)).toMatchObject({ count: 2, isCrashing: false });
    c.advance(60_000);
    failTwice();
    expect(restarts(c)).toMatchObject({ count: 4, isCrashing: true });
  });

  it("an app is crashing while the replacement runs, until a task has kept running", () => {
    const c = running(3);
    crash(c);
    expect(stateOf(c)).toBe("running");
    crash(c);
    c.restart();
    expect([c.running().length, stateOf(c), restarts(c)]).toMatchObject([3, "crashing", { count: 6 }]);
    c.advance(60_000);
    expect(stateOf(c)).toBe("running");
  });

  it("a slow crash loop stays visible between its crashes, and a daily crash is not a loop", () => {
    const c = running();
    const states = [180, 180, 180, 3600, 3600].map((seconds) => {
      c.advance(seconds * 1000);
      const before = stateOf(c);
      crash(c);
      return `${before} ${stateOf(c)}`;
    });
    expect(states).toEqual(["running running", "running crashing", "crashing crashing", "running running", "running running"]);
  });

  it.each([
    [{ cmd: "fixed" }, "running"],
    [{ instances: 0 }, "suspended"],
    [{ instances: 2 }, "crashing"],
  ])("after the change %j, a crashing app is %s", (fields, state) => {
    const c = running();
    crash(c);
    crash(c);
    change(c, "PUT", "/v2/apps/web", fields);
    expect([stateOf(c), restarts(c)]).toMatchObject([state, { count: 2 }]);
  });

  it.each([
    ["TASK_FINISHED", {}, 2, true],
    ["TASK_KILLED", { healthy: false }, 2, true],
    ["TASK_GONE", {}, 2, false],
    ["TASK_FAILED", { reason: "REASON_EXECUTOR_TERMINATED", source: "SOURCE_EXECUTOR" }, 2, false],
    ["TASK_FAILED", { reason: "REASON_EXECUTOR_TERMINATED", source: "SOURCE_AGENT" }, 2, true],
    ["TASK_KILLED", {}, 0, false],
    ["TASK_KILLED", { reason: "REASON_AGENT_DRAINING" }, 0, false],
  ] as const)("two tasks that end in %s %j are %i restarts", (state, extra, count, isCrashing) => {
    const c = running();
    for (let i = 0; i < 2; i++) {
      c.update(taskIds(c)[0]!, state, extra);
      c.advance(8000);
    }
    expect([restarts(c), entries(c, "kind=failure").length]).toMatchObject([{ count, isCrashing }, count]);
  });

  it("an app that is created again continues its history with no restarts", () => {
    const c = running();
    crash(c);
    change(c, "DELETE", "/v2/apps/web");
    expect(c.store.has("restarts/web")).toBe(false);
    change(c, "POST", "/v2/apps", sleepApp("/web"));
    expect([restarts(c), entries(c, "kind=failure").length]).toEqual([{ count: 0, isCrashing: false }, 1]);
  });

  it("a pod lists the container that failed, and counts one restart for the instance", () => {
    const c = cluster();
    const containers = ["a", "b"].map((name) => ({ name, exec: { command: { shell: "sleep 9" } }, resources: {} }));
    change(c, "POST", "/v2/pods", { id: "/p", containers });
    const failed = [0, 1].map((i) => {
      const id = taskIds(c)[i]!;
      c.update(id, "TASK_FAILED");
      c.advance(8000);
      return id;
    });
    const status = c.http("GET", `/v2/pods/p::status?${embeds}`).json;
    expect(entries(c, "app=/p&kind=failure").map(({ taskId }) => taskId)).toEqual(failed);
    expect([status.restarts.count, appState(podStateFacts(status), undefined, c.nowMs)]).toEqual([2, "crashing"]);
    expect(c.http("GET", "/v2/pods/p::status").json).not.toHaveProperty("restarts");
  });

  it("job runs have no entries", () => {
    const c = cluster();
    change(c, "POST", "/v1/jobs", { id: "j", run: { cmd: "sleep 9" } });
    change(c, "POST", "/v1/jobs/j/runs");
    crash(c);
    expect(storedKeys(c)).toEqual([]);
  });
});

it("an outage of all instances is one health entry, and its end is another, with a failover in between", () => {
  const c = running(3, { healthChecks: [{ intervalSeconds: 1, maxConsecutiveFailures: 0, gracePeriodSeconds: 0 }] });
  c.probe = () => ({ kind: "http", status: 500 });
  c.advance(10_000);
  c.restart();
  c.advance(10_000);
  c.probe = () => ({ kind: "http", status: 200 });
  c.advance(10_000);
  expect(entries(c, "kind=health").map(({ code }) => code)).toEqual(["unhealthy", "healthy"]);
});

describe("the endpoint", () => {
  it("filters by group, kind and time, and pages with `after`", () => {
    const c = cluster();
    for (const id of ["/shop/a", "/shop/b", "/shopping"]) change(c, "POST", "/v2/apps", sleepApp(id));
    const all = entries(c);
    const get = (query: string): unknown => c.http("GET", `/v2/history?${query}`).json;
    expect(entries(c, "app=shop&kind=change,scaling").map(({ appId }) => appId)).toEqual(["/shop/a", "/shop/b"]);
    expect(entries(c, `since=${all[2]!.timestamp}`)).toEqual(all.slice(2));
    expect(get("limit=2")).toEqual({ entries: all.slice(4), hasMore: true });
    expect(get(`limit=2&after=${all[0]!.id}`)).toEqual({ entries: all.slice(1, 3), hasMore: true });
    expect(get(`limit=2&after=${all[3]!.id}`)).toEqual({ entries: all.slice(4), hasMore: false });
  });

  it.each(["kind=x", "limit=0", "limit=10001", "limit=x", "after=-1", "since=yesterday"])("rejects %s", (query) => {
    expect(cluster().http("GET", `/v2/history?${query}`).status).toBe(422);
  });

  it("shows a caller only the apps that the caller may view", () => {
    const { ann, olga } = teams();
    for (const id of ["/eng/a", "/ops/b", "/ops/deleted"]) olga("POST", "/v2/apps", sleepApp(id, 0));
    olga("DELETE", "/v2/apps/ops/deleted");
    expect(new Set(ann("GET", "/v2/history").json.entries.map(({ appId }: HistoryEntry) => appId))).toEqual(new Set(["/eng/a"]));
    const statuses = ["/eng", "/ops", "/ops/b", "/ops/deleted", "/ops/none"].map(
      (id) => ann("GET", `/v2/history?app=${id}`).status,
    );
    expect(statuses).toEqual([200, 404, 404, 404, 404]);
  });
});

it("does not count a launch that the master or agent rejected as a restart", () => {
  const c = running();
  c.update(taskIds(c)[0]!, "TASK_DROPPED", { reason: "REASON_INVALID_OFFERS" });
  c.advance(8000);
  expect([taskIds(c).length, restarts(c)]).toEqual([1, { count: 0, isCrashing: false }]);
});
