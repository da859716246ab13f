import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { LockHeldError } from "./disk.ts";
import { lockDirectory } from "./lock-directory.ts";

let dir = "";
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "mesolite-lock-"));
});
afterEach(() => rmSync(dir, { recursive: true }));

const timing = { touchMs: 10, silentMs: 200 };
const deadPid = 2 ** 22 + 1; // Above the largest pid that Linux assigns.
const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
const startTicks = readFileSync("/proc/self/stat", "utf8").split(") ")[1]?.split(" ")[19];

test("a holder in another container, whose pid does not exist here, keeps the lock as long as it touches the file", async () => {
  writeFileSync(join(dir, "lock"), `${deadPid} ${bootId}:1 some-id pid:[1]\n`);
  let nowS = 1_000;
  const touching = setInterval(() => utimesSync(join(dir, "lock"), nowS, ++nowS), timing.touchMs);
  await expect(lockDirectory(dir, timing)).rejects.toThrow(LockHeldError);
  clearInterval(touching);
});

test.each([
  ["in another container that has stopped touching it", `${deadPid} ${bootId}:1 some-id pid:[1]`],
  ["in a container from before a reboot", `${deadPid} another-boot:1 some-id pid:[1]`],
  ["here", `${deadPid} ${bootId}:1 some-id`],
  ["that was a thread of this process", `${process.pid} ${bootId}:${startTicks} some-id`],
  ["that cannot be identified", ""],
])("the lock of a dead holder %s is taken over", async (_where, text) => {
  writeFileSync(join(dir, "lock"), text);
  const lock = await lockDirectory(dir, timing);
  await expect(lockDirectory(dir, timing)).rejects.toThrow(LockHeldError);
  await lock.release();
  await (await lockDirectory(dir, timing)).release();
});

test("a holder touches the lock file until it releases the lock", async () => {
  const lock = await lockDirectory(dir, timing);
  const path = join(dir, "lock");
  utimesSync(path, 1_000, 1_000);
  const theirs = readFileSync(path, "utf8").replace(/pid:\[\d+\]/, "pid:[1]");
  // Make the lock look as it would from another container.
  writeFileSync(path, theirs);
  await expect(lockDirectory(dir, timing)).rejects.toThrow(LockHeldError);
  rmSync(path);
  await lock.release();
});
