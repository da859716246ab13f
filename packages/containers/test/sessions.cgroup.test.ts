/** Sessions in process containers, with real processes. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ContainerSpec, SessionSpec } from "@mesolite/base";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { selectCgroups } from "../src/cgroup/select-cgroups.ts";
import type { ProcessContainerizer } from "../src/process/process-containerizer.ts";
import { findRunningWith } from "../src/process/process-table.ts";
import type { Session } from "../src/sessions/session.ts";
import { processWorld, type ProcessWorld, removeCgroupRoot } from "./process-world.ts";

const root = "mesolite-test-sessions";
let cgroups: Cgroups;
let world: ProcessWorld;
let maker: ProcessContainerizer;
let task: ContainerSpec;

const { beforeAll, afterAll } = onMachineWith("root", "cgroupV1");
beforeAll(async () => {
  const selected = selectCgroups({ hierarchy: "/sys/fs/cgroup", root });
  if (!selected.ok) throw new Error(selected.error);
  cgroups = selected.value;
  world = processWorld({ cgroups });
  maker = await world.make();
  await maker.recover([]);
  task = await started("exec sleep 3600", { memMiB: 256 });
});
afterAll(async () => {
  await maker.destroy(task.containerId);
  await maker.close();
  world.remove();
  removeCgroupRoot(root);
});

async function started(command: string, more: Partial<ContainerSpec> = {}): Promise<ContainerSpec> {
  const spec = world.command(command, more);
  expect(await maker.launch(spec, 1)).toMatchObject({ kind: "started" });
  return spec;
}

async function open(value: string, more: Partial<SessionSpec> = {}, place = task): Promise<Session> {
  const command = { kind: "shell", value } as const;
  const opened = await maker.openSession(place.containerId, { command, environment: {}, sandboxDir: place.sandboxDir, ...more });
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

/** All that it says until it ends. */
async function said(session: Session): Promise<Record<"stdout" | "stderr" | "status", string>> {
  const all = { stdout: "", stderr: "" };
  for await (const { stream, bytes } of session.output) all[stream] += Buffer.from(bytes).toString();
  return { ...all, status: String(await session.ended) };
}

const bytes = (text: string) => Buffer.from(text);
const terminal = { rows: 33, columns: 120 };

test("a command runs where the container's does, with its streams and status", async () => {
  const session = await open('pwd; echo "$A" >&2; cat; cat /proc/self/cgroup; exit 7', { environment: { A: "it's" } });
  await session.write(bytes("typed"));
  session.endInput();
  const { stdout, stderr, status } = await said(session);
  expect([stderr, status]).toEqual(["it's\n", "7"]);
  expect(stdout.startsWith(`${task.sandboxDir}\ntyped`)).toBe(true);
  expect(stdout).toContain(`memory:/${root}/${task.containerId}`);
});

test("it is the container's user, or the one that is asked for, and may open its streams again", async () => {
  const own = await started("exec sleep 3600", { user: "nobody" });
  expect(await said(await open("id -un; echo e > /dev/stderr", {}, own))).toEqual({
    stdout: "nobody\n",
    stderr: "e\n",
    status: "0",
  });
  expect(await said(await open("id -un; [ -w $(tty) ] && echo own", { terminal, user: "daemon" }))).toMatchObject({
    stdout: "daemon\r\nown\r\n",
  });
  expect(await maker.openSession(own.containerId, { ...sessionOf("true"), user: "no-such-user" })).toMatchObject({ ok: false });
  await maker.destroy(own.containerId);
});

const sessionOf = (value: string): SessionSpec => ({
  command: { kind: "shell", value },
  environment: {},
  sandboxDir: task.sandboxDir,
});

test("a terminal has its size, echoes once, and passes on the status and what is typed", async () => {
  const environment = { SHELL: "/bin/dash", TERM: "vt100" };
  const session = await open('stty size; echo "$SHELL $TERM"; read -r x; stty size; exit 3', { terminal, environment });
  const output = said(session);
  await sleep(300);
  session.resize({ rows: 1, columns: 1 });
  for (let rows = 2; rows <= 50; rows++) session.resize({ rows, columns: 80 });
  await session.write(bytes("hello\n"));
  expect(await output).toEqual({ stdout: "33 120\r\n/bin/dash vt100\r\nhello\r\n50 80\r\n", stderr: "", status: "3" });
});

