import { encodeUtf8 } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { mobilityOf } from "../src/relocation/mobility.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

const id = "/p/a";
const app = `/v2/apps${id}`;
const drain = "/v2/evacuations/agent-0";
const labels = { MESOLITE_COMPOSE_SERVICE: "a" };
const unique = { constraints: [["hostname", "UNIQUE"]] };

function docker(volumes: object[], ...parameters: [string, string][]): Record<string, unknown> {
  const image = { image: "db", parameters: parameters.map(([key, value]) => ({ key, value })) };
  return {
    container: { type: "DOCKER", docker: image, volumes: volumes.map((one) => ({ containerPath: "/d", mode: "RW", ...one })) },
  };
}

const plain = docker([{ hostPath: "/srv/a" }]);
const service = { ...plain, labels };

/** The agents are reversed after the launch, so that an app that may start anywhere starts on another one. */
function clusterWith(fields: Record<string, unknown>, instances = 1): FakeCluster {
  const c = new FakeCluster(agents(3)).start();
  send(c, "POST", "/v2/apps", sleepApp(id, instances, fields));
  c.agents.reverse();
  return c;
}

function send(c: FakeCluster, method: string, path: string, body?: object): void {
  expect(c.http(method, path, body).status).toBeLessThan(300);
  c.advance(30_000);
}

function hosts(c: FakeCluster, of = id): string {
  const running = c.marathon.state.instances.ofApp(of).filter(({ condition }) => condition === "Running");
  return running
    .map(({ agent }) => agent?.host.slice(-1))
    .sort()
    .join("");
}

function end(c: FakeCluster, state: "TASK_FAILED" | "TASK_UNREACHABLE" = "TASK_FAILED", host = "host-0"): string {
  const taskId = c.running().find(({ agent }) => agent.hostname === host)!.info.task_id.value;
  c.update(taskId, state);
  c.advance(30_000);
  return taskId;
}

function loseMachine(c: FakeCluster): string {
  c.away.add("agent-0");
  const taskId = end(c, "TASK_UNREACHABLE");
  c.advance(400_000);
  return taskId;
}

const external = (driver: string): object => ({ external: { name: "v", provider: "dvdi", options: { "dvdi/driver": driver } } });

it.each([
  ["hostData", ["/srv/a"], docker([{ hostPath: "/run/../srv//a/" }])],
  ["hostData", ["/run/media/disk"], docker([{ hostPath: "/run/media/disk" }])],
  ["hostData", ["/devices"], docker([{ hostPath: "/devices" }])],
  ["hostData", ["v"], docker([external("local")])],
  ["hostData", ["v", "/srv"], docker([], ["volume", "v:/d"], ["mount", "type=bind,src=/srv,dst=/e"])],
  ["replace", [], docker([], ["volume", "/srv:/d:ro"], ["volume", "/e"], ["mount", "type=bind,src=/srv,dst=/f,readonly"])],
  ["replace", [], docker([{ hostPath: "/srv/a", mode: "RO" }])],
  ["replace", [], docker([{ hostPath: "/var/run/docker.sock" }, { hostPath: "/etc/localtime", containerPath: "/e" }])],
  ["replace", [], { ...plain, labels: { MESOLITE_PORTABLE_PATHS: "/mnt, /srv/" } }],
  ["stopFirst", [], docker([external("rexray")])],
  ["persistentVolume", [], docker([{ named: { name: "v" } }])],
  ["persistentVolume", ["/srv/a"], docker([{ containerPath: "v", persistent: { size: 1 } }, { hostPath: "/srv/a" }])],
])("the way to move app %# is %s, and leaves %j behind", (method, hostData, fields) => {
  const c = new FakeCluster([]).start();
  expect(c.http("POST", "/v2/apps", sleepApp(id, 0, fields)).status).toBe(201);
  expect(mobilityOf(c.marathon.state.root.apps.get(id)!)).toMatchObject({ method, hostData });
});

