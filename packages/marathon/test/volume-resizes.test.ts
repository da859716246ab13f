import { unlimitedVolumeMiB } from "@mesolite/base";
import { scalarTotal } from "@mesolite/resources";
import { describe, expect, it } from "vitest";
import { listNotices, runToCompletion } from "../src/index.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, portsOfTask, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { causeOf, database, listed, measure, runningDatabase } from "./measured-volumes.ts";
import { places } from "./resident-app.ts";

function update(c: FakeCluster, body: unknown, path = "/v2/apps//pg"): void {
  const { status, text } = c.http("PUT", path, body);
  expect(status, text).toBeLessThan(300);
  c.advance(40_000);
  expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  measure(c);
}

const planOf = (c: FakeCluster, body: unknown): Json => c.http("PUT", "/v2/apps//pg?dryRun=true", body).json.apps[0];
const reservedDisk = (c: FakeCluster): number | undefined => scalarTotal(c.reservations.of("agent-0"), "disk");
const sizes = (c: FakeCluster): unknown[] => c.reservations.volumes().map(({ scalar }) => scalar?.value);

describe("a volume", () => {
  it("grows, shrinks, and loses and regains its limit in place", () => {
    const c = runningDatabase({ data: 100 });
    const before = places(c, "/pg");
    for (const size of [10_000, 20, undefined, 50]) {
      const [planned] = planOf(c, database({ data: size })).volumes;
      expect([planned.action, planned.newSizeMiB]).toEqual(["resize", size]);
      update(c, database({ data: size }));
      const reserved = size ?? unlimitedVolumeMiB;
      expect([places(c, "/pg"), sizes(c), reservedDisk(c)]).toEqual([before, [reserved], reserved]);
      expect([listed(c)[0].sizeMiB, listed(c)[0].isUnlimited ?? false]).toEqual([reserved, size === undefined]);
    }
  });

  it("grows into the disk that another one gives up", () => {
    const c = runningDatabase({ a: 1_000, b: 9_000 });
    update(c, database({ a: 9_000, b: 1_000 }));
    expect(listed(c).map(({ sizeMiB }) => sizeMiB)).toEqual([9_000, 1_000]);
  });

  it.each([
    [5, 1, "has 10 MiB of data, which does not fit in 5 MiB"],
    [10_001, 1, "can grow to at most 10000 MiB"],
    [6_000, 2, "can grow to at most 4000 MiB"],
  ])("cannot get %i MiB with %i instances, and nothing stops", (data, instances, message) => {
    const c = runningDatabase({ data: 100 }, { instances });
    expect(c.http("PUT", "/v2/apps//pg", database({ data }, { instances }))).toMatchObject({
      status: 422,
      text: expect.stringContaining(message),
    });
    expect(c.calls.filter(({ type }) => type === "KILL")).toEqual([]);
  });

  it("cannot shrink while the size of its data is unknown", () => {
    const c = runningDatabase({ data: 100 });
    c.restart();
    expect(c.http("PUT", "/v2/apps//pg", database({ data: 50 })).text).toContain("has not reported the size of its data");
  });

  it.each([
    [10, 100],
    [150, 200],
  ])("with %i MiB of data has %i MiB after a rollback", (usedMiB, size) => {
    const c = runningDatabase({ data: 100 });
    update(c, database({ data: 200 }));
    measure(c, () => ({ usedMiB }));
    expect(c.http("POST", "/v2/apps//pg/rollback").status).toBe(200);
    c.advance(40_000);
    expect([c.running().length, sizes(c), !!causeOf(c, "volumeKeepsSize")]).toEqual([1, [size], size === 200]);
  });

  it("keeps its size if another app takes the room while the task stops", () => {
    const c = runningDatabase({ data: 100 });
    const [old] = c.running();
    c.obeysKills = false;
    c.http("PUT", "/v2/apps//pg", database({ data: 5_000 }));
    c.http("POST", "/v2/apps", database({ data: 9_000 }, { id: "/other" }));
    c.advance(10_000);
    measure(c);
    c.update(old!.info.task_id.value, "TASK_KILLED");
    c.advance(40_000);
    expect(causeOf(c, "volumeKeepsSize")).toMatchObject({ sizeMiB: 100, requestedMiB: 5_000 });
  });

  it.each([[["RESERVE", "GROW_VOLUME"]], [["GROW_VOLUME"]], [[]]])(
    "grows once if the launch and %j are lost",
    (lost: string[]) => {
      const c = runningDatabase({ data: 100 });
      const apply = c.reservations.apply.bind(c.reservations);
      let launches = 0;
      c.reservations.apply = (agentId, operation) =>
        launches === 0 && lost.includes(operation.type!) ? undefined : apply(agentId, operation);
      c.outcome = () => [launches++ === 0 ? "TASK_DROPPED" : "TASK_RUNNING"];
      update(c, database({ data: 9_000 }));
      expect([launches, sizes(c), reservedDisk(c)]).toEqual([2, [9_000], 9_000]);
    },
  );

  it("is reported when it is nearly full, and the suggested size ends a crash loop", () => {
    const c = runningDatabase({ data: 100 });
    const notices = (): unknown => runToCompletion(listNotices(c.marathon.state, c.nowMs)).notices;
    expect([causeOf(c, "volumeNearlyFull"), notices()]).toEqual([undefined, []]);
    measure(c, () => ({ usedMiB: 90, freeMiB: 0 }));
    expect(causeOf(c, "volumeNearlyFull").text).toContain("mesolite volumes move /pg");
    expect([listed(c), notices()]).toMatchObject([[{ usedMiB: 90, isNearlyFull: true }], [{ kind: "volumeFull", count: 90 }]]);
    expect(c.http("GET", "/v2/apps::summary").json.apps[0].reason).toContain("nearly full: 90 of 100 MiB");
    measure(c, () => ({ usedMiB: 120 }));
    c.outcome = ({ resources = [] }) => [scalarTotal(resources, "disk")! < 120 ? "TASK_FAILED" : "TASK_RUNNING"];
    c.http("DELETE", "/v2/apps//pg/tasks");
    c.advance(300_000);
    expect(causeOf(c, "volumeNearlyFull").text).toContain('"mesolite volumes resize /pg 240MiB"');
    update(c, { sizeMiB: 240 }, `/v2/volumes/${listed(c)[0].id}/size`);
    expect([c.running().length, sizes(c)]).toEqual([1, [240]]);
  });

  it("grows only within the disk limit of its team, which also limits the suggested size", () => {
    const c = runningDatabase({ data: 100, other: 50 });
    const policy = {
      apps: ["/pg"],
      users: ["nobody"],
      role: listed(c)[0].role,
      task_limits: { disk: 200 },
      enforces_disk_limit: true,
    };
    Object.assign(c.marathon.state.config, { acls: { permissive: true, rules: {}, appPolicies: [policy] } });
    const refusal = (sizes) => c.http("PUT", "/v2/apps//pg", database(sizes, { user: "nobody" })).text;
    expect(refusal({ data: 151, other: 50 })).toContain("at most 150 MiB, because the volumes of its team");
    expect(refusal({ data: 140, other: 70 })).toContain("at most 130 MiB, because the volumes of its team");
    measure(c, (path) => ({ usedMiB: path === "data" ? 90 : 0 }));
    expect(causeOf(c, "volumeNearlyFull").suggestedMiB).toBe(150);
    measure(c, (path) => ({ usedMiB: path === "data" ? 130 : 0 }));
    expect(causeOf(c, "volumeNearlyFull").text).toContain("The disk limit of its team has no room");
  });
});

