import { describe, expect, it } from "vitest";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { loseFirstAgent, mounting, named, route, run, running, show, start, finishAll, volumes } from "./operated-volumes.ts";

const uploads = (mode: string) => ({ containerPath: "uploads", mode, named: { name: "/acme/shop/uploads" } });
const plan = (c: FakeCluster, kind: string, target: string) => c.http("POST", `${route}?dryRun=true`, { kind, target });
const namesOf = (c: FakeCluster, { volumeIds }) => volumeIds.map((id) => volumes(c).find((one) => one.id === id).name).sort();
const current = (c: FakeCluster, name: string) => volumes(c).find((one) => one.name === name && one.state !== "retained").id;

function withStaging(mode: string, ...own: object[]): FakeCluster {
  return running(
    mounting("/acme/shop/web", named("uploads"), named("private")),
    mounting("/acme/staging/web", ...own, uploads(mode)),
  );
}

describe.each(["RO", "RW"])("a service that mounts a volume of production (%s)", (mode) => {
  it("is saved and restored without any volume of production", () => {
    const c = withStaging(mode, named("data"));
    run(c, { kind: "backup", target: "/acme/shop/web" });
    const [before, task] = [current(c, "/acme/shop/uploads"), c.running("/acme/shop/web")];
    expect(namesOf(c, run(c, { kind: "backup", target: "/acme/staging/web" }))).toEqual(["/acme/staging/data"]);
    const [planned] = plan(c, "restore", "/acme/staging/web").json.operations;
    expect(planned).toMatchObject({ replaces: ["/acme/staging/data"], stops: ["/acme/staging/web"] });
    expect(planned.message ?? "").toEqual(mode === "RW" ? expect.stringContaining("/acme/shop/uploads is left out") : "");
    run(c, { kind: "restore", target: "/acme/staging/web" });
    expect([current(c, "/acme/shop/uploads"), c.running("/acme/shop/web")]).toEqual([before, task]);
  });

  it("is not part of the backups of production, nor production of its scheduled ones", () => {
    const c = withStaging(mode, named("data"));
    const saved = (name: string) => namesOf(c, run(c, { kind: "backup", target: current(c, name) }));
    expect(saved("/acme/shop/uploads")).toEqual(["/acme/shop/private", "/acme/shop/uploads"]);
    expect(saved("/acme/staging/data")).toEqual(["/acme/staging/data"]);
    const { backups } = c.http("GET", "/v2/volume-backups?target=/acme/staging/web").json;
    expect(backups).toHaveLength(1);
  });

  it.each(["backup", "restore", "import"])("without a volume of its own gets no %s of that one", (kind) => {
    const c = withStaging(mode);
    run(c, { kind: "backup", target: "/acme/shop/uploads" });
    expect(plan(c, kind, "/acme/staging/web")).toMatchObject({
      status: 409,
      json: { message: expect.stringContaining("name the volume itself: /acme/shop/uploads") },
    });
    expect(plan(c, kind, "/acme/shop/uploads").status).toBe(200);
  });

  it("does not take production to its backup when their machine is lost", () => {
    const c = withStaging(mode, named("data"));
    for (const target of ["/acme/shop/web", "/acme/staging/web"]) run(c, { kind: "backup", target });
    loseFirstAgent(c, "TASK_GONE_BY_OPERATOR");
    c.advance(10_000);
    expect(plan(c, "restore", "/acme/staging/web")).toMatchObject({
      status: 409,
      json: { message: expect.stringContaining("mesolite volumes restore /acme/shop/uploads") },
    });
    expect(plan(c, "restore", "/acme/shop/web").json.operations[0].replaces.toSorted()).toEqual([
      "/acme/shop/private",
      "/acme/shop/uploads",
      "/acme/staging/data",
    ]);
  });
});

it("a restore to another machine lists the volumes that only move along", () => {
  const c = withStaging("RO", named("data"));
  run(c, { kind: "backup", target: "/acme/staging/web" });
  const [planned] = c.http("POST", `${route}?dryRun=true`, { kind: "restore", target: "/acme/staging/web", to: "host-1" }).json
    .operations;
  expect([planned.replaces, planned.moves.toSorted()]).toEqual([
    ["/acme/staging/data"],
    ["/acme/shop/private", "/acme/shop/uploads"],
  ]);
});

describe("a restore of a stopped database", () => {
  const tasks = (c: FakeCluster) => ["db", "pool", "migrate", "web"].filter((name) => c.running(`/shop/${name}`).length > 0);
  const finishMigration = (c: FakeCluster) => {
    c.update(c.running("/shop/migrate")[0].info.task_id.value, "TASK_FINISHED");
    c.advance(15_000);
  };

  it.each([
    ["the project", ["POST", "/v2/projects/shop/stop"], ["POST", "/v2/projects/shop/start"]],
    ["the database", ["POST", "/v2/projects/shop/db/stop"], ["POST", "/v2/projects/shop/db/start"]],
    ["its scale", ["PUT", "/v2/apps/shop/db", { instances: 0 }], ["PUT", "/v2/apps/shop/db", { instances: 1 }]],
  ])("migrates it when %s is started again", (_, stop, resume) => {
    const c = running(mounting("/shop/db", named("data")));
    c.http("PUT", "/v2/apps", [
      sleepApp("/shop/pool", 1, { dependencies: ["/shop/db"] }),
      sleepApp("/shop/migrate", 1, { lifecycle: "once", dependencies: ["/shop/pool"] }),
      sleepApp("/shop/web", 1, { dependencies: ["/shop/migrate"] }),
    ]);
    c.advance(20_000);
    finishMigration(c);
    run(c, { kind: "backup", target: "/shop/data" });
    c.http(...stop);
    c.advance(20_000);

    const id = start(c, { kind: "restore", target: "/shop/data" });
    finishAll(c);
    expect(show(c, id)).toMatchObject({ step: "done", message: "/shop/migrate runs when /shop/db is started" });
    c.restart();
    c.advance(60_000);
    expect(tasks(c)).not.toContain("migrate");
    expect(c.http("GET", "/v2/apps/shop/migrate/explain").json.causes[0]).toMatchObject({ waitsFor: "dependency" });

    c.outcome = () => ["TASK_STARTING"];
    c.http(...resume);
    c.advance(20_000);
    expect([...c.tasks.values()].filter(({ state }) => state === "TASK_STARTING").map(({ info }) => info.name)).toEqual([
      "db.shop",
    ]);
    c.outcome = () => ["TASK_RUNNING"];
    c.update([...c.tasks].find(([, { state }]) => state === "TASK_STARTING")[0], "TASK_RUNNING");
    c.advance(20_000);
    expect(tasks(c)).toEqual(["db", "pool", "migrate"]);
    finishMigration(c);
    expect([tasks(c), c.http("GET", "/v2/deployments").json]).toEqual([["db", "pool", "web"], []]);
  });
});

it("refuses to restore into an old copy, and names a volume that lacks its project", () => {
  const c = running(mounting("/shop/db", named("data")));
  const old = current(c, "/shop/data");
  run(c, { kind: "backup", target: "/shop/db" });
  run(c, { kind: "restore", target: "/shop/db" });
  expect(plan(c, "restore", old).json.message).toContain(`"mesolite volumes restore /shop/data --from ${old}"`);
  expect(run(c, { kind: "restore", target: "/shop/data", from: old }).step).toBe("done");
  expect(plan(c, "restore", "data").json.message).toContain("Use its full name: /shop/data");
});
