import { describe, expect, it } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { places, resident } from "./resident-app.ts";

const volumes = (c: FakeCluster): Json[] => c.http("GET", "/v2/volumes").json.volumes;
const states = (c: FakeCluster): string[] => volumes(c).map(({ appId, state }) => `${appId} ${state}`);
const onAgents = (c: FakeCluster): string[] => c.reservations.volumes().map(({ disk }) => disk?.persistence?.id ?? "");
/** The names of the reserved resources on all agents, apart from volumes. */
const reserved = (c: FakeCluster): string[] =>
  c.agents.flatMap(({ id }) => c.reservations.of(id).flatMap(({ name, disk }) => (disk?.persistence ? [] : name)));
const putGroup = (c: FakeCluster, ...apps: object[]) => c.http("PUT", "/v2/groups/shop?force=true", { id: "/shop", apps });
const withVolumes = (...paths: string[]) => ({
  container: { type: "MESOS", volumes: paths.map((containerPath) => ({ containerPath, persistent: { size: 10 } })) },
});

/** Starts /shop/db, then removes it with a group update. */
function dropped(more: Record<string, unknown> = {}, instances = 1): { c: FakeCluster; before: string[] } {
  const c = cluster(3);
  putGroup(c, resident("/shop/db", instances, more));
  c.advance(30_000);
  const before = places(c, "/shop/db");
  putGroup(c);
  c.advance(30_000);
  return { c, before };
}

function replaceStore(c: FakeCluster, contents: ReadonlyMap<string, Uint8Array>): void {
  const entries = [...contents];
  c.store.clear();
  for (const [key, value] of entries) c.store.set(key, value);
  c.restart(99);
}