describe.each([
  ["an app", plain],
  ["a Compose service", service],
])("a drain of %s with host data", (_, fields) => {
  it.each([{}, { force: true, keepResident: true }])("with %j stops it until the machine returns", (options) => {
    const c = clusterWith(fields);
    expect(c.http("PUT", `${drain}?dryRun=true`).json.apps).toMatchObject([{ method: "noOtherAgent", hostPaths: ["/srv/a"] }]);
    send(c, "PUT", drain, options);
    expect(c.http("GET", `${app}/explain`).json.causes[0]).toMatchObject({ kind: "waitsForHostData", why: "drained" });
    c.away.add("agent-0");
    send(c, "DELETE", drain);
    c.restart();
    send(c, "PUT", app, { cmd: "sleep 2" });
    expect(hosts(c)).toBe("");
    c.away.clear();
    c.advance(30_000);
    expect(hosts(c)).toBe("0");
    end(c);
    expect(hosts(c)).toBe("0");
  });

  it("moves it with consent", () => {
    const c = clusterWith(fields);
    send(c, "PUT", drain, { leaveData: true });
    expect(hosts(c)).toBe("2");
  });

  it("takes the consent after the instance has stopped", () => {
    const c = clusterWith(fields);
    send(c, "PUT", drain);
    expect(c.http("GET", drain).json).toMatchObject({ remaining: 0, apps: [{ status: "kept", hostPaths: ["/srv/a"] }] });
    send(c, "PUT", drain, { leaveData: true });
    expect(hosts(c)).toBe("2");
  });

  it("restarts its other instances on their own machines, and does not take a second one down", () => {
    const c = clusterWith({ ...fields, ...unique }, 2);
    send(c, "PUT", drain);
    end(c, "TASK_FAILED", "host-1");
    send(c, "PUT", "/v2/evacuations/agent-1");
    expect(hosts(c)).toBe("1");
    send(c, "DELETE", drain);
    expect(hosts(c)).toBe("0");
  });
});

describe("an app outside Compose with host data", () => {
  it("stays on its machine across exits, restarts and updates, and starts its replacement first", () => {
    const c = clusterWith(plain);
    end(c);
    c.afterEach = () => expect(c.running().length).toBeGreaterThan(0);
    send(c, "POST", `${app}/restart`);
    c.restart();
    send(c, "PUT", app, { cmd: "sleep 2" });
    expect([...c.tasks.values()].map(({ agent }) => agent.id)).toEqual(Array(4).fill("agent-0"));
    const { hostData } = c.http("GET", `${app}/explain`).json;
    expect(hostData).toMatchObject({ isCompose: false, text: expect.stringMatching(/stays on host-0.*MESOLITE_PORTABLE_PATHS/) });
  });

  it.each([
    ["CPUs", { cpus: 3 }],
    ["a full machine", { cpus: 4, mem: 4096 }],
    ["a fixed port", { requirePorts: true, portDefinitions: [{ port: 31_100 }], networks: [{ mode: "host" }] }],
  ])("stops first where two instances do not fit, because of %s", (_, fields) => {
    const c = clusterWith({ ...plain, ...unique, ...fields }, 2);
    c.afterEach = () => expect(c.running().length).toBeGreaterThan(0);
    const [plan] = c.http("PUT", `${app}?dryRun=true`, { cmd: "sleep 2" }).json.apps;
    expect([plan.stopsFirst, plan.waiting, plan.outage]).toEqual([true, 0, undefined]);
    send(c, "PUT", app, { cmd: "sleep 2" });
    c.advance(30_000);
    expect([hosts(c), c.tasks.size, c.http("GET", "/v2/deployments").json]).toEqual(["01", 4, []]);
  });

  it.each([
    ["could not run in its place", { cpus: 100 }],
    ["keeps failing", { cmd: "broken", backoffSeconds: 60 }],
  ])("keeps its instance while the new version %s", (_, change) => {
    const c = clusterWith(plain);
    const before = c.running();
    c.outcome = () => ["TASK_FAILED"];
    send(c, "PUT", app, change);
    c.advance(200_000);
    expect(c.running()).toEqual(before);
  });

  it("waits for a lost machine, and is scaled up anywhere", () => {
    const c = clusterWith(plain);
    loseMachine(c);
    expect(hosts(c)).toBe("");
    expect(c.http("GET", `${app}/explain`).json.causes).toContainEqual(expect.objectContaining({ kind: "waitsForHostData" }));
    c.away.clear();
    send(c, "PUT", `${app}?force=true`, { instances: 3 });
    expect(hosts(c)).toBe("012");
  });

  it.each([
    [false, "0"],
    [true, "2"],
  ])("returns to its data after a removal, unless the machine is lost (%s)", (isLost, host) => {
    const c = clusterWith(plain);
    send(c, "DELETE", app);
    if (isLost) c.away.add("agent-0");
    c.restart();
    c.advance(1_000);
    send(c, "POST", "/v2/apps", sleepApp(id, 1, plain));
    expect(hosts(c)).toBe(host);
  });

  it("is not held by its logs", () => {
    const c = clusterWith(docker([{ hostPath: "/var/log/shop" }]));
    loseMachine(c);
    expect(hosts(c)).toBe("2");
  });
});

