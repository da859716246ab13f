import type { Resource } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, portsOfTask, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { places, resident, volumesOf } from "./resident-app.ts";
import { appShape, mismatches, taskShape } from "./shapes.ts";

function names(c: FakeCluster): string[] {
  return c.reservations.volumes().map(({ disk }) => disk?.persistence?.id ?? "");
}

function tasks(c: FakeCluster, id: string): Json[] {
  return c.http("GET", `/v2/apps/${id}/tasks`).json.tasks;
}

function taskOf(c: FakeCluster, id: string): string {
  return c.running(id)[0]?.info.task_id.value ?? "";
}

describe("the first launch", () => {
  it("reserves, creates and launches in one call, with Marathon's labels", () => {
    const c = cluster(1, { principal: "p" });
    const { json } = c.http("POST", "/v2/apps", resident("/db/pg"));
    expect(json).toMatchObject({
      role: "db",
      residency: { taskLostBehavior: "WAIT_FOREVER", relaunchEscalationTimeoutSeconds: 3600 },
      upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 },
      unreachableStrategy: "disabled",
      container: { volumes: [{ containerPath: "data", mode: "RW", persistent: { type: "root", size: 100, constraints: [] } }] },
    });
    c.advance(10_000);
    const accept = c.calls.find(({ type }) => type === "ACCEPT")?.accept;
    expect(accept?.operations?.map(({ type }) => type)).toEqual(["RESERVE", "CREATE", "LAUNCH"]);
    const [task] = tasks(c, "/db/pg");
    const instanceId = task.id.replace("._app.1", "");
    const reservation = {
      type: "DYNAMIC",
      role: "db",
      principal: "p",
      labels: {
        labels: [
          { key: "marathon_framework_id", value: "framework-1" },
          { key: "marathon_task_id", value: instanceId },
        ],
      },
    };
    const reserved = accept?.operations?.[0]?.reserve?.resources ?? [];
    expect(reserved.map(({ name }) => name).sort()).toEqual(["cpus", "disk", "disk", "mem", "ports"]);
    for (const { reservations } of reserved) expect(reservations).toEqual([reservation]);
    const [volume] = task.localVolumes;
    expect(volume).toEqual({
      runSpecId: "/db/pg",
      containerPath: "data",
      uuid: expect.stringMatching(/^[-0-9a-f]{36}$/),
      persistenceId: `db_pg#data#${volume.uuid}`,
    });
    expect(accept?.operations?.[1]?.create?.volumes).toMatchObject([
      {
        scalar: { value: 100 },
        disk: { persistence: { id: volume.persistenceId, principal: "p" }, volume: { container_path: "data", mode: "RW" } },
      },
    ]);
    expect(places(c, "/db/pg")).toEqual([`agent-0 ${volume.persistenceId}`]);
  });

  it("returns only the keys that strict clients know", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/pg"));
    c.advance(10_000);
    const app = c.http("GET", "/v2/apps//pg/versions/" + c.http("GET", "/v2/apps//pg").json.app.version).json;
    expect(mismatches(app, { ...appShape, residency: "object" })).toEqual([]);
    expect(tasks(c, "/pg").flatMap((task) => mismatches(task, taskShape))).toEqual([]);
  });

  it("is retried after it is dropped, on the volume that was still created", () => {
    const c = cluster(1);
    c.outcome = () => ["TASK_DROPPED"];
    c.http("POST", "/v2/apps", resident("/pg"));
    c.advance(1);
    c.outcome = () => ["TASK_RUNNING"];
    c.advance(60_000);
    expect(c.running("/pg")).toHaveLength(1);
    expect(names(c)).toEqual(volumesOf(c.running("/pg")[0]?.info.resources));
  });
});

