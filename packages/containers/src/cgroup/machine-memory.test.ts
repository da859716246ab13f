import { expect, test } from "vitest";
import { fakeTree } from "../../test/fake-cgroups.ts";
import { MemoryMeter } from "./machine-memory.ts";

function meterWith(contents: Record<string, string>): MemoryMeter {
  const { tree, files } = fakeTree();
  files.set("/proc/meminfo", "MemTotal: 8 kB\nMemAvailable:   6 kB\nSwapFree: 1 kB\n");
  for (const [path, text] of Object.entries(contents)) files.set(path, text);
  return new MemoryMeter("/cg", tree);
}

const v2 = { "/cg/cgroup.controllers": "memory" };
const engineId = "ab".repeat(32);

test.each([
  ["the host", {}, [8192, 6144]],
  [
    "a container (v1)",
    {
      "/cg/memory/memory.limit_in_bytes": "4000\n",
      "/cg/memory/memory.usage_in_bytes": "3900\n",
      "/cg/memory/memory.stat": "inactive_file 1\ntotal_inactive_file 200\ntotal_active_file 300\n",
    },
    [4000, 600],
  ],
  [
    "a container (v2)",
    { ...v2, "/cg/memory.max": "4000\n", "/cg/memory.current": "3900\n", "/cg/memory.stat": "inactive_file 200\nshmem 9\n" },
    [4000, 300],
  ],
])("measures a machine that is %s", (_, contents, [totalBytes, availableBytes]) => {
  expect(meterWith(contents).machine()).toEqual({ totalBytes, availableBytes, freeSwapBytes: 1024 });
});

test.each([
  [{}, "4:memory:/mesos/c1/mesos/n1\n", "/cg/memory/mesos/c1"],
  [v2, "0::/mesos/c1/leaf\n", "/cg/mesos/c1"],
  [v2, `0::/machine.slice/libpod-${engineId}.scope/container\n`, `/cg/machine.slice/libpod-${engineId}.scope`],
  [v2, "0::/mesos_executors.slice\n", undefined],
  [{ ...v2, "/proc/self/cgroup": `0::/docker/${engineId}/agent\n` }, `0::/docker/${engineId}/agent\n`, undefined],
])("finds only a cgroup that belongs to the container (%#)", (contents, membership, expected) => {
  const meter = meterWith({ "/proc/self/cgroup": "4:memory:/\n0::/agent\n", "/proc/7/cgroup": membership, ...contents });
  expect(meter.cgroupOf("c1", 7)).toBe(expected);
});