it("a host path that must exist is marked for the agent, and restarts nothing", () => {
  const c = clusterWith(service);
  send(c, "PUT", app, docker([{ hostPath: "/srv/a", createHostPath: false }]));
  expect(c.tasks.size).toBe(1);
  end(c);
  expect(c.running()[0].info.container.volumes).toMatchObject([{ host_path: "/srv/a", must_exist: true }]);
});

describe("a Compose service with host data", () => {
  it("stays on its machine across exits, updates, scaling and failovers, and never runs twice", () => {
    const c = clusterWith(service);
    c.afterEach = () => expect(c.running().length).toBeLessThan(2);
    end(c);
    send(c, "PUT", app, { cmd: "sleep 2" });
    send(c, "PUT", app, { instances: 0 });
    c.restart();
    send(c, "PUT", app, { instances: 1 });
    expect([...c.tasks.values()].map(({ agent }) => agent.id)).toEqual(Array(4).fill("agent-0"));
    expect(c.http("GET", `${app}/explain`).json.hostData.text).toMatch(/stays on host-0.*\/srv\/a.*--leave-data/);
  });

  it.each([
    [{ id: "agent-9" }, "0"],
    [{ hostname: "host-9" }, "9"],
  ])("waits for its machine, which returns with %j", (change, host) => {
    const c = clusterWith(service);
    loseMachine(c);
    expect(hosts(c)).toBe("");
    c.agents.push({ ...c.agents.pop()!, ...change });
    c.away.clear();
    c.advance(30_000);
    c.dispatch({ kind: "hostPathsChecked", agentId: "agent-9", present: [{ path: "/srv/a", agentId: "agent-0" }] });
    c.advance(10_000);
    expect(hosts(c)).toBe(host);
    expect(c.storedJson(`host-pins${id}`).hosts).toHaveLength(1);
  });

  it("tries another machine after a failed launch only if it has never run", () => {
    const c = new FakeCluster(agents(2)).start();
    const failLaunches = (): void => {
      c.outcome = () => ["TASK_FAILED"];
      send(c, "PUT", app, sleepApp(id, 1, { ...service, cmd: `sleep ${c.tasks.size}`, maxLaunchDelaySeconds: 5 }));
      c.agents.reverse();
      c.outcome = () => ["TASK_RUNNING"];
      c.advance(30_000);
    };
    failLaunches();
    expect(hosts(c)).toBe("1");
    failLaunches();
    expect(hosts(c)).toBe("1");
  });

  it("is planned on its machine by a dry run", () => {
    const plan = JSON.stringify(clusterWith(service).http("PUT", `${app}?dryRun=true`, { instances: 3 }).json);
    expect(new Set(plan.match(/host-\d/g))).toEqual(new Set(["host-0"]));
  });

  it("keeps the task that returns after a partition", () => {
    const c = clusterWith(service);
    const taskId = loseMachine(c);
    c.update(taskId, "TASK_RUNNING");
    c.away.clear();
    c.advance(30_000);
    expect([hosts(c), [...c.tasks.keys()]]).toEqual(["0", [taskId]]);
  });

  it.each([
    ["a constraint", "PUT", app, { constraints: [["hostname", "UNLIKE", "host-0"]] }],
    ["the label", "PUT", app, { labels: { ...labels, MESOLITE_PORTABLE_PATHS: "/srv/a" } }],
    ["a wipe", "DELETE", `${app}/tasks?wipe=true`, undefined],
    ["a drain", "PUT", drain, { leaveData: true }],
  ])("is released from a dead machine by %s, and then stays on the new one", (_, method, path, body) => {
    const c = clusterWith(service);
    loseMachine(c);
    send(c, method, path, body);
    expect(hosts(c)).toBe("2");
    c.agents.reverse();
    c.away.clear();
    send(c, "PUT", app, { constraints: [], labels, cmd: "sleep 2" });
    expect([hosts(c), c.http("GET", "/v2/deployments").json]).toEqual(["2", []]);
  });

  it("keeps its replicas together, unless a constraint separates them", () => {
    expect(hosts(clusterWith(service, 3))).toBe("000");
    const c = clusterWith({ ...service, ...unique }, 2);
    send(c, "PUT", app, { cmd: "sleep 2" });
    expect([hosts(c), c.tasks.size]).toEqual(["01", 4]);
  });

  it("returns to the data after a removal, under any name in the project", () => {
    const c = clusterWith(service);
    send(c, "DELETE", app);
    for (const other of ["/p/b", id, "/q/a"]) send(c, "POST", "/v2/apps", sleepApp(other, 1, service));
    expect([hosts(c, "/p/b"), hosts(c), hosts(c, "/q/a")]).toEqual(["0", "0", "2"]);
  });

  it("keeps its machine when an older backup is restored", () => {
    const c = clusterWith(service);
    const backup = new Map(c.store);
    send(c, "PUT", drain, { leaveData: true });
    expect(restoredStore(c.store, backup, c.nowMs).get(`host-pins${id}`)).toEqual(c.store.get(`host-pins${id}`));
  });
});