describe("PUT /v2/volumes/ID/size", () => {
  it("resizes the volume of a pod", () => {
    const c = cluster(1);
    const containers = [
      {
        name: "c",
        exec: { command: { shell: "x" } },
        resources: { cpus: 0.1, mem: 32 },
        volumeMounts: [{ name: "data", mountPath: "d" }],
      },
    ];
    c.http("POST", "/v2/pods", { id: "/pod", containers, volumes: [{ name: "data", persistent: {} }] });
    c.advance(30_000);
    measure(c);
    update(c, { sizeMiB: 300 }, `/v2/volumes/${listed(c)[0].id}/size`);
    expect([sizes(c), c.http("GET", "/v2/pods//pod").json.volumes[0].persistent.size]).toEqual([[300], 300]);
  });

  it("edits all users of a named volume", () => {
    const c = cluster(1);
    const volumes = [{ containerPath: "m", named: { name: "media", size: 100 } }];
    for (const id of ["/shop/a", "/shop/b"])
      update(c, sleepApp(id, 1, { container: { type: "MESOS", volumes } }), `/v2/apps/${id}`);
    expect(c.http("POST", "/v1/jobs", { id: "shop.job", run: { cmd: "x", cpus: 0.1, mem: 32, disk: 0, volumes } }).status).toBe(
      201,
    );
    measure(c, () => ({ usedMiB: 90 }));
    expect(causeOf(c, "volumeNearlyFull", "/shop/b").text).toContain("volumes resize /shop/media 200MiB");
    const path = `/v2/volumes/${listed(c)[0].id}/size`;
    expect(c.http("PUT", path, { sizeMiB: 50 }).text).toContain("does not fit");
    for (const sizeMiB of [200, 50]) {
      update(c, { sizeMiB }, path);
      expect([sizes(c), c.running().length]).toEqual([[sizeMiB], 2]);
    }
  });

  it.each([{ size: 5 }, { sizeMiB: 0 }, { sizeMiB: 100.5 }, { sizeMiB: "big" }, [[]], 7, undefined])("rejects %j", (body) => {
    const c = runningDatabase({ data: 100 });
    expect(c.http("PUT", `/v2/volumes/${listed(c)[0].id}/size`, body).status).toBeGreaterThanOrEqual(400);
  });
});

