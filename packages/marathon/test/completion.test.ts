import { describe, expect, test } from "vitest";
import { withCurrentTasks } from "../src/backup/with-current-tasks.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

type Fields = Record<string, unknown>;

/** A cluster with the group /shop. */
class Shop extends FakeCluster {
  constructor() {
    super(agents(2), { minReviveOffersIntervalMs: 100 });
    this.start();
  }

  send(method: string, path: string, body?: unknown): Json {
    const { status, text, json } = this.http(method, path, body);
    expect(status, text).toBeLessThan(300);
    this.advance(5_000);
    return json;
  }

  apply(apps: readonly Fields[], query = ""): Json {
    return this.send("PUT", `/v2/groups/shop${query}`, { apps });
  }

  ids(name: string): string[] {
    return this.running(`/shop/${name}`).map(({ info }) => info.task_id.value);
  }

  report(
    name: string,
    ...[state, extra]: Parameters<FakeCluster["update"]> extends [string, ...infer Rest] ? Rest : never
  ): void {
    this.update(this.ids(name)[0]!, state, extra);
    this.advance(5_000);
  }

  /** The commands of all tasks that the app has had. */
  launches(name: string): unknown[] {
    return [...this.tasks.values()].flatMap(({ info }) => (info.name === `${name}.shop` ? [info.command?.value] : []));
  }

  stateOf(name: string): string | undefined {
    return this.http("GET", `/v2/apps::summary?app=/shop/${name}`).json.apps[0]?.state;
  }

  causes(name: string): Json[] {
    return this.http("GET", `/v2/apps/shop/${name}/explain`).json.causes;
  }

  failOver(): void {
    this.restart();
    this.advance(30_000);
  }
}

const app = (id: string, more: Fields = {}): Fields => sleepApp(id, 1, { cmd: "v1", ...more });
const checked = { healthChecks: [{ protocol: "COMMAND", command: { value: "true" } }] };
const mounting = (volume: Fields): Fields => ({
  container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", ...volume }] },
});
const [shared, own] = [mounting({ named: { name: "data" } }), mounting({ persistent: { size: 10 } })];

describe("untilDone", () => {
  const seed = (more: Fields = {}): Fields => app("seed", { lifecycle: "untilDone", ...more });

  test.each([{}, own, shared])("an exit with 0 is final until a change or a restart: %j", (more) => {
    const shop = new Shop();
    shop.apply([seed(more)]);
    shop.report("seed", "TASK_FINISHED");
    shop.failOver();
    shop.apply([seed(more)]);
    expect([shop.stateOf("seed"), shop.launches("seed")]).toEqual(["complete", ["v1"]]);
    const reserved = (name: string): unknown[] =>
      shop.agents.flatMap(({ id }) => shop.reservations.of(id)).filter((one) => one.name === name);
    expect([...reserved("cpus"), ...reserved("mem")]).toEqual([]);
    const disks = reserved("disk");
    shop.send("POST", "/v2/apps/shop/seed/restart");
    shop.report("seed", "TASK_FINISHED");
    shop.apply([seed({ ...more, cmd: "v2" })]);
    expect([shop.launches("seed"), reserved("disk")]).toEqual([["v1", "v1", "v2"], disks]);
    shop.report("seed", "TASK_FINISHED");
    shop.apply([]);
    expect(shop.store.has("completions/shop/seed")).toBe(false);
  });

  test.each([
    ["TASK_FINISHED", "REASON_EXECUTOR_TERMINATED"],
    ["TASK_FAILED", "REASON_EXECUTOR_TERMINATED"],
    ["TASK_GONE", "REASON_AGENT_RESTARTED"],
    ["TASK_KILLED", "REASON_AGENT_DRAINING"],
  ] as const)("a server returns after %s with %s, even without retries", (state, reason) => {
    const shop = new Shop();
    shop.apply([seed({ maxRetries: 0 })]);
    shop.report("seed", state, { reason });
    expect(shop.ids("seed")).toHaveLength(1);
  });

  test("the agent's update decides, also if a reconciliation overtakes it", () => {
    const shop = new Shop();
    shop.apply([seed()]);
    const [id = ""] = shop.ids("seed");
    shop.update(id, "TASK_FINISHED", { reason: "REASON_RECONCILIATION", uuid: undefined });
    shop.update(id, "TASK_FINISHED", { reason: "REASON_EXECUTOR_TERMINATED" });
    shop.advance(5_000);
    expect(shop.ids("seed")).toHaveLength(1);
  });

  test("instances complete separately, and resuming the app runs them again", () => {
    const shop = new Shop();
    shop.apply([seed({ instances: 2 })]);
    shop.report("seed", "TASK_FINISHED");
    expect([shop.stateOf("seed"), shop.ids("seed").length]).toEqual(["running", 1]);
    for (const instances of [0, 2]) shop.apply([seed({ instances })]);
    expect(shop.ids("seed")).toHaveLength(2);
  });

  test("a new version without retries fails, and the old one keeps running", () => {
    const shop = new Shop();
    shop.apply([seed({ maxRetries: 0 })]);
    const old = shop.ids("seed");
    shop.outcome = () => ["TASK_RUNNING", "TASK_FAILED"];
    shop.apply([seed({ maxRetries: 0, cmd: "v2" })]);
    expect([shop.ids("seed"), shop.launches("seed"), shop.stateOf("seed")]).toEqual([old, ["v1", "v2"], "running"]);
  });
});

