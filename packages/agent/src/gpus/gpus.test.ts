import type { ExecutorInfo, TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { contextOf, replyOf, requestOf, textOf } from "../../test/api-request.ts";
import { commandTask, config, framework, free, scalar, World } from "../../test/world.ts";

const finished = { kind: "exited", code: 0 } as const;
const other = { ...framework, id: { value: "f-2" } };

function machine(...ids: readonly string[]) {
  const agentInfo = { hostname: "host", port: 5051, resources: [free("cpus", 4), free("mem", 4096), free("gpus", ids.length)] };
  return { agentInfo, config: { ...config, gpus: ids.map((id, index) => ({ id, index })) } };
}

function gpuTask(id: string, count = 1): TaskInfo {
  return commandTask(id, { resources: [scalar("cpus", 0.5), scalar("gpus", count)] });
}

function get(world: World, path: string) {
  return JSON.parse(textOf(replyOf(requestOf(`GET ${path}`), contextOf(world)).body));
}

function launched(world: World): readonly string[] {
  return [...world.boxes.values()].map(({ spec }) => `${spec.taskId}:${spec.gpus?.join() ?? ""}`);
}

/** Starts an agent with two GPUs, and the task "a" on the first. */
function withTask(): World {
  const world = new World(machine("A", "B")).up();
  world.run(gpuTask("a"));
  world.containerStarted("a");
  return world;
}

describe("command tasks", () => {
  it("get different GPUs, and a GPU is reused after its container has exited", () => {
    const world = withTask();
    world.run(gpuTask("b"));
    world.run(commandTask("none"));
    world.containerExited("a", finished);
    world.run(gpuTask("c"));
    expect(launched(world)).toEqual(["a:A", "b:B", "none:", "c:A"]);
  });

  it("fail with the names of the holders if too few GPUs are available", () => {
    const world = withTask();
    world.run(gpuTask("b", 2));
    expect(world.last("b").message).toContain(
      "requires 2 GPUs, but this agent has 1 of 2 available. The others are assigned to task a",
    );
  });

  it("get numbered GPUs on an agent that has only the resource", () => {
    const world = new World({ agentInfo: machine("A", "B").agentInfo }).up();
    world.run(gpuTask("a", 2));
    expect(launched(world)).toEqual(["a:0,1"]);
  });

  it("keep their GPUs across a restart that renumbers them", () => {
    const world = withTask();
    world.overrides = machine("B", "A");
    world.crash().up();
    world.run(gpuTask("b"));
    world.run(gpuTask("c"));
    expect(launched(world)).toEqual(["a:A", "b:B"]);
    expect(world.of("killContainer")).toEqual([]);
  });

  it("are killed if their GPU is gone after a restart", () => {
    const world = withTask();
    world.overrides = machine("B", "C");
    world.crash().up();
    expect(world.of("killContainer")).toHaveLength(1);
    world.containerExited("a", { kind: "signaled", signal: 15 });
    world.ackAll("a");
    expect(world.last("a")).toMatchObject({
      state: "TASK_KILLED",
      message: expect.stringContaining("GPU A was no longer available"),
    });
  });

  it("show their GPUs in status updates, /state, /containers and the metrics", () => {
    const world = withTask();
    expect(world.last("a").labels?.labels).toEqual([
      { key: "MESOLITE_GPU_IDS", value: "A" },
      { key: "MESOLITE_GPU_INDEXES", value: "0" },
    ]);
    expect(get(world, "/state").gpus).toMatchObject([
      { id: "A", index: 0, assigned: true, assignments: [{ framework_id: "f-1", task_id: "a" }] },
      { id: "B", index: 1, assigned: false, assignments: [] },
    ]);
    expect(get(world, "/containers")).toMatchObject([{ executor_id: "a", gpus: ["A"] }]);
    expect(get(world, "/metrics/snapshot")["slave/gpus_assigned"]).toBe(1);
  });
});

describe("a task that needs the GPU of a removed framework's task", () => {
  function waiting(): World {
    const world = new World(machine("A")).up();
    world.run(gpuTask("old"), other);
    world.containerStarted("old");
    world.master({ name: "mesos.internal.ShutdownFrameworkMessage", body: { framework_id: other.id } });
    world.run(gpuTask("new"));
    return world;
  }

  it.each([false, true])("starts when that container has exited (with an agent restart: %s)", (restarts) => {
    const world = waiting();
    if (restarts) world.crash().up();
    expect(launched(world)).toEqual(["old:A"]);
    expect(get(world, "/metrics/snapshot")["slave/gpu_launches_waiting"]).toBe(1);
    world.containerExited("old", finished);
    expect(launched(world)).toEqual(["old:A", "new:A"]);
  });

  it("can be killed while it waits", () => {
    const world = waiting();
    world.kill("new");
    expect(world.last("new")).toMatchObject({ state: "TASK_KILLED", reason: "REASON_TASK_KILLED_DURING_LAUNCH" });
    world.containerExited("old", finished);
    expect(launched(world)).toEqual(["old:A"]);
  });
});

it("each task of a group gets its own GPUs, and the group's executor keeps its own", () => {
  const world = new World(machine("A", "B", "C")).up();
  const executor: ExecutorInfo = { type: "DEFAULT", executor_id: { value: "pod" }, resources: [scalar("gpus", 1)] };
  const runGroup = (...tasks: readonly TaskInfo[]) =>
    world.master({ name: "mesos.internal.RunTaskGroupMessage", body: { framework, executor, task_group: { tasks } } });
  runGroup(gpuTask("a"), commandTask("sidecar"));
  for (const id of ["pod", "a", "sidecar"]) world.containerStarted(id);
  world.crash().up();
  runGroup(gpuTask("b"));
  expect(launched(world)).toEqual(["pod:A", "a:B", "sidecar:", "b:C"]);
});

describe("a custom executor", () => {
  const ids = { frameworkId: "f-1", executorId: "e" };
  const executor: ExecutorInfo = { executor_id: { value: "e" }, command: { value: "./run" }, resources: [scalar("cpus", 0.1)] };
  const hosted = (id: string): TaskInfo => ({ ...gpuTask(id), command: undefined, executor });
  const requests = (world: World) => world.of("setContainerGpus").map(({ gpus }) => gpus.join());
  const delivered = (world: World) =>
    world
      .of("sendToExecutor")
      .flatMap(({ event: { launch } }) => (launch ? `${launch.task.name}:${launch.task.labels?.labels?.[0]?.value}` : []));

  function confirm(world: World, error?: string): void {
    const { containerId, gpus } = world.of("setContainerGpus").at(-1)!;
    world.feed({ kind: "containerGpusSet", containerId, gpus, ...(error && { error }) });
  }

  function subscribed(): World {
    const world = new World(machine("A", "B")).up();
    world.run(hosted("a"));
    world.containerStarted("e");
    const connection = { kind: "stream", streamId: "s" } as const;
    world.feed({ kind: "executorSubscribed", ...ids, connection, unacknowledgedTasks: [], unacknowledgedUpdates: [] });
    return world;
  }

  it("receives its first and later tasks only after it can access their GPUs", () => {
    const world = subscribed();
    expect(delivered(world)).toEqual([]);
    confirm(world);
    world.run(hosted("b"));
    expect(delivered(world)).toEqual(["a:A"]);
    confirm(world);
    expect(delivered(world)).toEqual(["a:A", "b:B"]);
    expect(requests(world)).toEqual(["A", "A,B"]);
  });

  it.each([false, true])("loses a terminated task's GPU before the next task gets it (with an agent restart: %s)", (restarts) => {
    const world = subscribed();
    confirm(world);
    const status = { task_id: { value: "a" }, state: "TASK_FINISHED", uuid: new Uint8Array(16).fill(1) } as const;
    world.feed({ kind: "executorUpdated", ...ids, status });
    if (restarts) world.crash().up();
    world.run(gpuTask("next", 2));
    expect(requests(world).at(-1)).toBe("");
    expect(launched(world)).toEqual(["e:"]);
    confirm(world);
    expect(launched(world)).toEqual(["e:", "next:A,B"]);
  });

  it("is killed if its GPUs cannot be changed", () => {
    const world = subscribed();
    confirm(world, "no such cgroup");
    world.containerExited("e", { kind: "signaled", signal: 9 });
    expect(world.last("a").message).toContain("failed to change the executor's GPUs: no such cgroup");
  });

  it("in Docker takes GPUs only through its own resources", () => {
    const world = new World(machine("A", "B")).up();
    const container = { type: "DOCKER", docker: { image: "cuda" } } as const;
    world.run({ ...hosted("a"), executor: { ...executor, container } });
    expect(world.last("a").message).toContain("Request the GPUs in the executor's resources");
    world.run({ ...commandTask("b"), command: undefined, executor: { ...executor, container, resources: [scalar("gpus", 2)] } });
    expect(launched(world)).toEqual(["e:A,B"]);
  });
});
