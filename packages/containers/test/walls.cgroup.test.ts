/** Real containers that take too much of one thing: they are held or ended, and say why. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ContainerSpec } from "@mesolite/base";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import { DiskWatch } from "../src/isolators/disk/disk-watch.ts";
import type { ContainerExited, ContainerThrottled, Containerizer } from "../src/port.ts";
import { processWorld, type ProcessWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-walls";
let cgroups: Cgroups;
let disk: DiskWatch;
let world: ProcessWorld;
let maker: Containerizer;
const exits = new Map<string, ContainerExited>();
const held: ContainerThrottled[] = [];

const { beforeAll, afterAll } = onMachineWith("root", "cgroupV1");
beforeAll(async () => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root }, ["pids", "blkio"]);
  if (!selected.ok) throw new Error(selected.error);
  cgroups = selected.value;
  disk = new DiskWatch({ intervalMs: 1000, enforce: true, log: () => {} });
  world = processWorld({ cgroups, disk, isolation: "cgroups/pids,cgroups/blkio,disk/du", pidsLimit: 30 });
  await restart([]);
});

async function restart(known: readonly ContainerSpec[]): Promise<void> {
  maker = await world.make();
  maker.onExit((exited) => exits.set(exited.containerId, exited));
  maker.onThrottled((one) => held.push(one));
  await maker.recover(known);
}

afterAll(async () => {
  for (const id of cgroups.list()) await maker.destroy(id);
  await maker.close();
  disk.close();
  world.remove();
  removeCgroupRoot(root);
});

test("a fork bomb is held at its limit, is told so, and can be killed", async () => {
  // A shell that is refused a process ends: the first one sleeps before it could be.
  const bomb = world.command(`sh -c 'bomb() { bomb | bomb & }; bomb' & exec sleep 1000`);
  expect(await maker.launch(bomb, 1)).toMatchObject({ kind: "started" });
  await expect.poll(() => held.map(({ containerId }) => containerId), { timeout: 10_000 }).toContain(bomb.containerId);
  expect(held[0]?.message).toMatch(/^throttled: it reached its limit of 30 processes and threads, and .* rejected/);
  expect(cgroups.count(bomb.containerId).processes).toBeLessThanOrEqual(30);
  await maker.destroy(bomb.containerId);
  expect(cgroups.exists(bomb.containerId)).toBe(false);
});

test("one that ends for what it was refused is told so before its end", async () => {
  const strict = world.command("for i in $(seq 50); do sleep 1000 & done; sleep 1000");
  await maker.launch(strict, 1);
  await expect.poll(() => exits.get(strict.containerId), { timeout: 10_000 }).toMatchObject({ exit: { kind: "exited" } });
  expect(held.map(({ containerId }) => containerId)).toContain(strict.containerId);
  await maker.destroy(strict.containerId);
});

test("one that needs no more than its limit gets all of it", async () => {
  const modest = world.command("for i in 1 2 3 4 5 6 7 8 9 10; do sleep 0.1 & done; wait; echo all");
  await maker.launch(modest, 1);
  await expect.poll(() => exits.get(modest.containerId), { timeout: 10_000 }).toMatchObject({ exit: { code: 0 } });
  expect(readFileSync(`${modest.sandboxDir}/stdout`, "utf8")).toBe("all\n");
  await maker.destroy(modest.containerId);
});

test("one whose sandbox outgrows its disk ends for that, also when the agent was restarted; a volume does not count", async () => {
  const fill = (file: string) => `head -c 6000000 /dev/zero > ${file}; exec sleep 1000`;
  const volume = { hostPath: world.directory, containerPath: "volume", readOnly: false };
  const wasteful = world.command(fill("data"), { diskMiB: 4 });
  const modest = world.command(fill("volume/data"), { diskMiB: 4, volumes: [volume] });
  for (const spec of [wasteful, modest]) expect(await maker.launch(spec, 1)).toMatchObject({ kind: "started" });
  await maker.close();
  for (const { containerId } of [wasteful, modest]) disk.remove(containerId);
  await restart([wasteful, modest]);
  await expect
    .poll(() => exits.get(wasteful.containerId)?.limitation, { timeout: 10_000 })
    .toEqual({ reason: "REASON_CONTAINER_LIMITATION_DISK", message: "Disk limit exceeded: Requested: 4MB Used: 6MB" });
  expect((await maker.usage(modest.containerId))?.diskUsedBytes).toBeLessThan(2 ** 20);
  for (const { containerId } of [wasteful, modest]) await maker.destroy(containerId);
});

test("what a container writes is counted", async () => {
  const writer = world.command("dd if=/dev/zero of=data bs=4096 count=100 oflag=direct; exec sleep 1000");
  await maker.launch(writer, 1);
  const written = async () => (await maker.usage(writer.containerId))?.transfers?.map(({ bytes }) => bytes["write"]);
  await expect.poll(written, { timeout: 10_000 }).toContain(409_600);
  await maker.destroy(writer.containerId);
});
