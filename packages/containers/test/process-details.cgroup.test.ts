/** Tests of process containers that need real processes. */
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { cgroupPath } from "../../../tests/support/cgroups.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { ContainerSpec, Exit, Limitation } from "@mesolite/base";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import type { ProcessContainerizer } from "../src/process/containerizer/process-containerizer.ts";
import { findRunningWith, readProcess, readProcessTable } from "../src/process/process-table.ts";
import { processWorld, type ProcessWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-details";
let cgroups: Cgroups;
let world: ProcessWorld;
let containerizer: ProcessContainerizer;
const cgroupDirectories = [...new Set(["cpu", "cpuacct", "memory", "freezer"].map((name) => cgroupPath(name, root)))];
const exits = new Map<string, { exit: Exit; limitation?: Limitation }>();

const { beforeAll, afterAll } = onMachineWith("root", "cgroups");
beforeAll(async () => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root });
  if (!selected.ok) throw new Error(selected.error);
  cgroups = selected.value;
  world = processWorld({ cgroups });
  containerizer = await world.make();
  await containerizer.recover([]);
  containerizer.onExit((exited) => exits.set(exited.containerId, exited));
});
afterAll(async () => {
  await containerizer.close();
  world.remove();
  removeCgroupRoot(root);
});

async function start(spec: ContainerSpec): Promise<number> {
  const outcome = await containerizer.launch(spec, 1);
  if (outcome.kind === "failed") throw new Error(outcome.message);
  return outcome.pid ?? 0;
}

async function exitOf(spec: ContainerSpec, timeoutMs = 10_000): Promise<{ exit: Exit; limitation?: Limitation }> {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += 10) {
    const exited = exits.get(spec.containerId);
    if (exited) return exited;
    await sleep(10);
  }
  throw new Error(`no exit within ${timeoutMs} ms`);
}

async function run(spec: ContainerSpec): Promise<{ exit: Exit; limitation?: Limitation; stdout: string; stderr: string }> {
  await start(spec);
  const exited = await exitOf(spec);
  await containerizer.destroy(spec.containerId);
  const read = (name: string) => readFileSync(`${spec.sandboxDir}/${name}`, "utf8");
  return { ...exited, stdout: read("stdout"), stderr: read("stderr") };
}

test("the environment is exactly what was given, odd names and quotes included", async () => {
  const environment = { PATH: "/usr/bin:/bin", "dotted.name": "1", QUOTES: `'"$(false)\n\\`, IFS: ",", PWD: "/odd", EMPTY: "" };
  const { stdout } = await run(world.command("", { command: { kind: "exec", file: "env", argv: ["env", "-0"] }, environment }));
  const seen = Object.fromEntries(
    stdout
      .split("\0")
      .slice(0, -1)
      .map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
  );
  expect(seen).toEqual(environment);
});

test("a command check runs in the directory that the probe specifies", async () => {
  const spec = world.command("exec sleep 1000");
  await start(spec);
  const command = { kind: "shell" as const, value: "test -e stdout" };
  const check = { kind: "command" as const, command, environment: {}, sandboxDir: spec.sandboxDir };
  expect(await containerizer.runProbe(spec.containerId, check, 5_000)).toEqual({ kind: "command", exitCode: 0 });
  expect(await containerizer.runProbe(spec.containerId, { ...check, sandboxDir: "/" }, 5_000)).toMatchObject({ exitCode: 1 });
  await containerizer.destroy(spec.containerId);
});

test("a failed command check reports its last line of output, for any user", async () => {
  const users = process.getuid?.() === 0 ? [undefined, "nobody"] : [undefined];
  for (const user of users) {
    const spec = world.command("exec sleep 3600", { user });
    await start(spec);
    const check = async (value: string) => {
      const probe = { kind: "command", command: { kind: "shell", value }, environment: {}, sandboxDir: spec.sandboxDir } as const;
      const { message } = await containerizer.runProbe(spec.containerId, probe, 20_000);
      return message;
    };
    const prefix = "the check command failed with exit status 3, ";
    expect(await check("echo first; echo 'disk full' >&2; echo; exit 3")).toBe(`${prefix}last line of its output: disk full`);
    expect(await check("yes | head -c 50000000; printf '\\033[1mlast'; exit 3")).toBe(
      `${prefix}last line of its output: [1mlast`,
    );
    expect(await check("exit 3")).toBe(`${prefix}without output`);
    expect(await check("echo fine")).toBeUndefined();
    expect(await check("echo bye; kill 0")).toMatch(/exit status 143, last line of its output: (bye|Terminated)$/);
    // A leftover process keeps the output open, but must not delay the result.
    expect(await check("sleep 60 & exit 3")).toBe(`${prefix}without output`);
    await containerizer.destroy(spec.containerId);
  }
});

