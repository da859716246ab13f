import type { Resource } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { isInUse, takeOver } from "../src/index.ts";
import { agents, FakeCluster } from "./fake-cluster.ts";
import { appFields, type Field, message, nodeTime, OldMarathon, type Release } from "./old-marathon.ts";
import { app, defaults, startImported, port, running, t0, t1, importState } from "./taken-over.ts";

describe.each<Release>(["1.4", "1.5", "1.6", "1.7", "1.8", "1.9", "1.11"])("the state of Marathon %s", (release) => {
  function before(): { readonly old: OldMarathon; readonly tasks: string[] } {
    const old = new OldMarathon(release);
    old.root(t0, [app("/web", t0, 1, port(10_000))]);
    // The app is then scaled and another app is added. The first task still has the first version.
    old.root(t1, [app("/web", t1, 2, port(10_000), [24, t0]), app("/shop/api", t1, 1)]);
    const tasks = [
      old.task({ appId: "/web", versionMs: t0, hostPorts: [31_005] }),
      old.task({ appId: "/web", versionMs: t1, hostPorts: [31_006] }),
      old.task({ appId: "/shop/api", versionMs: t1 }),
    ];
    return { old, tasks };
  }

  it("is resumed without killing or launching a task, and each task shows its ports, host and version", () => {
    const { old, tasks } = before();
    const cluster = startImported(old, tasks);
    expect(running(cluster).sort()).toEqual([...tasks].sort());
    expect(cluster.calls.filter(({ type }) => type === "KILL" || type === "ACCEPT")).toEqual([]);
    const shown = cluster.http("GET", "/v2/apps//web/tasks").json.tasks;
    expect(shown).toMatchObject([
      {
        id: tasks[0],
        host: "host-0",
        slaveId: "agent-0",
        ports: [31_005],
        version: "2020-01-01T00:00:00.000Z",
        state: "TASK_RUNNING",
      },
      { id: tasks[1], ports: [31_006], version: "2020-01-01T01:00:00.000Z" },
    ]);
    expect(cluster.http("GET", "/v2/apps//web/versions").json.versions).toEqual([
      "2020-01-01T01:00:00.000Z",
      "2020-01-01T00:00:00.000Z",
    ]);
    expect(cluster.http("GET", "/v2/groups//versions").json).toHaveLength(2);
    expect(cluster.http("GET", "/v2/groups//shop").json).toMatchObject({ id: "/shop", apps: [{ id: "/shop/api" }] });
  });

  it("can be scaled, changed and deleted", () => {
    const { old, tasks } = before();
    const cluster = startImported(old, tasks);
    cluster.http("PUT", "/v2/apps//web", { instances: 3 });
    cluster.advance(60_000);
    expect(running(cluster)).toHaveLength(4);
    expect(running(cluster)).toEqual(expect.arrayContaining(tasks));
    cluster.http("PUT", "/v2/apps//web", { cmd: "sleep 2000" });
    cluster.advance(60_000);
    expect(running(cluster)).toHaveLength(4);
    expect(running(cluster).filter((id) => tasks.includes(id))).toEqual([tasks[2]]);
    cluster.http("DELETE", "/v2/apps//shop/api");
    cluster.advance(60_000);
    expect(running(cluster)).not.toContain(tasks[2]);
    expect(cluster.http("GET", "/v2/deployments").json).toEqual([]);
  });

  it("relaunches a task that fails, in the same instance", () => {
    const { old, tasks } = before();
    const cluster = startImported(old, tasks);
    cluster.update(tasks[2] ?? "", "TASK_FAILED");
    cluster.advance(60_000);
    expect(running(cluster)).toHaveLength(3);
    const [task] = cluster.http("GET", "/v2/apps//shop/api/tasks").json.tasks;
    const instance = (tasks[2] ?? "").replace("._app.1", "").replace(/^shop_api\.(?!instance)/, "shop_api.marathon-");
    expect(task.id).toBe(`${instance}._app.2`);
  });

  it("finishes a deployment that was in progress", () => {
    const old = new OldMarathon(release);
    old.root(t0, [app("/web", t0, 2)]);
    old.root(t1, [app("/web", t1, 2, [2, [[3, "sleep 2000"]]])]);
    old.deployment("4f3c2b1a-0000-4000-8000-000000000000", t0, t1);
    const tasks = [old.task({ appId: "/web", versionMs: t0 }), old.task({ appId: "/web", versionMs: t1 })];
    const cluster = startImported(old, tasks);
    expect(running(cluster)).toHaveLength(2);
    expect(running(cluster)).toContain(tasks[1]);
    expect(running(cluster)).not.toContain(tasks[0]);
    expect(cluster.types()).toContain("deployment_success");
  });
});

