import { expect, test } from "vitest";
import { addNetns, type Netns } from "../support/machines/netns.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../docker/private-dockerd.ts";
import { onMachineWith } from "../support/needs.ts";
import { type ExplainedCluster, startExplained } from "./explained-cluster.ts";

let netns: Netns | undefined;
let engine: PrivateDockerd | undefined;
let cluster: ExplainedCluster | undefined;

const { beforeAll, afterAll } = onMachineWith("docker", "netns");
beforeAll(async () => {
  netns = addNetns();
  engine = await startPrivateDockerd({ netns: netns.name });
  cluster = await startExplained("unpullable", ["--containerizers=docker,mesos", `--docker_socket=${engine.socket}`]);
});

afterAll(async () => {
  await cluster?.stop();
  await engine?.stop();
  netns?.remove();
});

test("an image that cannot be pulled", async () => {
  // Nothing listens on this port, so the pull fails immediately without leaving the machine.
  const image = "127.0.0.1:1/nobody/nothing:1";
  await cluster?.deploy({ id: "/unpullable", container: { type: "DOCKER", docker: { image } }, backoffSeconds: 5 });
  const answer = await cluster?.waitForCauses("/unpullable", ["tasksFail"]);
  const [failure] = answer?.causes ?? [];
  expect(failure?.["state"]).toBe("TASK_FAILED");
  expect(failure?.text).toContain(image);
  expect(failure?.text).toMatch(/pull/i);
  await cluster?.destroy("/unpullable");
});
