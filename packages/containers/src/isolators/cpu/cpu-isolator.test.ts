import { expect, test } from "vitest";
import { cpuQuotaUs, cpuShares, cpuWeight } from "../../cgroup/cgroup-limits.ts";
import { cpuIsolator, hardCpuLimit } from "./cpu-isolator.ts";

test.each([
  [{ cpus: 1 }, false, {}],
  [{ cpus: 1 }, true, { cpusLimit: 1 }],
  [{ cpus: 1, cpuLimit: 2 }, false, { cpusLimit: 2 }],
  [{ cpus: 1, cpuLimit: Infinity }, true, {}],
])("%j, with --cgroups_enable_cfs %s, is limited to %j", (container, enableCfs, limit) => {
  expect(hardCpuLimit(container, enableCfs)).toEqual(limit);
});

test("keeps limits within the ranges that the kernel accepts", () => {
  expect([cpuShares(0.0001), cpuShares(2), cpuWeight(0.001), cpuWeight(1), cpuWeight(1000)]).toEqual([2, 2048, 1, 100, 10_000]);
  expect([cpuQuotaUs(undefined), cpuQuotaUs(Infinity), cpuQuotaUs(0.001), cpuQuotaUs(0.5)]).toEqual([
    undefined,
    undefined,
    1000,
    50_000,
  ]);
});

test.each([
  [4, undefined, 4096, 400],
  [4, 4, 40, 4],
  [4, 3, 1054, 103],
])("%d CPUs, of which %s have a low priority, get %d shares or the weight %d", (cpus, lowPriorityCpus, shares, weight) => {
  const weighted = cpuIsolator(undefined, false).update?.("c", { cpus, lowPriorityCpus, memMiB: 32 })?.cpu?.cpus ?? 0;
  expect([cpuShares(weighted), cpuWeight(weighted)]).toEqual([shares, weight]);
});
