import type { TransferStatus } from "@mesolite/base";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { explained, hostsOf, listed, mount, on, taskOf, user } from "./named-app.ts";
import { NetworkedApps } from "./networked-apps.ts";
import { places, resident } from "./resident-app.ts";
import { teams } from "./teams.ts";

const route = "/v2/releases";
const project = (apps: readonly object[], more = {}) => ({ definitions: [{ id: "/shop", apps }], ...more });
const outcomes = (c: FakeCluster): string[] =>
  c
    .http("GET", `${route}/shop`)
    .json.releases.map((one: Json) => one.outcome)
    .toReversed();
const deploymentOf = (c: FakeCluster): string => c.http("GET", "/v2/deployments").json[0].id;

function send(c: FakeCluster, method: string, path: string, body?: unknown, waitMs = 15_000): Json {
  const response = c.http(method, path, body);
  expect(response.status, response.text).toBeLessThan(300);
  c.advance(waitMs);
  return response.json;
}

describe("the copy of a release", () => {
  const labels = { MESOLITE_COMPOSE_SERVICE: "db" };
  const named = (id = "/shop/db", more = {}) => user(id, [mount("rows", {}, { containerPath: "data" })], { labels, ...more });
  const copying = (c: FakeCluster, ...apps: object[]) =>
    project(apps, { copies: [{ from: listed(c)[0]?.id, to: "/shop/rows" }] });
  const commands = (c: FakeCluster) => c.running().map(({ info }) => info.command?.value);
  const transfer = (c: FakeCluster) => [...c.transfers.values()][0]?.transfer;
  const onNamed = [expect.stringMatching(/^agent-1 \S*@shop@rows#[^,]*$/)];
  const old = resident("/shop/db", 1, { cmd: "v1", labels, ...on("host-1") });

  function running(...apps: object[]): FakeCluster {
    const c = cluster(3);
    c.outcome = ({ command }) => (command?.value === "bad" ? ["TASK_FAILED"] : ["TASK_RUNNING"]);
    send(c, "POST", route, project(apps.length > 0 ? apps : [old]));
    return c;
  }

  function report(c: FakeCluster, state: TransferStatus["state"] = "done"): void {
    const { id: transferId, operationId } = [...c.transfers.values()][0]!;
    c.dispatch({ kind: "transferReported", operationId, transferId, status: { state, doneBytes: 1, message: "Disk full" } });
    c.advance(15_000);
  }

  function release(c: FakeCluster, apps: object[], passes = 2): void {
    send(c, "POST", `${route}?enforce=true&accept=removal`, copying(c, ...apps));
    for (let i = 0; i < passes; i++) report(c);
  }

  it.each([false, true])("runs beside the old instance, and ends without any (failovers: %s)", (failsOver) => {
    const c = running();
    const request = copying(c, named("/shop/db", { cmd: "v2" }), named("/shop/web", { cmd: "web" }));
    expect(send(c, "POST", `${route}?dryRun=true`, request).apps[0].copies).toEqual([
      { appId: "/shop/db", containerPath: "data", to: "/shop/rows" },
    ]);
    send(c, "POST", route, request);
    for (const isFinal of [false, true]) {
      if (failsOver) c.restart(isFinal ? 2 : 3);
      send(c, "POST", route, request);
      expect([commands(c), transfer(c), c.transfers.size]).toMatchObject([isFinal ? [] : ["v1"], { isFinal }, 1]);
      expect(explained(c, "/shop/db")).toContain("copying the data of /shop/db to /shop/rows");
      report(c);
    }
    expect([places(c, "/shop/db"), places(c, "/shop/web"), outcomes(c)]).toEqual([onNamed, onNamed, ["succeeded", "succeeded"]]);
    expect(
      listed(c)
        .map(({ state }) => state)
        .sort(),
    ).toEqual(["in-use", "retained"]);
  });

  it.each([
    ["/shop/db", 0],
    ["/shop/db", 1],
    ["/shop/pg", 1],
  ])("for %s returns to the original if pass %i fails", (id, passes) => {
    const c = running();
    const before = places(c, "/shop/db");
    release(c, [named(id), named("/shop/web")], passes);
    report(c, "failed");
    expect([places(c, "/shop/db"), commands(c), outcomes(c)]).toEqual([before, ["v1"], ["succeeded", "failed"]]);
    expect(c.http("GET", `${route}/shop`).json.releases[0].reason).toContain("Disk full");
    release(c, [named(id)]);
    expect(places(c, id)).toEqual(onNamed);
  });

  it("creates no empty volume between its failure and the rollback, which the next leader makes", () => {
    const c = running();
    const before = places(c, "/shop/db");
    release(c, [named()], 1);
    const { id: transferId, operationId } = [...c.transfers.values()][0]!;
    c.dispatch({ kind: "transferReported", operationId, transferId, status: { state: "failed", doneBytes: 0 } });
    c.offerFree();
    c.restart();
    c.advance(15_000);
    expect([places(c, "/shop/db"), c.marathon.state.volumes.named.size]).toEqual([before, 0]);
  });

  const rollbacks: Record<string, (c: FakeCluster, version: string) => unknown> = {
    release: (c) => send(c, "POST", `${route}/shop/rollback?enforce=true`),
    deployment: (c) => send(c, "DELETE", `/v2/deployments/${deploymentOf(c)}?enforce=true`),
    app: (c) => send(c, "POST", "/v2/apps/shop/db/rollback?enforce=true"),
    version: (c, version) => send(c, "PUT", "/v2/apps/shop/db?force=true&enforce=true", { version }),
  };
  it.each(Object.keys(rollbacks).flatMap((kind) => [1, 2].map((passes) => [kind, passes] as const)))(
    "leaves the latest data to a rollback of the %s after %i passes",
    (kind, passes) => {
      const c = running();
      const [before, { version }] = [places(c, "/shop/db"), c.marathon.state.root];
      release(c, [named("/shop/db", { cmd: "bad" })], passes);
      rollbacks[kind]!(c, version);
      expect([commands(c), places(c, "/shop/db"), c.transfers.size]).toEqual([["v1"], passes === 2 ? onNamed : before, 0]);
    },
  );

  it.each(["/shop/db", "/shop/pg"])("may outlast the deadline, and stays in use if %s then misses it", (id) => {
    const c = running();
    release(
      c,
      [named(id, { cmd: "bad", upgradeStrategy: { deadlineSeconds: 30, minimumHealthCapacity: 0, maximumOverCapacity: 0 } })],
      1,
    );
    c.advance(100_000);
    report(c);
    c.advance(70_000);
    expect([commands(c), places(c, "/shop/db"), outcomes(c)]).toEqual([["v1"], onNamed, ["succeeded", "failed"]]);
    expect([...c.marathon.state.root.apps.keys()]).toEqual(["/shop/db"]);
  });

  it("is remembered after a move of the named volume", () => {
    const c = running(resident("/shop/db", 1, { cmd: "v1", labels }));
    release(c, [named("/shop/pg")]);
    send(c, "POST", "/v2/volume-operations", { kind: "move", target: "/shop/rows" });
    report(c);
    report(c);
    const moved = places(c, "/shop/pg");
    send(c, "POST", `${route}/shop/rollback?enforce=true`);
    expect([commands(c), places(c, "/shop/db")]).toEqual([["v1"], moved]);
  });

  it.each(["/shop/db", "/shop/pg"])("passes the host name on to %s", (id) => {
    const inDocker = (app: Json) => ({
      ...app,
      container: { ...app.container, type: "DOCKER", docker: { image: "db" } },
      networks: [{ mode: "container/bridge" }],
    });
    const c = running(inDocker(old));
    release(c, [inDocker(named(id))]);
    expect(JSON.stringify(c.running(id)[0]?.info.container)).toContain('"shop-db-1"');
  });

  it("can still be made by the requests of a CLI of release 0.4.0", () => {
    const c = running();
    send(c, "PUT", "/v2/apps/shop/db", { instances: 0 });
    send(c, "POST", "/v2/volume-operations", { kind: "restore", target: "/shop/rows", from: listed(c)[0]?.id });
    report(c);
    send(c, "PUT", "/v2/groups/shop", { apps: [named()] });
    expect(places(c, "/shop/db")).toEqual(onNamed);
    send(c, "POST", `${route}/shop/rollback`);
    expect([commands(c), places(c, "/shop/db")]).toEqual([["v1"], onNamed]);
  });

  it("stops nothing while the release waits for a dependency", () => {
    const c = running();
    release(c, [named("/shop/db", { dependencies: ["/shop/first"] }), sleepApp("/shop/first", 1, { cmd: "bad" })], 1);
    expect([commands(c), transfer(c)]).toEqual([["v1"], undefined]);
  });

  it("keeps the old definition off the original while a migration uses the copy", () => {
    const c = running();
    release(c, [
      named("/shop/db", { dependencies: ["/shop/migrate"] }),
      named("/shop/migrate", { cmd: "migrate", lifecycle: "once" }),
    ]);
    expect(commands(c)).toEqual(["migrate"]);
    c.update(taskOf(c, "/shop/migrate"), "TASK_FAILED");
    c.advance(15_000);
    expect([commands(c), places(c, "/shop/db")]).toEqual([["v1"], onNamed]);
  });

  it("goes to the agent that has the other volumes of its users", () => {
    const c = running(old, user("/shop/web", [mount("media")], on("host-2")));
    const copies = [{ from: listed(c).find(({ name }) => !name)?.id, to: "/shop/rows" }];
    send(c, "POST", route, project([named(), user("/shop/web", [mount("media"), mount("rows")])], { copies }));
    report(c);
    report(c);
    expect(hostsOf(c)).toEqual(["host-2", "host-2"]);
  });

  it("lifts the objection only to the data that it brings to the same path", () => {
    const c = running();
    const objections = (request: object) =>
      send(c, "POST", `${route}?dryRun=true&force=true`, request).objections.map(({ code }: Json) => code);
    const at = (name: string, more = {}) => user("/shop/db", [mount(name, more, { containerPath: "data" })], { labels });
    expect(objections(copying(c, named()))).toEqual([]);
    expect(objections(project([named()]))).toEqual(["dataHidden"]);
    expect(objections(copying(c, at("rows", { subPath: "a" })))).toEqual(["dataHidden"]);
    release(c, [named()], 1);
    expect(objections(project([at("other")]))).toEqual(["dataHidden"]);
    expect(objections(project([old]))).toEqual([]);
  });

  it("cannot lose its deployment to a forced change, but can be cancelled", () => {
    const c = running();
    release(c, [named()], 1);
    expect(c.http("DELETE", `/v2/deployments/${deploymentOf(c)}?force=true`).status).toBe(409);
    const { message } = c.http("PUT", "/v2/apps/shop/db?force=true", { cmd: "v3" }).json;
    send(c, "DELETE", `/v2/volume-operations/${/volumes cancel ([\w-]+)/.exec(message)?.[1]}`);
    expect([commands(c), outcomes(c)]).toEqual([["v1"], ["succeeded", "failed"]]);
  });

  it.each([
    ["Scale /shop/db to 1", [resident("/shop/db", 2)], [named()]],
    ["would keep using the original", [old], [old, named("/shop/web")]],
    ["no definition of the release mounts it", [old], [user("/shop/db")]],
    ["already in use", [old, named("/shop/web", { instances: 0 })], [named(), named("/shop/web")]],
    ["cannot run on host-1", [old], [named("/shop/db", on("host-2"))]],
  ])("is refused without any change: %s", (text, before, after) => {
    const c = running(...before);
    const stored = new Map(c.store);
    expect(c.http("POST", route, copying(c, ...after))).toMatchObject({ status: 409, text: expect.stringContaining(text) });
    expect(new Map(c.store)).toEqual(stored);
  });

  it("needs the permission to change the original, and stays in its top-level group", () => {
    const t = teams({ view_apps: [{ principals: { type: "ANY" }, apps: { type: "ANY" } }] });
    t.ann("PUT", "/v2/groups/eng/shop", { apps: [resident("db")] });
    t.c.advance(15_000);
    t.ann("PUT", "/v2/groups/eng/shop", { apps: [] });
    t.c.advance(15_000);
    const request = { definitions: [named("/ops/db")], copies: [{ from: listed(t.c)[0]?.id, to: "/ops/rows" }] };
    expect([t.otto("POST", route, request).status, t.olga("POST", route, request).status]).toEqual([403, 409]);
  });

  it.each([{ copies: {} }, { copies: [null] }, { copies: [{ from: 1, to: "/a" }] }, { isolateLater: [1] }])(
    "rejects %j",
    (more) => {
      expect(cluster(1).http("POST", route, project([], more)).status).toBe(422);
    },
  );
});

describe("a move to the cluster network", () => {
  const service = (id: string, network: object, hostPort?: number, more = {}) =>
    sleepApp(id, 1, {
      networks: [network],
      container: { type: "DOCKER", docker: { image: "a" }, portMappings: [{ containerPort: 80, hostPort }] },
      ...more,
    });
  const ids = ["/shop/db", "/shop/web"];
  const internal = { mode: "container", name: "/shop/default", labels: { "mesolite.internal": "true" } };
  const moved = ids.map((id) => service(id, internal));
  const states = (c: FakeCluster): string[] =>
    ids.map((id) => {
      const { networks, container } = c.marathon.state.root.apps.get(id)!;
      return `${networks[0]?.name} ${networks[0]?.labels?.["mesolite.internal"]} ${container?.portMappings?.[0]?.hostPort}`;
    });
  const [open, closed] = ["/shop/default undefined 0", "/shop/default true undefined"];

  /** The first step lasts until `obeysKills` is set again. */
  function inFirstStep(apps = moved): FakeCluster {
    const { c } = new NetworkedApps();
    c.outcome = ({ command }) => ["TASK_RUNNING", ...(command?.value === "migrate" ? (["TASK_FINISHED"] as const) : [])];
    send(c, "POST", route, project(ids.map((id) => service(id, { mode: "container/bridge" }, 0))));
    c.obeysKills = false;
    const request = project(apps, { isolateLater: apps.map(({ id }) => id) });
    expect(send(c, "POST", `${route}?dryRun=true`, request).apps[0].isIsolatedLater).toBe(true);
    send(c, "POST", route, request, 30_000);
    expect([states(c), outcomes(c)]).toEqual([
      [open, open],
      ["succeeded", "deploying"],
    ]);
    c.obeysKills = true;
    return c;
  }

  it("takes its second step under the next leader, as one deployment and one release", () => {
    const c = inFirstStep();
    const seen = new Set<string>();
    c.afterEach = () =>
      void seen.add(`${[...c.marathon.state.deployments.keys()].join()} ${c.marathon.state.releases.of("/shop")[1]?.outcome}`);
    const id = deploymentOf(c);
    c.restart();
    c.advance(90_000);
    expect([states(c), [...seen]]).toEqual([
      [closed, closed],
      [`${id} deploying`, " succeeded"],
    ]);
    expect(send(c, "POST", `${route}?dryRun=true`, project(moved)).apps).toEqual([]);
    send(c, "POST", route, project(moved.slice(1)));
    send(c, "POST", `${route}/shop/rollback`);
    expect([states(c), outcomes(c).length]).toEqual([[closed, closed], 4]);
  });

  it("runs a migration once", () => {
    const apps = [...moved, service("/shop/migrate", internal, undefined, { cmd: "migrate", lifecycle: "once" })];
    const c = inFirstStep(apps);
    c.outcome = ({ command }) => [command?.value === "migrate" ? "TASK_FAILED" : "TASK_RUNNING"];
    c.advance(90_000);
    expect([outcomes(c), send(c, "POST", `${route}?dryRun=true`, project(apps)).apps]).toEqual([["succeeded", "succeeded"], []]);
  });

  it("is completed by a forced change", () => {
    const c = inFirstStep();
    send(c, "PUT", "/v2/apps/shop/web?force=true", { instances: 2 }, 90_000);
    expect([states(c), c.running("/shop/web").length, outcomes(c)]).toEqual([[closed, closed], 2, ["succeeded", "succeeded"]]);
  });

  it("ends with a rollback", () => {
    const c = inFirstStep();
    send(c, "POST", `${route}/shop/rollback`, undefined, 90_000);
    expect(states(c)).toEqual(ids.map(() => "undefined undefined 0"));
  });
});
