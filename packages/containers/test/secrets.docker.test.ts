/** Secrets in Docker containers, on a real engine. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type ContainerSpec, secretPrefix } from "@mesolite/base";
import { docker, dockerAsync } from "../../../tests/docker/image.ts";
import { startRegistry } from "../../../tests/docker/registry.ts";
import { engineSocket as socket, onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import type { Containerizer } from "../src/containerizer.ts";
import { withDecryptedSecrets } from "../src/secrets/decrypt-secrets.ts";
import { dockerWorld, type DockerWorld, shellImage } from "./docker-world.ts";

let world: DockerWorld;
let engine: DockerContainerizer;
let containerizer: Containerizer;
const exited = new Set<string>();

const { beforeAll, afterAll } = onMachineWith("engine");
beforeAll(async () => {
  world = dockerWorld();
  engine = await world.make();
  // The fake encryption reverses the bytes. The containerizer is a class instance, whose methods a spread would not copy, so
  // forward each one.
  const plain: Containerizer = {
    launch: (...given) => engine.launch(...given),
    kill: (...given) => engine.kill(...given),
    signal: (...given) => engine.signal(...given),
    updateResources: (...given) => engine.updateResources(...given),
    onThrottled: (listener) => engine.onThrottled(listener),
    onExit: (listener) => engine.onExit(listener),
    recover: (specs) => engine.recover(specs),
    destroy: (id) => engine.destroy(id),
    usage: (id) => engine.usage(id),
    runProbe: (...given) => engine.runProbe(...given),
    openSession: (...given) => engine.openSession(...given),
    openTerminal: (id) => engine.openTerminal(id),
    note: (...given) => engine.note(...given),
    close: () => engine.close(),
  };
  const directory = `${world.directory}/run/secrets`;
  containerizer = withDecryptedSecrets(plain, { directory, decrypt: (encrypted) => encrypted.toReversed(), switchUser: true });
  await containerizer.recover([]);
  containerizer.onExit(({ containerId }) => exited.add(containerId));
});
afterAll(async () => {
  await containerizer.close();
  world.remove();
});

const encrypted = (text: string): string => secretPrefix + Buffer.from(text).reverse().toString("base64");

async function run(spec: ContainerSpec): Promise<string> {
  const outcome = await containerizer.launch(spec, 1);
  if (outcome.kind === "failed") throw new Error(outcome.message);
  const reported = Buffer.from(outcome.data ?? []).toString();
  expect(reported).toContain(spec.containerId);
  expect(reported).not.toContain("hunter2");
  await expect.poll(() => exited.has(spec.containerId)).toBe(true);
  return readFileSync(`${spec.sandboxDir}/stdout`, "utf8");
}

test("secrets become variables and read-only files that any image user can read, and are masked in the status data", async () => {
  const volumes = [
    { containerPath: "/run/db", readOnly: true, secret: encrypted("hunter2") },
    { containerPath: "keys/db", readOnly: true, secret: encrypted("hunter2") },
  ];
  const command = 'echo "$DB"; cat /run/db keys/db; echo; (echo x > /run/db) 2> /dev/null || echo read-only';
  const parameters = [
    { key: "user", value: "1234" },
    { key: "workdir", value: "/mnt/mesos/sandbox" },
  ];
  const spec = world.command(command, { environment: { DB: encrypted("hunter2"), A: "1" } }, { volumes, parameters });
  expect(await run(spec)).toBe("hunter2\nhunter2hunter2\nread-only\n");
  await containerizer.destroy(spec.containerId);
  expect(
    await run(
      world.command("cat /run/db", {}, { volumes: [{ containerPath: "/run/db", readOnly: true, secret: encrypted("x") }] }),
    ),
  ).toBe("x");
});

test.each([
  ["1234", true, "own readable"],
  ["1234", false, ""],
  ["70", false, "own readable"],
  ["1234:71", false, "readable"],
  ["0", true, "readable"],
])("a secret of 70:71 with mode 0440, for the user %s and followsUser %s, is '%s'", async (user, followsUser, expected) => {
  const secretFile = { mode: 0o440, uid: 70, gid: 71, followsUser };
  const volumes = [{ containerPath: "/run/db", readOnly: true, secret: encrypted("x"), secretFile }];
  const command = "echo $(test -O /run/db && echo own; test -r /run/db && echo readable)";
  expect(await run(world.command(command, {}, { volumes, parameters: [{ key: "user", value: user }] }))).toBe(`${expected}\n`);
});

test("a secret can hold the credentials for an image's registry", async () => {
  const registry = await startRegistry("user:secret");
  const image = `${registry.host}/team/secret-tool`;
  try {
    docker(socket, "tag", shellImage, `${image}:latest`);
    const config = `${world.directory}/config`;
    await dockerAsync(socket, "--config", config, "login", "-u", "user", "-p", "secret", registry.host);
    await dockerAsync(socket, "--config", config, "push", `${image}:latest`);
    docker(socket, "rmi", `${image}:latest`);
    const auths = { [registry.host]: { auth: Buffer.from("user:secret").toString("base64") } };
    const launch = (text: string) =>
      containerizer.launch(world.command("true", {}, { image, forcePullImage: true, pullConfig: encrypted(text) }), 1);
    expect(await launch(JSON.stringify({ auths }))).toMatchObject({ kind: "started" });
    expect(await launch("hunter2")).toMatchObject({
      kind: "failed",
      message: expect.stringMatching(
        /could not pull.*the secret in pullConfig is not a valid Docker configuration: it is not valid JSON/,
      ),
    });
  } finally {
    docker(socket, "rmi", "-f", `${image}:latest`);
    await registry.close();
  }
});
