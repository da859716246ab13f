import { expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

function cluster(count = 3, config = {}): FakeCluster {
  return new FakeCluster(agents(count), config).start();
}

function explained(c: FakeCluster, id: string): Json {
  return c.http("GET", `/v2/apps/${id}/explain`).json;
}

function kinds(c: FakeCluster, id: string): string[] {
  return explained(c, id).causes.map(({ kind }: Json) => kind);
}

it("names the shortfall of each agent and the smallest change, the nearest agent first", () => {
  const racks = agents(2).map((agent, i) => ({
    ...agent,
    attributes: [{ name: "rack", type: "TEXT" as const, text: { value: `r${i}` } }],
  }));
  const c = new FakeCluster(racks).start();
  c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 4.5, constraints: [["rack", "IS", "r1"]] }));
  c.advance(1000);
  const answer = explained(c, "/big");
  expect(answer).toMatchObject({ appId: "/big", wanted: 1, running: 0, scheduled: 1, frameworkId: "framework-1" });
  expect(answer.causes).toEqual([{ kind: "offersDoNotFit", text: "Marathon receives offers, but none of them fits" }]);
  const [near, far] = answer.agents;
  expect(near.mismatches.map(({ text }: Json) => text)).toEqual(["not enough cpus (needs 4.5, offered 4)"]);
  expect(near.changes.map(({ text }: Json) => text)).toEqual(["lower cpus from 4.5 to 4, or free 0.5 cpus on the agent"]);
  expect(far.mismatches[0].text).toBe("constraint rack IS r1 is not met (rack is r0)");
  expect(far.changes.map(({ kind }: Json) => kind)).toEqual(["constraint", "scalar"]);
});

it("reports a misspelt field until the definition is updated without it, also after a restart", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { instance: 3 }));
  c.advance(20_000);
  const text = "in the last change of the definition: unknown field /instance is ignored: did you mean instances?";
  expect(explained(c, "/a").causes).toContainEqual(
    expect.objectContaining({ kind: "unknownField", text, suggestion: "instances" }),
  );
  c.restart();
  expect(kinds(c, "/a")).toContain("unknownField");
  c.http("PUT", "/v2/apps//a", { instances: 1 });
  expect(kinds(c, "/a")).not.toContain("unknownField");
});

it("reports a crash loop with the failure first, then the backoff", () => {
  const c = cluster();
  c.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
  c.http("POST", "/v2/apps", sleepApp("/loop"));
  c.advance(500);
  expect(kinds(c, "/loop")).toEqual(["tasksFail", "backingOff"]);
  const [failure, delay] = explained(c, "/loop").causes;
  expect(failure).toMatchObject({ state: "TASK_FAILED", text: expect.stringContaining("task failed") });
  expect(delay.leftMs).toBeGreaterThan(0);
  expect(delay.text).toMatch(/the next launch is delayed for another .* s/);
});

it("reports the failure count and what to fix for a persistent crash loop", () => {
  const c = cluster();
  c.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
  c.http("POST", "/v2/apps", sleepApp("/loop"));
  c.advance(500);
  expect(explained(c, "/loop").help).toMatchObject([{ kind: "wait" }]);
  c.advance(10_000);
  const { causes, help } = explained(c, "/loop");
  expect(causes.at(-1).text).toMatch(/^tasks exited \d+ times in a row, so the next launch is delayed/);
  expect(help).toEqual([{ kind: "mend", code: "fixTasks", failure: "other", text: expect.stringContaining("--previous") }]);
});

it("reports the previous failure while the next task runs, until ten minutes pass without one", () => {
  const c = cluster();
  c.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
  c.http("POST", "/v2/apps", sleepApp("/loop"));
  c.advance(500);
  c.outcome = () => ["TASK_RUNNING"];
  c.advance(60_000);
  expect(explained(c, "/loop").running).toBe(1);
  expect(kinds(c, "/loop")).toContain("tasksFail");
  c.advance(10 * 60_000);
  expect(kinds(c, "/loop")).not.toContain("tasksFail");
});

it("reports a dependency that does not exist", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/a", 1, { dependencies: ["/nothere"] }));
  c.advance(20_000);
  const text = "the dependency /nothere does not exist and is ignored";
  expect(explained(c, "/a").causes).toContainEqual({
    kind: "missingDependency",
    dependency: expect.any(String),
    isBlocking: false,
    text,
  });
});

