/** Sessions in process containers, with real processes. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ContainerSpec, SessionSpec } from "@mesolite/base";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import type { ProcessContainerizer } from "../src/process/containerizer/process-containerizer.ts";
import { findRunningWith } from "../src/process/process-table.ts";
import type { Session } from "../src/sessions/session.ts";
import { processWorld, type ProcessWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-sessions";
let cgroups: Cgroups;
let world: ProcessWorld;
let containerizer: ProcessContainerizer;
let task: ContainerSpec;

const { beforeAll, afterAll } = onMachineWith("root", "cgroups");
beforeAll(async () => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root });
  if (!selected.ok) throw new Error(selected.error);
  cgroups = selected.value;
  world = processWorld({ cgroups });
  containerizer = await world.make();
  await containerizer.recover([]);
  task = await started("exec sleep 3600", { memMiB: 256 });
});
afterAll(async () => {
  await containerizer.destroy(task.containerId);
  await containerizer.close();
  world.remove();
  removeCgroupRoot(root);
});

async function started(command: string, more: Partial<ContainerSpec> = {}): Promise<ContainerSpec> {
  const spec = world.command(command, more);
  expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
  return spec;
}

async function open(value: string, more: Partial<SessionSpec> = {}, container = task): Promise<Session> {
  const command = { kind: "shell", value } as const;
  const opened = await containerizer.openSession(container.containerId, {
    command,
    environment: {},
    sandboxDir: container.sandboxDir,
    ...more,
  });
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

/** Reads all output until the session ends. */
async function readAll(session: Session): Promise<Record<"stdout" | "stderr" | "status", string>> {
  const all = { stdout: "", stderr: "" };
  for await (const { stream, bytes } of session.output) all[stream] += Buffer.from(bytes).toString();
  return { ...all, status: String(await session.ended) };
}

const bytes = (text: string) => Buffer.from(text);
const terminal = { rows: 33, columns: 120 };

test("runs a command in the container's sandbox and cgroups, with its streams and exit status", async () => {
  const session = await open('pwd; echo "$A" >&2; cat; cat /proc/self/cgroup; exit 7', { environment: { A: "it's" } });
  await session.write(bytes("typed"));
  session.endInput();
  const { stdout, stderr, status } = await readAll(session);
  expect([stderr, status]).toEqual(["it's\n", "7"]);
  expect(stdout.startsWith(`${task.sandboxDir}\ntyped`)).toBe(true);
  expect(stdout).toContain(`${cgroups.version === 2 ? "0:" : "memory"}:/${root}/${task.containerId}`);
});

test("a session runs as the container's user or the requested one, and can reopen its streams", async () => {
  const own = await started("exec sleep 3600", { user: "nobody" });
  expect(await readAll(await open("id -un; echo e > /dev/stderr", {}, own))).toEqual({
    stdout: "nobody\n",
    stderr: "e\n",
    status: "0",
  });
  expect(await readAll(await open("id -un; [ -w $(tty) ] && echo own", { terminal, user: "daemon" }))).toMatchObject({
    stdout: "daemon\r\nown\r\n",
  });
  expect(await containerizer.openSession(own.containerId, { ...sessionOf("true"), user: "no-such-user" })).toMatchObject({
    ok: false,
  });
  await containerizer.destroy(own.containerId);
});

const sessionOf = (value: string): SessionSpec => ({
  command: { kind: "shell", value },
  environment: {},
  sandboxDir: task.sandboxDir,
});

test("a terminal has the requested size, echoes once, and passes on input and the exit status", async () => {
  const environment = { SHELL: "/bin/dash", TERM: "vt100" };
  const session = await open('stty size; echo "$SHELL $TERM"; read -r x; stty size; exit 3', { terminal, environment });
  const output = readAll(session);
  await sleep(300);
  session.resize({ rows: 1, columns: 1 });
  for (let rows = 2; rows <= 50; rows++) session.resize({ rows, columns: 80 });
  await session.write(bytes("hello\n"));
  expect(await output).toEqual({ stdout: "33 120\r\n/bin/dash vt100\r\nhello\r\n50 80\r\n", stderr: "", status: "3" });
});

test("Ctrl-C on a terminal interrupts the foreground command, but not its shell", async () => {
  const session = await open("trap 'echo stopped' INT; echo ready; sleep 100; echo after", { terminal });
  const output = readAll(session);
  await sleep(500);
  await session.write(bytes("\x03"));
  expect((await output).stdout).toBe("ready\r\n^Cstopped\r\nafter\r\n");
});