test("Ctrl-C on a terminal ends what runs there, not the shell that started it", async () => {
  const session = await open("trap 'echo stopped' INT; echo ready; sleep 100; echo after", { terminal });
  const output = said(session);
  await sleep(500);
  await session.write(bytes("\x03"));
  expect((await output).stdout).toBe("ready\r\n^Cstopped\r\nafter\r\n");
});

test("one that nobody reads waits, and costs next to nothing", async () => {
  const session = await open("exec yes never-read");
  await expect.poll(() => findRunningWith("never-read")).toHaveLength(1);
  await sleep(300);
  const [pid] = await findRunningWith("never-read");
  const before = process.memoryUsage.rss();
  const state = () => readFileSync(`/proc/${pid}/stat`, "latin1").split(" ")[13];
  const used = state();
  await sleep(1000);
  expect(state()).toBe(used); // It takes no more time: it waits.
  expect(process.memoryUsage.rss() - before).toBeLessThan(20e6);
  session.close();
  expect(await session.ended).toBe(137);
  expect(await findRunningWith("never-read")).toEqual([]);
});

test("what a client sends faster than the command reads waits with it", async () => {
  const session = await open("sleep 0.5; exec wc -c");
  const output = said(session);
  const piece = Buffer.alloc(1 << 20, "x");
  for (let i = 0; i < 20; i++) await session.write(piece);
  session.endInput();
  expect((await output).stdout).toBe(`${20 << 20}\n`);
});

test("writing to a command that has ended, or that does not read, does not hang", async () => {
  const session = await open("exit 0");
  await session.ended;
  await session.write(Buffer.alloc(1 << 20));
  session.endInput();
  session.resize(terminal);
  expect(await said(session)).toMatchObject({ stdout: "", status: "0" });
});

test("a session ends with its container, and with what it left running", async () => {
  const place = await started("exec sleep 0.7");
  const session = await open("setsid sleep 98765 & exec sleep 98765", { terminal }, place);
  expect((await said(session)).status).toBe("137");
  expect(await findRunningWith("98765")).toEqual([]);
  expect(await maker.openSession(place.containerId, sessionOf("true"))).toMatchObject({ ok: false });
  await maker.destroy(place.containerId);
});

async function typeOn({ containerId }: ContainerSpec, ...lines: readonly string[]): Promise<void> {
  const opened = await maker.openTerminal(containerId);
  if (!opened.ok) throw new Error(opened.error);
  for (const line of lines) await opened.value.write(bytes(line));
  opened.value.close();
}

test("a container's own command has a terminal, which goes on when nobody reads or types", async () => {
  const value = "id -un; stty size; while read -r x; do echo got $x; done; exit 4";
  const place = await started(value, { terminal, user: "nobody" });
  const output = () => readFileSync(`${place.sandboxDir}/stdout`, "utf8");
  await expect.poll(output).toBe("nobody\r\n33 120\r\n");
  for (const line of ["a", "b"]) {
    await typeOn(place, `${line}\n`);
    await expect.poll(output).toContain(`${line}\r\ngot ${line}\r\n`);
  }
  const exited = new Promise((resolve) => maker.onExit((exit) => exit.containerId === place.containerId && resolve(exit.exit)));
  await typeOn(place, "\x04");
  expect(await exited).toEqual({ kind: "exited", code: 4 });
  expect(await maker.openTerminal(task.containerId)).toMatchObject({ ok: false });
  await maker.destroy(place.containerId);
});

test("a command on a terminal has its whole grace after SIGTERM", async () => {
  const place = await started("trap 'sleep 2.5; exit 6' TERM; echo ready; while :; do sleep 0.1; done", { terminal });
  await expect.poll(() => readFileSync(`${place.sandboxDir}/stdout`, "utf8")).toBe("ready\r\n");
  const exited = new Promise((resolve) => maker.onExit((exit) => exit.containerId === place.containerId && resolve(exit.exit)));
  await maker.kill(place.containerId, "SIGTERM");
  expect(await exited).toEqual({ kind: "exited", code: 6 });
  await maker.destroy(place.containerId);
});

test("a session of before its agent crashed is ended by the next one", async () => {
  await open("trap '' HUP PIPE; while :; do sleep 0.0123; done", { terminal });
  await expect.poll(() => findRunningWith("0.0123")).not.toEqual([]);
  const next = await world.make();
  await next.recover([task]);
  await next.close();
  // A last `sleep` may outlive the loop that has started it.
  await expect.poll(() => findRunningWith("0.0123")).toEqual([]);
});