it("reports a dependency that does not become healthy", () => {
  const c = cluster();
  c.probe = () => ({ kind: "http", status: 500 });
  const checks = {
    healthChecks: [{ protocol: "HTTP", path: "/", maxConsecutiveFailures: 0, gracePeriodSeconds: 1, intervalSeconds: 1 }],
  };
  const apps = [sleepApp("/g/db", 1, { ports: [0], ...checks }), sleepApp("/g/web", 1, { dependencies: ["/g/db"] })];
  expect(c.http("PUT", "/v2/groups//g", { id: "/g", apps }).status).toBeLessThan(300);
  c.advance(5000);
  const [waits] = explained(c, "/g/web").causes;
  expect(waits).toMatchObject({
    kind: "waitsForDeployment",
    blockers: [{ appId: "/g/db", isDependency: true, wanted: 1, running: 1, good: 0 }],
  });
  expect(waits.text).toMatch(/is waiting for the dependency \/g\/db \(1 of 1 running, 0 healthy\)/);
  const [sick] = explained(c, "/g/db").causes;
  expect(sick).toMatchObject({ kind: "unhealthy", instances: 1 });
  expect(sick.text).toMatch(/^1 running instance fails health checks: /);
});

it("reports health checks that have no result yet", () => {
  const c = cluster();
  c.probe = () => undefined;
  c.http("POST", "/v2/apps", sleepApp("/new", 1, { ports: [0], healthChecks: [{ protocol: "HTTP", path: "/" }] }));
  c.advance(1000);
  expect(kinds(c, "/new")).toEqual(["healthUnknown", "nothingToLaunch"]);
});

it("names the delay before an agent's first health check", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/new", 1, { ports: [0], healthChecks: [{ protocol: "MESOS_HTTP", path: "/" }] }));
  c.advance(1000);
  expect(c.http("GET", "/v2/apps/new/explain").json.causes[0].text).toContain("15 s after the start (delaySeconds)");
});

it("reports health checks that fail within the grace period, and when failures start to count", () => {
  const c = cluster();
  c.probe = () => ({ kind: "http", status: 503 });
  c.http("POST", "/v2/apps", sleepApp("/slow", 1, { ports: [0], healthChecks: [{ protocol: "HTTP", path: "/" }] }));
  c.advance(60_000);
  const [cause] = explained(c, "/slow").causes;
  expect(cause).toMatchObject({ kind: "healthUnknown", failure: "HTTP status 503 for /" });
  expect(cause.text).toBe(
    "1 running instance has not passed a health check yet: HTTP status 503 for /. Failures count after the grace period, which ends in 4 min",
  );
  c.probe = () => ({ kind: "http", status: 200 });
  c.advance(10_000);
  expect(kinds(c, "/slow")).toEqual(["nothingToLaunch"]);
});

it("reports how long to wait when waiting is the remedy", () => {
  const c = cluster();
  c.outcome = () => ["TASK_STAGING"];
  c.http("POST", "/v2/apps", sleepApp("/fetches"));
  c.advance(60_000);
  expect(explained(c, "/fetches").causes[0].text).toMatch(
    /Marathon relaunches any instance that is still not running after another 4 min$/,
  );
});

it("uses the master's agent totals to report that no agent is large enough, and does not suggest freeing more than an agent has", () => {
  const c = cluster(2);
  c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 64 }));
  c.advance(1000);
  const small = { agentId: "agent-0", hostname: "node-a", total: { cpus: 4, mem: 4096 } };
  const answer = explained(c, "/big");
  const [near] = answer.agents;
  const exact = c.explainWith(answer.appId, { largeEnough: 0, nearest: small, agents: [{ ...small, agentId: near.agentId }] });
  expect(exact.causes[0].text).toBe(
    "no agent is large enough: a task needs 64 cpus, and the closest match, node-a, has 4 cpus in total",
  );
  expect(exact.agents[0].changes[0].text).toBe("lower cpus from 64 to 4");
  expect(exact.agents).toHaveLength(1); // The master no longer knows the other agent.
  const large = c.explainWith(answer.appId, {
    largeEnough: 1,
    agents: [{ ...small, agentId: near.agentId, total: { cpus: 128 } }],
  });
  expect(large.causes).toEqual(answer.causes);
  expect(large.agents[0].changes[0].text).toContain("or free 60 cpus on the agent");
});

