import { encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { listNotices, runToCompletion, unmarkedOldCopies } from "../src/index.ts";
import { storeKeys } from "../src/store-keys.ts";
import { setCatalog } from "../src/volume-backups/plan-backup.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { causeOf, measure } from "./measured-volumes.ts";
import {
  finishAll,
  hosts,
  loseFirstAgent,
  mounting,
  move,
  named,
  own,
  report,
  route,
  run,
  running,
  runningWith,
  show,
  start,
  transfer,
  volumes,
} from "./operated-volumes.ts";

const [backup, restore, verify] = ["backup", "restore", "verify"].map((kind) => ({ kind, target: "/shop/db" }));
const saved = (name: string, settings: object, mode = "RW") => ({ containerPath: name, mode, named: { name, backup: settings } });
const plan = (c: FakeCluster, request: object) => c.http("POST", `${route}?dryRun=true`, request).json.operations[0];
const notices = (c: FakeCluster) => runToCompletion(listNotices(c.marathon.state, c.nowMs)).notices.map(({ kind }) => kind);
const taskOf = (c: FakeCluster, name: string) => c.running(`/shop/${name}`)[0]?.info.task_id.value;
const up = (c: FakeCluster) => ["db", "migrate", "web"].filter((name) => taskOf(c, name));

function endMigration(c: FakeCluster, state = "TASK_FINISHED"): void {
  c.update(taskOf(c, "migrate"), state);
  c.advance(15_000);
}

function release(c: FakeCluster, schema: number, volume: object): void {
  const apps = [
    mounting("/shop/db", volume),
    sleepApp("/shop/migrate", 1, { lifecycle: "once", dependencies: ["/shop/db"], cmd: `migrate ${schema}` }),
    sleepApp("/shop/web", 1, { dependencies: ["/shop/migrate"], cmd: `serve ${schema}` }),
    mounting("/shop/cache", named("cache")),
  ];
  const response = c.http("PUT", "/v2/groups/shop?force=true", { apps });
  expect(response.status, response.text).toBeLessThan(300);
  c.advance(20_000);
}

/** Release 1 has a backup, and the migration of release 2 is running. */
function migrating(volume = named("data")): FakeCluster {
  const c = running(mounting("/shop/db", volume));
  release(c, 1, volume);
  endMigration(c);
  run(c, backup);
  release(c, 2, volume);
  return c;
}

describe("replaced data", () => {
  it.each([named("data"), own("data")])("is migrated before the services start, also across a failover: %j", (volume) => {
    const c = migrating(volume);
    endMigration(c);
    const cache = taskOf(c, "cache");
    expect(plan(c, restore)).toMatchObject({ migrations: ["/shop/migrate"], stops: ["/shop/db", "/shop/web"] });
    expect(plan(c, restore).backup.release).toBe(c.marathon.state.releases.of("/shop").at(-2).number);
    const id = start(c, restore);
    report(c);
    c.restart();
    c.advance(20 * 60_000);
    expect([up(c), show(c, id).step]).toEqual([["db", "migrate"], "starting"]);
    expect(causeOf(c, "waitsForMigration", "/shop/web")).toMatchObject({ migration: "/shop/migrate", hasFailed: false });
    endMigration(c);
    expect([up(c), show(c, id).step, taskOf(c, "cache")]).toEqual([["db", "web"], "done", cache]);
  });

  it.each(["restart", "skip", "scale"])("keeps the services down after a failed migration, until a %s", (remedy) => {
    const c = migrating();
    endMigration(c);
    const id = start(c, { kind: "import", target: "/shop/db" });
    finishAll(c);
    endMigration(c, "TASK_FAILED");
    expect([up(c), show(c, id).step]).toEqual([["db"], "failed"]);
    expect(causeOf(c, "waitsForMigration", "/shop/web").text).toContain("mesolite restart /shop/migrate");
    if (remedy === "skip") run(c, { ...restore, skipMigrations: true });
    else if (remedy === "scale") c.http("PATCH", "/v2/apps/shop/migrate", { instances: 0 });
    else c.http("POST", "/v2/apps/shop/migrate/restart");
    c.advance(15_000);
    if (remedy === "restart") endMigration(c);
    expect(up(c)).toEqual(["db", "web"]);
  });

  it.each([named("data"), own("data")])("is awaited by the services of a rebuilt cluster: %j", (volume) => {
    const c = migrating(volume);
    endMigration(c);
    const backups = c.marathon.state.backups.all;
    loseFirstAgent(c, "TASK_GONE_BY_OPERATOR");
    c.agents.splice(0, 3, { ...c.agents[0], id: "new", hostname: "new" });
    c.store.set(storeKeys.volumeRecovery, encodeUtf8('{"lostHosts":["host-0"]}'));
    c.restart();
    const check = () => {
      c.advance(20_000);
      c.dispatch({ kind: "backupsChecked", listing: { backups, recorded: 0 } });
      c.advance(20_000);
    };
    check();
    expect([up(c), causeOf(c, "waitsForMigration", "/shop/web")?.migration]).toEqual([[], "/shop/migrate"]);
    finishAll(c);
    check();
    expect(up(c)).toEqual(["db", "migrate"]);
    endMigration(c);
    expect(up(c)).toEqual(["db", "web"]);
  });

  it("advises a rollback only to the release that had the data, and only until it has happened", () => {
    const c = migrating();
    endMigration(c);
    const { number } = c.marathon.state.releases.of("/shop").at(-2);
    expect(plan(c, restore).message).toContain(`mesolite rollback /shop --to ${number}`);
    const { backups } = c.marathon.state;
    const listed = backups.all;
    backups.unlisted = [];
    // The project may have been removed since, and its releases numbered from 1.
    for (const earlier of [{ timeMs: 1 }, { release: 99 }]) {
      setCatalog(c.marathon.state, [{ ...listed[0], ...earlier }]);
      expect(plan(c, restore).message).toMatch(/^The data of an earlier release is migrated to release \d+$/);
    }
    setCatalog(c.marathon.state, listed);
    expect(c.http("POST", `/v2/releases/shop/rollback?to=${number}`).status).toBe(200);
    c.advance(60_000);
    expect(plan(c, restore).message).toBeUndefined();
  });

  it("does not get the migration whose failure the restore undoes", () => {
    const c = migrating();
    endMigration(c, "TASK_FAILED");
    expect(run(c, restore).migrations).toBeUndefined();
    expect(up(c)).toEqual(["db", "web"]);
  });

  it("does not interrupt a migration that has no volume itself", () => {
    const c = migrating();
    const id = start(c, restore);
    finishAll(c);
    expect(show(c, id).message).toBe("Waiting for the migration /shop/migrate to finish");
    endMigration(c);
    expect(up(c)).toEqual(["db", "migrate"]);
  });

  it("is the only cause: neither a move nor another volume's restore runs the migration", () => {
    const c = migrating();
    endMigration(c);
    const web = taskOf(c, "web");
    for (const request of [move, { ...backup, target: "/shop/cache" }, { ...restore, target: "/shop/cache" }]) run(c, request);
    expect([up(c), taskOf(c, "web")]).toEqual([["db", "web"], web]);
  });
});

it.each(["done", "failed"])("starts a migration only after its backup (%s)", (state) => {
  const c = migrating();
  endMigration(c);
  release(c, 3, saved("data", { beforeMigration: true }));
  c.restart();
  c.advance(20_000);
  expect([up(c), c.transfers.size, causeOf(c, "migrating", "/shop/migrate").waitsFor]).toEqual([["db", "web"], 1, "backup"]);
  report(c, { state, message: "the disk is full" });
  c.advance(20_000);
  expect(c.transfers.size).toBe(0);
  expect(up(c)).toEqual(state === "done" ? ["db", "migrate", "web"] : ["db", "web"]);
  expect(c.marathon.state.releases.of("/shop").at(-1).outcome).toBe(state === "done" ? "deploying" : "failed");
});

describe("backup settings", () => {
  it("exempt only their own volume from the pause", () => {
    const c = running(mounting("/shop/db", named("data"), saved("logs", { maxPauseSeconds: 0 })));
    start(c, backup);
    expect(transfer(c)).toMatchObject({ maxPauseMs: 60_000, volumes: [{ isLive: undefined }, { isLive: true }] });
  });

  it.each([
    ["RO", {}],
    ["RW", { runIn: "db" }],
  ])("run a command only where it belongs: %s %j", (mode, more) => {
    const settings = { before: "dump", ...more };
    const c = running(mounting("/shop/db", saved("data", settings)), mounting("/shop/web", saved("data", settings, mode)));
    start(c, backup);
    expect(transfer(c).hooks).toMatchObject([{ taskId: taskOf(c, "db") }]);
  });

  it("fail the backup if runIn names no user of the volume", () => {
    const c = running(mounting("/shop/db", saved("data", { before: "dump", runIn: "bd" })));
    expect(show(c, start(c, backup))).toMatchObject({ step: "failed", message: expect.stringContaining("runIn") });
  });
});

describe("a move", () => {
  it("leaves the app running if the target cannot get its image", () => {
    const container = { type: "DOCKER", docker: { image: "db:1" }, volumes: [{ ...named("data"), containerPath: "/data" }] };
    const c = running(sleepApp("/shop/db", 1, { container }));
    c.instantTransfers.clear();
    const [task, id] = [taskOf(c, "db"), start(c, move)];
    expect(transfer(c)).toMatchObject({ kind: "pull", image: "db:1" });
    report(c, { state: "failed" });
    expect([show(c, id).step, taskOf(c, "db")]).toEqual(["failed", task]);
  });

  it.each([named("data"), own("data")])("uses the new copy only after the old one is marked: %j", (volume) => {
    const c = running(mounting("/shop/db", volume));
    c.instantTransfers.clear();
    start(c, move);
    report(c);
    report(c);
    c.restart();
    c.advance(20_000);
    expect([hosts(c), [...c.transfers.values()]]).toMatchObject([[], [{ agentId: "agent-0", transfer: { kind: "outdate" } }]]);
    finishAll(c);
    expect(hosts(c)).toEqual(["host-1"]);
  });

  it.each([
    [named("data"), []],
    [own("data"), ["TASK_RUNNING"]],
  ])("returns if the app does not start: %j %j", (volume, states) => {
    const c = running(mounting("/shop/db", volume));
    c.outcome = ({ agent_id }) => (agent_id.value === "agent-1" ? [...states, "TASK_FAILED"] : ["TASK_RUNNING"]);
    const id = start(c, move);
    for (let round = 0; round < 3; round++) finishAll(c);
    expect(show(c, id)).toMatchObject({ step: "failed", message: expect.stringContaining("returns to host-0") });
    expect(hosts(c)).toEqual(["host-0"]);
  });

  /** Moves an app whose first three tasks on the new machine crash after this time. */
  function moveAndCrash(uptimeMs: number) {
    const c = runningWith({ minReviveOffersIntervalMs: 200 }, mounting("/shop/db", named("data")));
    const id = start(c, move);
    const until = (isReached) => {
      for (let tick = 0; tick < 200 && !isReached(); tick++) c.advance(100);
    };
    for (let pass = 0; pass < 5 && show(c, id).step !== "starting"; pass++) report(c);
    for (let crash = 0; crash < 3; crash++) {
      until(() => taskOf(c, "db"));
      c.advance(uptimeMs);
      c.update(taskOf(c, "db"), "TASK_FAILED");
    }
    c.advance(20_000);
    return show(c, id);
  }

  it("returns if the app crashes a few seconds after each start", () => {
    expect(moveAndCrash(6_000)).toMatchObject({ step: "failed", message: expect.stringContaining("returns to host-0") });
  });

  it("returns if two apps crash in turn", () => {
    const apps = ["db", "web"].map((name) => ({ ...mounting(`/shop/${name}`, named("data")), backoffFactor: 1 }));
    const c = runningWith({ minReviveOffersIntervalMs: 200 }, ...apps);
    const id = start(c, move);
    for (let pass = 0; pass < 5 && show(c, id).step !== "starting"; pass++) report(c);
    c.advance(3_000);
    for (let crash = 0; crash < 12 && show(c, id).step === "starting"; crash++) {
      c.update(taskOf(c, crash % 2 ? "db" : "web"), "TASK_FAILED");
      c.advance(3_000);
    }
    expect(show(c, id)).toMatchObject({ step: "failed", message: expect.stringContaining("returns to host-0") });
  });

  it("stays if the app recovers from early crashes", () => {
    expect(moveAndCrash(1_500).step).toBe("done");
  });
});

describe("a restore away from an unreachable machine", () => {
  function partitioned(): FakeCluster {
    const c = running();
    run(c, backup);
    loseFirstAgent(c, "TASK_UNREACHABLE");
    return c;
  }

  it("needs the confirmation that it is off", () => {
    const c = partitioned();
    expect(plan(c, restore)).toMatchObject({ unreachableMachine: "host-0", message: expect.stringContaining("powered off") });
    expect(c.http("POST", route, { ...restore, machineIsOff: false }).status).toBe(409);
  });

  it("is not what a restore turns into without that confirmation", () => {
    const c = running();
    run(c, backup);
    const id = start(c, { ...restore, machineIsOff: false, to: "host-1" });
    loseFirstAgent(c, "TASK_UNREACHABLE");
    finishAll(c);
    expect(show(c, id)).toMatchObject({ step: "failed", message: expect.stringContaining("powered off") });
  });

  it.each([true, false])("reports whether the old copy was written afterwards (%s)", (isDiverged) => {
    const c = partitioned();
    run(c, { ...restore, machineIsOff: true });
    const old = () => volumes(c).find(({ host }) => host === "host-0");
    expect(old().divergence).toBe("unknown");
    c.away.clear();
    measure(c);
    expect(unmarkedOldCopies(c.marathon.state, "agent-0", c.nowMs)).toMatchObject([{ ageMs: expect.any(Number) }]);
    c.dispatch({ kind: "volumesMeasured", agentId: "agent-0", volumes: [{ uuid: old().id, content: "outdated", isDiverged }] });
    c.restart();
    expect(old().divergence).toBe(isDiverged ? "written" : undefined);
    expect([notices(c).includes("dataDiverged"), !!causeOf(c, "divergedCopy", "/shop/db")]).toEqual([isDiverged, isDiverged]);
  });
});

describe("a verification", () => {
  it("is remembered, and a failed one needs attention", () => {
    const c = running();
    run(c, backup);
    const task = taskOf(c, "db");
    run(c, verify);
    const backups = c.marathon.state.backups.all;
    c.restart();
    c.dispatch({ kind: "backupsChecked", listing: { backups, recorded: 0 } });
    const [{ lastVerifiedAt }] = volumes(c);
    expect([lastVerifiedAt, taskOf(c, "db")]).toEqual([expect.any(String), task]);
    expect(c.http("GET", "/v2/volume-backups").json.backups).toMatchObject([{ verifiedAt: lastVerifiedAt }]);
    start(c, verify);
    report(c, { state: "failed" });
    expect(notices(c)).toEqual(["backupFailed"]);
    expect(c.http("GET", "/v2/volume-backups").json.backups[0].verifiedAt).toBeUndefined();
  });

  it("runs elsewhere if the volume's machine is lost", () => {
    const c = running();
    run(c, backup);
    loseFirstAgent(c, "TASK_UNREACHABLE");
    expect(run(c, verify).to).not.toBe("host-0");
  });
});

it("restores the latest backup that is not damaged", () => {
  const c = running();
  const [first, second] = [run(c, backup), run(c, backup)].map((one) => one.backup.id);
  c.dispatch({ kind: "backupsChecked", check: { location: "/backups", atMs: c.nowMs, damagedIds: [second] } });
  expect(plan(c, restore).backup.id).toBe(first);
  expect(c.http("GET", "/v2/volume-backups").json.backups.map(({ isDamaged }) => isDamaged)).toEqual([true, undefined]);
});

it.each([
  ["/shop/db", "/b/x//y", { name: "shop_b", path: "sub/x/y" }],
  ["/shop/a", "x", { name: "shop_a", path: "x" }],
  ["/shop/db", "x", 409],
  ["/shop/a", "../shop_b/x", 422],
])("finds the volume of a download: %s %s", (target, path, expected) => {
  const mounts = [
    { containerPath: "/a", named: { name: "a" } },
    { containerPath: "/b", named: { name: "b", subPath: "sub" } },
  ];
  const c = running(sleepApp("/shop/db", 1, { container: { type: "DOCKER", docker: { image: "db" }, volumes: mounts } }));
  run(c, backup);
  const { status } = c.http("POST", route, { kind: "download", target, path });
  expect([transfer(c) ?? status]).toMatchObject([expected]);
});

it("does not let one group's backups take all transfers of an agent", () => {
  const ids = ["/shop/a", "/shop/b", "/shop/c", "/blog/a"];
  const c = running(...ids.map((id) => mounting(id, own("data"))));
  const operations = ids.map((target) => start(c, { kind: "backup", target }));
  expect([...c.transfers.values()].map(({ operationId }) => operations.indexOf(operationId))).toEqual([0, 1, 3]);
});