test("a session whose output is not read blocks and uses almost no resources", async () => {
  const session = await open("exec yes never-read");
  await expect.poll(() => findRunningWith("never-read")).toHaveLength(1);
  await sleep(300);
  const [pid] = await findRunningWith("never-read");
  const before = process.memoryUsage.rss();
  const state = () => readFileSync(`/proc/${pid}/stat`, "latin1").split(" ")[13];
  const used = state();
  await sleep(1000);
  expect(state()).toBe(used); // The process is blocked, so its CPU time does not grow.
  expect(process.memoryUsage.rss() - before).toBeLessThan(20e6);
  session.close();
  expect(await session.ended).toBe(137);
  expect(await findRunningWith("never-read")).toEqual([]);
});

test("applies backpressure to a client that sends faster than the command reads", async () => {
  const session = await open("sleep 0.5; exec wc -c");
  const output = readAll(session);
  const piece = Buffer.alloc(1 << 20, "x");
  for (let i = 0; i < 20; i++) await session.write(piece);
  session.endInput();
  expect((await output).stdout).toBe(`${20 << 20}\n`);
});

test("writing does not hang if the command has exited or is not reading", async () => {
  const session = await open("exit 0");
  await session.ended;
  await session.write(Buffer.alloc(1 << 20));
  session.endInput();
  session.resize(terminal);
  expect(await readAll(session)).toMatchObject({ stdout: "", status: "0" });
});

test("a session and its leftover processes are killed when the container exits", async () => {
  const container = await started("exec sleep 0.7");
  const session = await open("setsid sleep 98765 & exec sleep 98765", { terminal }, container);
  expect((await readAll(session)).status).toBe("137");
  expect(await findRunningWith("98765")).toEqual([]);
  expect(await containerizer.openSession(container.containerId, sessionOf("true"))).toMatchObject({ ok: false });
  await containerizer.destroy(container.containerId);
});

async function typeOn({ containerId }: ContainerSpec, ...lines: readonly string[]): Promise<void> {
  const opened = await containerizer.openTerminal(containerId);
  if (!opened.ok) throw new Error(opened.error);
  for (const line of lines) await opened.value.write(bytes(line));
  opened.value.close();
}

test("a container's main command can have a terminal, and keeps running while no client is attached", async () => {
  const value = "id -un; stty size; while read -r x; do echo got $x; done; exit 4";
  const container = await started(value, { terminal, user: "nobody" });
  const output = () => readFileSync(`${container.sandboxDir}/stdout`, "utf8");
  await expect.poll(output).toBe("nobody\r\n33 120\r\n");
  for (const line of ["a", "b"]) {
    await typeOn(container, `${line}\n`);
    await expect.poll(output).toContain(`${line}\r\ngot ${line}\r\n`);
  }
  const exited = new Promise((resolve) =>
    containerizer.onExit((exit) => exit.containerId === container.containerId && resolve(exit.exit)),
  );
  await typeOn(container, "\x04");
  expect(await exited).toEqual({ kind: "exited", code: 4 });
  expect(await containerizer.openTerminal(task.containerId)).toMatchObject({ ok: false });
  await containerizer.destroy(container.containerId);
});

test("a command on a terminal gets its full grace period after SIGTERM", async () => {
  const container = await started("trap 'sleep 2.5; exit 6' TERM; echo ready; while :; do sleep 0.1; done", { terminal });
  await expect.poll(() => readFileSync(`${container.sandboxDir}/stdout`, "utf8")).toBe("ready\r\n");
  const exited = new Promise((resolve) =>
    containerizer.onExit((exit) => exit.containerId === container.containerId && resolve(exit.exit)),
  );
  await containerizer.kill(container.containerId, "SIGTERM");
  expect(await exited).toEqual({ kind: "exited", code: 6 });
  await containerizer.destroy(container.containerId);
});

test("a restarted agent kills the sessions from before its crash", async () => {
  await open("trap '' HUP PIPE; while :; do sleep 0.0123; done", { terminal });
  await expect.poll(() => findRunningWith("0.0123")).not.toEqual([]);
  const next = await world.make();
  await next.recover([task]);
  await next.close();
  // The last `sleep` may outlive the loop that started it.
  await expect.poll(() => findRunningWith("0.0123")).toEqual([]);
});
