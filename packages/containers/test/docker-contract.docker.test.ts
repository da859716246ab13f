import { afterAll, afterEach, beforeEach, describe, test } from "vitest";
import { addNetns } from "../../../tests/support/machines/netns.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../../../tests/docker/private-dockerd.ts";
import { need } from "../../../tests/support/needs.ts";
import { containerizerContract } from "../src/contract/cases.ts";
import { testKeptFiles } from "./docker-kept-files.ts";
import { testUsers, type UserTestFixture } from "./docker-users.ts";
import { testVolumes } from "./docker-volumes.ts";
import { dockerWorld, type DockerWorld } from "./docker-world.ts";

let netns: ReturnType<typeof addNetns> | undefined;
let engine: PrivateDockerd | undefined;
let world: DockerWorld | undefined;
beforeEach(async (context) => {
  need(context, "docker", "netns");
  netns ??= addNetns();
  engine ??= await startPrivateDockerd({ netns: netns.name });
  world ??= dockerWorld(engine.socket);
});
afterAll(async () => {
  world?.remove();
  await engine?.stop();
  netns?.remove();
});

test.each(containerizerContract.map((one) => [one.name, one] as const))("%s", async (_case, one) => one.run(world!));

describe("users and volumes", () => {
  let fixture: UserTestFixture | undefined;
  beforeEach(async () => {
    fixture = { socket: engine!.socket, world: world!, containerizer: await world!.make({ switchUser: true }) };
  });
  afterEach(() => fixture?.containerizer.close());
  testUsers(() => fixture!);
  testVolumes(() => fixture!);
  testKeptFiles(() => fixture!);
});
