import type { Resource } from "@mesolite/resources";
import { expect, test } from "vitest";
import { commandTask, free, World } from "./world.ts";

const full = { kind: "diskUsage", fraction: 1, shortage: "no inodes" } as const;
const hasSpace = { kind: "diskUsage", fraction: 0.5 } as const;

test("launches fail without a checkpoint of the task while the disk is full, and work again afterwards", () => {
  const world = new World().up();
  world.feed(full);
  world.run(commandTask("command"));
  world.run({ ...commandTask("hosted"), command: undefined, executor: { executor_id: { value: "e" }, command: { value: "x" } } });
  for (const id of ["command", "hosted"])
    expect(world.last(id)).toMatchObject({
      state: "TASK_FAILED",
      message: "Failed to launch container: the agent's disk is full: no inodes",
    });
  expect([...world.store.keys()].filter((key) => /^(tasks|hosts)\//.test(key))).toEqual([]);
  world.feed(hasSpace);
  world.run(commandTask("later"));
  expect(world.of("launchContainer").map(({ spec }) => spec.taskId)).toEqual(["later"]);
});

test("a full disk removes a task's sandbox as soon as its terminal update is acknowledged, and never before", () => {
  const world = new World().up();
  for (const id of ["running", "killed"]) {
    world.run(commandTask(id));
    world.containerStarted(id);
  }
  world.kill("killed");
  world.containerExited("killed", { kind: "signaled", signal: 15 });
  world.feed(full);
  expect([world.of("removePath"), world.of("measureDisk")]).toEqual([[], []]);
  world.ackAll("killed");
  expect(world.of("measureDisk")).toHaveLength(1);
  world.feed(full);
  expect(world.of("removePath").map(({ path }) => path)).toEqual([world.box("killed").spec.sandboxDir]);
});

test("volume steps that failed on a full disk are retried, but never the removal of a directory that is in use again", () => {
  const world = new World({ agentInfo: { hostname: "host", resources: [free("disk", 1000)] } }).up();
  const volume = (id: string): Resource => ({
    ...free("disk", 100),
    role: "web",
    reservation: {},
    disk: { persistence: { id }, volume: { mode: "RW", container_path: "db" } },
  });
  const checkpoint = (...ids: string[]) =>
    world.master({ name: "mesos.internal.CheckpointResourcesMessage", body: { resources: ids.map(volume) } });
  const lastSteps = () => world.of("arrangeVolumes").at(-1)?.steps ?? [];
  checkpoint("destroyed", "recreated");
  world.feed({ kind: "volumesArranged", done: lastSteps().map(({ id }) => id), problems: [] });
  world.feed(full);
  checkpoint();
  checkpoint("recreated");
  world.feed({ kind: "volumesArranged", done: [], problems: ["ENOSPC"] });
  world.feed(hasSpace);
  expect(lastSteps().map(({ kind, path }) => `${kind} ${path.split("/").at(-1)}`)).toEqual([
    "remove destroyed",
    "make recreated",
  ]);
});

test("the master is told immediately when the disk becomes full and when it has space again", () => {
  const world = new World().up();
  for (const event of [hasSpace, full, full, hasSpace]) world.feed(event);
  const pongs = world
    .of("send")
    .flatMap(({ message }) => (message.name === "mesos.internal.PongSlaveMessage" ? [message.body] : []));
  expect(pongs).toEqual([{ disk_full: true }, {}]);
});
