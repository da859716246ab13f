import { encodeUtf8, type Resource } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { readOldPod } from "../src/takeover/old-pod.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";

const resources = { cpus: 0.1, mem: 32 };
const web = {
  name: "web",
  exec: { command: { shell: "serve data" } },
  resources,
  endpoints: [{ name: "http", hostPort: 0 }],
  volumeMounts: [{ name: "shared", mountPath: "data" }],
};
const writer = {
  name: "writer",
  exec: { command: { argv: ["write", "data"] } },
  resources: { ...resources, mem: 64 },
  volumeMounts: [{ name: "shared", mountPath: "data" }],
};

function pod(more = {}) {
  return { id: "/pod", containers: [web, writer], volumes: [{ name: "shared" }], ...more };
}

function scaled(instances: number) {
  return { scaling: { kind: "fixed", instances } };
}

function withPod(more = {}, config = {}) {
  const c = new FakeCluster(agents(2), config).start();
  const { status, json } = c.http("POST", "/v2/pods", pod(more));
  expect([status, json.details]).toEqual([201, undefined]);
  c.advance(10_000);
  return c;
}

function running(c: FakeCluster) {
  return c.running().map(({ info }) => info.name);
}

function lastGroup(c: FakeCluster) {
  const groups = c.calls.flatMap((call) => call.accept?.operations ?? []).filter(({ type }) => type === "LAUNCH_GROUP");
  return groups.at(-1)?.launch_group;
}

function amounts(all: readonly Resource[] = []) {
  return all.filter(({ scalar }) => scalar).map(({ name, scalar }) => `${name} ${scalar?.value}`);
}

const status = (c: FakeCluster) => c.http("GET", "/v2/pods/pod::status").json;

