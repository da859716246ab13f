/**
 * Tests which limit an OOM kill is attributed to. A limit on the container's parent cgroup simulates a host that is out of
 * memory.
 */
import { existsSync, writeFileSync } from "node:fs";
import type { Exit, Limitation } from "@mesolite/base";
import { expect, test } from "vitest";
import { cgroupPath, cgroupVersion } from "../../../tests/support/cgroups.ts";
import { need } from "../../../tests/support/needs.ts";
import { memoryLimitFiles } from "../src/cgroup/cgroup-limits.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import { processWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-outer-limit";

test("an OOM kill caused by an outer limit is not blamed on a task that reached its own limit earlier", async (context) => {
  need(context, "root", "cgroups");
  const cgroups = selectCgroups({ hierarchy: "/sys/fs/cgroup", root });
  if (!cgroups.ok) throw new Error(cgroups.error);
  const world = processWorld({ cgroups: cgroups.value }, "/var/tmp");
  const containerizer = await world.make();
  // The file's page cache fills the limit and is then reclaimed. tail buffers an endless line in memory.
  const command = "head -c 150000000 /dev/zero > file; : > full; while [ ! -e go ]; do sleep 0.01; done; exec tail /dev/zero";
  const spec = world.command(command, { memMiB: 96 });
  try {
    await containerizer.recover([]);
    const ended = new Promise<{ exit: Exit; limitation?: Limitation }>((resolve) => containerizer.onExit(resolve));
    expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
    await expect.poll(() => existsSync(`${spec.sandboxDir}/full`)).toBe(true);
    const [file, wasReached] = cgroupVersion === 2 ? ["memory.events", /^max [1-9]/m] : ["memory.failcnt", /^[1-9]/];
    expect(cgroups.value.read(spec.containerId, "memory", file)).toMatch(wasReached);
    writeFileSync(`${cgroupPath("memory", root)}/${memoryLimitFiles[cgroupVersion].limit}`, String(48 * 2 ** 20));
    writeFileSync(`${spec.sandboxDir}/go`, "");
    expect(await ended).toMatchObject({
      exit: { kind: "signaled", signal: 9 },
      limitation: { message: "The machine ran out of memory, and the kernel killed a process of this task" },
    });
  } finally {
    await containerizer.destroy(spec.containerId);
    await containerizer.close();
    world.remove();
    removeCgroupRoot(root);
  }
});
