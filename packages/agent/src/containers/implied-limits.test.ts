import type { ContainerSpec } from "@mesolite/base";
import type { ExecutorInfo, Resource, TaskInfo } from "@mesolite/wire";
import { expect, test } from "vitest";
import { commandTask, framework, free, scalar, World } from "../../test/world.ts";
import { decodeRecord, encodeRecord } from "../store/record-codec.ts";
import { executorKey, taskInfoKey } from "../store/store-keys.ts";

const frameworkId = framework.id?.value ?? "";
const compose = { MESOLITE_COMPOSE_SERVICE: "db" };

function withVolume(sizeMiB: number, labels: Record<string, string>): World {
  const agentInfo = { hostname: "host", port: 5051, resources: [free("cpus", 4), free("mem", 4096), free("disk", 9000)] };
  const world = new World({ agentInfo }).up();
  const volume: Resource = {
    ...free("disk", sizeMiB),
    reservations: [{ type: "DYNAMIC", role: "shop" }],
    disk: { persistence: { id: "v" }, volume: { mode: "RW", container_path: "data" } },
  };
  world.master({ name: "mesos.internal.CheckpointResourcesMessage", body: { resources: [volume] } });
  const done = world.of("arrangeVolumes").flatMap(({ steps }) => steps.map(({ id }) => id));
  world.feed({ kind: "volumesArranged", done, problems: [] });
  const task = commandTask("db");
  const resources = [...(task.resources ?? []), { ...volume, allocation_info: { role: "shop" } }];
  world.run({ ...task, resources, labels: { labels: Object.entries(labels).map(([key, value]) => ({ key, value })) } });
  world.containerStarted("db");
  return world;
}

function withPod(executorDiskMiB: number, task: Partial<TaskInfo> = {}): World {
  const world = new World().up();
  const resources = [scalar("cpus", 0.1), scalar("mem", 32), scalar("disk", executorDiskMiB)];
  const executor: ExecutorInfo = { type: "DEFAULT", executor_id: { value: "pod" }, resources };
  const task_group = { tasks: [{ ...commandTask("a"), ...task }, commandTask("b")] };
  world.master({ name: "mesos.internal.RunTaskGroupMessage", body: { framework, executor, task_group, launch_executor: true } });
  for (const id of ["pod", "a", "b"]) world.containerStarted(id);
  world.containerExited("b", { kind: "exited", code: 0 }); // This resizes the pod.
  return world;
}

/** Restarts the agent on a record whose spec has these fields, as release 4ebc1bbc stored it. */
function recovered(world: World, key: string, stored: Partial<ContainerSpec>): ContainerSpec | undefined {
  const { header, message } = decodeRecord(world.store.get(key) ?? new Uint8Array());
  const old = header as { spec: ContainerSpec };
  world.store.set(key, encodeRecord({ ...old, spec: { ...old.spec, ...stored } }, message));
  world.store.delete("format");
  return world.crash().up().of("recoverContainers").at(-1)?.containers[0];
}

test.each([
  ["a Compose volume without a size", undefined, 1024, compose],
  ["a Compose volume beside one of 1 GiB", undefined, 1024, { ...compose, MESOLITE_COMPOSE_LIMITED_VOLUMES: "data2" }],
  ["a Compose volume of 1 GiB", 1024, 1024, { ...compose, MESOLITE_COMPOSE_LIMITED_VOLUMES: "logs/data" }],
  ["a Compose volume of another size", 20, 20, compose],
  ["the volume of an app", 1024, 1024, {}],
])("the limit of %s is %s, also for a task that was running before an upgrade", (_what, limitMiB, sizeMiB, labels) => {
  const world = withVolume(sizeMiB, labels);
  const { volumes } = world.box("db").spec;
  expect(volumes.map((volume) => volume.sizeMiB)).toEqual([limitMiB]);
  const spec = recovered(world, taskInfoKey(frameworkId, "db"), { volumes: volumes.map((volume) => ({ ...volume, sizeMiB })) });
  expect(spec?.volumes.map((volume) => volume.sizeMiB)).toEqual([limitMiB]);
});

test.each([
  [10, 0, 0],
  [10, 100, 110],
  [50, 0, 50],
  [4, 6, 10],
])("a pod with %d MiB of disk for its executor and %d MiB for a task has the limit %d", (executorMiB, taskMiB, limitMiB) => {
  const disk = taskMiB > 0 ? [scalar("disk", taskMiB)] : [];
  const world = withPod(executorMiB, { resources: [scalar("cpus", 1), scalar("mem", 64), ...disk] });
  expect([world.box("pod").spec.diskMiB, world.of("resizeContainer").at(-1)?.diskMiB]).toEqual([limitMiB, limitMiB]);
  expect(recovered(world, executorKey(frameworkId, "pod"), { diskMiB: executorMiB + taskMiB })?.diskMiB).toBe(limitMiB);
});

test.each([1000, Infinity])("a pod leaves room for a container with a memory limit of %d", (value) => {
  const world = withPod(10, { limits: { mem: { value } } });
  expect(world.box("pod").spec).toMatchObject({ memMiB: 160, memLimitMiB: value + 96 });
  expect(world.of("resizeContainer").at(-1)).toMatchObject({ memMiB: 96, memLimitMiB: value + 32 });
});
