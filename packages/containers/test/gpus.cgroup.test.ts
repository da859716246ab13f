/** Real processes can open only their own GPUs, with the devices controller and without it. */
import { closeSync, openSync } from "node:fs";
import type { ContainerSpec } from "@mesolite/base";
import { expect, test } from "vitest";
import { cgroupVersion } from "../../../tests/support/cgroups.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import { type StandInGpus, standInGpus } from "../../../tests/support/stand-in-gpus.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import { gpuIsolator } from "../src/isolators/gpu/gpu-isolator.ts";
import { processWorld, removeCgroupRoot } from "./process-world.ts";
import { runToExit } from "./run-to-exit.ts";

const root = "mesolite-test-gpus";
let gpus: StandInGpus;

const { beforeAll, afterAll } = onMachineWith("root", "cgroups");
beforeAll(() => void (gpus = standInGpus()));
afterAll(() => {
  gpus.remove();
  removeCgroupRoot(root);
});

function isolator() {
  const none = { nodes: [], mounts: [], env: {}, hasHooks: false };
  const devices = gpus.uuids.map((uuid, index) => {
    const nodes = [{ hostPath: `${gpus.directory}/nvidia${index}`, containerPath: `/dev/nvidia${index}` }];
    return { id: uuid, uuid, index, own: { ...none, nodes }, shared: none };
  });
  return gpuIsolator({ devices, canDeny: true });
}

// cgroup v2 has no devices controller.
const methods = cgroupVersion === 2 ? ["mount"] : ["cgroup", "mount"];

test.each(methods)("access is enforced by %s, and can be changed after an agent restart", async (method) => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root }, method === "cgroup" ? ["devices"] : []);
  if (!selected.ok) throw new Error(selected.error);
  const world = processWorld({ cgroups: selected.value, switchUser: false });
  let containerizer = await world.make([isolator()]);
  const script = `${gpus.probe}; echo "$CUDA_VISIBLE_DEVICES"`;
  const run = (more: Partial<ContainerSpec>, value = script) => runToExit(containerizer, world.command(value, more));
  const group = world.command("", { command: { kind: "none" } });
  const executor = world.command("sleep 1000", { gpusMayChange: true });
  const nested = world.command("sleep 1000", { parent: executor.containerId });
  const canOpen = async ({ containerId, sandboxDir }: ContainerSpec, expected: string): Promise<void> => {
    const command = { kind: "shell", value: `[ "$(${gpus.probe})" = open:${expected} ]` } as const;
    const result = await containerizer.runProbe(containerId, { kind: "command", command, environment: {}, sandboxDir }, 20_000);
    expect(result).toMatchObject({ exitCode: 0 });
  };
  try {
    expect(await run({ gpus: ["GPU-bbbb"] })).toBe("open:1\nGPU-bbbb\n");
    expect(await run({})).toBe("open:\n\n");
    // Only the cgroup also denies another node with the same numbers.
    expect(await run({}, "(: < /dev/zero) 2> /dev/null && echo yes || echo no")).toBe(method === "cgroup" ? "no\n" : "yes\n");
    await containerizer.launch(group, 1);
    expect(await run({ parent: group.containerId, gpus: ["GPU-aaaa"] })).toBe("open:0\nGPU-aaaa\n");

    await containerizer.launch(executor, 1);
    await canOpen(executor, "");
    await containerizer.setGpus(executor.containerId, ["GPU-aaaa"]);
    await containerizer.launch(nested, 1);
    for (const spec of [executor, nested]) await canOpen(spec, "0");
    await containerizer.close();
    containerizer = await world.make([isolator()]);
    await containerizer.recover([group, executor, nested]);
    await containerizer.setGpus(executor.containerId, ["GPU-bbbb"]);
    for (const spec of [executor, nested]) await canOpen(spec, "1");
    closeSync(openSync(`${gpus.directory}/nvidia0`, "r")); // The host is not affected.
  } finally {
    for (const { containerId } of [group, executor]) await containerizer.destroy(containerId);
    await containerizer.close();
    world.remove();
  }
});
