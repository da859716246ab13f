import { encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { hostPathQueries } from "../src/index.ts";
import { storeKeys } from "../src/store-keys.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { causeOf } from "./measured-volumes.ts";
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
  start,
  transfer,
  volumes,
} from "./operated-volumes.ts";

const [backup, restore] = ["backup", "restore"].map((kind) => ({ kind, target: "/shop/db" }));
const unsaved = { containerPath: "/data", hostPath: "/srv/pg", mode: "RW" };
const saved = { ...unsaved, backup: {} };
const others = [[[]], [[{ ...named("a"), containerPath: "/a" }]], [[own("own")]]];
const service = (...mounts: object[]) =>
  sleepApp("/shop/db", 1, {
    labels: { MESOLITE_COMPOSE_SERVICE: "db" },
    container: { type: "DOCKER", docker: { image: "db" }, volumes: mounts },
  });
const listed = (c: FakeCluster) => c.http("GET", "/v2/volumes?all=true").json.volumes.filter(({ kind }) => kind);

/** Lets the new agents report their host paths, and gives the recovery time. */
function settle(c: FakeCluster, hasData: boolean, backups = c.marathon.state.backups.all): void {
  for (let round = 0; round < 3; round++) {
    c.dispatch({ kind: "backupsChecked", listing: { backups, recorded: c.marathon.state.backups.recorded } });
    for (const [agentId, queries] of hostPathQueries(c.marathon.state))
      c.dispatch({ kind: "hostPathsChecked", agentId, present: hasData ? queries : [] });
    finishAll(c);
    c.advance(15_000);
  }
}

function rebuild(c: FakeCluster, hostname: string, hasData = false): void {
  const backups = c.marathon.state.backups.all;
  loseFirstAgent(c, "TASK_UNREACHABLE");
  c.agents.splice(0, 3, { ...c.agents[0], id: "new", hostname });
  c.store.set(storeKeys.volumeRecovery, encodeUtf8('{"lostHosts":["host-0"]}'));
  c.restart();
  c.advance(15_000);
  settle(c, hasData, backups);
}

const hostRestores = (c: FakeCluster) =>
  [...c.marathon.state.volumeOperations.finished.values()].filter(
    ({ kind, sets }) => kind === "restore" && sets.some(({ hostPath }) => hostPath),
  );

it("lists the places that have no backup, and names them after a backup", () => {
  const external = {
    containerPath: "/e",
    mode: "RW",
    external: { provider: "dvdi", name: "e", options: { "dvdi/driver": "nfs" } },
  };
  const c = running(service(unsaved, external, ...others[1][0], { ...unsaved, containerPath: "/s", hostPath: "/run/a.sock" }));
  expect(volumes(c)).toHaveLength(1);
  expect(listed(c).toReversed()).toMatchObject([
    { kind: "hostPath", containerPath: "/srv/pg", host: "host-0", isUnsaved: true },
    { kind: "external", containerPath: "e", isUnsaved: true },
  ]);
  expect(run(c, backup).message).toContain("does not include /srv/pg, e");
  expect(c.http("DELETE", `/v2/volumes/${listed(c)[0].id}`).status).toBe(409);
});

describe.each(others)("a host path beside %j", (mounts) => {
  it.each(["host-0", "other"])("waits for consent on the new machine %s if it has no backup", (hostname) => {
    const c = running(service(unsaved, ...mounts));
    if (mounts.length > 0) run(c, backup);
    rebuild(c, hostname);
    expect(hosts(c)).toEqual([]);
    expect(causeOf(c, "waitsForHostData", "/shop/db").paths).toEqual(["/srv/pg"]);
    if (hostname === "other" && mounts.length === 0) return;
    expect(listed(c)).toMatchObject([{ state: "missing" }]);
    expect(c.http("DELETE", `/v2/volumes/${listed(c)[0].id}`).status).toBe(202);
    c.advance(15_000);
    expect(hosts(c)).toEqual([hostname]);
  });

  it.each([
    ["host-0", false],
    ["other", false],
    ["host-0", true],
  ])("is restored on %s, unless it has data (%s)", (hostname, hasData) => {
    const c = running(service(saved, ...mounts));
    run(c, backup);
    rebuild(c, hostname, hasData);
    expect([hosts(c), hostRestores(c).map(({ step }) => step)]).toEqual([[hostname], hasData ? [] : ["done"]]);
    expect([listed(c), c.marathon.state.backups.recovery]).toMatchObject([[{ state: "in-use", agentId: "new" }], undefined]);
  });

  it("is saved in the same snapshot, and exchanged only while its users are stopped", () => {
    const c = running(service(saved, ...mounts));
    start(c, { ...backup, target: listed(c)[0].id });
    expect(transfer(c).volumes).toHaveLength(1 + mounts.length);
    finishAll(c);
    expect(listed(c)[0].lastBackupAt).toBeDefined();
    const id = start(c, restore);
    while (!transfer(c).isFinal) report(c);
    c.advance(5_000);
    expect([transfer(c).path, hosts(c), c.http("DELETE", `${route}/${id}`).status]).toEqual(["/srv/pg", [], 409]);
    finishAll(c);
    expect(hosts(c)).toEqual(["host-0"]);
  });
});

it.each([move, { kind: "import" }, { ...restore, from: "/shop/other" }])("writes no other data to a host path: %j", (request) => {
  const c = running(service(saved), mounting("/shop/other", own("data")));
  run(c, { ...backup, target: "/shop/other" });
  expect(c.http("POST", route, { ...request, target: "/shop/db" }).json.message).toContain("host path");
});

it.each([{ mode: "RO" }, { hostPath: "/dev" }, { hostPath: "data" }])("rejects backup settings beside %j", (more) => {
  expect(running().http("PUT", "/v2/apps/b", { ...service({ ...saved, ...more }), id: "/b" }).text).toContain("/backup");
});

it("restores a named volume that nothing mounts in a rebuild", () => {
  const c = running(mounting("/shop/db", named("a")));
  run(c, backup);
  c.http("DELETE", "/v2/apps/shop/db");
  c.advance(15_000);
  rebuild(c, "other");
  expect(volumes(c)).toContainEqual(expect.objectContaining({ name: "/shop/a", host: "other" }));
});
