import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { isIdentityRemoved, showIdentity } from "./identity-link.ts";

let workDir = "";
beforeEach(() => void (workDir = mkdtempSync(join(tmpdir(), "identity-"))));
afterEach(() => rmSync(workDir, { recursive: true }));

test("a removed link says that a new agent is wanted; a work directory that never had one does not", () => {
  expect(isIdentityRemoved(workDir)).toBe(false);
  showIdentity(workDir, "m-S0");
  showIdentity(workDir, "m-S0");
  expect(isIdentityRemoved(workDir)).toBe(false);
  rmSync(`${workDir}/meta/slaves/latest`);
  expect(isIdentityRemoved(workDir)).toBe(true);
  showIdentity(workDir, "m-S1");
  expect(isIdentityRemoved(workDir)).toBe(false);
  expect(readlinkSync(`${workDir}/meta/slaves/latest`)).toBe("m-S1");
  expect(readdirSync(`${workDir}/meta/slaves`).toSorted()).toEqual(["latest", "m-S1"]);
});

test("what Mesos's agent has checkpointed there stays: it may be started again", () => {
  mkdirSync(`${workDir}/meta/slaves/S7/frameworks`, { recursive: true });
  writeFileSync(`${workDir}/meta/slaves/S7/slave.info`, "its tasks");
  symlinkSync("S7", `${workDir}/meta/slaves/latest`);
  showIdentity(workDir, "S8");
  expect(readFileSync(`${workDir}/meta/slaves/S7/slave.info`, "utf8")).toBe("its tasks");
  expect(readlinkSync(`${workDir}/meta/slaves/latest`)).toBe("S8");
  expect(isIdentityRemoved(workDir)).toBe(false);
});