describe.each<Release>(["1.4", "1.7", "1.8", "1.11"])("a pod of Marathon %s", (release) => {
  const container = (name: string, more = {}) => ({
    name,
    exec: { command: { shell: "sleep 1000" } },
    resources: { cpus: 0.1, mem: 32, disk: 0, gpus: 0 },
    ...more,
  });
  const pod = (versionMs: number, instances: number, more = {}) => ({
    id: "/shop/pod",
    versionMs,
    json: {
      containers: [container("web", { endpoints: [{ name: "http", hostPort: 0, protocol: ["tcp"] }] }), container("log")],
      networks: [{ mode: "host" }],
      scaling: { kind: "fixed", instances },
      ...more,
    },
  });

  it("keeps all of its containers running, scales without a restart, and restarts on a change", () => {
    const old = new OldMarathon(release);
    old.root(t0, [pod(t0, 1)]);
    old.root(t1, [pod(t1, 2)]);
    const containers = ["web", "log"];
    const tasks = [t0, t1].flatMap((versionMs, i) =>
      old.tasks({ appId: "/shop/pod", versionMs, containers, hostPorts: [31_005 + i] }),
    );
    const cluster = startImported(old, tasks);
    expect(running(cluster).sort()).toEqual([...tasks].sort());
    const { instances, status } = cluster.http("GET", "/v2/pods/shop/pod::status").json;
    expect(status).toBe("STABLE");
    expect(instances[0].containers).toMatchObject([
      { name: "web", containerId: tasks[0], status: "TASK_RUNNING", endpoints: [{ name: "http", allocatedHostPort: 31_005 }] },
      { name: "log", containerId: tasks[1] },
    ]);
    const { json } = cluster.http("GET", "/v2/pods/shop/pod");
    cluster.http("PUT", "/v2/pods/shop/pod", { ...json, scaling: { kind: "fixed", instances: 3 } });
    cluster.advance(60_000);
    expect(running(cluster)).toHaveLength(6);
    expect(running(cluster)).toEqual(expect.arrayContaining(tasks));
    cluster.http("PUT", "/v2/pods/shop/pod", { ...json, labels: { a: "b" } });
    cluster.advance(60_000);
    expect(running(cluster)).toHaveLength(4);
    expect(running(cluster).filter((id) => tasks.includes(id))).toEqual([]);
  });

  it("keeps containers that are no longer in its current definition until it is replaced", () => {
    const old = new OldMarathon(release);
    old.root(t0, [pod(t0, 1)]);
    old.root(t1, [pod(t1, 1, { containers: [container("log")] })]);
    const tasks = old.tasks({ appId: "/shop/pod", versionMs: t0, containers: ["web", "log"] });
    expect(running(startImported(old, tasks)).sort()).toEqual([...tasks].sort());
  });
});

