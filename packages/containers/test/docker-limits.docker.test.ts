/** Tests that Docker containers get the same disk and process limits as process containers. */
import { expect, test } from "vitest";
import { addNetns } from "../../../tests/support/machines/netns.ts";
import { startPrivateDockerd } from "../../../tests/docker/private-dockerd.ts";
import { need } from "../../../tests/support/needs.ts";
import { DiskWatch } from "../src/isolators/disk/disk-watch.ts";
import type { ContainerExited } from "../src/containerizer.ts";
import { dockerWorld } from "./docker-world.ts";

test("kills a container that exceeds its disk limit inside or outside the sandbox, and throttles and reports a fork bomb", async (context) => {
  need(context, "docker", "netns");
  const netns = addNetns();
  const engine = await startPrivateDockerd({ netns: netns.name }).catch((error: unknown) => {
    netns.remove();
    throw error;
  });
  const world = dockerWorld(engine.socket);
  const disk = new DiskWatch({ intervalMs: 1000, enforce: true, log: () => {} });
  const containerizer = await world.make({ isolation: "cgroups/pids,disk/du", disk, pidsLimit: 30 });
  try {
    expect(await containerizer.canLimitProcesses()).toBe(true);
    await containerizer.recover([]);
    const exits = new Map<string, ContainerExited>();
    containerizer.onExit((exited) => exits.set(exited.containerId, exited));
    const throttled = new Map<string, string>();
    containerizer.onThrottled(({ containerId, message }) => throttled.set(containerId, message));
    const fill = (file: string) => world.command(`head -c 6000000 /dev/zero > ${file}; sleep 1000`, { diskMiB: 4 });
    const fillers = [fill("/mnt/mesos/sandbox/data"), fill("/tmp/data")];
    const forks = "while :; do sleep 1000 & done";
    const bomb = world.command(`sh -c '${forks}' & sleep 1000`, { diskMiB: 4 });
    for (const spec of [...fillers, bomb]) expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
    const limitations = () => fillers.map(({ containerId }) => exits.get(containerId)?.limitation?.message);
    const message = "Disk limit exceeded: Requested: 4MB Used: 6MB";
    await expect.poll(limitations, { timeout: 20_000 }).toEqual([message, message]);
    await expect
      .poll(() => throttled.get(bomb.containerId), { timeout: 10_000 })
      .toMatch(/^throttled: the task reached its limit of 30 processes/);
    expect(exits.has(bomb.containerId)).toBe(false);
    const measured = { diskLimitBytes: 4 * 2 ** 20, diskUsedBytes: expect.any(Number) };
    await expect.poll(() => containerizer.usage(bomb.containerId), { timeout: 10_000 }).toMatchObject(measured);
    for (const { containerId } of [...fillers, bomb]) await containerizer.destroy(containerId);
  } finally {
    await containerizer.close();
    disk.close();
    world.remove();
    await engine.stop();
    netns.remove();
  }
});