describe("an instance keeps its data", () => {
  function running(instances = 1, agents = 3): { readonly c: FakeCluster; readonly before: string[] } {
    const c = cluster(agents);
    c.http("POST", "/v2/apps", resident("/pg", instances, { constraints: [["hostname", "UNIQUE"]] }));
    c.advance(30_000);
    expect(c.running("/pg")).toHaveLength(instances);
    return { c, before: places(c, "/pg") };
  }

  it("and its ports after a failure", () => {
    const { c, before } = running();
    const first = c.running("/pg")[0]!.info;
    c.update(first.task_id.value, "TASK_FAILED");
    c.advance(30_000);
    expect(places(c, "/pg")).toEqual(before);
    expect(taskOf(c, "/pg")).toBe(first.task_id.value.replace(/1$/, "2"));
    expect(portsOfTask(c.running("/pg")[0]!.info)).toEqual(portsOfTask(first));
    expect(c.calls.filter(({ accept }) => accept?.operations?.some(({ type }) => type === "RESERVE"))).toHaveLength(1);
  });

  it("and its UNIQUE agent, even while an update stops its task", () => {
    const { c, before } = running(1, 1);
    c.obeysKills = false;
    c.http("PUT", "/v2/apps//pg", { cmd: "new", instances: 2, upgradeStrategy: { minimumHealthCapacity: 0 } });
    c.advance(60_000);
    expect(names(c)).toHaveLength(1);
    c.update(taskOf(c, "/pg"), "TASK_KILLED");
    c.advance(60_000);
    expect(places(c, "/pg")).toEqual(before);
  });

  it("and counts once towards constraints, during and after a relaunch", () => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/pg", 1, { constraints: [["hostname", "MAX_PER", "2"]] }));
    c.advance(30_000);
    c.update(taskOf(c, "/pg"), "TASK_FAILED");
    c.http("PUT", "/v2/apps//pg", { instances: 2 });
    c.advance(60_000);
    expect(c.running("/pg")).toHaveLength(2);
  });

  it("and does not conflict with itself when its agent lacks another resource", () => {
    const { c } = running(1, 1);
    c.http("PUT", "/v2/apps//pg", { mem: 1e6 });
    c.advance(60_000);
    const { causes } = c.http("GET", "/v2/apps//pg/explain").json;
    expect(causes).toMatchObject([{ kind: "waitsForData", mismatches: [{ reason: "InsufficientMemory" }] }]);
  });

  it("after an update, a restart, a kill and a restart of Marathon", () => {
    const { c, before } = running(3);
    const changes = [
      () => c.http("PUT", "/v2/apps//pg", { env: { A: "1" } }),
      () => c.http("POST", "/v2/apps//pg/restart"),
      () => c.http("DELETE", "/v2/apps//pg/tasks"),
    ];
    for (const change of changes) {
      const ids = c.running("/pg").map(({ info }) => info.task_id.value);
      expect(change().status).toBe(200);
      c.advance(60_000);
      expect(c.http("GET", "/v2/deployments").json).toEqual([]);
      expect(places(c, "/pg")).toEqual(before);
      expect(c.running("/pg").filter(({ info }) => ids.includes(info.task_id.value))).toEqual([]);
      c.restart();
      c.advance(60_000);
      expect(places(c, "/pg")).toEqual(before);
    }
  });

  it("and never runs twice: an update does not exceed the instance count", () => {
    const { c } = running(2);
    let max = 0;
    c.afterEach = () => {
      max = Math.max(max, c.running("/pg").length);
    };
    c.http("PUT", "/v2/apps//pg", { upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 0 }, env: { A: "1" } });
    c.advance(60_000);
    expect([max, c.http("GET", "/v2/deployments").json]).toEqual([2, []]);
  });

  it("after a temporary scale-down", () => {
    const { c, before } = running(3);
    c.http("PUT", "/v2/apps//pg", { instances: 1 });
    c.advance(30_000);
    expect([c.running("/pg").length, names(c).length, c.http("GET", "/v2/deployments").json]).toEqual([1, 3, []]);
    const goals = [...c.store.keys()].filter((key) => key.startsWith("instances/")).map((key) => c.storedJson(key).goal);
    expect(goals.sort()).toEqual(["Running", "Stopped", "Stopped"]);
    expect(tasks(c, "/pg").map(({ state }) => state)).toEqual(expect.arrayContaining(["TASK_RUNNING", "TASK_KILLED"]));
    c.http("PUT", "/v2/apps//pg", { instances: 0 });
    c.advance(30_000);
    c.http("PUT", "/v2/apps//pg", { instances: 3 });
    c.advance(30_000);
    expect(places(c, "/pg")).toEqual(before);
  });

  it("until its agent returns, and is not replaced even by a restart", () => {
    const { c, before } = running();
    const [task] = c.running("/pg");
    c.away.add(task!.agent.id);
    c.update(task!.info.task_id.value, "TASK_UNREACHABLE");
    c.advance(3_600_000);
    c.http("POST", "/v2/apps//pg/restart");
    c.http("DELETE", "/v2/apps//pg/tasks");
    c.advance(600_000);
    expect(c.running("/pg")).toEqual([]);
    expect(c.http("GET", "/v2/deployments").json).toHaveLength(1);
    c.away.clear();
    c.update(task!.info.task_id.value, "TASK_RUNNING");
    c.advance(60_000);
    expect(places(c, "/pg")).toEqual(before);
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  });
});

