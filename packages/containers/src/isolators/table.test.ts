import { expect, test } from "vitest";
import { fakeTree, roots } from "../../test/fake-cgroups.ts";
import { processWorld } from "../../test/process-world.ts";
import { cgroupsV1 } from "../cgroup/cgroup-v1.ts";
import { cgroupsV2 } from "../cgroup/cgroup-v2.ts";
import type { Cgroups } from "../cgroup/cgroups.ts";
import { applyPlan } from "../process/apply-plan.ts";
import type { ScriptRunner } from "../process/script-runner.ts";
import { type Isolator, planLaunch, type PreparedContainer } from "./isolator.ts";
import { chooseIsolators, idleIsolators, wantedControllers } from "./table.ts";

test("each name that does nothing here is told, those that do something are not", () => {
  expect(idleIsolators("cgroups/cpu,disk/xfs, namespaces/pid,posix/mem")).toEqual(["disk/xfs", "namespaces/pid"]);
  expect(idleIsolators("cgroups/cpu,cgroups/mem")).toEqual([]);
  expect(idleIsolators("")).toEqual([]);
  expect(idleIsolators(undefined)).toEqual([]);
});

test("what is named needs its controller", () => {
  expect([wantedControllers(undefined), wantedControllers("cgroups"), wantedControllers("cgroups/mem,cgroups/pids")]).toEqual([
    [],
    [],
    ["pids"],
  ]);
});

/** Those of a container without volumes, for which no script runs. */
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
])("%s: where there are cgroups, cpu and memory are limited", async (_version, make, written) => {
  const { tree, files } = fakeTree();
  const container = { spec: { containerId: "c1", volumes: [], ...limits } } as unknown as PreparedContainer;
  const cgroups = make(roots, tree);
  const plan = await planLaunch(chosen(cgroups), container);
  expect(plan.ok && applyPlan(plan.value, container.spec, cgroups)).toMatchObject({ ok: true });
  expect(Object.fromEntries(files)).toEqual(written);
});

test("together they measure what a container uses", async () => {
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

test("an isolator takes part in a container's life from its launch to its removal, also over an agent's restart", async () => {
  const said: string[] = [];
  const probe: Isolator = {
    prepare: ({ spec }) => (said.push(`prepare ${spec.taskId}`), { ok: true, value: undefined }),
    usage: () => ({ netRxBytes: 7 }),
    recover: (spec) => void said.push(`recover ${spec.taskId}`),
    release: () => void said.push("release"),
    limitation: () => ({ reason: "REASON_CONTAINER_LIMITATION_DISK", message: "full" }),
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
    expect(await ended).toMatchObject({ limitation: { message: "full" } }); // It is asked, and the container killed.
    await second.destroy(spec.containerId);
    await second.close();
    expect(said).toEqual(["prepare t", "recover t", "release"]);
  } finally {
    world.remove();
  }
});
