/** Tests how container polling behaves when the agent runs out of file descriptors. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import type { Cgroups } from "../src/cgroup/cgroups.ts";
import { isSupervisor } from "../src/process/container-processes.ts";
import { processWorld } from "./process-world.ts";

let short = false;
const unlessShort = <T>(value: T): T => {
  if (short) throw Object.assign(new Error("EMFILE: too many open files"), { code: "EMFILE" });
  return value;
};
/** While `short` is set, reading cgroup files fails. Otherwise there are no cgroups, so processes are found by their session. */
const cgroups: Cgroups = {
  version: 1,
  create: () => {},
  joins: () => [],
  pids: () => unlessShort(undefined),
  freeze: () => {},
  read: () => unlessShort(undefined),
  write: () => {},
  count: () => unlessShort({ processes: 0, threads: 0 }),
  nest: () => {},
  exists: () => unlessShort(false),
  nestedIn: () => [],
  remove: async () => true,
  list: () => [],
};
const world = processWorld({ cgroups, switchUser: false });
afterEach(() => world.remove());

test("an exit that could not be processed is reported once resources are available again", async () => {
  const containerizer = await world.make();
  const exits: unknown[] = [];
  containerizer.onExit(({ exit }) => exits.push(exit));
  const [lasting, ending] = [world.command("sleep 1000"), world.command("sleep 0.5")];
  const outcome = await containerizer.launch(lasting, 1);
  await containerizer.launch(ending, 1);
  short = true;
  await sleep(3000);
  expect(exits).toEqual([]);
  expect(world.log).toHaveLength(1);
  short = false;
  for (let waitedMs = 0; waitedMs < world.stepTimeoutMs && exits.length === 0; waitedMs += 50) await sleep(50);
  expect(exits).toEqual([{ kind: "exited", code: 0 }]);
  if (outcome.kind !== "started") throw new Error(outcome.message);
  expect(isSupervisor({ containerId: lasting.containerId, pid: outcome.pid ?? 0 })).toBe(true);
  await containerizer.kill(lasting.containerId, "SIGKILL");
  for (let waitedMs = 0; waitedMs < world.stepTimeoutMs && exits.length === 1; waitedMs += 50) await sleep(50);
  expect(exits).toHaveLength(2);
  for (const spec of [lasting, ending]) await containerizer.destroy(spec.containerId);
  await containerizer.close();
});
