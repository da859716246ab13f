/** Jobs that take their settings from an app: `run.app`, and the app field `schedule`. */
import { decodeUtf8, type TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { deploy, explained, hostsOf, listed, mount, on } from "./named-app.ts";
import { allow, teamRules, teams } from "./teams.ts";

function app(id: string, more: object = {}, volumes: readonly object[] = []): object {
  const docker = { image: "shop:1", parameters: [{ key: "entrypoint", value: "tini" }] };
  return { id, cpus: 0.2, mem: 64, networks: [{ mode: "container/bridge" }], container: { docker, volumes }, ...more };
}

function isRun({ task_id }: TaskInfo): boolean {
  return /_\d{14}[A-Z]/.test(task_id.value);
}

function runs(c: FakeCluster): TaskInfo[] {
  return [...c.tasks.values()].map(({ info }) => info).filter(isRun);
}

function submit(c: FakeCluster, run: object, id = "shop.once"): TaskInfo | undefined {
  const { status, text } = c.http("POST", "/v1/runs", { id, run: { app: "web", ...run } });
  expect(status, text).toBe(201);
  c.advance(8_000);
  return runs(c).at(-1);
}

function finishingRuns(): FakeCluster {
  const c = cluster();
  c.outcome = (info) => (isRun(info) ? ["TASK_RUNNING", "TASK_FINISHED"] : ["TASK_RUNNING"]);
  return c;
}

describe("a job with run.app", () => {
  it("has the app's image, entrypoint, environment and resources, but not its ports or checks", () => {
    const c = cluster();
    const service = {
      healthChecks: [{ protocol: "MESOS_TCP" }],
      env: { A: "1", B: "1" },
      compose: { service: "web", entrypointArgs: 1 },
    };
    deploy(c, app("/shop/web", { ...service, instances: 0, args: ["--", "serve"] }));
    const task = submit(c, { args: ["fix"], env: { B: "2" }, mem: 256 });
    expect([task?.command?.arguments, task?.container?.docker?.image]).toEqual([["--", "fix"], "shop:1"]);
    expect([task?.health_check, task?.container?.docker?.port_mappings ?? []]).toEqual([undefined, []]);
    const env = Object.fromEntries(task?.command?.environment?.variables?.map(({ name, value }) => [name, value]) ?? []);
    expect(env).toMatchObject({ A: "1", B: "2" });
    expect(task?.resources?.map(({ scalar }) => scalar?.value)).toEqual([0.2, 256]);
    expect(submit(c, {}, "shop.default")?.command?.arguments).toEqual(["--", "serve"]);
    expect(JSON.stringify(submit(c, { cmd: "ls" }, "shop.shell"))).not.toContain("tini");
  });

  it("runs at the named volumes, creates no persistent one, and releases the app afterwards", () => {
    const c = finishingRuns();
    deploy(c, app("/shop/web", {}, [mount("media"), { containerPath: "own", persistent: { size: 10 } }]));
    expect(submit(c, {})?.agent_id).toEqual(c.running("/shop/web")[0]?.info.agent_id);
    expect([listed(c).length, c.marathon.state.jobs.byVolume.mounting("/shop/media").size]).toEqual([2, 0]);
    expect(c.http("GET", "/v1/jobs/shop.once").json.isOneOff).toBe(true);
  });

  it("runs on the machine of the app's host paths", () => {
    const c = cluster();
    const web = app("/shop/web", { labels: { MESOLITE_COMPOSE_SERVICE: "web" } }, [{ containerPath: "/d", hostPath: "/srv/d" }]);
    deploy(c, { ...web, ...on(c.agents[2]!.hostname) });
    deploy(c, { ...web, constraints: [], instances: 0 });
    expect(submit(c, {})?.agent_id.value).toBe("agent-2");
  });

  it("is read from a record of 0.5.0, and survives a failover", () => {
    const c = cluster();
    deploy(c, app("/shop/web"));
    c.http("POST", "/v1/jobs", { id: "shop.once", run: { app: "web", args: ["fix"] } });
    const job = JSON.parse(decodeUtf8(c.store.get("jobs/shop.once")!));
    const record = { ...job, command: { args: ["fix"] }, run: { ...job.run, cmd: "exit 125", args: undefined } };
    c.store.set("jobs/shop.once", new TextEncoder().encode(JSON.stringify(record)));
    c.restart();
    c.http("POST", "/v1/jobs/shop.once/runs");
    c.restart();
    c.advance(8_000);
    expect(runs(c).map(({ command }) => [command?.value, command?.arguments])).toEqual([[undefined, ["fix"]]]);
  });

  it("fails its scheduled runs once the app is gone", () => {
    const c = cluster();
    deploy(c, app("/shop/web"));
    c.http("POST", "/v1/jobs", { id: "shop.j", schedules: [{ id: "s", cron: "* * * * *" }], run: { app: "web", cmd: "fix" } });
    c.http("DELETE", "/v2/apps/shop/web");
    c.advance(60_000);
    const { history } = c.http("GET", "/v1/jobs/shop.j?embed=history").json;
    expect([runs(c), history.failedFinishedRuns[0].reason]).toEqual([[], "appUnavailable"]);
    expect(c.http("GET", "/v1/jobs/shop.j/explain").text).toContain("until the app /shop/web has been deployed");
  });

  it.each([
    ["shop.j", { app: "nope" }, "does not exist"],
    ["other.j", { app: "/shop/web" }, "in the group of the job"],
    ["shop.j", { app: "web", docker: { image: "x" } }, "cannot be combined with app"],
    ["shop.j", { cmd: "cat", stdin: true }, "requires a Docker container"],
  ])("rejects %s with %j", (id, run, message) => {
    const c = cluster();
    deploy(c, app("/shop/web"));
    expect(c.http("POST", "/v1/runs", { id, run }).text).toContain(message);
  });

  it("needs the permission to update the app, and obeys the current policy", () => {
    const rules = [...teamRules, allow("otto", "/eng/j")];
    const { ann, otto, setAcls } = teams({ create_apps: rules, update_apps: rules });
    ann("POST", "/v2/apps", app("/eng/web", { user: "nobody" }, [{ containerPath: "/d", hostPath: "/srv/d" }]));
    const job = { id: "eng.j", run: { app: "web" } };
    const responses = [otto("POST", "/v1/runs", job), ann("POST", "/v1/jobs", job), otto("POST", "/v1/jobs/eng.j/runs")];
    expect(responses.map(({ status }) => status)).toEqual([403, 201, 403]);
    setAcls({ app_policies: [{ apps: ["/eng/%"], users: ["nobody"] }] });
    expect(ann("POST", "/v1/runs", { ...job, id: "eng.k" }).text).toContain("/srv/d");
  });
});

describe("an app with a schedule", () => {
  const cron = (version: string, more: object = {}): object =>
    app("/shop/cron", { schedule: "* * * * *", args: [version], ...more });
  const versions = (c: FakeCluster): string =>
    runs(c)
      .map(({ command }) => command?.arguments?.[0])
      .join("");

  it("can have several cron expressions", () => {
    const c = finishingRuns();
    deploy(c, cron("a", { schedule: { cron: "0 3 * * *", additionalCrons: ["0 1 * * 0"] } }));
    expect(c.http("GET", "/v1/jobs/shop.cron/schedules").json).toMatchObject([{ cron: "0 3 * * *" }, { cron: "0 1 * * 0" }]);
  });

  it("without manualRuns starts only on its schedule", () => {
    const c = finishingRuns();
    deploy(c, cron("a", { schedule: { cron: "* * * * *", manualRuns: false } }));
    const attempts = [
      c.http("POST", "/v1/jobs/shop.cron/runs"),
      c.http("POST", "/v1/runs", { id: "shop.x", run: { app: "cron" } }),
    ];
    for (const { text } of attempts) expect(text).toContain("only on its schedule");
    c.advance(58_000);
    expect(versions(c)).toBe("a");
  });

  it("has a job that follows updates, rollbacks, failovers and removal", () => {
    const c = finishingRuns();
    for (const change of [() => deploy(c, cron("a")), () => deploy(c, cron("b"))]) {
      change();
      c.advance(58_000);
    }
    c.http("POST", "/v2/apps/shop/cron/rollback", {});
    c.restart();
    c.advance(60_000);
    expect([versions(c), hostsOf(c)]).toEqual(["aba", []]);
    expect(explained(c, "/shop/cron")).toContain("notDue");
    c.http("DELETE", "/v2/groups/shop");
    c.advance(1_000);
    expect(c.http("GET", "/v1/jobs").json).toEqual([]);
  });

  it.each([
    ["* * * * *", "a"],
    [{ cron: "* * * * *", concurrencyPolicy: "ALLOW" }, "aa"],
    [{ cron: "* * * * *", enabled: false }, ""],
  ])("with %j and a long run starts %j", (schedule, expected) => {
    const c = cluster();
    deploy(c, cron("a", { schedule }));
    c.advance(120_000);
    expect(versions(c)).toBe(expected);
  });

  it.each([
    ["TASK_FINISHED", "ab"],
    ["TASK_FAILED", "aa"],
  ] as const)("after a migration with %s has run %s", (state, expected) => {
    const c = finishingRuns();
    deploy(c, cron("a"));
    deploy(c, cron("b"), app("/shop/migrate", { lifecycle: "once" }));
    c.restart();
    c.advance(50_000);
    expect(explained(c, "/shop/cron")).toContain("previous version until the migration /shop/migrate");
    c.update(c.running("/shop/migrate")[0]!.info.task_id.value, state);
    c.advance(60_000);
    expect(versions(c)).toBe(expected);
  });

  it("returns to the machine of its host paths", () => {
    const c = finishingRuns();
    const more = { schedule: "* * * * *", labels: { MESOLITE_COMPOSE_SERVICE: "cron" } };
    c.away.add("agent-0");
    deploy(c, app("/shop/cron", more, [{ containerPath: "/d", hostPath: "/srv/d" }]));
    c.advance(60_000);
    c.away.clear();
    c.restart();
    c.advance(60_000);
    expect(runs(c).map(({ agent_id }) => agent_id.value)).toEqual(["agent-1", "agent-1"]);
  });

  it("does not share its job ID, and its job cannot be edited", () => {
    const c = cluster();
    const job = { id: "shop.cron", run: { cmd: "true" } };
    c.http("POST", "/v1/jobs", job);
    expect(c.http("POST", "/v2/apps", cron("a")).text).toContain("needs the job ID shop.cron");
    c.http("DELETE", "/v1/jobs/shop.cron");
    deploy(c, cron("a"));
    const path = "/v1/jobs/shop.cron";
    for (const { text } of [c.http("PUT", path, job), c.http("DELETE", path), c.http("DELETE", `${path}/schedules/default`)])
      expect(text).toContain("defined by the schedule of the app /shop/cron");
  });

  it.each([
    [{ schedule: "nightly" }, "/schedule"],
    [{ schedule: { cron: "0 3 * * *", timezone: "Mars" } }, "/schedule/timezone"],
    [{ instances: 2 }, "/instances"],
    [{ id: "/shop/a.b" }, "/schedule"],
  ])("rejects %j", (more, path) => {
    expect(cluster().http("POST", "/v2/apps", cron("a", more)).json.details[0].path).toBe(path);
  });
});
