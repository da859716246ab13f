/**
 * Tests a supervisor that dies after claiming its launch but before reporting. A cgroup file that is an unread FIFO blocks it at
 * that point.
 */
import { execFileSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { findRunningWith } from "../src/process/process-table.ts";
import { processWorld } from "./process-world.ts";

let fifo = "";
const cgroups: Cgroups = {
  version: 1,
  create: () => {},
  joins: () => [fifo],
  pids: () => undefined,
  freeze: () => {},
  read: () => undefined,
  write: () => {},
  count: () => ({ processes: 0, threads: 0 }),
  nest: () => {},
  exists: () => false,
  nestedIn: () => [],
  remove: async () => true,
  list: () => [],
};
const world = processWorld({ cgroups, switchUser: false });
afterEach(() => world.remove());

test("a launch fails instead of hanging if its supervisor is killed", async () => {
  fifo = join(world.directory, "fifo");
  execFileSync("mkfifo", [fifo]);
  const containerizer = await world.make();
  const spec = world.command("sleep 1000");
  const launched = containerizer.launch(spec, 1);
  const script = `${spec.containerId}/launch.1`;
  await expect.poll(() => existsSync(join(world.directory, "run/containers", spec.containerId, "record.1"))).toBe(true);
  let pids: number[] = [];
  while (pids.length === 0) {
    await sleep(100);
    pids = await findRunningWith(script);
  }
  for (const pid of pids) process.kill(pid, "SIGKILL");
  expect(await launched).toMatchObject({
    kind: "failed",
    message: expect.stringContaining("before its command started") as string,
  });
  await containerizer.close();
});

test("a launch fails when its supervisor exits and leaves an empty record, as it does on a full disk", async () => {
  const containerizer = await world.make();
  const spec = world.command("sleep 1000");
  const record = join(world.directory, "run/containers", spec.containerId, "record.1");
  const launched = await containerizer.launch(spec, 1, () => writeFileSync(record, ""));
  expect(launched).toMatchObject({ kind: "failed", message: expect.stringContaining("could not record the launch") as string });
  await containerizer.close();
});
