import { expect, test } from "vitest";
import { fakeTree, roots } from "../../test/fake-cgroups.ts";
import { processWorld } from "../../test/process-world.ts";
import { cgroupsV1 } from "../cgroup/cgroup-v1.ts";
import { cgroupsV2 } from "../cgroup/cgroup-v2.ts";
import type { Cgroups } from "../cgroup/cgroups.ts";
import { applyPlan } from "../process/apply-plan.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { type Isolator, planLaunch, type PreparedContainer } from "./isolator.ts";
import { chooseIsolators, unsupportedIsolators, requiredControllers } from "./table.ts";

test("reports only the isolator names that have no effect", () => {
  expect(unsupportedIsolators("cgroups/cpu,disk/xfs, namespaces/pid,posix/mem")).toEqual(["disk/xfs", "namespaces/pid"]);
  expect(unsupportedIsolators("cgroups/cpu,cgroups/mem")).toEqual([]);
  expect(unsupportedIsolators("")).toEqual([]);
  expect(unsupportedIsolators(undefined)).toEqual([]);
});

test("requires the controllers of the named isolators", () => {
  expect([
    requiredControllers(undefined),
    requiredControllers("cgroups"),
    requiredControllers("cgroups/mem,cgroups/pids"),
  ]).toEqual([[], [], ["pids"]]);
});

/** Returns the default isolators. The container has no volumes, so no script runner is needed. */
function chosen(cgroups: Cgroups): readonly Isolator[] {
  return chooseIsolators(undefined, { cgroups, enableCfs: false, pidsLimit: 100, runner: undefined as unknown as ScriptRunner });
}

const limits = { cpus: 1.5, memMiB: 64, cpuLimit: 2, memLimitMiB: Infinity };

test.each([
  [
    "v1",
    cgroupsV1,
    {
      "/cg/cpu/mesos/c1/cpu.shares": "1536",
      "/cg/cpu/mesos/c1/cpu.cfs_period_us": "100000",
      "/cg/cpu/mesos/c1/cpu.cfs_quota_us": "200000",
      "/cg/memory/mesos/c1/memory.soft_limit_in_bytes": String(64 * 2 ** 20),
      "/cg/memory/mesos/c1/memory.limit_in_bytes": "-1",
    },
  ],
  [
    "v2",
    cgroupsV2,
    {
      "/cg/mesos/c1/cpu.weight": "150",
      "/cg/mesos/c1/cpu.max": "200000 100000",
      "/cg/mesos/c1/memory.low": String(64 * 2 ** 20),
      "/cg/mesos/c1/memory.max": "max",
    },
  ],
])("%s: limits CPU and memory whenever cgroups are available", async (_version, make, written) => {
  const { tree, files } = fakeTree();
  const container = { spec: { containerId: "c1", volumes: [], ...limits } } as unknown as PreparedContainer;
  const cgroups = make(roots, tree);
  const plan = await planLaunch(chosen(cgroups), container);
  expect(plan.ok && applyPlan(plan.value, container.spec, cgroups)).toMatchObject({ ok: true });
  expect(Object.fromEntries(files)).toEqual(written);
});

test("the isolators' statistics combine into the container's usage", async () => {
  const { tree, files } = fakeTree();
  const at = (name: string, text: string) => files.set(`/cg/mesos/c1/${name}`, text);
  at("cpu.stat", "usage_usec 3000000\nuser_usec 2000000\nsystem_usec 1000000\n");
  at("memory.stat", "anon 1000\nfile 5\n");
  at("memory.current", "2000\n");
  at("memory.max", "max\n");
  at("leaf/cgroup.procs", "1\n2\n");
  at("leaf/cgroup.threads", "1\n2\n3\n");
  tree.mkdir("/cg/mesos/c1/leaf");
  const measured = { containerId: "c1", cpus: 1, pids: () => Promise.reject(new Error("the cgroup knows")) };
  let usage = {};
  for (const isolator of chosen(cgroupsV2(roots, tree))) usage = { ...usage, ...(await isolator.usage?.(measured)) };
  expect(usage).toEqual({
    cpusUserSecs: 2,
    cpusSystemSecs: 1,
    memRssBytes: 1000,
    memTotalBytes: 2000,
    memLimitBytes: undefined,
    processes: 2,
    threads: 3,
  });
});

test("calls an isolator from a container's launch to its removal, including across an agent restart", async () => {
  const calls: string[] = [];
  const probe: Isolator = {
    prepare: ({ spec }) => (calls.push(`prepare ${spec.taskId}`), { ok: true, value: undefined }),
    usage: () => ({ netRxBytes: 7 }),
    recover: (spec) => void calls.push(`recover ${spec.taskId}`),
    release: () => void calls.push("release"),
    limitation: () => (calls.includes("recover t") ? { reason: "REASON_CONTAINER_LIMITATION_DISK", message: "full" } : undefined),
  };
  const world = processWorld({ switchUser: false });
  const first = await world.make([probe]);
  try {
    const spec = world.command("sleep 1000");
    expect(await first.launch(spec, 1)).toMatchObject({ kind: "started" });
    expect(await first.usage(spec.containerId)).toMatchObject({ netRxBytes: 7 });
    await first.close();
    const second = await world.make([probe]);
    const ended = new Promise((resolve) => second.onExit(resolve));
    await second.recover([spec]);
    expect(await ended).toMatchObject({ limitation: { message: "full" } }); // The isolator is polled, and the container is killed.
    await second.destroy(spec.containerId);
    await second.close();
    expect(calls).toEqual(["prepare t", "recover t", "release"]);
  } finally {
    world.remove();
  }
});