describe("a group update that removes a resident app", () => {
  it("retains its volume, and unreserves its CPU, memory and ports", () => {
    const { c, before } = dropped();
    const [agentId, persistenceId] = before[0]!.split(" ");
    expect(volumes(c)).toEqual([
      expect.objectContaining({
        appId: "/shop/db",
        persistenceId,
        agentId,
        sizeMiB: 100,
        state: "retained",
        retainedBecause: "appRemoved",
      }),
    ]);
    expect([onAgents(c), reserved(c), c.unsuppressedRoles]).toEqual([[persistenceId], [], []]);
  });

  it.each([
    ["the same definition", {}],
    [
      "more memory, a larger volume and other ports",
      { mem: 64, ...withVolumes("data"), portDefinitions: [{ port: 0 }, { port: 0 }] },
    ],
  ])("gives the data back to an app with %s, after a failover and a month", (_, more) => {
    const { c, before } = dropped({}, 2);
    c.restart();
    c.nowMs += 31 * 24 * 3600_000;
    c.advance(30_000);
    putGroup(c, resident("/shop/db", 2, more));
    c.advance(30_000);
    expect([places(c, "/shop/db"), states(c)]).toEqual([before, ["/shop/db in-use", "/shop/db in-use"]]);
    expect(c.running("/shop/db").map(({ info }) => info.task_id.value.slice(-6))).toEqual(["_app.2", "_app.2"]);
  });

  it("gives the data back when the app returns while its task is still being killed", () => {
    const c = cluster(3);
    putGroup(c, resident("/shop/db"));
    c.advance(30_000);
    const before = places(c, "/shop/db");
    const [task] = c.running("/shop/db");
    c.obeysKills = false;
    putGroup(c);
    putGroup(c, resident("/shop/db", 1, { portDefinitions: [{ port: 31_150 }], requirePorts: true }));
    c.advance(30_000);
    c.update(task!.info.task_id.value, "TASK_KILLED");
    c.advance(30_000);
    expect([places(c, "/shop/db"), onAgents(c).length]).toEqual([before, 1]);
    expect(c.http("GET", "/v2/apps/shop/db/tasks").json.tasks[0].ports).toEqual([31_150]);
    expect(c.reservations.of(task!.agent.id).find(({ name }) => name === "ports")?.ranges).toEqual({
      range: [{ begin: 31_150, end: 31_150 }],
    });
  });

  it("gives the data back when the deployment misses its deadline", () => {
    const c = cluster(3);
    putGroup(c, resident("/shop/db"), sleepApp("/shop/web"));
    c.advance(30_000);
    const before = places(c, "/shop/db");
    c.outcome = ({ command }) => (command?.value === "broken" ? ["TASK_FAILED"] : ["TASK_RUNNING"]);
    putGroup(c, sleepApp("/shop/web", 1, { cmd: "broken", upgradeStrategy: { deadlineSeconds: 60 } }));
    c.advance(120_000);
    expect([places(c, "/shop/db"), onAgents(c).length]).toEqual([before, 1]);
  });

  it("waits for the agent that has the data instead of starting on an empty volume", () => {
    const { c, before } = dropped();
    c.away.add(before[0]!.split(" ")[0]!);
    putGroup(c, resident("/shop/db"));
    c.advance(600_000);
    expect([c.running("/shop/db"), c.http("GET", "/v2/apps/shop/db/explain").json.causes[0].kind]).toEqual([[], "waitsForData"]);
    c.away.clear();
    c.advance(30_000);
    expect(places(c, "/shop/db")).toEqual(before);
  });

  it.each([
    ["no volume", sleepApp("/shop/db")],
    ["a volume at another path", resident("/shop/db", 1, withVolumes("other"))],
  ])("keeps the volume throughout the lifetime of an app with the same id and %s", (_, app) => {
    const { c } = dropped();
    const before = onAgents(c);
    expect(c.http("POST", "/v2/apps?dryRun=true", app).json.apps[0].volumes).toMatchObject([{ action: "skip" }]);
    c.http("POST", "/v2/apps", app);
    c.advance(30_000);
    expect(c.running("/shop/db")).toHaveLength(1);
    c.http("DELETE", "/v2/groups/shop");
    c.advance(30_000);
    expect([onAgents(c), new Set(states(c))]).toEqual([expect.arrayContaining(before), new Set(["/shop/db retained"])]);
  });

  it.each(["TASK_RUNNING", "TASK_DROPPED"] as const)(
    "gives the data back to an app that has additional volumes, after %s",
    (state) => {
      const { c } = dropped(withVolumes("data", "old"));
      const [data, old] = volumes(c);
      c.outcome = () => [state];
      const kept = c.reservations.of(data.agentId);
      putGroup(c, resident("/shop/db", 1, withVolumes("data", "new")));
      while (c.tasks.size < 2) c.advance(100);
      if (state === "TASK_DROPPED") c.reservations.missed(data.agentId, kept);
      c.outcome = () => ["TASK_RUNNING"];
      c.advance(60_000);
      expect(volumes(c)).toMatchObject([
        { id: data.id, state: "in-use" },
        { containerPath: "new", state: "in-use" },
        { id: old.id, state: "retained" },
      ]);
      expect([places(c, "/shop/db")[0]?.split(",").length, onAgents(c).length]).toEqual([2, 3]);
      c.http("DELETE", "/v2/apps/shop/db?deleteVolumes=true");
      c.advance(30_000);
      expect([onAgents(c), reserved(c)]).toEqual([[], []]);
    },
  );

  it("gives a pod its data back", () => {
    const c = cluster(3);
    const containers = [
      {
        name: "c",
        exec: { command: { shell: "x" } },
        resources: { cpus: 0.1, mem: 32 },
        volumeMounts: [{ name: "d", mountPath: "d" }],
      },
    ];
    const pod = { id: "/shop/p", containers, volumes: [{ name: "d", persistent: { size: 10 } }] };
    c.http("POST", "/v2/pods", pod);
    c.advance(30_000);
    const before = onAgents(c);
    c.http("PUT", "/v2/groups/shop", { id: "/shop", pods: [] });
    c.advance(30_000);
    expect([states(c), reserved(c)]).toEqual([["/shop/p retained"], []]);
    c.http("POST", "/v2/pods", pod);
    c.advance(30_000);
    expect([onAgents(c), states(c), c.running().length]).toEqual([before, ["/shop/p in-use"], 1]);
    c.http("DELETE", "/v2/pods/shop/p?deleteVolumes=true");
    c.advance(30_000);
    expect([onAgents(c), reserved(c)]).toEqual([[], []]);
  });
});

it.each([
  ["the deployment", (c: FakeCluster) => c.http("DELETE", `/v2/deployments/${c.http("GET", "/v2/deployments").json[0].id}`)],
  ["the app", (c: FakeCluster) => c.http("POST", "/v2/apps/db/rollback")],
  [
    "the root group to an earlier version",
    (c: FakeCluster) =>
      c.http("PUT", "/v2/groups?force=true", { version: c.http("GET", "/v2/groups/versions").json.toSorted()[0] }),
  ],
])("a rollback of %s removes a new resident app and retains its volume", (_, rollBack) => {
  const c = cluster(3);
  c.http("POST", "/v2/apps", sleepApp("/first"));
  c.advance(30_000);
  c.http("PUT", "/v2/apps", [resident("/db"), sleepApp("/typo", 1, { cpus: 9999 })]);
  c.advance(30_000);
  expect(rollBack(c).status).toBe(200);
  c.advance(30_000);
  expect([c.http("GET", "/v2/apps/db").status, states(c), onAgents(c).length]).toEqual([404, ["/db retained"], 1]);
});

