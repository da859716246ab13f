import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "../../../../tests/support/scratch.ts";
import { layoutOf } from "../machine/layout.ts";
import { ChildRunner } from "./child-runner.ts";
import { claimPidFile, runningPid, writePidFile } from "./pid-file.ts";
import type { ProcessSpec } from "./process-spec.ts";

const shell = (script: string, env = {}): ProcessSpec => ({ command: "/bin/sh", args: ["-c", script], env });
const idle = shell("exec sleep 60");
const soon = { timeout: 5_000, interval: 20 };

function open() {
  const layout = layoutOf(mkdtempSync(join(tmpdir(), "child-runner-")));
  const runner = new ChildRunner({ layout, config: { supervisor: "foreground" }, log: silentLog });
  onTestFinished(async () => {
    await runner.close();
    rmSync(layout.dir, { recursive: true });
  });
  return { layout, runner, output: (name: string) => readFileSync(join(layout.logs, `${name}.log`), "utf8") };
}

function otherProcess() {
  const child = spawn("sleep", ["60"], { stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  return { child, pid: child.pid ?? 0 };
}

test("a daemon that fails is restarted, and its status has the last line of its output", async () => {
  const { runner, output } = open();
  await runner.ensure("dns", shell("echo starting; echo 'port 53 is in use' >&2; exit 3"));
  await expect.poll(() => runner.status()[0]?.restarts, soon).toBeGreaterThan(0);
  expect(runner.status()[0]?.lastError).toBe("exited with status 3: port 53 is in use");
  expect(output("dns")).toContain("starting\n");
});

test("the operator's Node.js options follow those of the spec, so that they take precedence", async () => {
  const { runner, output } = open();
  vi.stubEnv("NODE_OPTIONS", "--max-old-space-size=100");
  onTestFinished(() => void vi.unstubAllEnvs());
  await runner.ensure("dns", shell('echo "$NODE_OPTIONS"; exec sleep 60', { NODE_OPTIONS: "--max-old-space-size=9000" }));
  await expect.poll(() => output("dns"), soon).toBe("--max-old-space-size=9000 --max-old-space-size=100\n");
});

test("the check runs before every start, and prevents the start if it fails", async () => {
  const { runner, layout, output } = open();
  const check = shell(`mkdir ${layout.dir}/once 2> /dev/null || { echo damaged; exit 1; }`);
  await runner.ensure("zookeeper", { ...shell("echo started"), check });
  await expect.poll(() => runner.status()[0]?.lastError, soon).toBe("exited with status 1: damaged");
  expect(output("zookeeper")).toMatch(/^started\n(damaged\n)+$/);
});

test("a missing program is reported in the status", async () => {
  const { runner } = open();
  await runner.ensure("zookeeper", { command: "/missing/java", args: [], env: {} });
  await expect.poll(() => runner.status()[0]?.lastError, soon).toMatch(/cannot be started.*ENOENT/);
});

test("a daemon restarts only if its spec changes, and stops when the runner closes", async () => {
  const { runner, layout } = open();
  const pid = () => runningPid(layout.pidFile("proxy"));
  await runner.ensure("proxy", idle);
  const first = pid();
  await runner.ensure("proxy", { ...idle });
  expect(pid()).toBe(first);
  await runner.ensure("proxy", { ...idle, env: { MESOS_PORT: "81" } });
  const second = pid();
  expect([first, second].map((one) => existsSync(`/proc/${one}`))).toEqual([false, true]);
  await runner.close();
  await runner.ensure("proxy", idle);
  expect([existsSync(`/proc/${second}`), pid(), runner.status()]).toEqual([false, undefined, []]);
});

test("a task outlives the agent, even if it holds the agent's output open", async () => {
  const { runner, output } = open();
  await runner.ensure("agent", shell("sleep 60 & echo $!; exec sleep 60"));
  await expect.poll(() => output("agent"), soon).toMatch(/^\d+\n/);
  const task = Number(output("agent"));
  onTestFinished(() => void process.kill(task, "SIGKILL"));
  await runner.stop("agent");
  expect(readFileSync(`/proc/${task}/stat`, "utf8")).toMatch(/\) [RS] /);
});

test("an agent is told to kill its tasks only once it listens, and again if it ignores that while it recovers", async () => {
  const { runner, layout, output } = open();
  const [port = 0] = await freePorts(1);
  const go = join(layout.dir, "go");
  const handler = `trap 'echo signal; [ -n "$seen" ] && exit; seen=1' USR1`;
  await runner.ensure(
    "agent",
    shell(`until [ -e ${go} ]; do sleep 0.02; done; ${handler}; echo up; while :; do sleep 0.02; done`),
  );
  const stopped = runner.stopAgentAndTasks({ ip: "127.0.0.1", port });
  await sleep(100);
  writeFileSync(go, "");
  await expect.poll(() => output("agent"), soon).toBe("up\n");
  const server = createServer((socket) => socket.destroy()).listen(port, "127.0.0.1");
  onTestFinished(() => void server.close());
  await stopped;
  expect(output("agent")).toBe("up\nsignal\nsignal\n");
});

test("the daemons of a killed predecessor are stopped, but not a process that has reused a PID", async () => {
  const { runner, layout } = open();
  const [leftover, unrelated] = [otherProcess(), otherProcess()];
  writePidFile(layout.pidFile("master"), leftover.pid);
  writePidFile(layout.pidFile("agent"), unrelated.pid);
  writeFileSync(layout.pidFile("agent"), readFileSync(layout.pidFile("agent"), "utf8").replace(/ \d+ /, " 1 "));
  const exited = once(leftover.child, "exit");
  await runner.ensure("proxy", idle);
  expect(await exited).toEqual([null, "SIGTERM"]);
  expect(readFileSync(`/proc/${unrelated.pid}/stat`, "utf8")).toMatch(/\) [RS] /);
});

test("a daemon inherits neither flags nor credentials from the operator's shell", async () => {
  const { runner, output } = open();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("MESOS_ROLES", "x").stubEnv("MESOLITE_SECRET", "x").stubEnv("HTTPS_PROXY", "proxy");
  await runner.ensure(
    "master",
    shell('echo "$MESOS_ROLES,$MESOLITE_SECRET,$HTTPS_PROXY,$MESOS_IP"; exec sleep 60', { MESOS_IP: "ip" }),
  );
  await expect.poll(() => output("master"), soon).toBe(",,proxy,ip\n");
});

test("a PID file can be claimed only after its holder has exited", async () => {
  const path = open().layout.pidFile("setup");
  const { child, pid } = otherProcess();
  writePidFile(path, pid);
  expect(claimPidFile(path)).toBe(pid);
  child.kill();
  await once(child, "exit");
  expect([claimPidFile(path), runningPid(path)]).toEqual([undefined, process.pid]);
});
