// The Docker containerizer on a current Docker, whose containerd image store does not report the layer of a container.
// @module-tag slow
import { expect, test } from "vitest";
import { startPrivateDockerd } from "../../../tests/docker/private-dockerd.ts";
import { addNetns } from "../../../tests/support/machines/netns.ts";
import { onMachineWith } from "../../../tests/support/needs.ts";
import { Engine } from "../src/docker/engine.ts";
import { imageDirectories } from "../src/docker/image-directories.ts";
import { testKeptFiles } from "./docker-kept-files.ts";
import { dockerWorld } from "./docker-world.ts";

const { beforeAll, afterAll } = onMachineWith("docker", "netns", "micromamba");
let netns, engine, world, containerizer;

beforeAll(async () => {
  netns = addNetns();
  engine = await startPrivateDockerd({ netns: netns.name, isCurrent: true });
  world = dockerWorld(engine.socket);
  containerizer = await world.make();
}, 600_000);

afterAll(async () => {
  await containerizer?.close();
  world?.remove();
  await engine?.stop();
  netns?.remove();
});

test("the images are found where the engine's containerd has them", async () => {
  const directories = await imageDirectories(await new Engine(engine.socket).call({ method: "GET", path: "/info" }));
  const root = `${engine.directory}/data/containerd/daemon`;
  expect(directories.toSorted()).toEqual([
    `${root}/io.containerd.content.v1.content`,
    `${root}/io.containerd.snapshotter.v1.overlayfs`,
  ]);
});

testKeptFiles(() => ({ socket: engine.socket, world, containerizer }));