describe("an app with volumes", () => {
  it("changes its ports, and the plan shows a port that is not free", () => {
    const c = runningDatabase({ data: 100 });
    const before = places(c, "/pg");
    expect(planOf(c, { requirePorts: true, portDefinitions: [{ port: 5432 }] }).outage).toEqual({ instances: 1 });
    for (const ports of [[31_005, 31_006], [31_006], []]) {
      const change = { requirePorts: true, portDefinitions: ports.map((port) => ({ port })) };
      expect(planOf(c, change).waiting).toBe(0);
      update(c, change);
      expect([places(c, "/pg"), portsOfTask({ resources: c.reservations.of("agent-0") })]).toEqual([before, ports]);
    }
  });

  it.each([{ data: 100 }, {}])("adds a volume to %j, drops it, and gets it back", (base) => {
    const c = runningDatabase(base);
    const extended = database({ ...base, logs: 50 });
    expect(planOf(c, extended)).toMatchObject({ addedVolumes: ["logs"], waiting: 0 });
    update(c, extended);
    const before = listed(c);
    expect(planOf(c, database(base)).volumes).toMatchObject([{ containerPath: "logs", action: "retain" }]);
    update(c, database(base));
    c.restart();
    c.advance(10_000);
    expect(listed(c).at(-1)).toMatchObject({ id: before.at(-1).id, state: "retained", retainedBecause: "dropped" });
    expect(places(c, "/pg")).toEqual([expect.not.stringContaining("logs")]);
    expect(planOf(c, extended).volumes).toMatchObject([{ containerPath: "logs", action: "reuse" }]);
    expect(planOf(c, extended).addedVolumes).toBeUndefined();
    update(c, extended);
    expect([listed(c), places(c, "/pg")]).toEqual([before, [expect.stringContaining(before.at(-1).id)]]);
  });

  it("returns to its data if an update without volumes is rolled back", () => {
    const c = runningDatabase({ data: 100 }, { instances: 2 }, 2);
    const before = places(c, "/pg");
    c.outcome = ({ command }) => [command?.value === "broken" ? "TASK_FAILED" : "TASK_RUNNING"];
    const upgradeStrategy = { minimumHealthCapacity: 0, deadlineSeconds: 30 };
    c.http("PUT", "/v2/apps//pg?partialUpdate=false", database({}, { instances: 2, cmd: "broken", upgradeStrategy }));
    c.advance(20_000);
    expect(listed(c)).toMatchObject([{ state: "retained" }, { state: "retained" }]);
    c.advance(60_000);
    expect(places(c, "/pg")).toEqual(before);
  });
});
