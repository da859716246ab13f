import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { cgroupVersion, runApp, setAgentFlags } from "../machine.mjs";

const app = { id: "/limited", cmd: "exec sleep 1000000", cpus: 0.5, mem: 64 };
/** Mesos adds 32 MB for its executor. */
const bytes = String(96 * 2 ** 20);
/** The controller, file and expected content, by cgroup version. */
const files = {
  1: [
    ["cpu", "cpu.shares", "512"],
    ["cpu", "cpu.cfs_quota_us", "50000"],
    ["memory", "memory.limit_in_bytes", bytes],
    ["memory", "memory.soft_limit_in_bytes", bytes],
  ],
  2: [
    ["cpu", "cpu.weight", "50"],
    ["cpu", "cpu.max", "50000 100000"],
    ["memory", "memory.max", bytes],
    ["memory", "memory.low", bytes],
  ],
}[cgroupVersion];

void test("a container's limits are written to its cgroup files", async (t) => {
  await setAgentFlags(t, { cgroups_enable_cfs: "true" });
  const container = await runApp(t, app);
  deepEqual(
    files.map(([controller, name]) => container.read(controller, name)),
    files.map(([, , content]) => content),
  );
});