describe("once", () => {
  const migrate = (more: Fields = {}): Fields => app("migrate", { lifecycle: "once", dependencies: ["db"], ...more });
  const web = (more: Fields = {}): Fields => app("web", { dependencies: ["migrate"], ...more });
  const release = (cmd: string, more: Fields = {}): Fields[] => [app("db"), migrate({ cmd, ...more }), web({ cmd, ...more })];

  function released(apps = release("v1")): Shop {
    const shop = new Shop();
    shop.apply(apps);
    expect(shop.launches("web")).toEqual([]);
    shop.report("migrate", "TASK_FINISHED");
    shop.advance(15_000);
    return shop;
  }

  test("runs when a dependant changes, but not for scaling, a restart, a failover or the same definition", () => {
    const shop = released();
    shop.apply(release("v1"));
    shop.send("PUT", "/v2/groups/shop", { scaleBy: 2 });
    shop.send("POST", "/v2/apps/shop/web/restart");
    for (const instances of [0, 1]) shop.send("PUT", "/v2/apps/shop/migrate", { instances });
    shop.failOver();
    expect(shop.launches("migrate")).toHaveLength(1);
    shop.send("PUT", "/v2/apps/shop/web", { cmd: "v2" });
    shop.failOver();
    expect(shop.launches("web")).not.toContain("v2");
    shop.report("migrate", "TASK_FINISHED");
    expect([shop.launches("migrate").length, shop.launches("web").at(-1)]).toEqual([2, "v2"]);
  });

  test.each([{}, shared, own])("a failure touches no dependant and no removed app, and is tried again: %j", (more) => {
    const shop = released([...release("v1", more), app("old", more)]);
    const before = [shop.ids("web"), shop.ids("old")];
    shop.apply(release("v2", more));
    shop.report("migrate", "TASK_FAILED", { message: "Command exited with status 3" });
    shop.failOver();
    expect([shop.ids("web"), shop.ids("old")]).toEqual(before);
    expect(["migrate", "web", "old"].map((name) => shop.stateOf(name))).toEqual(["failed", "running", "running"]);
    expect(shop.causes("migrate")[0].text).toContain("status 3");
    shop.apply(release("v2", more));
    shop.report("migrate", "TASK_FINISHED");
    expect([shop.launches("migrate"), shop.launches("web"), shop.ids("old")]).toEqual([["v1", "v2", "v2"], ["v1", "v2"], []]);
  });

  test.each([false, true])(
    "a failed first release keeps the database and starts no dependant (forced change: %s)",
    (isForced) => {
      const shop = new Shop();
      shop.apply(release("v1"));
      if (isForced) shop.send("PUT", "/v2/apps/shop/db?force=true", { instances: 2 });
      shop.report("migrate", "TASK_FAILED");
      shop.failOver();
      expect([shop.stateOf("db"), shop.stateOf("migrate"), shop.launches("web")]).toEqual(["running", "failed", []]);
      shop.apply(release("v1"));
      shop.report("migrate", "TASK_FINISHED");
      expect(shop.stateOf("web")).toBe("running");
    },
  );

  test.each(["scaling", "release"])("a forced %s and its rollback start no version whose migration has not run", (change) => {
    const shop = new Shop();
    shop.apply(release("v1"));
    const { deploymentId } =
      change === "scaling"
        ? shop.send("PUT", "/v2/apps/shop/web?force=true", { instances: 2 })
        : shop.apply(release("v2"), "?force=true");
    shop.send("DELETE", `/v2/deployments/${deploymentId}`);
    expect([shop.launches("web"), shop.ids("migrate")]).toEqual([[], []]);
  });

  test("retries are counted across a failover", () => {
    const shop = new Shop();
    shop.apply([app("db"), migrate({ maxRetries: 1 }), web()]);
    shop.report("migrate", "TASK_FAILED");
    shop.failOver();
    shop.report("migrate", "TASK_FAILED");
    expect([shop.stateOf("migrate"), shop.launches("migrate").length]).toEqual(["failed", 2]);
  });

  test("waits for an unchanged dependency that is unhealthy", () => {
    const shop = new Shop();
    shop.apply([app("db", checked)]);
    for (const healthy of [true, false]) shop.report("db", "TASK_RUNNING", { healthy });
    shop.apply([app("db", checked), migrate()]);
    expect(shop.causes("migrate")[0]).toMatchObject({ waitsFor: "dependency", dependency: "/shop/db" });
    shop.report("db", "TASK_RUNNING", { healthy: true });
    expect(shop.ids("migrate")).toHaveLength(1);
  });

  test.each(["deployment", "app"])("a rollback of the %s stops the run, and does not run the old version", (what) => {
    const shop = released();
    const { deploymentId } = shop.apply(release("v2"));
    if (what === "app") shop.send("POST", "/v2/apps/shop/migrate/rollback");
    else shop.send("DELETE", `/v2/deployments/${deploymentId}`);
    expect([shop.launches("migrate"), shop.launches("web"), shop.stateOf("migrate")]).toEqual([["v1", "v2"], ["v1"], "complete"]);
  });

  test("a forced change takes over an unchanged run, and replaces another only after it has stopped", () => {
    const shop = released();
    shop.apply(release("v2"));
    const [run = ""] = shop.ids("migrate");
    shop.send("PUT", "/v2/apps/shop/web?force=true", { cmd: "v3" });
    expect(shop.ids("migrate")).toEqual([run]);
    shop.report("migrate", "TASK_UNREACHABLE");
    shop.apply(release("v4"), "?force=true");
    shop.failOver();
    expect(shop.causes("migrate")[0]).toMatchObject({ waitsFor: "previousRun" });
    shop.update(run, "TASK_RUNNING");
    shop.advance(5_000);
    shop.report("migrate", "TASK_FAILED");
    expect([shop.launches("migrate"), shop.launches("web")]).toEqual([["v1", "v2", "v4"], ["v1"]]);
    expect(shop.marathon.state.root.apps.get("/shop/web")?.cmd).toBe("v1");
  });

  test("a deadline stops the run, and starts no dependant", () => {
    const shop = new Shop();
    shop.apply([app("db"), migrate({ upgradeStrategy: { deadlineSeconds: 30 } }), web()]);
    shop.advance(40_000);
    expect([shop.stateOf("migrate"), shop.ids("migrate"), shop.launches("web")]).toEqual(["failed", [], []]);
  });

  test("a chain runs in order, and an optional link may fail", () => {
    const shop = new Shop();
    const last = { dependencies: ["seed"], dependencyOptions: { seed: { required: false } } };
    for (const cmd of ["v1", "v2"]) {
      shop.apply([app("db"), migrate(), app("seed", { lifecycle: "once", dependencies: ["migrate"] }), web({ cmd, ...last })]);
      expect(shop.ids("seed")).toEqual([]);
      shop.report("migrate", "TASK_FINISHED");
      expect(shop.launches("web")).not.toContain(cmd);
      shop.report("seed", "TASK_FAILED");
    }
    expect(shop.launches("web")).toEqual(["v1", "v2"]);
  });

  test("a backup from before the run does not repeat it", () => {
    const shop = released();
    shop.http("PUT", "/v2/groups/shop", { apps: release("v2") });
    const backup = new Map(shop.store);
    shop.advance(5_000);
    shop.report("migrate", "TASK_FINISHED");
    const restored = withCurrentTasks(shop.store, backup);
    shop.store.clear();
    for (const [key, value] of restored) shop.store.set(key, value);
    shop.failOver();
    expect([shop.launches("migrate"), shop.stateOf("migrate")]).toEqual([["v1", "v2"], "complete"]);
  });
});

