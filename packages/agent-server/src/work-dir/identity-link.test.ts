import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { isIdentityRemoved, writeIdentityLink } from "./identity-link.ts";

let workDir = "";
beforeEach(() => void (workDir = mkdtempSync(join(tmpdir(), "identity-"))));
afterEach(() => rmSync(workDir, { recursive: true }));

test("treats a removed symlink, but not a fresh work directory, as a request for a new identity", () => {
  expect(isIdentityRemoved(workDir)).toBe(false);
  writeIdentityLink(workDir, "m-S0");
  writeIdentityLink(workDir, "m-S0");
  expect(isIdentityRemoved(workDir)).toBe(false);
  rmSync(`${workDir}/meta/slaves/latest`);
  expect(isIdentityRemoved(workDir)).toBe(true);
  writeIdentityLink(workDir, "m-S1");
  expect(isIdentityRemoved(workDir)).toBe(false);
  expect(readlinkSync(`${workDir}/meta/slaves/latest`)).toBe("m-S1");
  expect(readdirSync(`${workDir}/meta/slaves`).toSorted()).toEqual(["latest", "m-S1"]);
});

test("keeps the checkpoints of an Apache Mesos agent so that it can be started again", () => {
  mkdirSync(`${workDir}/meta/slaves/S7/frameworks`, { recursive: true });
  writeFileSync(`${workDir}/meta/slaves/S7/slave.info`, "its tasks");
  symlinkSync("S7", `${workDir}/meta/slaves/latest`);
  writeIdentityLink(workDir, "S8");
  expect(readFileSync(`${workDir}/meta/slaves/S7/slave.info`, "utf8")).toBe("its tasks");
  expect(readlinkSync(`${workDir}/meta/slaves/latest`)).toBe("S8");
  expect(isIdentityRemoved(workDir)).toBe(false);
});