describe.each<Release>(["1.4", "1.6", "1.7", "1.8", "1.11"])("a resident app of Marathon %s", (release) => {
  const volume = ["data", "0a1b2c3d-7714-11e7-a55c-5ecf1c4671f6"] as const;
  const resident: Field[] = [
    [
      19,
      [
        [1, 2],
        [
          2,
          [
            [1, "data"],
            [3, 1],
            [5, [[1, 100]]],
          ],
        ],
      ],
    ],
    [
      15,
      [
        [1, { double: 0.5 }],
        [2, { double: 0 }],
      ],
    ],
    [32, []],
    [38, "db"],
  ];

  /** Creates the task's reservations on an agent, labelled as the old Marathon version did. */
  function reserve(cluster: FakeCluster, taskId: string): Resource[] {
    const label = taskId.replace(/\._app\.\d+$/, "").replace(/\.\d+$/, "");
    const labels = {
      labels: [
        { key: "marathon_framework_id", value: "framework-1" },
        { key: "marathon_task_id", value: label },
      ],
    };
    const reservations = [{ type: "DYNAMIC", role: "db", labels }] as const;
    const scalar = (name: string, value: number): Resource => ({ name, type: "SCALAR", scalar: { value }, reservations });
    const persistence = { id: `db_pg#${volume.join("#")}` };
    const disk = { ...scalar("disk", 100), disk: { persistence, volume: { container_path: "data", mode: "RW" as const } } };
    const plain = [scalar("cpus", 0.1), scalar("mem", 32)];
    cluster.reservations.apply("agent-0", { type: "RESERVE", reserve: { resources: [...plain, scalar("disk", 100)] } });
    cluster.reservations.apply("agent-0", { type: "CREATE", create: { volumes: [disk] } });
    return [...plain, disk];
  }

  it("keeps its volume: the next task is given the same one", () => {
    const old = new OldMarathon(release);
    old.root(t0, [app("/db/pg", t0, 1, ...resident)]);
    const task = old.task({ appId: "/db/pg", versionMs: t0, volume, incarnation: 3 });
    const cluster = startImported(old, [task], reserve);
    expect(running(cluster)).toEqual([task]);
    expect(cluster.http("GET", "/v2/apps//db/pg/tasks").json.tasks[0].localVolumes).toMatchObject([
      { containerPath: "data", persistenceId: `db_pg#${volume.join("#")}` },
    ]);
    cluster.update(task, "TASK_FAILED");
    cluster.advance(120_000);
    const [next, ...others] = cluster.running("/db/pg");
    expect(others).toEqual([]);
    expect(next?.info.task_id.value).toMatch(/\._app\.4$/);
    expect(next?.info.resources?.flatMap(({ disk }) => disk?.persistence?.id ?? [])).toEqual([`db_pg#${volume.join("#")}`]);
    expect(cluster.calls.flatMap(({ accept }) => accept?.operations?.map(({ type }) => type) ?? [])).toEqual(["LAUNCH"]);
  });

  it("retains the volume of an instance whose definition cannot be read, and reports it", () => {
    const old = new OldMarathon(release);
    old.root(t0, [app("/db/pg", t0, 1, ...resident)]);
    old.put("apps", "db_pg", Uint8Array.of(255, 255, 255), nodeTime(t0));
    const task = old.task({ appId: "/db/pg", versionMs: t0, volume, condition: "Failed", reservationState: "suspended" });
    expect(importState(old.nodes).warnings).toContainEqual(expect.objectContaining({ kind: "orphans", about: "/db/pg" }));
    const cluster = startImported(old, [], (c) => reserve(c, task));
    expect(cluster.http("GET", "/v2/volumes").json.volumes).toMatchObject([{ appId: "/db/pg", state: "retained", sizeMiB: 100 }]);
    expect(cluster.reservations.of("agent-0").map(({ disk }) => disk?.persistence?.id)).toEqual([`db_pg#${volume.join("#")}`]);
  });

  it("keeps its volume although a master had removed the framework", () => {
    const old = new OldMarathon(release);
    old.root(t0, [app("/db/pg", t0, 1, ...resident)]);
    const task = old.task({ appId: "/db/pg", versionMs: t0, volume });
    old.put("framework-id", "id", new Uint8Array(0));
    const cluster = startImported(old, [], (c) => reserve(c, task));
    const volumes = cluster
      .running("/db/pg")
      .flatMap(({ info }) => info.resources?.flatMap(({ disk }) => disk?.persistence?.id ?? []));
    expect(volumes).toEqual([`db_pg#${volume.join("#")}`]);
  });

  it("relaunches an instance whose task had terminated", () => {
    const old = new OldMarathon(release);
    old.root(t0, [app("/db/pg", t0, 1, ...resident)]);
    const condition = release < "1.8" && release !== "1.11" ? "Reserved" : "Failed";
    const task = old.task({ appId: "/db/pg", versionMs: t0, volume, condition, reservationState: "suspended" });
    const cluster = startImported(old, [], (c) => reserve(c, task));
    const [next, ...others] = cluster.running("/db/pg");
    expect(others).toEqual([]);
    expect(next?.info.resources?.flatMap(({ disk }) => disk?.persistence?.id ?? [])).toEqual([`db_pg#${volume.join("#")}`]);
  });
});

