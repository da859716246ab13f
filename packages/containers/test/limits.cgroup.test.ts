/** Tests that real containers which exceed a limit are throttled or killed, and that the reason is reported. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ContainerSpec } from "@mesolite/base";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import { DiskWatch } from "../src/isolators/disk/disk-watch.ts";
import type { ContainerExited, ContainerThrottled, Containerizer } from "../src/containerizer.ts";
import { processWorld, type ProcessWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-limits";
let cgroups: Cgroups;
let disk: DiskWatch;
let world: ProcessWorld;
let containerizer: Containerizer;
const exits = new Map<string, ContainerExited>();
const throttled: ContainerThrottled[] = [];

const { beforeAll, afterAll } = onMachineWith("root", "cgroups");
beforeAll(async () => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root }, ["pids", "blkio"]);
  if (!selected.ok) throw new Error(selected.error);
  cgroups = selected.value;
  disk = new DiskWatch({ intervalMs: 1000, enforce: true, log: () => {} });
  world = processWorld({ cgroups, disk, isolation: "cgroups/pids,cgroups/blkio,disk/du", pidsLimit: 30 }, "/var/tmp");
  await restart([]);
});

async function restart(known: readonly ContainerSpec[]): Promise<void> {
  containerizer = await world.make();
  containerizer.onExit((exited) => exits.set(exited.containerId, exited));
  containerizer.onThrottled((one) => throttled.push(one));
  await containerizer.recover(known);
}

afterAll(async () => {
  for (const id of cgroups.list()) await containerizer.destroy(id);
  await containerizer.close();
  disk.close();
  world.remove();
  removeCgroupRoot(root);
});

test("a fork bomb is throttled at its limit, is reported, and can be killed", async () => {
  // A shell exits when a fork fails, so the main shell execs sleep before that can happen.
  const bomb = world.command(`sh -c 'bomb() { bomb | bomb & }; bomb' & exec sleep 1000`);
  expect(await containerizer.launch(bomb, 1)).toMatchObject({ kind: "started" });
  await expect.poll(() => throttled.map(({ containerId }) => containerId), { timeout: 10_000 }).toContain(bomb.containerId);
  expect(throttled[0]?.message).toMatch(/^throttled: the task reached its limit of 30 processes and threads, and .* rejected/);
  expect(cgroups.count(bomb.containerId).processes).toBeLessThanOrEqual(30);
  await containerizer.destroy(bomb.containerId);
  expect(cgroups.exists(bomb.containerId)).toBe(false);
});

test("a container that exits because a fork was rejected is reported as throttled before its exit", async () => {
  const strict = world.command("for i in $(seq 50); do sleep 1000 & done; sleep 1000");
  await containerizer.launch(strict, 1);
  await expect.poll(() => exits.get(strict.containerId), { timeout: 10_000 }).toMatchObject({ exit: { kind: "exited" } });
  expect(throttled.map(({ containerId }) => containerId)).toContain(strict.containerId);
  await containerizer.destroy(strict.containerId);
});

test("a container within its limit can fork freely", async () => {
  const modest = world.command("for i in 1 2 3 4 5 6 7 8 9 10; do sleep 0.1 & done; wait; echo all");
  await containerizer.launch(modest, 1);
  await expect.poll(() => exits.get(modest.containerId), { timeout: 10_000 }).toMatchObject({ exit: { code: 0 } });
  expect(readFileSync(`${modest.sandboxDir}/stdout`, "utf8")).toBe("all\n");
  await containerizer.destroy(modest.containerId);
});

test("a container whose sandbox exceeds its disk limit is killed, even after an agent restart, and volumes do not count", async () => {
  const fill = (file: string) => `head -c 6000000 /dev/zero > ${file}; exec sleep 1000`;
  const volume = { hostPath: world.directory, containerPath: "volume", readOnly: false };
  const wasteful = world.command(fill("data"), { diskMiB: 4 });
  const modest = world.command(fill("volume/data"), { diskMiB: 4, volumes: [volume] });
  for (const spec of [wasteful, modest]) expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
  await containerizer.close();
  for (const { containerId } of [wasteful, modest]) disk.remove(containerId);
  await restart([wasteful, modest]);
  await expect
    .poll(() => exits.get(wasteful.containerId)?.limitation, { timeout: 10_000 })
    .toEqual({ reason: "REASON_CONTAINER_LIMITATION_DISK", message: "Disk limit exceeded: Requested: 4MB Used: 6MB" });
  expect((await containerizer.usage(modest.containerId))?.diskUsedBytes).toBeLessThan(2 ** 20);
  for (const { containerId } of [wasteful, modest]) await containerizer.destroy(containerId);
});

test("counts the bytes that a container writes", async () => {
  const writer = world.command("dd if=/dev/zero of=data bs=4096 count=100 oflag=direct; exec sleep 1000");
  await containerizer.launch(writer, 1);
  const written = async () => (await containerizer.usage(writer.containerId))?.transfers?.map(({ bytes }) => bytes["write"]);
  await expect.poll(written, { timeout: 10_000 }).toContain(409_600);
  await containerizer.destroy(writer.containerId);
});
