/** The output of Docker containers reaches the sandbox byte for byte. */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ContainerSpec } from "@mesolite/base";
import { docker } from "../../../tests/docker/image.ts";
import { engineSocket, onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import { ownerTag } from "../src/process/script-runner.ts";
import { dockerWorld, type DockerWorld, shellImage } from "./docker-world.ts";
import { keptOutput, killLogWriter, numberedLines } from "./task-output.ts";

let world: DockerWorld;
let containerizer: DockerContainerizer;

const { beforeAll, afterAll } = onMachineWith("engine");
beforeAll(async () => {
  world = dockerWorld();
  containerizer = await world.make();
  await containerizer.recover([]);
});
afterAll(async () => {
  await containerizer.close();
  world.remove();
});

const sandbox = "/mnt/mesos/sandbox";
const read = (spec: ContainerSpec, name: string): Buffer => readFileSync(`${spec.sandboxDir}/${name}`);

/** Puts `input` into the sandbox and launches the container. */
async function launch(spec: ContainerSpec, input: Buffer = Buffer.alloc(0)): Promise<void> {
  mkdirSync(spec.sandboxDir, { recursive: true });
  writeFileSync(`${spec.sandboxDir}/input`, input);
  expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
}

/** Resolves when the exit has been reported. */
async function run(spec: ContainerSpec, input?: Buffer): Promise<void> {
  const exited = new Promise<void>((resolve) =>
    containerizer.onExit(({ containerId }) => containerId === spec.containerId && resolve()),
  );
  await launch(spec, input);
  await exited;
}

test("long UTF-8 lines, Latin-1, binary data and an unterminated last line arrive unchanged on both streams", async () => {
  const input = Buffer.concat([
    Buffer.from(`${"€".repeat(30_000)}\n`),
    Buffer.from("caf\xe9\n", "latin1"),
    randomBytes(200_000),
    Buffer.from("no newline"),
  ]);
  const spec = world.command(`cat ${sandbox}/input; cat ${sandbox}/input >&2`);
  await run(spec, input);
  expect([read(spec, "stdout").equals(input), read(spec, "stderr").equals(input)]).toEqual([true, true]);
});

test.each([
  ["the default log settings", []],
  ["a small log-opt max-size", ["max-size=50k", "max-file=2"].map((value) => ({ key: "log-opt", value }))],
])("with %s, a burst of short lines is complete when the exit is reported", async (_name, parameters) => {
  const input = Buffer.from(numberedLines(600_000));
  const spec = world.command(`cat ${sandbox}/input`, {}, { parameters });
  await run(spec, input);
  expect(read(spec, "stdout").length).toBe(input.length);
  expect(read(spec, "stdout").equals(input)).toBe(true);
});

test.each([undefined, { rows: 24, columns: 80 }])(
  "a prompt without a newline appears immediately (terminal: %j)",
  async (terminal) => {
    const spec = world.command("printf 'name: '; exec sleep 3600", { terminal });
    await launch(spec);
    await expect.poll(() => read(spec, "stdout").toString(), { timeout: 15_000 }).toBe("name: ");
    await containerizer.destroy(spec.containerId);
  },
);

test("the engine's own copy of the output has a size limit", async () => {
  const spec = world.command("echo hello");
  await run(spec);
  const name = `mesos-${spec.containerId}`;
  expect(docker(engineSocket, "inspect", "-f", '{{index .HostConfig.LogConfig.Config "max-size"}}', name)).toBe("5m");
  expect(docker(engineSocket, "logs", name)).toBe("hello");
});

const waitFor = (name: string): string => `until [ -e ${sandbox}/${name} ]; do sleep 0.05; done`;

async function restartAgent(whileDown: () => Promise<void>, spec: ContainerSpec): Promise<string | undefined> {
  await containerizer.close();
  await whileDown();
  containerizer = await world.make();
  return (await containerizer.recover([spec])).get(spec.containerId)?.kind;
}

test("output is copied and rotated while the agent is down", async () => {
  const input = numberedLines(20_000);
  const environment = { CONTAINER_LOGGER_MAX_STDOUT_SIZE: "16KB" };
  const spec = world.command(`${waitFor("go")}; cat ${sandbox}/input; exec sleep 3600`, { environment });
  await launch(spec, Buffer.from(input));
  const whileDown = async (): Promise<void> => {
    writeFileSync(`${spec.sandboxDir}/go`, "");
    await expect.poll(() => keptOutput(spec.sandboxDir) === input).toBe(true);
  };
  expect(await restartAgent(whileDown, spec)).toBe("running");
  await containerizer.destroy(spec.containerId);
  expect(existsSync(`${spec.sandboxDir}/stdout.6`)).toBe(true);
  expect([keptOutput(spec.sandboxDir) === input, read(spec, "stderr").toString()]).toEqual([true, ""]);
});

test.each([
  ["json-file", "one\ntwo\n", /was recovered from the Docker Engine's log/],
  ["none", "one\n", /may be missing: the Docker Engine's log cannot be read/],
])("after a crash of the log writer, stderr describes the gap (log driver %s)", async (value, expected, note) => {
  const parameters = [{ key: "log-driver", value }];
  const spec = world.command(`echo one; ${waitFor("go")}; echo two`, {}, { parameters });
  await launch(spec);
  await expect.poll(() => read(spec, "stdout").toString()).toBe("one\n");
  const whileDown = async (): Promise<void> => {
    await killLogWriter(world.directory, { withShell: true });
    writeFileSync(`${spec.sandboxDir}/go`, "");
    docker(engineSocket, "wait", `mesos-${spec.containerId}`);
  };
  expect(await restartAgent(whileDown, spec)).toBe("exited");
  expect(read(spec, "stdout").toString()).toBe(expected);
  expect(read(spec, "stderr").toString()).toMatch(note);
});

test("a container of the previous release continues at the position that its agent had saved", async () => {
  const spec = world.command("unused");
  const name = `mesos-${spec.containerId}`;
  const tag = ownerTag(`${world.directory}/work`);
  const runtimeDir = `${world.directory}/run/docker-${tag}/${spec.containerId}`;
  for (const directory of [spec.sandboxDir, runtimeDir]) mkdirSync(directory, { recursive: true });
  const options = [
    "--name",
    name,
    "--label",
    `mesolite.owner=${tag}`,
    "--network",
    "none",
    "-v",
    `${spec.sandboxDir}:${sandbox}`,
  ];
  docker(
    engineSocket,
    "run",
    "-d",
    ...options,
    shellImage,
    "sh",
    "-c",
    `echo one; echo two; ${waitFor("go")}; printf 'caf\\351'`,
  );
  writeFileSync(`${spec.sandboxDir}/stdout`, "fetched\none\n");
  writeFileSync(`${spec.sandboxDir}/stderr`, "");
  writeFileSync(`${runtimeDir}/log-position`, JSON.stringify({ sinceSecond: 0, stdout: "fetched\n".length, stderr: 0 }));
  expect(await restartAgent(async () => {}, spec)).toBe("running");
  const exited = new Promise((resolve) => containerizer.onExit(resolve));
  await expect.poll(() => read(spec, "stderr").toString()).toContain("was recovered");
  writeFileSync(`${spec.sandboxDir}/go`, "");
  await exited;
  expect(read(spec, "stdout").toString("latin1")).toBe("fetched\none\ntwo\ncaf\xe9");
});