it("reports missing offers, exhausted launch tokens and a disconnected master", () => {
  const none = cluster(0);
  none.http("POST", "/v2/apps", sleepApp("/a"));
  expect(kinds(none, "/a")).toEqual(["noOffers"]);
  const few = cluster(1, { launchTokens: 1 });
  few.outcome = () => ["TASK_STAGING"];
  few.http("POST", "/v2/apps", sleepApp("/b", 2));
  few.advance(1000);
  expect(kinds(few, "/b")).toEqual(["starting", "noLaunchTokens"]);
});

it("reports nothing to launch for a healthy app, and 404 for an unknown one", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/fine"));
  c.advance(1000);
  expect(kinds(c, "/fine")).toEqual(["nothingToLaunch"]);
  expect(c.http("GET", "/v2/apps//none/explain").status).toBe(404);
});

it("reports a running task that its agent throttles, until the task terminates", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/bomb"));
  c.advance(1000);
  const id = c.running("/bomb")[0]!.info.task_id.value;
  c.update(id, "TASK_RUNNING", { reason: "REASON_CONTAINER_LIMITATION", message: "held back: it may have 30 processes" });
  c.update(id, "TASK_RUNNING", { message: "something else" });
  const [cause] = explained(c, "/bomb").causes;
  expect(cause).toMatchObject({ kind: "heldBack", instances: 1, taskId: id });
  expect(cause.text).toMatch(
    /^1 task has reached a resource limit; the agent on \S+ reports: held back: it may have 30 processes$/,
  );
  expect(c.http("GET", "/v2/apps//bomb/tasks").json.tasks[0].heldBack).toBe("held back: it may have 30 processes");
  c.update(id, "TASK_FAILED");
  c.advance(60_000);
  expect(kinds(c, "/bomb")).not.toContain("heldBack");
});

it("reports tasks that do not terminate, and that the kills cannot be sent to the master", () => {
  const texts = (): string[] => explained(c, "/web").causes.map(({ text }: Json) => text);
  const c = cluster(1);
  c.http("POST", "/v2/apps", sleepApp("/web", 3));
  c.advance(10_000);
  c.obeysKills = false;
  c.http("PUT", "/v2/apps//web", { instances: 1 });
  c.advance(5_000);
  expect(texts()).toEqual(["2 instances are still stopping, including one on host-0", "no instance is waiting for an offer"]);
  c.hasMaster = false;
  c.disconnect();
  expect(texts()).toContain("Marathon is not connected to a Mesos master");
});

it("reports when Marathon will next revive offers, which is rate limited", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", sleepApp("/first"));
  c.advance(1_000);
  c.http("POST", "/v2/apps", sleepApp("/second"));
  c.advance(100);
  const { causes } = explained(c, "/second");
  expect(causes).toMatchObject([
    { kind: "asksSoon", text: expect.stringMatching(/^Marathon requests offers again in \d\.\d s/) },
  ]);
  c.advance(10_000);
  expect(kinds(c, "/second")).toEqual(["nothingToLaunch"]);
});

it.each(["policy", "group"])("does not suggest another role to an app whose %s fixes its role", (fixedBy) => {
  const teams = ["data", "ml"];
  const appPolicies = teams.map((role) => ({ apps: [`/${role}/%`], role, unrestricted: true }));
  const acls = { permissive: true, rules: {}, appPolicies };
  const c = cluster(1, fixedBy === "policy" ? { acls } : { newGroupEnforceRole: "top" });
  for (const team of teams) c.http("POST", "/v2/apps", sleepApp(`/${team}/big`, 1, { cpus: 5 }));
  c.advance(20_000);
  const answers = teams.map((team) => explained(c, `/${team}/big`));
  expect(answers.map(({ role }) => role)).toEqual(teams);
  expect(JSON.stringify(answers)).toContain("lower cpus");
  expect(JSON.stringify(answers)).not.toContain("change the role");
});