describe("a pod", () => {
  it("is launched as a task group, with one task per container and separate resources for the executor", () => {
    const c = withPod();
    expect(running(c)).toEqual(["web", "writer"]);
    const { executor, task_group } = lastGroup(c) ?? {};
    const [{ id } = { id: "" }] = c.marathon.state.instances.ofApp("/pod");
    expect(executor).toMatchObject({
      type: "DEFAULT",
      executor_id: { value: `${id}.1` },
      framework_id: { value: "framework-1" },
    });
    expect(amounts(executor?.resources)).toEqual(["cpus 0.1", "mem 32", "disk 10"]);
    expect(task_group?.tasks?.map((task) => [task.task_id.value, ...amounts(task.resources)])).toEqual([
      [`${id}.web.1`, "cpus 0.1", "mem 32"],
      [`${id}.writer.1`, "cpus 0.1", "mem 64"],
    ]);
  });

  it("reports the status of each instance and container", () => {
    const c = withPod({ containers: [{ ...web, healthCheck: { http: { endpoint: "http" } } }, writer] });
    c.update(c.running()[0]?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: true });
    expect(status(c)).toMatchObject({ id: "/pod", status: "STABLE", spec: { id: "/pod" } });
    const [port] = lastGroup(c)?.task_group.tasks?.[0]?.resources?.find(({ name }) => name === "ports")?.ranges?.range ?? [];
    expect(status(c).instances).toMatchObject([
      {
        status: "STABLE",
        agentHostname: "host-0",
        resources: { cpus: 0.3, mem: 128, disk: 10, gpus: 0 },
        containers: [
          { name: "web", status: "TASK_RUNNING", endpoints: [{ name: "http", allocatedHostPort: port?.begin }] },
          { name: "writer", status: "TASK_RUNNING", endpoints: [] },
        ],
      },
    ]);
    const [task] = c.running();
    c.update(task?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: false });
    expect(status(c)).toMatchObject({ status: "DEGRADED", instances: [{ status: "DEGRADED" }] });
    c.update(task?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: true });
    const [{ containers }] = status(c).instances;
    expect([status(c).status, containers[0].endpoints[0].healthy, containers[0].conditions[0].value]).toEqual([
      "STABLE",
      true,
      "true",
    ]);
  });

  it("is stopped and restarted as a whole after the backoff when one of its containers fails", () => {
    const c = withPod();
    const [first] = c.running();
    c.update(first?.info.task_id.value ?? "", "TASK_FAILED", { message: "Command exited with status 3" });
    expect(running(c)).toEqual([]);
    expect(status(c)).toMatchObject({
      status: "DEGRADED",
      instances: [{ status: "PENDING" }],
      terminationHistory: [{ containers: [{ lastKnownState: "TASK_FAILED", termination: { exitCode: 3 } }] }],
    });
    expect(c.http("GET", "/v2/queue").json.queue).toMatchObject([{ count: 1, delay: { overdue: false }, pod: { id: "/pod" } }]);
    c.advance(10_000);
    expect(c.running().map(({ info }) => info.task_id.value.split(".").at(-1))).toEqual(["2", "2"]);
  });

  it("keeps its other containers running when one finishes", () => {
    const c = withPod();
    c.update(c.running()[1]?.info.task_id.value ?? "", "TASK_FINISHED");
    c.advance(60_000);
    expect(running(c)).toEqual(["web"]);
    expect(status(c)).toMatchObject({ status: "STABLE" });
  });

  it("is scaled, updated and deleted by deployments that name it", () => {
    const c = withPod();
    const first = c.running().map(({ info }) => info.task_id.value);
    expect(c.http("PUT", "/v2/pods/pod", pod(scaled(2))).headers["Marathon-Deployment-Id"]).toBeTruthy();
    expect(c.http("GET", "/v2/deployments").json).toMatchObject([
      { affectedApps: [], affectedPods: ["/pod"], steps: [{ actions: [{ action: "ScalePod", pod: "/pod" }] }] },
    ]);
    c.advance(10_000);
    expect(running(c)).toHaveLength(4);
    expect(c.running().map(({ info }) => info.task_id.value)).toEqual(expect.arrayContaining(first));
    c.http("PUT", "/v2/pods/pod", pod({ ...scaled(2), containers: [web, { ...writer, exec: { command: { shell: "rest" } } }] }));
    expect(c.http("GET", "/v2/deployments").json[0].steps).toEqual([{ actions: [{ action: "RestartPod", pod: "/pod" }] }]);
    c.advance(60_000);
    expect(running(c)).toHaveLength(4);
    expect(c.running().some(({ info }) => first.includes(info.task_id.value))).toBe(false);
    expect(c.http("GET", "/v2/pods/pod::versions").json).toHaveLength(3);
    expect(c.http("DELETE", "/v2/pods/pod").status).toBe(202);
    c.advance(10_000);
    expect([c.running(), c.http("GET", "/v2/pods/pod").json.message]).toEqual([[], "Pod '/pod' does not exist"]);
    expect(c.types().filter((type) => type.startsWith("pod_"))).toEqual([
      "pod_created_event",
      "pod_updated_event",
      "pod_updated_event",
      "pod_deleted_event",
    ]);
  });

  it("keeps running after a Marathon restart, and its health is determined again", () => {
    const c = withPod({ containers: [{ ...web, healthCheck: { exec: { command: { shell: "true" } } } }] });
    const [task] = c.running();
    c.update(task?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: true });
    c.restart();
    c.advance(60_000);
    expect(c.running()).toEqual([task]);
    const before = c.http("GET", "/v2/pods/pod").json;
    expect(before).toMatchObject(pod({ containers: [{ name: "web" }], volumes: [{ name: "shared" }] }));
    c.update(task?.info.task_id.value ?? "", "TASK_RUNNING", { healthy: true, reason: "REASON_RECONCILIATION" });
    expect(status(c).instances[0].containers[0].endpoints[0].healthy).toBeUndefined();
    expect(c.marathon.state.instances.ofApp("/pod")[0]?.healthy).toBe(true);
  });

  it("can have an instance killed, which is then replaced", () => {
    const rack = { name: "rack", type: "TEXT" as const, text: { value: "a" } };
    const c = new FakeCluster(agents(2).map((agent) => ({ ...agent, attributes: [rack] }))).start();
    c.http("POST", "/v2/pods", pod(scaled(2)));
    c.advance(10_000);
    const [one, other] = c.marathon.state.instances.ofApp("/pod");
    expect(c.http("DELETE", `/v2/pods/pod::instances/${one?.id}`).json).toMatchObject({
      instanceId: one?.id,
      agentInfo: { host: "host-0", attributes: [{ name: "rack", text: "a" }] },
    });
    expect(c.http("DELETE", "/v2/pods/pod::instances", [other?.id]).json).toMatchObject([{ instanceId: other?.id }]);
    expect(c.http("DELETE", "/v2/pods/pod::instances/pod.instance-1").status).toBe(404);
    expect(running(c)).toEqual([]);
    c.advance(10_000);
    expect(running(c)).toHaveLength(4);
  });

  it("is restarted as a whole, with all its instances", () => {
    const c = withPod();
    const first = c.running();
    expect(c.http("POST", "/v2/pods/pod/restart?dryRun=true").json.apps).toMatchObject([{ id: "/pod", start: 1, stop: 1 }]);
    expect(c.http("POST", "/v2/pods/pod/restart").status).toBe(200);
    c.advance(60_000);
    expect(running(c)).toEqual(["web", "writer"]);
    expect(c.running().filter((task) => first.includes(task))).toEqual([]);
    expect(c.http("POST", "/v2/apps/pod/restart").status).toBe(404);
    expect(c.http("POST", "/v2/pods/none/restart").json.message).toBe("Pod '/none' does not exist");
  });

  it("keeps its persistent volume across restarts", () => {
    const c = withPod({ volumes: [{ name: "shared", persistent: { size: 10 } }] }, { mesosRole: "pods" });
    const volumesOf = () => lastGroup(c)?.executor.resources?.flatMap(({ disk }) => disk?.persistence?.id ?? []);
    const before = volumesOf();
    expect([running(c), before]).toEqual([["web", "writer"], [expect.stringMatching(/^pod#shared#/)]]);
    c.update(c.running()[0]?.info.task_id.value ?? "", "TASK_FAILED");
    c.advance(10_000);
    expect([running(c), volumesOf()]).toEqual([["web", "writer"], before]);
  });

  it("passes the endpoint ports to its containers", () => {
    const c = withPod({ environment: { A: "pod", B: "pod" }, containers: [web, { ...writer, environment: { B: "own" } }] });
    const [, task] = lastGroup(c)?.task_group.tasks ?? [];
    const variables = Object.fromEntries((task?.command?.environment?.variables ?? []).map(({ name, value }) => [name, value]));
    const port = status(c).instances[0].containers[0].endpoints[0].allocatedHostPort;
    const wanted = { A: "pod", B: "own", MARATHON_CONTAINER_ID: "writer", ENDPOINT_HTTP: `${port}`, EP_HOST_HTTP: `${port}` };
    expect(variables).toMatchObject(wanted);
  });
});

describe("together with apps", () => {
  it("a pod cannot share an id with an app, and is not treated as one", () => {
    const c = withPod();
    c.http("POST", "/v2/apps", sleepApp("/app"));
    c.advance(10_000);
    expect(c.http("POST", "/v2/apps", sleepApp("/pod")).json.message).toBe("A pod with id [/pod] already exists.");
    expect(c.http("PUT", "/v2/apps/pod", { instances: 2 }).status).toBe(409);
    expect(c.http("POST", "/v2/pods", pod({ id: "/app" })).json.message).toBe("An app with id [/app] already exists.");
    expect(c.http("GET", "/v2/apps/pod").status).toBe(404);
    expect(c.http("DELETE", "/v2/apps/pod").status).toBe(404);
    expect(c.http("GET", "/v2/apps").json.apps.map(({ id }: { id: string }) => id)).toEqual(["/app"]);
    expect(c.http("GET", "/v2/pods").json.map(({ id }: { id: string }) => id)).toEqual(["/pod"]);
    expect(c.http("GET", "/v2/tasks").json.tasks).toHaveLength(1);
  });

  it("a group can contain both, and can be sent back as it was read", () => {
    const c = new FakeCluster(agents(2)).start();
    const group = { id: "/g", apps: [sleepApp("app", 1, { dependencies: ["/g/pod"] })], pods: [pod({ id: "pod" })] };
    expect(c.http("PUT", "/v2/groups", { id: "/", groups: [group] }).status).toBe(200);
    expect(c.http("GET", "/v2/deployments").json[0].steps).toEqual([
      {
        actions: [
          { action: "StartApplication", app: "/g/app" },
          { action: "StartPod", pod: "/g/pod" },
        ],
      },
      { actions: [{ action: "ScalePod", pod: "/g/pod" }] },
      { actions: [{ action: "ScaleApplication", app: "/g/app" }] },
    ]);
    c.advance(20_000);
    expect(c.running()).toHaveLength(3);
    const read = c.http("GET", "/v2/groups/g").json;
    expect(read.pods).toMatchObject([{ id: "/g/pod", status: "STABLE" }]);
    const { apps, pods } = read;
    const tasks = c.running();
    expect(c.http("PUT", "/v2/groups/g", { apps, pods }).status).toBe(200);
    c.advance(20_000);
    expect(c.running()).toEqual(tasks);
    c.http("PUT", "/v2/groups/g", { apps: [] });
    c.advance(20_000);
    expect(running(c)).toEqual(["web", "writer"]);
    c.http("PUT", "/v2/groups/g", { pods: [] });
    c.advance(20_000);
    expect(running(c)).toEqual([]);
  });

  it("a dry run shows the plan for a pod", () => {
    const c = withPod();
    const { json } = c.http("PUT", "/v2/pods/pod?dryRun=true", pod(scaled(3)));
    expect(json).toMatchObject({
      steps: [{ actions: [{ action: "ScalePod", pod: "/pod" }] }],
      apps: [{ id: "/pod", differences: [{ path: "/scaling/instances", before: 1, after: 3 }], start: 2, keep: 1, waiting: 0 }],
    });
  });
});

describe("the health of a pod", () => {
  const healthCheck = { exec: { command: { shell: "true" } } };
  const taskId = (c: FakeCluster, name: string): string =>
    c.running().find(({ info }) => info.name === name)?.info.task_id.value ?? "";
  const deployments = (c: FakeCluster): number => c.http("GET", "/v2/deployments").json.length;

  it("is DEGRADED until every health check has passed", () => {
    const c = withPod({
      containers: [
        { ...web, healthCheck: { tcp: { endpoint: "http" } } },
        { ...writer, healthCheck },
      ],
    });
    c.update(taskId(c, "web"), "TASK_RUNNING", { healthy: true });
    const containers = [
      { conditions: [{ name: "healthy", value: "true", reason: "health-reported-by-mesos" }] },
      { conditions: [{ name: "healthy", value: "false", reason: "health-unreported-by-mesos" }] },
    ];
    const instance = { status: "DEGRADED", message: "at least one container is not healthy", containers };
    expect(status(c)).toMatchObject({ status: "DEGRADED", instances: [instance] });
    c.update(taskId(c, "writer"), "TASK_RUNNING", { healthy: true });
    expect([status(c).status, deployments(c)]).toEqual(["STABLE", 0]);
  });

  it("has no condition for a container that has not started", () => {
    const c = new FakeCluster(agents(1)).start();
    c.outcome = () => ["TASK_STARTING"];
    c.http("POST", "/v2/pods", pod({ containers: [{ ...writer, healthCheck }] }));
    c.advance(10_000);
    expect(status(c).instances).toMatchObject([{ status: "STAGING", containers: [{ conditions: [] }] }]);
  });

  it.each([undefined, false])(
    "ignores a container that exited 0 after the health result %s, also after a failover",
    (healthy) => {
      const c = withPod({ containers: [web, { ...writer, healthCheck }] });
      c.update(taskId(c, "writer"), "TASK_RUNNING", { healthy });
      expect(deployments(c)).toBe(1);
      c.update(taskId(c, "writer"), "TASK_FINISHED");
      c.advance(1_000);
      expect([status(c).status, deployments(c)]).toEqual(["STABLE", 0]);
      c.restart();
      expect(c.marathon.state.instances.ofApp("/pod")[0]?.healthy).toBe(true);
    },
  );

  it("still waits for the checks of the other containers when one has exited 0", () => {
    const c = withPod({ containers: [web, writer].map((container) => ({ ...container, healthCheck })) });
    c.update(taskId(c, "writer"), "TASK_FINISHED");
    c.advance(10_000);
    expect([status(c).status, deployments(c)]).toEqual(["DEGRADED", 1]);
  });
});

describe("the protocol of an endpoint", () => {
  it.each([
    [["http"], ["http"], ["tcp"]],
    [["http", "tcp", "grpc-web"], ["http", "tcp", "grpc-web"], ["tcp"]],
    [
      ["UDP", "http"],
      ["udp", "http"],
      ["udp", "tcp"],
    ],
  ])("%j is advertised by name and mapped by transport", (protocol, advertised, mapped) => {
    const endpoints = [{ name: "http", containerPort: 80, hostPort: 0, protocol }];
    const containers = [{ ...web, image: { kind: "DOCKER", id: "nginx" }, endpoints }];
    const { executor, task_group } = lastGroup(withPod({ networks: [{ mode: "container/bridge" }], containers })) ?? {};
    expect(task_group?.tasks?.[0]?.discovery?.ports?.ports?.map((port) => port.protocol)).toEqual(advertised);
    expect(executor?.container?.network_infos?.[0]?.port_mappings?.map((port) => port.protocol)).toEqual(mapped);
  });

  it("is imported from Marathon", () => {
    const stored = pod({ containers: [{ ...web, endpoints: [{ name: "http", hostPort: 0, protocol: ["http"] }] }] });
    const app = readOldPod(encodeUtf8(JSON.stringify(stored)), "2026-01-31T08:00:00.000Z", { role: "*" }, undefined);
    expect(app.pod?.containers[0]?.endpoints[0]?.protocol).toEqual(["http"]);
  });

  it("does not let two endpoints share a TCP host port", () => {
    const endpoints = ["http", "grpc"].map((name) => ({ name, hostPort: 31_000, protocol: [name] }));
    const { json } = new FakeCluster(agents(1)).start().http("POST", "/v2/pods", pod({ containers: [{ ...web, endpoints }] }));
    expect(json.details).toEqual([{ path: "/containers", errors: ["two endpoints have the same hostPort"] }]);
  });
});

it.each([
  ["", 4],
  ["?scale=true", 2],
])("POST /v2/tasks/delete%s kills the instance of a pod's containers once", (query, remaining) => {
  const c = withPod(scaled(2));
  const taskIds = () => c.running().map(({ info }) => info.task_id.value);
  const ids = taskIds().slice(0, 2);
  c.http("POST", `/v2/tasks/delete${query}`, { ids });
  c.advance(20_000);
  expect([taskIds().length, taskIds().filter((id) => ids.includes(id))]).toEqual([remaining, []]);
  expect(status(c).spec.scaling.instances).toBe(remaining / 2);
});
