import { decodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { keptSpecs } from "../src/index.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { HttpResponse, Json } from "./http-response.ts";
import { listed, mount, taskOf, user } from "./named-app.ts";
import { machineNetwork } from "./networked-apps.ts";
import { places, resident } from "./resident-app.ts";
import { allow, teams } from "./teams.ts";

/** Commands that begin with "bad" fail immediately. */
function newCluster(config = {}): FakeCluster {
  const c = cluster(3, config);
  c.outcome = ({ command }) => (command?.value?.startsWith("bad") ? ["TASK_FAILED"] : ["TASK_RUNNING"]);
  return c;
}

const web = (cmd: string, more = {}) => sleepApp("/shop/web", 1, { cmd, ...more });
const cache = sleepApp("/shop/cache", 1);

function send(c: FakeCluster, method: string, path: string, body?: unknown): HttpResponse {
  const response = c.http(method, path, body);
  expect(response.status, response.text).toBeLessThan(300);
  c.advance(25_000);
  return response;
}

const release = (c: FakeCluster, ...apps: object[]) => send(c, "PUT", "/v2/groups/shop?force=true", { apps });
const rollBack = (c: FakeCluster, query = "") => send(c, "POST", `/v2/releases/shop/rollback${query}`);
const releases = (c: FakeCluster): Json[] => c.http("GET", "/v2/releases/shop").json.releases.toReversed();
const outcomes = (c: FakeCluster) => releases(c).map(({ kind, outcome }) => `${kind} ${outcome}`);
const commands = (c: FakeCluster) => c.running("/shop/web").map(({ info }) => info.command?.value);
const keysOf = (c: FakeCluster) => [...c.store.keys()].filter((key) => /^(group-releases|release-contents)/.test(key));

describe("the releases of a group", () => {
  it("say who changed what, and omit unchanged updates and scaling", () => {
    const c = newCluster();
    c.principal = "ann";
    release(c, web("v1"), cache);
    release(c, web("v1"), cache);
    send(c, "PUT", "/v2/groups/shop", { scaleBy: 2 });
    release(c, web("v2", { instances: 2 }));
    c.restart();
    const changes = [
      { id: "/shop/web", change: "update", fields: ["cmd"] },
      { id: "/shop/cache", change: "remove" },
    ];
    expect(releases(c)).toMatchObject([{ number: 1 }, { number: 2, principal: "ann", outcome: "succeeded", changes }]);
  });

  it("are limited, keep the last good one beyond all versions, and go with the group", () => {
    const c = newCluster({ zkMaxVersions: 2 });
    release(c, web("v1"), cache);
    for (let i = 0; i < 12; i++) c.http("PUT", "/v2/groups/shop?force=true", { apps: [web(`bad${i}`)] });
    c.restart();
    expect(keysOf(c)).toHaveLength(20);
    expect([...keptSpecs(c.marathon.state)].map(({ id }) => id)).toContain("/shop/cache");
    rollBack(c);
    expect([commands(c), c.running("/shop/cache").length]).toEqual([["v1"], 1]);
    send(c, "DELETE", "/v2/groups/shop");
    expect(keysOf(c)).toEqual([]);
  });

  it("fail with the deployment of an earlier release that they overlap", () => {
    const c = newCluster();
    const bad = web("bad", { upgradeStrategy: { deadlineSeconds: 60 } });
    release(c, web("v1"));
    release(c, bad);
    release(c, bad, cache);
    expect(outcomes(c).at(-1)).toBe("update deploying");
    c.advance(30_000);
    expect(outcomes(c)).toEqual(["update succeeded", "update failed", "update failed"]);
    rollBack(c);
    expect([commands(c), c.running("/shop/cache")]).toEqual([["v1"], []]);
  });
});

describe("the rollback of a group", () => {
  it("restores removed apps with their data, leaves others running, and stops added apps last", () => {
    const c = newCluster();
    const same = sleepApp("/shop/same", 1);
    release(c, web("v1"), same, resident("/shop/db"));
    const before = [taskOf(c, "/shop/same"), places(c, "/shop/db")];
    release(c, web("v2"), same, user("/shop/cache"));
    send(c, "PUT", "/v2/groups/shop/other", { apps: [sleepApp("a", 1)] });
    c.afterEach = () => {
      if (commands(c).includes("v2")) expect(c.running("/shop/cache")).toHaveLength(1);
    };
    c.http("POST", "/v2/releases/shop/rollback");
    expect(c.http("GET", "/v2/deployments").json).toHaveLength(1);
    c.restart();
    c.advance(40_000);
    expect([taskOf(c, "/shop/same"), places(c, "/shop/db")]).toEqual(before);
    expect([commands(c), c.running("/shop/cache"), c.running("/shop/other/a").length]).toEqual([["v1"], [], 1]);
    expect(listed(c).map(({ name }) => name)).toContain("/shop/media");
    expect(outcomes(c).at(-1)).toBe("rollback succeeded");
  });

  it("ends a stuck release without restarting the old instances", () => {
    const c = newCluster();
    release(c, web("v1"));
    send(c, "POST", "/v2/apps/shop/web/restart");
    const task = taskOf(c, "/shop/web");
    release(c, web("bad"));
    rollBack(c);
    expect(taskOf(c, "/shop/web")).toBe(task);
    expect(outcomes(c)).toEqual(["update succeeded", "update cancelled", "rollback succeeded"]);
    expect(["2", "9", "x"].map((to) => c.http("POST", `/v2/releases/shop/rollback?to=${to}`).status)).toEqual([409, 404, 404]);
  });

  it("goes further back each time, keeps the scale, and can be undone", () => {
    const c = newCluster();
    for (const cmd of ["v1", "v2", "v3"]) release(c, web(cmd));
    send(c, "PUT", "/v2/apps/shop/web", { instances: 2 });
    rollBack(c);
    rollBack(c);
    expect(commands(c)).toEqual(["v1", "v1"]);
    expect(c.http("POST", "/v2/releases/shop/rollback").status).toBe(409);
    rollBack(c, "?to=3");
    expect(commands(c)[0]).toBe("v3");
  });

  it("undoes both steps of a continued release", () => {
    const c = newCluster();
    for (const cmd of ["v1", "v2"]) release(c, web(cmd));
    send(c, "POST", "/v2/releases?continues=true", { definitions: [{ id: "/shop", apps: [web("v3")] }], secrets: {} });
    expect(commands(c)).toEqual(["v3"]);
    rollBack(c);
    expect(commands(c)).toEqual(["v1"]);
  });

  it("returns to what an older Marathon deployed, and to a change of one app", () => {
    const c = newCluster();
    release(c, web("v1"));
    for (const key of keysOf(c)) c.store.delete(key);
    c.restart();
    release(c, web("v2"));
    send(c, "PUT", "/v2/apps/shop/web", { cmd: "fix" });
    release(c, web("v3"));
    expect(releases(c).map(({ kind }) => kind)).toEqual(["snapshot", "update", "snapshot", "update"]);
    expect([1, 2, 3].flatMap(() => rollBack(c) && commands(c))).toEqual(["fix", "v2", "v1"]);
  });

  it.each(["TASK_FINISHED", "TASK_FAILED", "TASK_RUNNING"] as const)("runs no migration after one that is %s", (last) => {
    const c = newCluster();
    let runs = 0;
    c.outcome = ({ command }) => [
      "TASK_RUNNING",
      command?.value !== "migrate" ? "TASK_RUNNING" : ++runs > 1 ? last : "TASK_FINISHED",
    ];
    const migration = sleepApp("/shop/migrate", 1, { cmd: "migrate", lifecycle: "once" });
    for (const cmd of ["v1", "v2"]) release(c, web(cmd, { dependencies: ["/shop/migrate"] }), migration);
    rollBack(c);
    expect([runs, commands(c), c.running("/shop/migrate"), outcomes(c).at(-1)]).toEqual([2, ["v1"], [], "rollback succeeded"]);
    expect(c.marathon.state.completions.get("/shop/migrate")).toMatchObject({ failed: 0 });
  });

  it("keeps the size of a volume", () => {
    const c = newCluster();
    release(c, web("v1"), user("/shop/db", [mount("data", { size: 100 })]));
    release(c, web("v2"), user("/shop/db", [mount("data", { size: 200 })]));
    const task = taskOf(c, "/shop/db");
    rollBack(c);
    expect([commands(c), taskOf(c, "/shop/db"), listed(c)[0]?.sizeMiB]).toEqual([["v1"], task, 200]);
  });

  it("mounts the named volume that has replaced a per-instance volume", () => {
    const c = newCluster();
    release(c, resident("/shop/db"));
    send(c, "PUT", "/v2/apps/shop/db", { instances: 0 });
    release(c, user("/shop/pg", [mount("data")]));
    const current = places(c, "/shop/pg");
    rollBack(c);
    expect(current).toHaveLength(1);
    expect(places(c, "/shop/db")).toEqual(current);
  });

  it("leaves a port with a renamed app until its predecessor serves again", () => {
    const c = newCluster();
    const exposed = { portDefinitions: [{ port: 0 }], expose: { listenPort: 7090 } };
    release(c, web("v1", exposed));
    release(c, sleepApp("/shop/front", 1, exposed));
    c.dispatch({ kind: "watchOpened", watcher: { id: "p", kind: "proxy", host: "p", groups: ["external"], port: 80 } });
    const holders = () => [...c.marathon.state.services.published.values()].filter((one) => one.definition.listeners.length > 0);
    const seen = new Set<string>();
    c.afterEach = () =>
      void seen.add(
        holders()
          .map(({ app, endpoints }) => `${app.id} ${[...endpoints.values()][0]?.state}`)
          .join(),
      );
    rollBack(c);
    expect([...seen]).toEqual(["/shop/front serving", "/shop/web serving"]);
  });

  it.each([
    ["v2", "/shop/default", undefined],
    ["bad", undefined, 0],
  ])("after a move to the cluster network with %s, uses the network %s", (cmd, name, hostPort) => {
    const c = newCluster({ network: machineNetwork });
    const on = (network: object, mapping: object) => ({
      labels: { MESOLITE_COMPOSE_SERVICE: "web" },
      networks: [network],
      container: { type: "DOCKER", docker: { image: "web" }, portMappings: [{ containerPort: 80, ...mapping }] },
    });
    const bridge = on({ mode: "container/bridge" }, { hostPort: 0 });
    release(c, web("v1", bridge), sleepApp("/shop/old", 1, bridge));
    release(c, web(cmd, on({ mode: "container", name: "/shop/default" }, {})));
    rollBack(c);
    const apps = [...c.marathon.state.root.apps.values()];
    expect(apps.flatMap((app) => [app.networks[0]?.name, app.container?.portMappings?.[0]?.hostPort])).toEqual([
      name,
      hostPort,
      name,
      hostPort,
    ]);
    expect(commands(c)).toEqual(["v1"]);
  });

  it("needs today's permissions", () => {
    const t = teams();
    for (const ids of [["a"], ["a", "b"]]) {
      t.ann("PUT", "/v2/groups/eng/shop", { apps: ids.map((id) => sleepApp(id, 1)) });
      t.c.advance(20_000);
    }
    const path = "/v2/releases/eng/shop";
    expect([t.otto("GET", path).status, t.otto("POST", `${path}/rollback`).status]).toEqual([403, 403]);
    expect(t.ann("POST", `${path}/rollback?dryRun=true`).status).toBe(200);
    t.setAcls({ delete_apps: [allow("olga", "/%")] });
    expect(t.ann("POST", `${path}/rollback`).status).toBe(403);
  });
});

describe("the secrets of a release", () => {
  const uses = {
    secrets: { s: { source: "shop/key" } },
    env: { KEY: { secret: "s" } },
    labels: { MESOLITE_COMPOSE_SERVICE: "web" },
  };
  const body = (value?: string, cmd = "v1", more = {}) => ({
    definitions: [{ id: "/shop", apps: [web(cmd, { ...uses, ...more }), cache] }],
    secrets: { "shop/key": { value } },
  });
  const apply = (c: FakeCluster, sent: object) => send(c, "POST", "/v2/releases", sent);
  const plan = (c: FakeCluster, sent: object): Json => c.http("POST", "/v2/releases?dryRun=true", sent).json;
  const values = (c: FakeCluster) =>
    c
      .running("/shop/web")
      .map(({ info }) =>
        decodeUtf8(info.command!.environment!.variables!.find(({ name }) => name === "KEY")!.secret!.value!.data),
      );

  it("restart only their users, are not written if unchanged, and are not rolled back", () => {
    const c = newCluster();
    expect(plan(c, body("one"))).toMatchObject({ secrets: [{ change: "create" }], apps: [{ waiting: 0 }, { waiting: 0 }] });
    apply(c, body("one"));
    const stored = c.store.get("secrets/shop/key");
    apply(c, body("one"));
    expect(plan(c, body("one"))).toMatchObject({ secrets: [], apps: [] });
    expect(plan(c, body("two"))).toMatchObject({ secrets: [{ change: "update" }], apps: [{ id: "/shop/web", differences: [] }] });
    expect(c.store.get("secrets/shop/key")).toBe(stored);
    apply(c, body("two"));
    expect([values(c), releases(c)[1].secrets]).toEqual([["two"], ["shop/key"]]);
    const task = taskOf(c, "/shop/web");
    rollBack(c);
    expect(taskOf(c, "/shop/web")).toBe(task);
  });

  it("are not stored if the release is rejected or misses its deadline", () => {
    const c = newCluster();
    apply(c, body("one"));
    const failing = body("two", "bad", { upgradeStrategy: { deadlineSeconds: 40 } });
    apply(c, failing);
    expect(plan(c, failing).apps).toEqual([]);
    expect(c.http("POST", "/v2/releases", body("three")).status).toBe(409);
    c.advance(30_000);
    expect([values(c), plan(c, body("two")).secrets[0].change]).toEqual([["one"], "update"]);
    apply(c, body("two"));
    expect(values(c)).toEqual(["two"]);
  });

  it.each([
    ["an outdated file", "one", "keep"],
    ["no value", undefined, "refresh"],
  ])("deploy a rotated value if the request has %s", (_, value, change) => {
    const c = newCluster();
    apply(c, body("one"));
    c.principal = "ann";
    for (let i = 0; i < 7; i++) c.http("PUT", "/v2/secrets/shop/key", { value: `new${i}` });
    expect(plan(c, body(value)).secrets).toMatchObject([{ change, changedBy: "ann", apps: ["/shop/web"] }]);
    apply(c, body(value));
    c.http("PUT", "/v2/secrets/shop/key", { value: "new6" });
    expect([values(c), plan(c, body(value)).apps]).toEqual([["new6"], []]);
  });

  it("never return to an earlier value, even for the user whose release has replaced it", () => {
    const c = newCluster();
    const applyAs = (principal: string, value: string) => {
      c.principal = principal;
      apply(c, body(value));
      return values(c)[0];
    };
    expect([applyAs("bob", "one"), applyAs("ann", "two"), applyAs("bob", "one")]).toEqual(["one", "two", "two"]);
    expect(plan(c, body("one")).secrets).toMatchObject([{ change: "keep", changedBy: "ann" }]);
    expect([applyAs("ann", "one"), applyAs("bob", "two"), applyAs("bob", "three")]).toEqual(["two", "two", "three"]);
  });

  it("do not restart the apps in keep, and neither does their failure", () => {
    const c = newCluster();
    const migration = sleepApp("/shop/migrate", 1, { ...uses, cmd: "bad", lifecycle: "once" });
    const sent = (value: string) => ({ ...body(value), definitions: [{ id: "/shop", apps: [web(value), migration] }] });
    apply(c, sent("one"));
    apply(c, { ...sent("two"), keep: ["/shop/migrate"] });
    expect([commands(c), outcomes(c)]).toEqual([["two"], ["update failed", "update succeeded"]]);
    expect(c.http("POST", "/v2/releases", { ...sent("two"), keep: [1] }).status).toBe(422);
  });

  it("cannot be compared without the permission to change them", () => {
    const t = teams();
    t.ann("PUT", "/v2/secrets/eng/key", { value: "right" });
    const [right, wrong] = ["right", "wrong"].map((value) =>
      t.otto("POST", "/v2/releases?dryRun=true", { definitions: [sleepApp("/ops/a", 1)], secrets: { "eng/key": { value } } }),
    );
    expect([right?.status, right?.text]).toEqual([403, wrong?.text]);
  });

  it.each([[undefined], [[]], [{ definitions: [], secret: {} }], [body("")], [{ definitions: [], secrets: { a: null } }]])(
    "reject the body %j",
    (sent) => expect(newCluster().http("POST", "/v2/releases", sent).status).toBe(422),
  );
});