describe("import warnings", () => {
  const warningsOf = (old: OldMarathon): string[] =>
    importState(old.nodes).warnings.map(({ kind, about, text }) => `${kind} ${about}: ${text}`);

  it("are empty for an ordinary state", () => {
    const old = new OldMarathon("1.11");
    old.root(t0, [app("/web", t0, 1)]);
    old.task({ appId: "/web", versionMs: t0 });
    expect(warningsOf(old)).toEqual([]);
  });

  it("cover the role of apps and the name of a network, which used to be set only by flags", () => {
    const old = new OldMarathon("1.4");
    old.root(t0, [{ ...app("/web", t0, 1), fields: appFields("/web", t0, [[25, []]]) }]);
    expect(warningsOf(old)).toEqual([
      expect.stringMatching(/^differs apps: the role of these apps is set to "\*"/),
      expect.stringMatching(/^lacks \/web: \/networks/),
    ]);
    const named = takeOver(old.nodes, { role: "web", defaultNetworkName: "net" });
    expect(named.ok && named.value.root.apps.get("/web")).toMatchObject({ role: "web", networks: [{ name: "net" }] });
  });

  it("report that apps launch new tasks if the framework no longer exists", () => {
    const old = new OldMarathon("1.11");
    old.root(t0, [app("/web", t0, 2)]);
    old.task({ appId: "/web", versionMs: t0 });
    old.put("framework-id", "id", new Uint8Array(0));
    expect(warningsOf(old)).toEqual([expect.stringMatching(/^differs framework: .* will launch new tasks/)]);
    expect(running(startImported(old, []))).toHaveLength(2);
  });

  it("list what cannot be imported, with the tasks that would be killed", () => {
    const old = new OldMarathon("1.11");
    old.root(
      t0,
      [
        app(
          "/web",
          t0,
          1,
          [
            29,
            [
              [1, "s"],
              [2, "x"],
            ],
          ],
          [
            30,
            [
              [1, 1],
              [2, "KEY"],
              [3, [[1, "s"]]],
            ],
          ],
        ),
      ],
      [
        [
          7,
          [
            [1, "pod"],
            [2, "2020-01-01T00:00:00Z"],
          ],
        ],
      ],
    );
    old.task({ appId: "/pod", versionMs: t0 });
    old.task({ appId: "/pod", versionMs: t0 });
    old.put("instance", "web.instance-x", Buffer.from("{"));
    old.put("deployment", "d", message([1, "d"], [6, "2019-01-01T00:00:00Z"], [7, "2020-01-01T00:00:00Z"]));
    old.put("plans", "x", message([1, "x"]));
    const warnings = warningsOf(old);
    expect(warnings).toHaveLength(6);
    expect(warnings).toEqual(
      expect.arrayContaining([
        "differs /web: new tasks will not launch until the secret x is set: mesolite secret set x",
        expect.stringMatching(/^lost \/pod: cannot read the app definition: the ZooKeeper node for this version is missing/),
        expect.stringMatching(/^ends \/pod: 2 tasks/),
        expect.stringMatching(/^ends web\.instance-x: cannot read this instance/),
        expect.stringMatching(/^lost deployment d: .* no longer stored/),
        expect.stringMatching(/^lost plans/),
      ]),
    );
  });

  it.each<[string, (old: OldMarathon) => void, RegExp]>([
    ["no state", (old) => old.nodes.clear(), /no Marathon state was found/],
    ["an incomplete migration", (old) => old.nodes.set("migration-in-progress", message()), /unfinished storage migration/],
    ["no groups", (old) => old.put("group", "root", message()), /root group/],
    ["a newer storage version", (old) => setVersion(old, [111, 0, 0, 1]), /newer than 1\.11/],
    ["an intermediate storage version", (old) => setVersion(old, [20, 0, 0, 1]), /unknown storage format/],
    ["an older storage version", (old) => setVersion(old, [1, 3, 5, 1]), /older than 1\.4/],
    ["the pre-1.4 storage format of 1.4", (old) => setVersion(old, [1, 4, 0, 0]), /older than 1\.4/],
    ["unrecognized data", (old) => old.nodes.set("internal:storage:version", message([9, "x"])), /another program/],
  ])("%s fails the whole import", (_, corrupt, sentence) => {
    const old = new OldMarathon("1.11");
    old.root(t0, [app("/web", t0, 1)]);
    corrupt(old);
    const result = takeOver(old.nodes, defaults);
    expect(result.ok ? "taken" : result.error).toMatch(sentence);
  });

  function setVersion(old: OldMarathon, numbers: readonly number[]): void {
    const version = message(...numbers.map((value, i): Field => [i + 1, value]));
    old.nodes.set("internal:storage:version", message([1, "v"], [2, "u"], [3, version]));
  }
});

it("a store may only be overwritten if no data would be lost", () => {
  const cluster = new FakeCluster(agents(1)).start();
  expect(isInUse(cluster.store.keys())).toBe(false);
  cluster.http("POST", "/v1/jobs", { id: "job", run: { cmd: "true", cpus: 0.1, mem: 32, disk: 0 } });
  expect(isInUse(cluster.store.keys())).toBe(true);
});

it.each(["app", "pod"])("imports the %s that reuses the id of a deleted definition of the other kind", (kind) => {
  const containers = [{ name: "c", exec: { command: { shell: "sleep 9" } }, resources: { cpus: 0.1, mem: 32 } }];
  const define = (isPod: boolean, versionMs: number) =>
    isPod ? { id: "/shop", versionMs, json: { containers } } : app("/shop", versionMs, 1);
  const old = new OldMarathon("1.11");
  old.root(t0, [define(kind !== "pod", t0)]);
  old.root(t1, [define(kind === "pod", t1)]);
  const { root, versions, warnings } = importState(old.nodes);
  expect([root.apps.get("/shop")?.pod !== undefined, versions.length, warnings]).toEqual([kind === "pod", 1, []]);
});
