// Checks that the usage ledger survives a clean stop and a crash of the master, in both kinds of store.
import { rmSync } from "node:fs";
import type { UsageReport } from "@mesolite/api";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { expect, onTestFinished, test } from "vitest";
import { startCluster } from "../support/cluster.ts";
import { TestFramework } from "../support/framework.ts";
import { runProgram } from "../support/program.ts";

test.each(["its work directory", "ZooKeeper"])("a new master continues the usage records in %s", async (store) => {
  const zookeeper = store === "ZooKeeper" ? await FakeZooKeeper.start() : undefined;
  onTestFinished(() => zookeeper?.stop());
  const masterFlags = zookeeper ? [`--zk=zk://${zookeeper.connectString}/mesos`] : [];
  const cluster = await startCluster("usage", [], undefined, undefined, masterFlags);
  onTestFinished(() => cluster.stop());
  const usage = (...args: string[]) => runProgram("mesolite", ["usage", `--master=${cluster.masterAddress}`, ...args]);
  const readReport = async () => {
    const { untilMs, rows } = JSON.parse((await usage("--by=framework", "--json")).output) as UsageReport;
    const cpuMs = (name: string): number => 3_600_000 * (rows.find((row) => row.frameworkName === name)?.cpuHours ?? NaN);
    return { untilMs, service: cpuMs("service"), batch: cpuMs("batch") };
  };
  const run = async (name: string, command: string, state: "TASK_RUNNING" | "TASK_FINISHED"): Promise<void> => {
    const framework = await TestFramework.start(cluster.masterAddress, name);
    try {
      await framework.reaches(await framework.launch({ name, command, cpus: 1 }), state);
    } finally {
      framework.scheduler.stop();
    }
  };
  await run("service", "exec sleep 1000", "TASK_RUNNING");
  // This task finishes after the master's first write, so only the write at the clean stop stores all of its usage.
  await run("batch", "sleep 1.2", "TASK_FINISHED");
  const before = await readReport();

  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    await cluster.master.stop(signal);
    for (const session of zookeeper?.sessions ?? []) zookeeper?.expireSession(session);
    if (zookeeper) rmSync(`${cluster.directory}/master`, { recursive: true, force: true });
    await cluster.replaceMaster();
  }

  // The service holds one CPU, so its usage grows by exactly the time between the reports, including the time without a leader.
  const after = await readReport();
  expect(after.batch).toBeCloseTo(before.batch, 0);
  expect(after.service - before.service).toBeCloseTo(after.untilMs - before.untilMs, -2);
  expect((await usage("--since=1h", "--csv")).output).toMatch(/^since,until,role,cpu_hours,.*\n.*Z,\*,0\.\d{6},.*\n$/);
  expect(await usage("--since=yesterday")).toEqual({ status: 1, output: expect.stringContaining("Invalid --since") });
});
