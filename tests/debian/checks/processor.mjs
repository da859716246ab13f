import { ok } from "node:assert/strict";
import { test } from "node:test";
import { cgroupVersion, eventually, runApp } from "../machine.mjs";

const usedSecs = (container) =>
  cgroupVersion === 2
    ? Number(/^usage_usec (\d+)/m.exec(container.read("cpu", "cpu.stat"))?.[1]) / 1e6
    : Number(container.read("cpuacct", "cpuacct.usage")) / 1e9;

void test("two busy tasks share a CPU 4:1, in proportion to their cpus", async (t) => {
  const cmd = "exec taskset -c 0 sh -c 'while :; do :; done'";
  const large = await runApp(t, { id: "/large", cmd, cpus: 0.8 });
  const small = await runApp(t, { id: "/small", cmd, cpus: 0.2 });
  const before = [usedSecs(large), usedSecs(small)];
  await eventually("the smaller one has run for 5 s", () => (usedSecs(small) - before[1] > 5 ? true : undefined));
  const ratio = (usedSecs(large) - before[0]) / (usedSecs(small) - before[1]);
  ok(ratio > 3.2 && ratio < 4.8, `${ratio} : 1`);
});