describe("dependencyOptions", () => {
  const after = (name: string, options: Fields = {}): Fields => ({
    dependencies: [name],
    dependencyOptions: { [name]: options },
  });

  test("each app waits only for the condition of its own dependencies", () => {
    const shop = new Shop();
    shop.apply([
      app("slow", checked),
      app("a", after("slow", { condition: "started" })),
      app("b", after("a")),
      app("c", after("slow", { required: false })),
      app("d", after("slow")),
    ]);
    const started = (): string[] => ["a", "b", "c", "d"].filter((name) => shop.ids(name).length > 0);
    expect(started()).toEqual(["a", "b"]);
    shop.report("slow", "TASK_RUNNING", { healthy: false });
    expect(started()).toEqual(["a", "b", "c"]);
    shop.report("slow", "TASK_RUNNING", { healthy: true });
    expect([started().length, shop.marathon.state.deployments.size]).toEqual([4, 0]);
  });

  test("restart follows a restart of the dependency, but not its scaling", () => {
    const shop = new Shop();
    shop.apply([app("db"), app("a", after("db", { restart: true })), app("b", after("db"))]);
    shop.send("PUT", "/v2/apps/shop/db", { instances: 2 });
    shop.send("POST", "/v2/apps/shop/db/restart");
    expect([shop.launches("a").length, shop.launches("b").length]).toEqual([2, 1]);
  });
});

test("keepUntilHealthy spares a task only until its first success", () => {
  const shop = new Shop();
  const respond = (status: number): void => {
    shop.probe = () => ({ kind: "http", status });
    shop.advance(10_000);
  };
  respond(500);
  shop.apply([app("web", { healthChecks: [{ gracePeriodSeconds: 0, intervalSeconds: 1, keepUntilHealthy: true }] })]);
  expect([shop.stateOf("web"), shop.launches("web").length]).toEqual(["unhealthy", 1]);
  respond(200);
  respond(500);
  expect(shop.launches("web")).toHaveLength(2);
});

test.each([
  [{ lifecycle: "once", instances: 2 }, "must be 0 or 1"],
  [{ lifecycle: "untilDone", instanceNumbers: true }, "cannot be combined"],
  [{ maxRetries: 1 }, "needs the lifecycle"],
  [{ dependencyOptions: { db: {} } }, "is not in dependencies"],
  [{ dependencies: ["/other/db"], dependencyOptions: { "/other/db": { restart: true } } }, "own group"],
])("rejects %j", (more, message) => {
  expect(new Shop().http("POST", "/v2/apps", app("/shop/a", more)).text).toContain(message);
});
