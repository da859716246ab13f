import type { ExecutorInfo, TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { commandTask, framework, scalar, World } from "../../../test/world.ts";
import { countTasks } from "../../state/executor-table.ts";

const executor: ExecutorInfo = {
  type: "DEFAULT",
  executor_id: { value: "default" },
  resources: [scalar("cpus", 0.1), scalar("mem", 32)],
};

function runGroup(world: World, tasks: readonly TaskInfo[], more: Partial<ExecutorInfo> = {}): void {
  const body = { framework, executor: { ...executor, ...more }, task_group: { tasks }, launch_executor: true };
  world.master({ name: "mesos.internal.RunTaskGroupMessage", body });
}

/** Creates a running group of the tasks a, b and c. */
function withGroup(): World {
  const world = new World().up();
  runGroup(
    world,
    ["a", "b", "c"].map((id) => commandTask(id)),
  );
  world.containerStarted("default");
  for (const id of ["a", "b", "c"]) world.containerStarted(id);
  for (const id of ["a", "b", "c"]) world.ackAll(id);
  return world;
}

const ok = { kind: "exited", code: 0 } as const;

describe("a task group", () => {
  it("starts a parent container with the resources of all tasks, then a nested container for each task", () => {
    const world = new World().up();
    runGroup(world, [commandTask("a"), commandTask("b")]);
    expect([...world.boxes.values()].map(({ spec }) => spec.taskId)).toEqual(["default"]);
    const parent = world.box("default").spec;
    expect(parent).toMatchObject({ command: { kind: "none" }, cpus: 1.1, memMiB: 160 });
    world.containerStarted("default");
    const { spec } = world.box("a");
    expect(spec).toMatchObject({ parent: parent.containerId, executorId: "default", cpus: 0.5, memMiB: 64 });
    expect(spec.sandboxDir).toBe(`${parent.sandboxDir}/containers/${spec.containerId}`);
    world.containerStarted("a");
    world.ackAll("a");
    expect(world.states("a")).toEqual(["TASK_STARTING", "TASK_RUNNING"]);
    expect(world.last("a")).toMatchObject({
      executor_id: { value: "default" },
      container_status: { container_id: { value: spec.containerId, parent: { value: parent.containerId } } },
    });
  });

  it("keeps running when one task finishes, and its executor exits with the last task", () => {
    const world = withGroup();
    world.containerExited("a", ok);
    expect(world.of("killContainer")).toEqual([]);
    expect(countTasks(world.agent.state)).toBe(2);
    world.containerExited("b", ok);
    world.containerExited("c", ok);
    for (const id of ["a", "b", "c"]) world.ackAll(id);
    expect(world.sent("ExitedExecutorMessage")).toMatchObject([{ executor_id: { value: "default" }, status: 0 }]);
    expect(world.agent.state.frameworks.size).toBe(0);
    expect([...world.store.keys()].filter((key) => /^(hosts|tasks|updates)/.test(key))).toEqual([]);
  });

  it("is reported again, running or terminated, when the master responds twice to an old reregistration", () => {
    const world = withGroup();
    const answerTwice = () => {
      for (let i = 0; i < 2; i++) {
        world.master({ name: "mesos.internal.SlaveReregisteredMessage", body: { agent_id: { value: "m-S0" } } });
        world.advance(1_000);
      }
    };
    answerTwice();
    for (const id of ["a", "b", "c"]) world.containerExited(id, ok);
    for (const id of ["a", "b", "c"]) world.ackAll(id);
    answerTwice();
    const reported = world.sent("ReregisterSlaveMessage").map(({ executor_infos = [] }) => executor_infos.length);
    expect(reported).toEqual([1, 0]);
    expect(world.agent.state.phase).toBe("running");
  });

  it("is killed when one of its tasks fails", () => {
    const world = withGroup();
    world.containerExited("b", { kind: "exited", code: 1 });
    expect(world.of("killContainer")).toHaveLength(2);
    world.containerExited("a", { kind: "signaled", signal: 15 });
    world.containerExited("c", { kind: "signaled", signal: 15 });
    for (const id of ["a", "b", "c"]) world.ackAll(id);
    expect([world.last("a").state, world.last("b").state, world.last("c").state]).toEqual([
      "TASK_KILLED",
      "TASK_FAILED",
      "TASK_KILLED",
    ]);
    expect(world.last("a").message).toContain("task b of its group ended with TASK_FAILED");
  });

  it("is killed entirely if one task is killed before the group starts", () => {
    const world = new World().up();
    runGroup(world, [commandTask("a"), commandTask("b")]);
    world.kill("b");
    expect([world.last("a").state, world.last("b").state]).toEqual(["TASK_KILLED", "TASK_KILLED"]);
    world.containerStarted("default");
    expect(world.of("launchContainer")).toHaveLength(1);
    expect(world.of("destroyContainer").length).toBeGreaterThan(0);
  });

  it.each(["one task is killed", "its framework is shut down"])("terminates each queued task exactly once after %s", (why) => {
    const world = new World().up();
    runGroup(
      world,
      ["a", "b", "c"].map((id) => commandTask(id)),
    );
    if (why === "one task is killed") world.kill("a");
    else world.master({ name: "mesos.internal.ShutdownFrameworkMessage", body: { framework_id: { value: "f-1" } } });
    for (const id of ["a", "b", "c"]) world.ackAll(id);
    expect(world.agent.state.frameworks.size).toBe(0);
    expect([...world.store.keys()].filter((key) => /^(hosts|tasks|updates)/.test(key))).toEqual([]);
  });

  it("is rejected entirely when one of its tasks cannot run", () => {
    const world = new World().up();
    const secret = { value: "true", environment: { variables: [{ name: "S", type: "SECRET" }] } } as const;
    runGroup(world, [commandTask("a"), commandTask("b", {}, secret)]);
    expect([world.last("a").state, world.last("b").state]).toEqual(["TASK_FAILED", "TASK_FAILED"]);
    expect(world.of("launchContainer")).toEqual([]);
    expect(world.sent("ExitedExecutorMessage")).toHaveLength(1);
  });

  it("has its executor's grace period, minus the time that Apache Mesos reserves for reporting", () => {
    const world = new World().up();
    runGroup(world, [commandTask("a")], { shutdown_grace_period: { nanoseconds: 60e9 } });
    world.containerStarted("default");
    world.containerStarted("a");
    expect(world.box("a").spec.environment).toMatchObject({ MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD: "1mins" });
    const body = { framework_id: { value: "f-1" }, executor_id: { value: "default" } };
    world.master({ name: "mesos.internal.ShutdownExecutorMessage", body });
    world.advance(57_999);
    expect(world.of("killContainer").map(({ signal }) => signal)).toEqual(["SIGTERM"]);
    world.advance(2);
    expect(world.of("killContainer").map(({ signal }) => signal)).toEqual(["SIGTERM", "SIGKILL"]);
  });

  it("can share an executor with another group and terminate independently", () => {
    const world = withGroup();
    runGroup(world, [commandTask("d")]);
    expect(world.of("launchContainer").at(-1)?.spec).toMatchObject({
      taskId: "d",
      parent: world.box("default").spec.containerId,
    });
    world.containerStarted("d");
    world.containerExited("a", { kind: "exited", code: 1 });
    const killed = world.of("killContainer").map(({ containerId }) => containerId);
    expect(killed).not.toContain(world.box("d").spec.containerId);
  });

  it.each(["default", "a"])("resumes after an agent restart when container %s had not started yet", (last) => {
    const world = new World().up();
    runGroup(world, [commandTask("a"), commandTask("b")]);
    if (last === "a") world.containerStarted("default");
    world.crash().up();
    if (last === "default") world.containerStarted("default");
    for (const id of ["a", "b"]) world.containerStarted(id);
    for (const id of ["a", "b"]) world.ackAll(id);
    expect([world.last("a").state, world.last("b").state]).toEqual(["TASK_RUNNING", "TASK_RUNNING"]);
  });

  it("is run by the Docker Engine, with a shared network and volumes, when its tasks have images", () => {
    const world = new World().up();
    const volumes = [
      { mode: "RO", container_path: "/d", source: { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path: "shared" } } },
    ] as const;
    const mesos = { image: { type: "DOCKER", docker: { name: "busybox" } } } as const;
    const tasks = ["a", "b"].map((id) => commandTask(id, { container: { type: "MESOS", mesos, volumes } }));
    runGroup(world, tasks, { container: { type: "MESOS", network_infos: [{ name: "mesos-bridge" }] } });
    const parent = world.box("default").spec;
    expect(parent).toMatchObject({ containerizer: "docker", command: { kind: "none" }, docker: { network: "BRIDGE" } });
    world.containerStarted("default");
    expect(world.box("b").spec).toMatchObject({
      containerizer: "docker",
      parent: parent.containerId,
      docker: {
        image: "busybox",
        network: "BRIDGE",
        volumes: [{ containerPath: "/d", hostPath: `${parent.sandboxDir}/shared`, readOnly: true, isShared: true }],
      },
    });
    const [one] = tasks;
    runGroup(world, [{ ...one!, task_id: { value: "c" } }, commandTask("d")], { executor_id: { value: "other" } });
    expect(world.last("c")).toMatchObject({ state: "TASK_FAILED" });
    expect(world.last("d").message).toContain("Task d has no image, unlike other tasks of its group");
  });

  it("fails entirely when the parent container exceeds its limit", () => {
    const world = withGroup();
    const limitation = { reason: "REASON_CONTAINER_LIMITATION_MEMORY", message: "Memory limit exceeded" } as const;
    const { containerId } = world.box("default").spec;
    world.feed({ kind: "containerExited", containerId, exit: { kind: "signaled", signal: 9 }, limitation });
    for (const id of ["a", "b", "c"])
      expect(world.last(id)).toMatchObject({ state: "TASK_FAILED", message: "Memory limit exceeded" });
  });
});

describe("a task group whose tasks specify users", () => {
  const asUser = (id: string, user?: string): TaskInfo => commandTask(id, {}, { value: "true", user });

  it.each([
    [[undefined, "nobody"], "nobody"],
    [[undefined, "daemon"], undefined],
  ])("with the users %j has a sandbox owned by %s", (users, owner) => {
    const world = new World().up();
    runGroup(
      world,
      users.map((user, i) => asUser(`t${i}`, user)),
    );
    expect(world.box("default").spec.user).toBe(owner);
  });
});