describe.each([
  ["a restored backup", (c: FakeCluster, copy: Map<string, Uint8Array>) => restoredStore(c.store, copy, c.nowMs)],
  ["an older copy of the store", (_: FakeCluster, copy: Map<string, Uint8Array>) => copy],
])("%s", (_, restored) => {
  it("retains volumes that were created after the backup, even in an unknown role", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", resident("/shop/db"));
    c.advance(30_000);
    const copy = new Map(c.store);
    const orders = resident("/orders", 2, { instanceNumbers: true });
    c.http("POST", "/v2/apps", orders);
    c.http("PUT", "/v2/apps/shop/db", { instances: 2 });
    c.advance(30_000);
    const numbered = () =>
      c
        .running("/orders")
        .map(({ info }) =>
          JSON.stringify([
            info.command?.environment?.variables?.find(({ name }) => name.endsWith("NUMBER")),
            info.resources?.at(-1)?.disk?.persistence?.id,
          ]),
        )
        .sort();
    const [all, before] = [onAgents(c).sort(), numbered()];
    replaceStore(c, restored(c, copy));
    c.advance(60_000);
    expect(states(c).sort()).toEqual(["/orders retained", "/orders retained", "/shop/db in-use", "/shop/db retained"]);
    expect([onAgents(c).sort(), reserved(c).sort()]).toEqual([all, ["cpus", "disk", "mem", "ports"]]);
    c.http("POST", "/v2/apps", orders);
    c.advance(30_000);
    expect([numbered(), onAgents(c).sort()]).toEqual([before, all]);
  });

  it("does not reuse a task ID when it discovers the volume of a crashing app twice", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", sleepApp("/other", 0));
    const copy = new Map(c.store);
    const launched: string[] = [];
    const outcome = c.outcome;
    for (let round = 0; round < 3; round++) {
      c.outcome = ({ task_id }) => (launched.push(task_id.value), ["TASK_RUNNING", "TASK_FAILED"]);
      c.http("POST", "/v2/apps", resident("/db", 1, { backoffSeconds: 2, backoffFactor: 1 }));
      c.advance(60_000);
      c.outcome = outcome;
      c.http("PUT", "/v2/apps/db?force=true", { instances: 0 });
      c.advance(10_000);
      replaceStore(c, restored(c, copy));
      c.advance(60_000);
    }
    expect(onAgents(c)).toHaveLength(1);
    expect(launched.length).toBeGreaterThan(20);
    expect(launched).toEqual([...new Set(launched)]);
  });

  it("reports a volume that was deleted after the backup as missing, and restarts the app when the missing volume is deleted", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    const copy = new Map(c.store);
    c.http("DELETE", "/v2/apps/db?deleteVolumes=true");
    c.advance(30_000);
    replaceStore(c, restored(c, copy));
    c.advance(120_000);
    expect([c.running("/db"), states(c)]).toEqual([[], ["/db missing"]]);
    expect(c.http("GET", "/v2/apps/db/explain").json.causes).toContainEqual(expect.objectContaining({ why: "missing" }));
    expect(c.http("DELETE", `/v2/volumes/${volumes(c)[0].id}`).status).toBe(202);
    c.advance(30_000);
    expect([c.running("/db").length, states(c)]).toEqual([1, ["/db in-use"]]);
  });

  it.each([
    ["reports it missing if that is on its host under a new agent id", undefined, "missing"],
    ["keeps waiting for it if that is on another host", "other-host", "suspended"],
  ])("finds only the reservation of a volume, and %s", (_, hostname, state) => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    c.http("PUT", "/v2/apps/db", { instances: 0 });
    c.advance(30_000);
    const agent = c.agents.pop()!;
    c.agents.push({ ...agent, id: "agent-1", hostname: hostname ?? agent.hostname });
    c.reservations.renamed(agent.id, "agent-1");
    c.reservations.apply("agent-1", { type: "DESTROY", destroy: { volumes: [...c.reservations.volumes()] } });
    c.advance(700_000);
    expect(states(c)).toEqual([`/db ${state}`]);
  });

  it("does not create a second volume for an instance that had none yet in the backup", () => {
    const c = cluster(3);
    c.agents.forEach(({ id }) => c.away.add(id));
    c.http("POST", "/v2/apps", resident("/db"));
    const copy = new Map(c.store);
    c.away.clear();
    c.advance(30_000);
    const before = places(c, "/db");
    replaceStore(c, restored(c, copy));
    c.advance(60_000);
    expect([places(c, "/db"), onAgents(c).length]).toEqual([before, 1]);
  });
});

