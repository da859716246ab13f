/** Tests sessions in Docker containers, using the host's engine. */
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ContainerSpec, SessionSpec } from "@mesolite/base";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import { findRunningWith } from "../src/process/process-table.ts";
import type { Session } from "../src/sessions/session.ts";
import { dockerWorld, type DockerWorld } from "./docker-world.ts";

let world: DockerWorld;
let containerizer: DockerContainerizer;
let task: ContainerSpec;

const { beforeAll, afterAll } = onMachineWith("engine");
beforeAll(async () => {
  world = dockerWorld();
  containerizer = await world.make();
  await containerizer.recover([]);
  task = world.command("sleep 3600", { environment: { OF: "task" } });
  expect(await containerizer.launch(task, 1)).toMatchObject({ kind: "started" });
});
afterAll(async () => {
  await containerizer.destroy(task.containerId);
  await containerizer.close();
  world.remove();
});

async function open(value: string, more: Partial<SessionSpec> = {}): Promise<Session> {
  const command = { kind: "shell", value } as const;
  const opened = await containerizer.openSession(task.containerId, { command, environment: {}, sandboxDir: "", ...more });
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

async function readAll(session: Session): Promise<Record<"stdout" | "stderr" | "status", string>> {
  const all = { stdout: "", stderr: "" };
  for await (const { stream, bytes } of session.output) all[stream] += Buffer.from(bytes).toString();
  return { ...all, status: String(await session.ended) };
}

test("runs a command in the container with its streams, variables and exit status", async () => {
  const session = await open('echo "$OF $A"; cat; echo e >&2; exit 7', { environment: { A: "b" }, user: "www-data" });
  await session.write(Buffer.from("typed\n"));
  session.endInput();
  expect(await readAll(session)).toEqual({ stdout: "task b\ntyped\n", stderr: "e\n", status: "7" });
});

test("a terminal echoes input once, and Ctrl-C interrupts its command", async () => {
  const session = await open("echo ready; read -r x; sleep 100", { terminal: { rows: 33, columns: 120 } });
  const output = readAll(session);
  await sleep(500);
  await session.write(Buffer.from("hello\n"));
  await sleep(300);
  await session.write(Buffer.from("\x03"));
  expect(await output).toEqual({ stdout: "ready\r\nhello\r\n^C", stderr: "", status: "130" });
});

test("closing a session leaves nothing running in the container", async () => {
  const seconds = String(randomInt(1e8, 1e9)); // A unique argument, because another test run on this host may have its own sleep.
  const session = await open(`sleep ${seconds}`);
  await expect.poll(() => findRunningWith(seconds)).not.toEqual([]);
  session.close();
  expect(await session.ended).toBe(137);
  expect(await findRunningWith(seconds)).toEqual([]);
});

test("a session that is closed while the engine starts its command leaves nothing running", async () => {
  const seconds = String(randomInt(1e8, 1e9));
  const session = await open(`sleep ${seconds}`);
  session.close();
  await session.ended;
  await readAll(await open("true")); // By now, the engine has started the first command.
  expect(await findRunningWith(seconds)).toEqual([]);
});

test("a signal reaches a command that the engine is still starting", async () => {
  const session = await open("exec sleep 100");
  expect(await session.signal(9)).toMatchObject({ ok: true });
  expect((await readAll(session)).status).toBe("137");
});

test("a container's main command can receive terminal input", async () => {
  const typed = world.command("read -r x; echo got $x $(stty size); exec sleep 100", { terminal: { rows: 0, columns: 0 } });
  expect(await containerizer.launch(typed, 1)).toMatchObject({ kind: "started" });
  const opened = await containerizer.openTerminal(typed.containerId);
  if (!opened.ok) throw new Error(opened.error);
  opened.value.resize({ rows: 5, columns: 50 });
  await opened.value.write(Buffer.from("it\n"));
  await expect.poll(() => readFileSync(`${typed.sandboxDir}/stdout`, "utf8"), { timeout: 5000 }).toBe("it\r\ngot it 5 50\r\n");
  opened.value.close();
  expect(await containerizer.openTerminal(task.containerId)).toMatchObject({ ok: false });
  await containerizer.destroy(typed.containerId);
});

test("rejects a session in a container that has exited", async () => {
  const gone = world.command("true");
  await containerizer.launch(gone, 1);
  await expect
    .poll(() =>
      containerizer.openSession(gone.containerId, { command: { kind: "shell", value: "true" }, environment: {}, sandboxDir: "" }),
    )
    .toMatchObject({ ok: false });
  await containerizer.destroy(gone.containerId);
});