it("but is replaced once its agent has been unreachable for relaunchEscalationTimeoutSeconds", () => {
  const c = cluster(2);
  const residency = { taskLostBehavior: "RELAUNCH_AFTER_TIMEOUT", relaunchEscalationTimeoutSeconds: 600 };
  c.http("POST", "/v2/apps", resident("/pg", 1, { residency }));
  c.advance(30_000);
  const [lost] = c.running("/pg");
  const before = names(c);
  c.away.add(lost!.agent.id);
  c.update(lost!.info.task_id.value, "TASK_UNREACHABLE");
  c.advance(590_000);
  expect([c.running("/pg").length, names(c)]).toEqual([0, before]);
  c.advance(60_000);
  expect(c.running("/pg").map(({ agent }) => agent.id)).not.toEqual([lost!.agent.id]);
  c.away.clear();
  c.update(lost!.info.task_id.value, "TASK_RUNNING");
  c.advance(60_000);
  expect([c.running("/pg").length, names(c).length]).toEqual([1, 2]);
  c.http("PUT", "/v2/apps//pg", { instances: 2 });
  c.advance(30_000);
  expect(c.running("/pg")).toHaveLength(2);
  expect(places(c, "/pg").map((place) => place.split(" ")[1])).toEqual(expect.arrayContaining(before));
});

it("when the master has removed the framework and Marathon registers with a new id", () => {
  const c = cluster(3);
  c.http("POST", "/v2/apps", resident("/pg"));
  c.http("POST", "/v2/apps", sleepApp("/plain"));
  c.advance(30_000);
  const before = places(c, "/pg");
  c.dispatch({ kind: "schedulerEvent", event: { type: "ERROR", error: { message: "Framework has been removed" } } });
  expect(c.logs).toContain("exit 110");
  c.tasks.clear();
  c.restart();
  c.advance(30_000);
  expect([places(c, "/pg"), c.running("/plain").length]).toEqual([before, 1]);
});

it("when its resources grow, shrink or have to be reserved again", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", resident("/pg"));
  c.advance(30_000);
  const before = places(c, "/pg");
  const kept = (): unknown[] =>
    ["cpus", "mem", "disk"].map((name) =>
      c.reservations.of("agent-0").reduce((sum, one) => sum + (one.name === name ? (one.scalar?.value ?? 0) : 0), 0),
    );
  expect(kept()).toEqual([0.1, 32, 110]);
  for (const [change, wanted] of [
    [{ cpus: 2, mem: 512, disk: 0 }, [2, 512, 100]],
    [{ cpus: 0.5, mem: 64, disk: 50 }, [0.5, 64, 150]],
  ] as const) {
    expect(c.http("PUT", "/v2/apps//pg", change).status).toBe(200);
    c.advance(60_000);
    expect([places(c, "/pg"), kept()]).toEqual([before, wanted]);
  }
  // Another client unreserves the CPUs between two tasks.
  c.obeysKills = false;
  c.http("DELETE", "/v2/apps//pg/tasks");
  c.away.add("agent-0");
  c.update(taskOf(c, "/pg"), "TASK_KILLED");
  const cpus = c.reservations.of("agent-0").filter(({ name }) => name === "cpus");
  c.reservations.apply("agent-0", { type: "UNRESERVE", unreserve: { resources: cpus } });
  c.away.clear();
  c.advance(60_000);
  expect([places(c, "/pg"), kept()]).toEqual([before, [0.5, 64, 150]]);
});

