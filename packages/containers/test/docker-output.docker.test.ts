/** The output of Docker containers reaches the sandbox byte for byte. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { ContainerSpec } from "@mesolite/base";
import { docker } from "../../../tests/docker/image.ts";
import { engineSocket, onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import { dockerWorld, type DockerWorld } from "./docker-world.ts";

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
const numbers = (count: number): Buffer => Buffer.from(Array.from({ length: count }, (_, index) => `${index}\n`).join(""));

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
  const input = numbers(600_000);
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