it("a restored backup keeps a volume whose deletion had not reached its agent", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", resident("/db"));
  c.advance(30_000);
  const [copy, before] = [new Map(c.store), places(c, "/db")];
  c.away.add("agent-0");
  c.http("DELETE", "/v2/apps/db?deleteVolumes=true");
  c.advance(30_000);
  replaceStore(c, restoredStore(c.store, copy, c.nowMs));
  c.away.clear();
  c.advance(60_000);
  expect(places(c, "/db")).toEqual(before);
});

describe("DELETE /v2/volumes/ID", () => {
  it("destroys only that volume, also after a failover", () => {
    const { c } = dropped(withVolumes("data", "log"));
    const [data, log] = volumes(c);
    expect(c.http("DELETE", `/v2/volumes/${data.id}?dryRun=true`).json.volume.state).toBe("retained");
    c.away.add(data.agentId);
    expect(c.http("DELETE", `/v2/volumes/${data.id}`).status).toBe(202);
    c.restart();
    c.advance(60_000);
    expect(states(c)).toEqual(["/shop/db deleting", "/shop/db retained"]);
    c.away.clear();
    c.advance(120_000);
    expect([onAgents(c), reserved(c), volumes(c)]).toEqual([[log.persistenceId], [], [log]]);
    expect(c.http("DELETE", `/v2/volumes/${data.id}`).status).toBe(404);
  });

  it("leaves the other volume of a suspended instance to its successor", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", resident("/db", 1, withVolumes("data", "log")));
    c.advance(30_000);
    c.http("PUT", "/v2/apps/db", { instances: 0 });
    c.advance(30_000);
    const [data, log] = volumes(c);
    c.http("DELETE", `/v2/volumes/${log.id}`);
    c.http("PUT", "/v2/apps/db", { instances: 1 });
    c.advance(60_000);
    expect([states(c), volumes(c)[0].id, onAgents(c).length]).toEqual([["/db in-use", "/db in-use"], data.id, 2]);
    expect(onAgents(c)).not.toContain(log.persistenceId);
  });

  it("rejects a volume that is in use, and accepts a suspended one", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    const path = `/v2/volumes/${volumes(c)[0].persistenceId}`;
    expect(c.http("DELETE", path).status).toBe(409);
    c.http("PUT", "/v2/apps/db", { instances: 0 });
    c.advance(30_000);
    expect([states(c), c.http("DELETE", path).status]).toEqual([["/db suspended"], 202]);
    c.advance(30_000);
    expect([onAgents(c), reserved(c), volumes(c)]).toEqual([[], [], []]);
  });
});

describe("a resident app that is deleted without its volumes", () => {
  function running(): { c: FakeCluster; before: string[] } {
    const c = cluster(2);
    c.http("POST", "/v2/apps", resident("/shop/db"));
    c.advance(30_000);
    return { c, before: places(c, "/shop/db") };
  }

  it.each(["/v2/apps/shop/db", "/v2/groups/shop", "/v2/groups"])("keeps its data after DELETE %s", (path) => {
    const { c, before } = running();
    expect(c.http("DELETE", path)).toMatchObject({ status: 200, json: { deploymentId: expect.any(String) } });
    c.advance(60_000);
    expect([states(c), onAgents(c), reserved(c)]).toEqual([["/shop/db retained"], [before[0]!.split(" ")[1]], []]);
  });

  it("gets its data back if it is created again at once", () => {
    const { c, before } = running();
    c.http("DELETE", "/v2/apps/shop/db");
    expect(c.http("POST", "/v2/apps", resident("/shop/db")).status).toBe(201);
    c.advance(30_000);
    expect([places(c, "/shop/db"), states(c)]).toEqual([before, ["/shop/db in-use"]]);
  });

  it.each([
    ["its agent is lost", (c: FakeCluster, { agentId }: Json) => void c.away.add(agentId)],
    ["its constraints exclude that agent", (_: FakeCluster, { host }: Json) => ({ constraints: [["hostname", "UNLIKE", host]] })],
  ])("starts elsewhere, as in Apache Marathon, if %s", (_, prepare) => {
    const { c } = running();
    const [old] = volumes(c);
    const more = prepare(c, old);
    c.http("DELETE", "/v2/apps/shop/db");
    c.advance(30_000);
    c.restart();
    c.http("POST", "/v2/apps", resident("/shop/db", 1, more));
    c.advance(10_000);
    expect(c.running("/shop/db").map(({ agent }) => agent.id === old.agentId)).toEqual([false]);
    expect(volumes(c)).toContainEqual(expect.objectContaining({ id: old.id, state: "retained" }));
  });
});