describe("explain reports where the data of an instance that cannot start is", () => {
  const causes = (c: FakeCluster): string[] =>
    c.http("GET", "/v2/apps//pg/explain").json.causes.map(({ kind, text }: Json) => `${kind}: ${text}`);

  function ended(): { readonly c: FakeCluster; readonly host: string; readonly agentId: string } {
    const c = cluster(2);
    c.http("POST", "/v2/apps", resident("/pg"));
    c.advance(30_000);
    const [task] = c.running("/pg");
    c.away.add(task!.agent.id);
    return { c, host: task!.agent.hostname, agentId: task!.agent.id };
  }

  it("when the agent is unreachable", () => {
    const { c, host } = ended();
    c.update(taskOf(c, "/pg"), "TASK_UNREACHABLE");
    expect(causes(c)[0]).toBe(
      `waitsForData: the data of 1 instance is on agent ${host}, which is unreachable. If the machine is permanently lost, restore a ` +
        `backup with "mesolite volumes restore /pg", or start without the data with "mesolite kill --wipe ${tasks(c, "/pg")[0].id}"`,
    );
  });

  it("when the volume is not offered, although other resources are", () => {
    const { c, host } = ended();
    c.update(taskOf(c, "/pg"), "TASK_KILLED");
    c.advance(60_000);
    expect(causes(c)).toEqual([`waitsForData: the data of 1 instance is on agent ${host}, which has not offered the volume yet`]);
    expect(c.http("GET", "/v2/apps//pg/explain").json.agents).toEqual([]);
    expect(c.http("GET", "/v2/queue").json.queue[0].processedOffersSummary.rejectSummaryLastOffers).toContainEqual({
      reason: "NoCorrespondingReservationFound",
      declined: 1,
      processed: 1,
    });
  });

  it("when the volume is offered but the agent is too small for the current definition", () => {
    const { c, host } = ended();
    c.away.clear();
    c.http("PUT", "/v2/apps//pg", { cpus: 6 });
    c.advance(60_000);
    expect(causes(c)).toEqual([
      `waitsForData: the data of 1 instance is on agent ${host}, which cannot run the task: not enough cpus (needs 6, offered 4)`,
    ]);
  });
});

it("stops surplus instances even if Marathon restarts in the meantime", () => {
  const c = cluster(3);
  c.http("POST", "/v2/apps", resident("/pg", 2));
  c.advance(30_000);
  c.obeysKills = false;
  c.http("PUT", "/v2/apps//pg", { instances: 1 });
  c.advance(5_000);
  c.obeysKills = true;
  c.restart();
  c.advance(60_000);
  expect([c.running("/pg").length, names(c).length, c.http("GET", "/v2/deployments").json]).toEqual([1, 2, []]);
});

it("resumes an instance when its agent reregisters with a new id", () => {
  const c = cluster(1);
  c.http("POST", "/v2/apps", resident("/pg"));
  c.advance(30_000);
  const [task] = c.running("/pg");
  c.update(task!.info.task_id.value, "TASK_UNREACHABLE");
  c.http("DELETE", "/v2/apps//pg/tasks");
  c.agents.splice(0, 1);
  c.advance(600_000);
  c.tasks.clear();
  c.agents.push({ ...task!.agent, id: "agent-1" });
  c.reservations.renamed("agent-0", "agent-1");
  c.advance(60_000);
  expect(places(c, "/pg")).toEqual([`agent-1 ${names(c)[0]}`]);
  expect(taskOf(c, "/pg")).toMatch(/_app\.2$/);
});