describe("a store of release 4ebc1bbc", () => {
  const put = (c: FakeCluster, key: string, record: object): unknown => c.store.set(key, encodeUtf8(JSON.stringify(record)));

  it("pins a service without restarting it", () => {
    const c = clusterWith(service);
    expect(c.store.delete(`host-pins${id}`)).toBe(true);
    c.restart();
    c.advance(30_000);
    expect(c.tasks.size).toBe(1);
    end(c);
    expect(hosts(c)).toBe("0");
  });

  it("gives a service its first volumes on the machine of its anonymous Docker volumes", () => {
    const c = clusterWith({ ...docker([]), labels });
    const volumes = docker([{ containerPath: "v", persistent: { copyImage: true } }, { hostPath: "v" }]);
    send(c, "PUT", `${app}?partialUpdate=false`, sleepApp(id, 1, { ...volumes, labels }));
    expect([hosts(c), c.tasks.size, c.marathon.state.hostPins.size]).toEqual(["0", 2, 0]);
  });

  it("finishes an evacuation", () => {
    const c = clusterWith({});
    const options = { force: false, jobTimeoutMs: 60_000, keepResident: false, unmovableApps: [] };
    put(c, "evacuations/agent-0", { agentId: "agent-0", startedAtMs: c.nowMs, ...options });
    c.restart();
    c.advance(30_000);
    expect(hosts(c)).toBe("2");
  });

  it("finishes a move", () => {
    const c = clusterWith({});
    const old = c.marathon.state.instances.ofApp(id)[0]!;
    const replacementId = `${old.id.slice(0, -12)}${"0".repeat(12)}`;
    put(c, `instances/${replacementId}`, {
      ...old,
      id: replacementId,
      condition: "Scheduled",
      agent: undefined,
      task: undefined,
    });
    const [from, to] = [0, 1].map((i) => ({ agentId: `agent-${i}`, host: `host-${i}` }));
    const times = { requestedAtMs: c.nowMs, sinceMs: c.nowMs, timeoutMs: 300_000 };
    put(c, `moves/${old.id}`, {
      appId: id,
      instanceId: old.id,
      from,
      to,
      status: "starting",
      sequence: 1,
      replacementId,
      ...times,
    });
    c.restart();
    c.advance(30_000);
    expect([hosts(c), c.storedJson(`moves/${old.id}`).status]).toEqual(["1", "moved"]);
  });
});
