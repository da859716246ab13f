/** The Docker containerizer on Podman's Docker-compatible socket. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { docker } from "../../../tests/docker/image.ts";
import { addNetns, type Netns } from "../../../tests/support/machines/netns.ts";
import { type PrivatePodman, startPrivatePodman } from "../../../tests/docker/private-podman.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import type { DockerContainerizer } from "../src/docker/docker-containerizer.ts";
import { testUsers } from "./docker-users.ts";
import { testVolumes } from "./docker-volumes.ts";
import { dockerWorld, type DockerWorld } from "./docker-world.ts";
import { killLogWriter } from "./task-output.ts";
import { launched, nestedIn, runToExit } from "./run-to-exit.ts";

let netns: Netns;
let podman: PrivatePodman;
let world: DockerWorld;
let containerizer: DockerContainerizer;

const { beforeAll, afterAll } = onMachineWith("podman", "netns");
beforeAll(async () => {
  netns = addNetns();
  podman = await startPrivatePodman({ netns: netns.name });
  world = dockerWorld(podman.socket);
  containerizer = await world.make({ switchUser: true });
  await containerizer.recover([]);
});
afterAll(async () => {
  try {
    await containerizer?.close();
    world?.remove();
  } finally {
    await podman?.stop();
    netns?.remove();
  }
});

const sandbox = "/mnt/mesos/sandbox";

test("output reaches the sandbox byte for byte on both streams", async () => {
  const input = randomBytes(2_000_000);
  const spec = world.command(`cat ${sandbox}/input; cat ${sandbox}/input >&2`);
  mkdirSync(spec.sandboxDir, { recursive: true });
  writeFileSync(`${spec.sandboxDir}/input`, input);
  await runToExit(containerizer, spec);
  expect(["stdout", "stderr"].map((name) => readFileSync(`${spec.sandboxDir}/${name}`).equals(input))).toEqual([true, true]);
});

test("the containers of a pod share its network, with the address from the parameter mac-address", async () => {
  const parameters = [{ key: "mac-address", value: "92:d0:c6:0a:29:33" }];
  const pod = await launched(containerizer, world.command("", { command: { kind: "none" } }, { network: "BRIDGE", parameters }));
  const member = nestedIn(pod, world.command("cat /sys/class/net/eth0/address", {}, { network: "BRIDGE" }));
  expect(await runToExit(containerizer, member)).toBe("92:d0:c6:0a:29:33\n");
  await containerizer.destroy(pod.containerId);
});

test("a restarted agent finds a running container, checks it, and reports its exit code", async () => {
  const spec = await launched(containerizer, world.command("trap 'exit 7' TERM; echo ready; sleep 3600 & wait"));
  await expect.poll(() => readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toBe("ready\n");
  await containerizer.close();
  containerizer = await world.make({ switchUser: true });
  expect((await containerizer.recover([spec])).get(spec.containerId)).toMatchObject({ kind: "running" });
  const probe = { kind: "command", command: { kind: "shell", value: "exit 3" }, environment: {}, sandboxDir: sandbox } as const;
  expect(await containerizer.runProbe(spec.containerId, probe, 20_000)).toMatchObject({ exitCode: 3 });
  const exited = new Promise((resolve) => containerizer.onExit(resolve));
  await containerizer.kill(spec.containerId, "SIGTERM");
  expect(await exited).toMatchObject({ exit: { kind: "exited", code: 7 } });
  await containerizer.destroy(spec.containerId);
});

test("a container that exits while the agent and the log writer are down keeps its exit code and its output", async () => {
  const spec = await launched(containerizer, world.command(`until [ -e ${sandbox}/go ]; do sleep 0.05; done; echo last; exit 5`));
  await containerizer.close();
  await killLogWriter(world.directory, { withShell: true });
  writeFileSync(`${spec.sandboxDir}/go`, "");
  docker(podman.socket, "wait", `mesos-${spec.containerId}`);
  containerizer = await world.make({ switchUser: true });
  expect((await containerizer.recover([spec])).get(spec.containerId)).toMatchObject({ kind: "exited", exit: { code: 5 } });
  expect(readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toBe("last\n");
  await containerizer.destroy(spec.containerId);
});

describe("users", () => testUsers(() => ({ socket: podman.socket, world, containerizer })));
describe("volumes", () => testVolumes(() => ({ socket: podman.socket, world, containerizer })));
