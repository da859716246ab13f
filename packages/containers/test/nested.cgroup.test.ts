/** Tests the limits and the cleanup of nested containers. */
import { expect, test } from "vitest";
import type { ContainerSpec, RecoveredContainer } from "@mesolite/base";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import type { ContainerExited, Containerizer } from "../src/containerizer.ts";
import { findRunningWith } from "../src/process/process-table.ts";
import { processWorld, type ProcessWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-nested";
let cgroups: Cgroups;
let world: ProcessWorld;
let containerizer: Containerizer;
const exits = new Map<string, ContainerExited>();

const { beforeAll, afterAll } = onMachineWith("root", "cgroups");
beforeAll(async () => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root });
  if (!selected.ok) throw new Error(selected.error);
  cgroups = selected.value;
  world = processWorld({ cgroups });
  await restart();
});
afterAll(async () => {
  await containerizer.close();
  world.remove();
  removeCgroupRoot(root);
});

/** Restarts the agent after `downMs` of downtime. */
async function restart(known: readonly ContainerSpec[] = [], downMs = 0): Promise<ReadonlyMap<string, RecoveredContainer>> {
  await (containerizer as Containerizer | undefined)?.close();
  await new Promise((resolve) => setTimeout(resolve, downMs));
  containerizer = await world.make();
  containerizer.onExit((exited) => exits.set(exited.containerId, exited));
  return containerizer.recover(known);
}

/** Starts a group with the given memory limit, and its tasks with their optional limits. */
async function start(memMiB: number, ...tasks: readonly { readonly command: string; readonly memMiB?: number }[]) {
  const group = world.command("", { command: { kind: "none" }, memMiB });
  const inner = tasks.map((task) =>
    world.command(task.command, { parent: group.containerId, cpus: 0, memMiB: task.memMiB ?? 0 }),
  );
  for (const spec of [group, ...inner]) expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
  return [group, ...inner] as const;
}

const limitationOf = (spec: ContainerSpec | undefined) => exits.get(spec?.containerId ?? "")?.limitation?.reason;

test("when tasks exceed their group's memory limit, all are killed and each reports the reason", async () => {
  const specs = await start(40, { command: "tail /dev/zero" }, { command: "sleep 3600" });
  await expect
    .poll(() => specs.map(limitationOf), { timeout: 10_000 })
    .toEqual(specs.map(() => "REASON_CONTAINER_LIMITATION_MEMORY"));
  await containerizer.destroy(specs[0].containerId);
});

test("a task that exceeds its own limit is killed alone", async () => {
  const [group, hog, other] = await start(256, { command: "tail /dev/zero", memMiB: 32 }, { command: "exec sleep 3600" });
  await expect.poll(() => limitationOf(hog), { timeout: 10_000 }).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
  // Wait longer than the poll interval.
  await new Promise((resolve) => setTimeout(resolve, 2500));
  expect([group, other].map((spec) => exits.has(spec?.containerId ?? ""))).toEqual([false, false]);
  expect((await containerizer.usage(group.containerId))?.processes).toBe(2); // A shell and its command.
  await containerizer.destroy(group.containerId);
});

test("an orphaned group is killed with its nested containers, and leaves nothing behind", async () => {
  const [group, inner] = await start(64, { command: "setsid sleep 3600" });
  const within = world.command("sleep 3600", { parent: inner?.containerId ?? "" });
  expect(await containerizer.launch(within, 1)).toMatchObject({ kind: "started" });
  await restart();
  expect(cgroups.list()).toEqual([]);
  expect(await findRunningWith(`${world.options.runtimeDir}/containers`)).toEqual([]);
  expect(exits.has(group.containerId)).toBe(false);
});

test("recovery kills nested containers whose parent exited while the agent was down", async () => {
  const outer = world.command("sleep 0.5", { memMiB: 64 });
  const inner = world.command("exec sleep 3600", { parent: outer.containerId, cpus: 0, memMiB: 0 });
  for (const spec of [outer, inner]) expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
  const found = await restart([inner, outer], 1000);
  expect(found.get(outer.containerId)).toEqual({ kind: "exited", exit: { kind: "exited", code: 0 } });
  expect(found.get(inner.containerId)).toEqual({ kind: "exited", exit: { kind: "signaled", signal: 9 } });
  await containerizer.destroy(outer.containerId);
  expect(cgroups.list()).toEqual([]);
});