describe("data is deleted", () => {
  it("with its app, whose role stays subscribed until everything is unreserved", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", resident("/db/pg", 2));
    c.advance(30_000);
    c.http("PUT", "/v2/apps//db/pg", { instances: 1 });
    c.advance(30_000);
    c.http("DELETE", "/v2/apps//db/pg?deleteVolumes=true");
    c.advance(60_000);
    expect(c.agents.flatMap(({ id }) => c.reservations.of(id))).toEqual([]);
    c.advance(25 * 3600_000);
    expect([...c.store.keys()].filter((key) => /^(volume-deletions|retained-volumes|instances)/.test(key))).toEqual([]);
    expect(c.calls.findLast(({ type }) => type === "UPDATE_FRAMEWORK")?.update_framework?.framework_info.roles).toEqual(["*"]);
  });

  it.each([5, 50])("even if the agent missed the operation and returns after %i minutes", (minutes) => {
    const c = cluster(1);
    c.http("POST", "/v2/apps", resident("/pg"));
    c.advance(30_000);
    const kept = c.reservations.of("agent-0");
    c.http("DELETE", "/v2/apps//pg?deleteVolumes=true");
    c.advance(60_000);
    expect(c.reservations.of("agent-0")).toEqual([]);
    c.away.add("agent-0");
    c.advance(minutes * 60_000);
    c.away.clear();
    c.reservations.missed("agent-0", kept);
    c.advance(11 * 60_000); // The role no longer requests offers, so the cleanup waits for the next poll of the master.
    expect(c.reservations.of("agent-0")).toEqual([]);
  });

  it("with wipe=true, and a new instance starts on an empty volume", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", resident("/pg"));
    c.advance(30_000);
    const [old] = names(c);
    expect(c.http("DELETE", `/v2/apps//pg/tasks/${taskOf(c, "/pg")}?wipe=true`).status).toBe(200);
    c.advance(60_000);
    expect(c.running("/pg")).toHaveLength(1);
    expect(names(c)).toHaveLength(1);
    expect(names(c)).not.toContain(old);
  });

  it("by task id for a suspended instance, and for an unreachable one when its agent returns", () => {
    const c = cluster(3);
    c.http("POST", "/v2/apps", resident("/pg", 2, { constraints: [["hostname", "UNIQUE"]] }));
    c.advance(30_000);
    c.http("PUT", "/v2/apps//pg", { instances: 1 });
    c.advance(30_000);
    const suspended = tasks(c, "/pg").find(({ state }) => state === "TASK_KILLED");
    c.http("POST", "/v2/tasks/delete?wipe=true", { ids: [suspended.id] });
    c.advance(30_000);
    expect(places(c, "/pg").map((place) => place.split(" ")[1])).toEqual(names(c));
    const [lost] = c.running("/pg");
    c.away.add(lost!.agent.id);
    c.update(lost!.info.task_id.value, "TASK_UNREACHABLE");
    c.http("DELETE", "/v2/apps//pg/tasks?wipe=true");
    c.advance(30_000);
    expect([c.running("/pg").length, names(c).length]).toEqual([1, 2]);
    c.away.clear();
    c.update(lost!.info.task_id.value, "TASK_RUNNING");
    c.advance(60_000);
    expect(places(c, "/pg").map((place) => place.split(" ")[1])).toEqual(names(c));
  });
});

it("ignores the reservations of another Marathon, and does not use resources reserved for an instance", () => {
  const c = cluster(1);
  const labels = [
    { key: "marathon_framework_id", value: "framework-0" },
    { key: "marathon_task_id", value: "x.instance-y" },
  ];
  const resource: Resource = {
    name: "cpus",
    type: "SCALAR",
    scalar: { value: 4 },
    reservations: [{ type: "DYNAMIC", role: "r", labels: { labels } }],
  };
  c.reservations.apply("agent-0", { type: "RESERVE", reserve: { resources: [resource] } });
  c.http("POST", "/v2/apps", sleepApp("/r/a"));
  c.http("PUT", "/v2/apps//r/a", { role: "r" });
  c.advance(60_000);
  expect(c.running()).toEqual([]);
  expect(c.reservations.of("agent-0")).toEqual([resource]);
});