describe("resident apps that are deleted with their volumes", () => {
  function deleted(before: (c: FakeCluster) => void = () => {}): FakeCluster {
    const c = cluster(1);
    c.http("PUT", "/v2/apps", [resident("/a"), resident("/b")]);
    c.advance(30_000);
    before(c);
    c.http("DELETE", "/v2/groups?deleteVolumes=true");
    c.advance(11_000);
    return c;
  }

  it("stop requesting offers when their volumes are destroyed, also after a failover", () => {
    const c = deleted();
    expect([onAgents(c), c.unsuppressedRoles]).toEqual([[], []]);
    c.restart();
    expect(c.unsuppressedRoles).toEqual([]);
  });

  it("do not request offers while their agent is unreachable", () => {
    const c = deleted(({ away }) => away.add("agent-0"));
    expect([states(c), c.unsuppressedRoles]).toEqual([["/a deleting", "/b deleting"], []]);
    c.advance(3600_000);
    c.away.clear();
    c.advance(11 * 60_000);
    expect([onAgents(c), reserved(c), volumes(c)]).toEqual([[], [], []]);
  });

  it("request offers periodically if the master does not list reservations", () => {
    const c = deleted((one) => {
      one.listsReservations = false;
      one.away.add("agent-0");
    });
    c.advance(3600_000);
    c.away.clear();
    c.advance(11 * 60_000);
    expect([onAgents(c), c.unsuppressedRoles]).toEqual([[], []]);
  });

  it("start on a new volume when they are created again", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/db"));
    c.advance(30_000);
    const [old] = onAgents(c);
    c.http("DELETE", "/v2/apps/db?deleteVolumes=true");
    c.http("POST", "/v2/apps?force=true", resident("/db"));
    c.advance(30_000);
    expect([c.running("/db").length, onAgents(c).length, onAgents(c).includes(old!)]).toEqual([1, 1, false]);
  });
});

describe("a dry run", () => {
  const actions = (answer: Json): string[] =>
    answer.json.apps.flatMap((app: Json) => app.volumes ?? []).map(({ action, sizeMiB }: Json) => `${action} ${sizeMiB}`);

  it("names the volumes that a change deletes, retains or reuses", () => {
    const c = cluster(3);
    putGroup(c, resident("/shop/db"));
    c.advance(30_000);
    expect(actions(c.http("DELETE", "/v2/apps/shop/db?dryRun=true&deleteVolumes=true"))).toEqual(["delete 100"]);
    expect(actions(c.http("DELETE", "/v2/groups/shop?dryRun=true&deleteVolumes=true"))).toEqual(["delete 100"]);
    expect(actions(c.http("PUT", "/v2/groups/shop?dryRun=true", { apps: [] }))).toEqual(["retain 100"]);
    expect(actions(c.http("PUT", "/v2/apps/shop/db?dryRun=true", { mem: 64 }))).toEqual([]);
    const [{ host }] = volumes(c);
    putGroup(c);
    c.advance(30_000);
    const again = c.http("POST", "/v2/apps?dryRun=true", resident("/shop/db"));
    expect([actions(again), again.json.apps[0].placement]).toMatchObject([["reuse 100"], [{ host, instances: 1 }]]);
  });

  it.each<[string, (host: string) => object, string]>([
    ["a constraint excludes its agent", (host) => ({ constraints: [["hostname", "UNLIKE", host]] }), "UnfulfilledConstraint"],
    ["its agent has too little memory", () => ({ mem: 5000 }), "InsufficientMemory"],
  ])("reports an instance that cannot start where its data is because %s", (_, change, reason) => {
    const expected = { waiting: 1, causes: [{ kind: "waitsForData", why: "doesNotFit", mismatches: [{ reason }] }] };
    const c = cluster(3);
    putGroup(c, resident("/shop/db"));
    c.advance(30_000);
    const app = resident("/shop/db", 1, { ...change(volumes(c)[0].host) });
    expect(c.http("PUT", "/v2/apps/shop/db?dryRun=true", app).json.apps[0]).toMatchObject(expected);
    putGroup(c);
    c.advance(30_000);
    expect(c.http("PUT", "/v2/apps/shop/db?dryRun=true", app).json.apps[0]).toMatchObject(expected);
  });

  it("reports instances that share an agent but are constrained to distinct agents", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/db", 2));
    c.advance(30_000);
    expect(
      c.http("PUT", "/v2/apps/db?dryRun=true", { constraints: [["hostname", "UNIQUE"]] }).json.apps[0].waiting,
    ).toBeGreaterThan(0);
  });
});
