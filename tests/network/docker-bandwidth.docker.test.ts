/** Tests `--isolation=network/bandwidth` for Docker containers on the host network and on a bridge. */
// @module-tag slow
import { execFileSync } from "node:child_process";
import { afterEach, beforeEach, expect, test } from "vitest";
import { importImage } from "../docker/image.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../docker/private-dockerd.ts";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { unmountNetCls } from "./net-cls.ts";
import { makeSharedLink, type SharedLink, bandwidthFlags } from "./shared-link.ts";

let link: SharedLink;
let engine: PrivateDockerd;
beforeEach(async (context) => {
  need(context, "docker", "netns", "cgroupV1");
  link = await makeSharedLink();
  engine = await startPrivateDockerd({ netns: link.near.name });
  importImage(engine.socket, "traffic", { programs: [process.execPath] });
});
afterEach(async () => {
  await link?.close(`--docker_socket=${engine.socket}`, "--containerizers=docker,mesos");
  await engine?.stop();
  await unmountNetCls();
});

test.each([
  ["HOST", "receiving"],
  ["BRIDGE", "sending"],
  ["BRIDGE", "receiving"],
] as const)("network %s, %s: a greedy container leaves a modest task its share", async (network, direction) => {
  await link
    .agent(...bandwidthFlags, `--docker_socket=${engine.socket}`, "--containerizers=docker,mesos")
    .waitForOutput("egistered ");
  await link.run("greedy", 1, direction, 16, { image: "traffic", network }).waitForOutput("TASK_RUNNING");
  link.run("modest", 4, direction, 1);
  const measured = () => [link.speedOf("greedy", 3), link.speedOf("modest", 3)] as const;
  await eventually(
    () => `the modest task has more bandwidth; Mbit/s: ${measured().join(", ")}`,
    () => measured()[1] > measured()[0] * 2,
  );
  expect(execFileSync("ip", ["-n", link.near.name, "link"], { encoding: "utf8" })).toContain("docker0");
});