test("appends a note to the sandbox's stderr, but never through a link", async () => {
  const spec = world.command("echo task >&2; exec sleep 3600");
  await start(spec);
  const stderr = `${spec.sandboxDir}/stderr`;
  await expect.poll(() => readFileSync(stderr, "utf8")).toMatch(/./);
  containerizer.note(spec.containerId, spec.sandboxDir, "a line");
  expect(readFileSync(stderr, "utf8")).toBe("task\na line\n");
  rmSync(stderr);
  symlinkSync(`${spec.sandboxDir}/stdout`, stderr);
  containerizer.note(spec.containerId, spec.sandboxDir, "another");
  expect(readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toBe("");
  await containerizer.destroy(spec.containerId);
});

test("sets a default PATH and does not pass on the agent's variables", async () => {
  const { stdout } = await run(world.command("", { command: { kind: "exec", file: "/usr/bin/env", argv: ["env"] } }));
  expect(stdout).toMatch(/^PATH=\/usr\/local\/sbin:\S+\n$/);
});

test("a task starts with no ignored or blocked signals, only the three standard descriptors, and empty stdin", async () => {
  const { stdout } = await run(
    world.command("grep -E '^Sig(Blk|Ign)' /proc/self/status; ls /proc/self/fd | grep -x . | tr '\\n' ' '; cat"),
  );
  // ls itself opens the directory as descriptor 3. Two-digit descriptors can be inherited from the test runner.
  expect(stdout).toBe("SigBlk:\t0000000000000000\nSigIgn:\t0000000000000000\n0 1 2 3 ");
});

test("passes arguments unchanged, and writes stdout and stderr to their files", async () => {
  const { stdout, stderr, exit } = await run(
    world.command("", { command: { kind: "exec", file: "printf", argv: ["printf", "%s|", "a b", "$HOME", "'", ""] } }),
  );
  expect([stdout, stderr, exit]).toEqual(["a b|$HOME|'||", "", { kind: "exited", code: 0 }]);
  expect((await run(world.command("echo out; echo err >&2"))).stderr).toBe("err\n");
});

test("a missing command exits with 127 and an error in stderr", async () => {
  const { exit, stderr } = await run(world.command("", { command: { kind: "exec", file: "/nonexistent/program", argv: [] } }));
  expect(exit).toEqual({ kind: "exited", code: 127 });
  expect(stderr).toContain("/nonexistent/program");
});

test("a task runs as its user, with that user's groups, in a sandbox that the user owns", async () => {
  const spec = world.command("id -u; id -g; id -G; touch mine", { user: "nobody" });
  const { stdout } = await run(spec);
  const [uid, gid, groups] = stdout.trim().split("\n");
  expect([uid, gid, groups]).toEqual(["65534", "65534", "65534"]);
  expect(statSync(`${spec.sandboxDir}/mine`).uid).toBe(65534);
  const unknown = await containerizer.launch(world.command("true", { user: "nobody-of-that-name" }), 1);
  expect(unknown).toMatchObject({ kind: "failed", message: expect.stringContaining("nobody-of-that-name") });
});

test("volume symlinks are not created with the agent's privileges", async () => {
  const victim = mkdtempSync(join(tmpdir(), "mesolite-victim-"));
  try {
    const volume = (containerPath: string, hostPath: string) => ({ containerPath, hostPath, readOnly: false });
    const volumes = [volume("a", victim), volume("a/planted", "/etc/passwd")];
    const refused = await containerizer.launch(world.command("true", { user: "nobody", volumes }), 1);
    expect(readdirSync(victim)).toEqual([]);
    expect(refused).toMatchObject({ kind: "failed", message: expect.stringContaining("volume a/planted") as string });
    const spec = world.command("head -c 4 deep/er", { user: "nobody", volumes: [volume("deep/er", "/etc/passwd")] });
    expect((await run(spec)).stdout).toBe("root");
  } finally {
    rmSync(victim, { recursive: true });
  }
});

test("a task and its checks can read but not write a read-only persistent volume", async () => {
  const hostPath = mkdtempSync(join(tmpdir(), "mesolite volume "));
  try {
    writeFileSync(join(hostPath, "table"), "rows");
    const readOnly = world.command("cat data/table; ! touch data/more && sleep 60", {
      volumes: [{ containerPath: "data", hostPath, readOnly: true, isPersistent: true }],
    });
    expect(await containerizer.launch(readOnly, 1)).toMatchObject({ kind: "started" });
    const { sandboxDir, containerId } = readOnly;
    const check = (value: string) => {
      const command = { kind: "shell", value } as const;
      return containerizer.runProbe(containerId, { kind: "command", command, environment: {}, sandboxDir }, 20_000);
    };
    expect(await check("cat data/table")).toMatchObject({ exitCode: 0 });
    expect(await check("echo x > data/table")).not.toMatchObject({ exitCode: 0 });
    await expect.poll(() => readFileSync(`${sandboxDir}/stdout`, "utf8")).toBe("rows");
    await expect.poll(() => readFileSync(`${sandboxDir}/stderr`, "utf8")).toContain("Read-only file system");
    writeFileSync(join(hostPath, "table"), "the machine itself goes on writing");
    await containerizer.kill(containerId, "SIGKILL");
    await exitOf(readOnly);
    await containerizer.destroy(containerId);
    expect(readdirSync(hostPath)).toEqual(["table"]);
    expect(readFileSync("/proc/self/mounts", "utf8")).not.toContain("mesolite\\040volume");
  } finally {
    rmSync(hostPath, { recursive: true });
  }
});

test("dynamic loader variables never reach a program that has the agent's privileges", async () => {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-loader-"));
  try {
    chmodSync(directory, 0o777);
    const environment = { LD_DEBUG: "files", LD_DEBUG_OUTPUT: `${directory}/loader` };
    await run(world.command("true", { user: "nobody", environment }));
    const owners = readdirSync(directory).map((name) => statSync(`${directory}/${name}`).uid);
    expect(owners).not.toEqual([]);
    expect(owners).not.toContain(0);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("fetches run with the task user's permissions, and that user owns the fetched files", async () => {
  chmodSync(world.directory, 0o755);
  chmodSync(`${world.directory}/work`, 0o755);
  const secret = `${world.directory}/secret`;
  writeFileSync(secret, "secret", { mode: 0o600 });
  const uri = { executable: false, extract: true, cache: true };
  const refused = await containerizer.launch(world.command("true", { user: "nobody", uris: [{ ...uri, value: secret }] }), 1);
  expect(refused).toMatchObject({ kind: "failed", message: expect.stringContaining(`could not fetch ${secret}`) });
  const server = createServer((_request, response) => response.end("#!/bin/sh\nid -u\n"));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const value = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tool`;
  const spec = world.command("./tool", { user: "nobody", uris: [{ ...uri, executable: true, value }] });
  expect((await run(spec)).stdout).toBe("65534\n");
  expect(statSync(`${spec.sandboxDir}/tool`).uid).toBe(65534);
  server.close();
});

test.each([
  ["exit 137", { kind: "exited", code: 137 }],
  ["kill -9 $$", { kind: "signaled", signal: 9 }],
  ["exit 143", { kind: "exited", code: 143 }],
  ["kill -SEGV $$", { kind: "signaled", signal: 11 }],
  ["kill -USR1 $$", { kind: "signaled", signal: 10 }],
])("%s", async (command, exit) => {
  expect((await run(world.command(command))).exit).toEqual(exit);
});

test("a process that escapes into its own session is killed with its container", async () => {
  const spec = world.command("setsid -f sh -c 'setsid -f sleep 3602.5'; setsid -f sleep 3602.5; sleep 0.3");
  await start(spec);
  await sleep(150);
  expect((await findRunningWith("3602.5")).length).toBeGreaterThanOrEqual(2);
  expect((await exitOf(spec)).exit).toEqual({ kind: "exited", code: 0 });
  expect(await findRunningWith("3602.5")).toEqual([]);
  await containerizer.destroy(spec.containerId);
});

test("a process that escapes into a child cgroup is killed with its container, and the cgroup is removed", async () => {
  const nested = cgroupDirectories.map((path) => `${path}/$NAME/nested`);
  const enter = nested.map((path) => `mkdir ${path} && echo $$ > ${path}/cgroup.procs`).join(" && ");
  const spec = world.command("");
  const value = `NAME=${spec.containerId}; (${enter} && exec setsid sleep 3605.5) & sleep 0.3`;
  await start({ ...spec, command: { kind: "shell", value: value.replaceAll("$$", "$(exec sh -c 'echo $PPID')") } });
  const procs = `${cgroupDirectories.at(-1)}/${spec.containerId}/nested/cgroup.procs`;
  await expect.poll(() => existsSync(procs) && readFileSync(procs, "utf8")).toMatch(/./);
  await exitOf(spec);
  expect(await findRunningWith("3605.5")).toEqual([]);
  await containerizer.destroy(spec.containerId);
  expect(cgroups.list()).not.toContain(spec.containerId);
});

test("a fork bomb of moderate size is killed", async () => {
  const spec = world.command("f() { sleep 3603.5 & if [ $1 -gt 0 ]; then f $(($1-1)) & f $(($1-1)) & fi; wait; }; f 6");
  await start(spec);
  await sleep(100);
  await containerizer.kill(spec.containerId, "SIGKILL");
  await exitOf(spec);
  expect(await findRunningWith("3603.5")).toEqual([]);
  await containerizer.destroy(spec.containerId);
});

test("a container that exceeds its memory limit is killed, and the reason is reported", async () => {
  const spec = world.command("tail /dev/zero; sleep 1", { memMiB: 32 });
  const { exit, limitation } = await run(spec);
  expect(exit.kind).not.toBe("unknown");
  expect(limitation?.reason).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
  expect(limitation?.message).toMatch(/^Memory limit exceeded: Requested: 32MB Maximum Used: 32MB\n/);
});

test("an OOM kill of a child process kills the whole container", async () => {
  const spec = world.command("tail /dev/zero & sleep 3600", { memMiB: 32 });
  const { limitation } = await run(spec);
  expect(limitation?.reason).toBe("REASON_CONTAINER_LIMITATION_MEMORY");
});

test("under contention, CPU time is proportional to cpus", async () => {
  // Pin both to one CPU, however many the host has.
  const busy = (cpus: number) => world.command("exec taskset -c 0 sh -c 'while :; do :; done'", { cpus });
  const [one, three] = [busy(1), busy(3)];
  await Promise.all([start(one), start(three)]);
  await sleep(500);
  const secs = async (spec: ContainerSpec) => {
    const usage = await containerizer.usage(spec.containerId);
    return (usage?.cpusUserSecs ?? 0) + (usage?.cpusSystemSecs ?? 0);
  };
  const before = [await secs(one), await secs(three)] as const;
  await sleep(5000);
  const ratio = ((await secs(three)) - before[1]) / ((await secs(one)) - before[0]);
  await Promise.all([containerizer.destroy(one.containerId), containerizer.destroy(three.containerId)]);
  expect(ratio).toBeGreaterThan(2.7);
  expect(ratio).toBeLessThan(3.3);
});

test("a running command costs one small shell", async () => {
  const spec = world.command("exec sleep 3600");
  const pid = await start(spec);
  await sleep(100);
  const session = (await readProcessTable()).filter((entry) => entry.session === pid);
  expect(session.map((entry) => entry.pid === pid || entry.parent === pid)).toEqual([true, true]);
  const pssKiB = Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1]);
  expect(pssKiB).toBeLessThan(1024);
  expect(readProcess(pid)?.session).toBe(pid);
  await containerizer.destroy(spec.containerId);
});

test("nothing is left behind", async () => {
  expect(cgroups.list()).toEqual([]);
  expect(await findRunningWith(`${world.options.runtimeDir}/containers`)).toEqual([]);
});

test.each(["runtime directory", "cgroups"])(
  "rejects a client-chosen id that is in use by another agent with the same %s",
  async (shared) => {
    const chosen = (one: ProcessWorld) => one.command("exec sleep 3600", { containerId: "chosen", taskId: "chosen" });
    const pid = await start(chosen(world));
    const owner = `${world.directory}/another`;
    const other = processWorld(shared === "cgroups" ? { cgroups, owner } : { runtimeDir: world.options.runtimeDir, owner });
    const neighbour = await other.make();
    expect(await neighbour.launch(chosen(other), 1)).toMatchObject({
      kind: "failed",
      message: expect.stringContaining("another agent"),
    });
    expect(readProcess(pid)?.state).not.toBe("Z");
    expect(cgroups.pids("chosen")?.length).toBeGreaterThan(0);
    await neighbour.close();
    other.remove();
    await containerizer.destroy("chosen");
  },
);
