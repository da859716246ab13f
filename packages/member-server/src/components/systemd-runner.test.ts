import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { need } from "../../../../tests/support/needs.ts";
import { layoutOf } from "../machine/layout.ts";
import { removeUnits, startMemberUnit } from "../../../machine-setup/src/setup/member-unit.ts";
import { checkSystemd } from "../../../machine-setup/src/setup/preflight.ts";
import type { ProcessSpec } from "./process-spec.ts";
import { stopOrder } from "./runner.ts";
import { clockWaitScript, Systemd, unitText } from "./systemd.ts";
import { SystemdRunner } from "./systemd-runner.ts";

const spec: ProcessSpec = { command: "/bin/sleep", args: ["60"], env: { MESOS_PORT: "80" } };

/** A scratch directory for units, and a stand-in for systemctl that records its calls. */
function host() {
  const dir = mkdtempSync(join(tmpdir(), "systemd-runner-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [units, calls, systemctl] = [join(dir, "units"), join(dir, "calls"), join(dir, "systemctl")];
  mkdirSync(units);
  const script = `#!/bin/sh\necho "$*" >> ${calls}\nif [ -e ${dir}/$1.err ]; then cat ${dir}/$1.err >&2; exit 1; fi\nif [ -e ${dir}/$1.out ]; then cat ${dir}/$1.out; fi\n`;
  writeFileSync(systemctl, script, { mode: 0o755 });
  const systemd = new Systemd(units, systemctl);
  const layout = layoutOf(join(dir, "machine"));
  return {
    dir,
    units,
    systemd,
    runner(build = "1"): SystemdRunner {
      const runner = new SystemdRunner({ layout, config: { supervisor: "systemd" }, log: silentLog }, systemd, build);
      onTestFinished(() => runner.close());
      return runner;
    },
    /** Returns the calls that have changed something since the last use. */
    takeCalls(): string[] {
      const lines = readFileSync(calls, "utf8").split("\n");
      writeFileSync(calls, "");
      return lines.filter((line) => line !== "" && !line.startsWith("show"));
    },
  };
}

test("a unit restarts when its spec changes, but not when only the member daemon restarts", async () => {
  const { runner, takeCalls } = host();
  const first = runner();
  await first.ensure("proxy", spec);
  await first.ensure("proxy", spec);
  await first.close();
  expect(takeCalls()).toEqual(["daemon-reload", "restart mesolite@proxy.service"]);
  const second = runner();
  await second.ensure("proxy", spec);
  expect(takeCalls()).toEqual(["start mesolite@proxy.service"]);
  await second.ensure("proxy", { ...spec, env: {} });
  expect(takeCalls()).toEqual(["daemon-reload", "restart mesolite@proxy.service"]);
});

test("an upgrade of the package restarts every daemon except ZooKeeper", async () => {
  const { runner, takeCalls } = host();
  for (const build of ["1", "2"]) {
    const current = runner(build);
    for (const name of ["zookeeper", "agent"] as const) await current.ensure(name, spec);
  }
  expect(takeCalls().slice(-3)).toEqual(["start mesolite@zookeeper.service", "daemon-reload", "restart mesolite@agent.service"]);
});

test("a restart that fails after the unit was written is reported, and repeated by the next member daemon", async () => {
  const { dir, runner, takeCalls } = host();
  await runner().ensure("dns", spec);
  writeFileSync(join(dir, "restart.err"), "Job failed");
  const failing = runner();
  await failing.ensure("dns", { ...spec, env: {} });
  expect(failing.status()).toMatchObject([{ isRunning: false, lastError: expect.stringContaining("Job failed") }]);
  takeCalls();
  await failing.ensure("dns", { ...spec, env: {} });
  expect(takeCalls()).toEqual(["restart mesolite@dns.service"]);
  rmSync(join(dir, "restart.err"));
  await runner().ensure("dns", { ...spec, env: {} });
  expect(takeCalls()).toContain("restart mesolite@dns.service");
});

test("on a full disk, the previous unit is started, and updated when there is space again", async () => {
  const { units, runner, takeCalls } = host();
  await runner().ensure("dns", spec);
  takeCalls();
  symlinkSync("/dev/full", join(units, "mesolite@dns.service.new")); // The failed write removes the link.
  const upgraded = runner("2");
  await upgraded.ensure("dns", { ...spec, env: {} });
  expect(takeCalls()).toEqual(["start mesolite@dns.service"]);
  expect(upgraded.status()).toMatchObject([{ isRunning: true }]);
  await upgraded.ensure("dns", { ...spec, env: {} });
  expect(takeCalls()).toEqual(["daemon-reload", "restart mesolite@dns.service"]);
});

test("the status comes from systemd, and keeps the last failure after the unit runs again", async () => {
  const { dir, runner } = host();
  const current = runner();
  await current.ensure("master", spec);
  const poll = async (properties: string) => {
    writeFileSync(join(dir, "show.out"), `Id=mesolite@master.service\n${properties.replaceAll(" ", "\n")}\n`);
    await current.poll();
    return current.status();
  };
  writeFileSync(join(dir, "journalctl"), "#!/bin/sh\necho starting; echo port in use; echo '  at main'\n", { mode: 0o755 });
  const lastError = "has failed (exit-code, status 1): port in use; see journalctl -u mesolite@master.service";
  expect(await poll("SubState=auto-restart NRestarts=1 Result=exit-code ExecMainStatus=1")).toEqual([
    { name: "master", isRunning: false, restarts: 1, lastError },
  ]);
  expect(await poll("SubState=running NRestarts=2 Result=success")).toEqual([
    { name: "master", isRunning: true, restarts: 2, lastError },
  ]);
});

test("the member daemon waits for the machine's file systems, and gets the Java that the operator's PATH has", async () => {
  const { dir, units, systemd } = host();
  mkdirSync(join(dir, "jdk/bin"), { recursive: true });
  writeFileSync(join(dir, "jdk/bin/java"), `#!/bin/sh\necho 'openjdk version "17.0.1"' >&2\n`, { mode: 0o755 });
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("JAVA_HOME", "").stubEnv("PATH", `${dir}/jdk/bin:/usr/bin:/bin`);
  await startMemberUnit(systemd, "/srv/a", { needsJava: true });
  const unit = readFileSync(join(units, "mesolite.service"), "utf8");
  expect(unit).toMatch(/^RequiresMountsFor="\/srv\/a" .*"\/srv\/a\/agent"/m);
  expect(unit).toContain(`Environment="JAVA_HOME=${dir}/jdk"`);
});

test.each([
  { machine: "that has just booted", uptime: 9, ntp: "yes", waits: "wait\n" },
  { machine: "without a time service", uptime: 9, ntp: "no", waits: "" },
  { machine: "that is being upgraded", uptime: 9000, ntp: "yes", waits: "" },
])("the wait for the clock on a machine $machine", ({ uptime, ntp, waits }) => {
  const programs = `synced=no; cut() { echo ${uptime}; }; sleep() { echo wait; synced=yes; }
    timedatectl() { if [ $4 = NTP ]; then echo ${ntp}; else echo $synced; fi; }`;
  const result = spawnSync("sh", ["-c", `${programs}; ${clockWaitScript}`], { encoding: "utf8" });
  expect(result).toMatchObject({ status: 0, stdout: waits, stderr: "" });
});

test("a unit starts after its wait for the clock has timed out, but not after its check has failed", () => {
  expect(unitText("member", spec)).toMatch(/^After=.* time-sync.target$[^]*^ExecStartPre=-"timeout" "30" /m);
  expect(unitText("zookeeper", { ...spec, check: { command: "/check", args: ["a"] } })).toContain('ExecStartPre="/check" "a"\n');
});

test("leaving stops the member daemon first, and removes all units", async () => {
  const { units, systemd, runner, takeCalls } = host();
  await startMemberUnit(systemd, "/srv/a");
  await runner().ensure("agent", spec);
  takeCalls();
  await removeUnits(systemd);
  expect(takeCalls().slice(0, 2)).toEqual(["disable --now --quiet mesolite.service", "stop mesolite@agent.service"]);
  expect(readdirSync(units)).toEqual([]);
});

test("the preflight check names classic units and a machine in another directory", async () => {
  const { dir, systemd } = host();
  await startMemberUnit(systemd, "/srv/$a 100%");
  expect(await checkSystemd({ dir: "/srv/$a 100%", systemd })).toEqual([]);
  const units = [
    "Id=marathon.service\nActiveState=active",
    "Id=mesos-slave.service\nUnitFileState=enabled",
    "Id=mesos-master.service\nActiveState=inactive",
  ];
  writeFileSync(join(dir, "show.out"), units.join("\n\n"));
  expect(await checkSystemd({ dir: "/srv/b", systemd })).toEqual([
    expect.stringMatching(/disable --now marathon.service mesos-slave.service$/),
    expect.stringContaining("another directory"),
  ]);
  writeFileSync(join(dir, "show.err"), "Failed to connect to bus");
  expect(await checkSystemd({ dir: "/srv/b", systemd })).toEqual([expect.stringContaining("--foreground")]);
});

test("arguments are quoted, and systemd-analyze accepts all units", async (context) => {
  need(context, "systemdAnalyze");
  const { units, systemd, runner } = host();
  await startMemberUnit(systemd, "/srv/a");
  const current = runner();
  for (const name of stopOrder) await current.ensure(name, { ...spec, args: ['--x={"a": "40% $HOME"}\n'], env: { A: "40% $B" } });
  const agent = readFileSync(join(units, "mesolite@agent.service"), "utf8");
  expect(agent).toContain(String.raw`ExecStart="/bin/sleep" "--x={\"a\": \"40%% $$HOME\"}\n"`);
  expect(agent).toContain('Environment="A=40%% $B"');
  expect(agent).toContain("KillMode=process");
  const verified = spawnSync("systemd-analyze", ["verify", ...readdirSync(units).map((name) => join(units, name))], {
    encoding: "utf8",
  });
  expect(verified.stderr.split("\n").filter((line) => line.includes("mesolite"))).toEqual([]);
});

test("a unit starts the installed build of a .deb, not the snapshot that the member daemon runs from", () => {
  const program = { command: "/node", args: ["/usr/lib/mesolite/dist-123/a.js", "/srv/dist-1/machine"] };
  const text = unitText("zookeeper", { ...program, env: {}, check: program });
  for (const key of ["ExecStartPre", "ExecStart"])
    expect(text).toContain(`${key}="/node" "/usr/lib/mesolite/dist/a.js" "/srv/dist-1/machine"`);
});

test("systemd is queried again as soon as a main process has exited, and not before", async () => {
  const { dir, runner } = host();
  const current = runner();
  await current.ensure("master", spec);
  const daemon = spawn(spec.command, spec.args);
  onTestFinished(() => void daemon.kill());
  const isRunningAfter = async (state: string) => {
    writeFileSync(join(dir, "show.out"), `Id=mesolite@master.service\nSubState=${state}\nMainPID=${daemon.pid}\n`);
    await current.poll();
    return current.status()[0]?.isRunning;
  };
  expect([await isRunningAfter("running"), await isRunningAfter("dead")]).toEqual([true, true]);
  daemon.kill();
  await once(daemon, "exit");
  expect(await isRunningAfter("dead")).toBe(false);
});
