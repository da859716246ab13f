import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ownCpuCgroup } from "@mesolite/containers/daemon-cgroups";
import { silentLog } from "@mesolite/runtime";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { DaemonPriority } from "./daemon-priority.ts";

const v2 = { "cgroup.controllers": "cpu io memory" };

/** A machine with two CPUs, whose cgroup hierarchy is a directory with these files. `PID` stands for its daemon. */
function machine(membership: string, files: Readonly<Record<string, string>>) {
  const { path, remove } = scratchDir("priority");
  const daemon = spawn("sleep", ["60"]);
  onTestFinished(remove);
  onTestFinished(() => void daemon.kill());
  const pid = daemon.pid as number;
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), text.replace("PID", `${pid}`));
  }
  const [warnings, commands]: [string[], string[]] = [[], []];
  const priority = new DaemonPriority({ ...silentLog, warn: (line) => warnings.push(line) }, ownCpuCgroup(path, membership), 2);
  const propertiesOf = (unit: string) => ({
    MainPID: `${pid}`,
    LoadState: unit === "containerd.service" ? "not-found" : "loaded",
    CPUWeight: unit === "docker.service" ? "50" : "[not set]",
    IOWeight: "[not set]",
  });
  const systemd = {
    run: async (...args: readonly string[]) => `${commands.push(args.join(" "))}`,
    show: async (units: readonly string[]) => new Map(units.map((unit) => [unit, new Map(Object.entries(propertiesOf(unit)))])),
  };
  const read = (name: string) => existsSync(join(path, name)) && readFileSync(join(path, name), "utf8");
  return { priority, pid, systemd, commands, warnings, read };
}

test("a foreground daemon moves to a cgroup with high weights, and back", async () => {
  const { priority, pid, read } = machine("0::/session", { ...v2, "session/cgroup.procs": "1\nPID\n" });
  await priority.raise(pid);
  expect(["cpu.weight", "io.weight", "cgroup.procs"].map((file) => read(`mesolite-daemons/${file}`))).toEqual([
    "2000",
    "default 1000",
    `${pid}`,
  ]);
  await priority.restore(pid);
  expect(read("session/cgroup.procs")).toBe(`${pid}`);
});

test("the only process of a service stays in its cgroup, which gets the weights", async () => {
  const { priority, pid, read } = machine("0::/a/b", { ...v2, "a/b/cgroup.procs": "PID\n" });
  await priority.raise(pid);
  expect([read("a/b/cpu.weight"), read("mesolite-daemons/cgroup.procs")]).toEqual(["2000", false]);
});

test("a daemon does not escape the operator's limit", async () => {
  const { priority, pid, read, warnings } = machine("0::/a/b", { ...v2, "a/b/cgroup.procs": "1\nPID\n", "a/memory.max": "1024" });
  await priority.raise(pid);
  expect([read("mesolite-daemons/cgroup.procs"), warnings[0]]).toEqual([
    false,
    expect.stringContaining("limits of the cgroup /a/b"),
  ]);
});

test("systemd sets each weight once, except those of the operator and of missing units", async () => {
  const own = "/system.slice/mesolite.service";
  const { priority, systemd, commands, read } = machine(`0::${own}`, { ...v2, [`${own}/cgroup.procs`]: "" });
  await priority.raiseUnits(systemd, ["zookeeper"]);
  await priority.raiseUnits(systemd, ["zookeeper"]);
  expect(commands).toEqual([
    "set-property --runtime system.slice CPUWeight=200",
    "set-property --runtime mesolite.service CPUWeight=2000 IOWeight=1000",
    "set-property --runtime system-mesolite.slice CPUWeight=2000 IOWeight=1000",
    "set-property --runtime docker.service IOWeight=1000",
  ]);
  expect(read("mesolite-daemons/cgroup.procs")).toBe(false);
});

test("with cgroup v1, systemd is not made to manage the cpu hierarchy", async () => {
  const { priority, systemd, commands, read } = machine("3:cpuset:/x\n2:cpu,cpuacct:/\n", { "cpu/cgroup.procs": "" });
  await priority.raiseUnits(systemd, ["zookeeper"]);
  expect([commands, read("cpu/mesolite-daemons/cpu.shares")]).toEqual([[], "20480"]);
});
