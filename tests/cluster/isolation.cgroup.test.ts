// Tests that resource requests are enforced: a task that exceeds its memory is killed, busy tasks share a core in proportion to
// their cpus, and revocable tasks give way to the owners of their CPUs.
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { defaultCapabilities } from "@mesolite/sdk";
import { afterAll, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { cgroupPath, cgroupVersion } from "../support/cgroups.ts";
import { need } from "../support/needs.ts";

let cluster: TestCluster | undefined;
let framework: TestFramework | undefined;

afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
});

async function running(): Promise<{ cluster: TestCluster; framework: TestFramework }> {
  cluster ??= await startCluster("isolation", ["--resource_estimator=usage", "--oversubscribed_resources_interval=1secs"]);
  framework ??= await TestFramework.start(cluster.masterAddress, "isolation", {
    capabilities: [...defaultCapabilities, "REVOCABLE_RESOURCES"],
  });
  return { cluster, framework };
}

test("a task that exceeds its memory limit is killed, and its status gives the reason", async (context) => {
  need(context, "root", "cgroups");
  const { framework } = await running();
  // tail buffers the whole of an endless line. The limit is 64 MB plus the 32 MB that Mesos adds for the command executor.
  const id = await framework.launch({ name: "hog", command: "tail /dev/zero", memMiB: 64 });
  const status = await framework.reaches(id, "TASK_FAILED");
  expect(status.reason).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
  expect(status.message).toMatch(/^Memory limit exceeded: Requested: 96MB Maximum Used: 96MB\n\nMEMORY STATISTICS:\n/);
  expect(framework.states(id)).toEqual(["TASK_STARTING", "TASK_RUNNING", "TASK_FAILED"]);
});

interface Usage {
  readonly executor_id: string;
  readonly statistics: { readonly cpus_user_time_secs: number; readonly cpus_system_time_secs: number };
}

test("two busy tasks share one core in proportion to their cpus", async (context) => {
  need(context, "root", "cgroups");
  const { cluster, framework } = await running();
  // Pin both tasks to the same core, so that they compete on a machine of any size.
  const command = "exec taskset -c 0 sh -c 'while :; do :; done'";
  const one = await framework.launch({ name: "one", command, cpus: 1 });
  const three = await framework.launch({ name: "three", command, cpus: 3 });
  for (const id of [one, three]) await framework.reaches(id, "TASK_RUNNING");
  const cpuSecs = async (): Promise<Map<string, number>> => {
    const all = await json<Usage[]>(`http://${cluster.agentAddress}/monitor/statistics`);
    return new Map(all.map(({ executor_id, statistics: s }) => [executor_id, s.cpus_user_time_secs + s.cpus_system_time_secs]));
  };
  await sleep(500);
  const before = await cpuSecs();
  await sleep(6_000);
  const after = await cpuSecs();
  const used = (id: string): number => (after.get(id) ?? Number.NaN) - (before.get(id) ?? Number.NaN);
  expect(used(one)).toBeGreaterThan(0.3);
  const ratio = used(three) / used(one);
  expect(ratio).toBeGreaterThan(3 * 0.9);
  expect(ratio).toBeLessThan(3 * 1.1);
  for (const id of [one, three]) {
    await framework.kill(id, 0);
    await framework.reaches(id, "TASK_KILLED");
  }
});

test("the agent reports its isolators, its master and the sandboxes that it serves", async (context) => {
  need(context, "root", "cgroups");
  const { cluster, framework } = await running();
  const id = await framework.launch({ name: "shown", command: "exec sleep 1000" });
  await framework.reaches(id, "TASK_RUNNING");
  const { flags } = await json<{ flags: { isolation: string } }>(`http://${cluster.agentAddress}/flags`);
  expect(flags.isolation).toBe("cgroups/cpu,cgroups/mem");
  const master = await json<{ hostname: string }>(`http://${cluster.masterAddress}/state`);
  const state = await json<{ master_hostname: string }>(`http://${cluster.agentAddress}/state`);
  expect(state.master_hostname).toBe(master.hostname);
  const shown = await json<Record<string, string>>(`http://${cluster.agentAddress}/files/debug`);
  expect(Object.keys(shown).filter((path) => path.includes(`/executors/${id}/`))).toHaveLength(3);
  await framework.kill(id);
  await framework.reaches(id, "TASK_KILLED");
});

test("an idle task's CPUs run a revocable task at low priority, which is evicted when the owner gets busy", async (context) => {
  need(context, "root", "cgroups");
  const { cluster, framework } = await running();
  const trigger = `${cluster.directory}/busy`;
  const spin = "for i in $(seq 8); do (while :; do :; done) & done; wait";
  const owner = await framework.launch({
    name: "owner",
    command: `until [ -e ${trigger} ]; do sleep 0.2; done; ${spin}`,
    cpus: 8,
  });
  const borrower = await framework.launch({ name: "borrower", command: "exec sleep 1000", cpus: 5, revocable: true });
  const { container_status } = await framework.reaches(borrower, "TASK_RUNNING");
  const cgroup = cgroupPath("cpu", `mesos/${container_status?.container_id?.value}`);
  const limits = { 1: { "cpu.shares": 50, "cpu.cfs_quota_us": 500_000 }, 2: { "cpu.weight": 5, "cpu.max": "500000 100000" } };
  for (const [file, value] of Object.entries(limits[cgroupVersion]))
    expect(readFileSync(`${cgroup}/${file}`, "utf8")).toBe(`${value}\n`);
  for (const [address, prefix] of [
    [cluster.masterAddress, "master"],
    [cluster.agentAddress, "slave"],
  ]) {
    const metrics = await json<Record<string, number>>(`http://${address}/metrics/snapshot`);
    expect(metrics).toMatchObject({ [`${prefix}/cpus_total`]: 8, [`${prefix}/cpus_revocable_used`]: 5 });
    expect(metrics[`${prefix}/cpus_revocable_total`]).toBeGreaterThan(0);
  }
  writeFileSync(trigger, "");
  const status = await framework.reaches(borrower, "TASK_KILLED");
  expect(status.reason).toBe("REASON_CONTAINER_PREEMPTED");
  expect(status.message).toContain(`task ${owner} of framework isolation now uses`);
  expect(framework.states(owner).at(-1)).toBe("TASK_RUNNING");
  await framework.kill(owner, 0);
  await framework.reaches(owner, "TASK_KILLED");
});
