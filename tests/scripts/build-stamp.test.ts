import { mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

interface BuildStamp {
  writeBuildStamp(stamp: string, startedMs: number): void;
  isBuilt(packages: string, stamp: string): boolean;
}

const { isBuilt, writeBuildStamp } = (await import(
  pathToFileURL(join(repository, "scripts/build-stamp.mjs")).href
)) as BuildStamp;

const startedMs = Date.UTC(2026, 0, 1);
const scratch = scratchDir("build-stamp");
const stamp = join(scratch.path, "stamp");
const packages = join(scratch.path, "packages");
const source = join(packages, "base/src/index.ts");

/** Sets the modification time of a file or directory relative to the start of the build. */
function changed(path: string, afterMs: number): void {
  const atSeconds = (startedMs + afterMs) / 1000;
  utimesSync(path, atSeconds, atSeconds);
}

beforeEach(() => {
  mkdirSync(join(packages, "base/src"), { recursive: true });
  writeFileSync(source, "");
  for (const path of [source, join(packages, "base/src"), join(packages, "base"), packages]) changed(path, -60_000);
});

afterEach(scratch.remove);

test("the build is up to date if all sources are older than its start", () => {
  writeBuildStamp(stamp, startedMs);
  expect(isBuilt(packages, stamp)).toBe(true);
});

test("the build is out of date without a stamp", () => {
  expect(isBuilt(packages, stamp)).toBe(false);
});

test("the build is out of date if a source was saved while it ran", () => {
  writeBuildStamp(stamp, startedMs);
  changed(stamp, 30_000);
  changed(source, 10_000);
  expect(isBuilt(packages, stamp)).toBe(false);
});

test("detects deleted and renamed sources", () => {
  writeBuildStamp(stamp, startedMs);
  renameSync(source, join(packages, "base/src/renamed.ts"));
  expect(isBuilt(packages, stamp)).toBe(false);
  changed(join(packages, "base/src"), -1_000);
  expect(isBuilt(packages, stamp)).toBe(true);
  rmSync(join(packages, "base/src/renamed.ts"));
  expect(isBuilt(packages, stamp)).toBe(false);
});

test("build output does not count as source", () => {
  writeBuildStamp(stamp, startedMs);
  mkdirSync(join(packages, "base/dist"));
  writeFileSync(join(packages, "base/dist/index.js"), "");
  writeFileSync(join(packages, "base/tsconfig.tsbuildinfo"), "");
  expect(isBuilt(packages, stamp)).toBe(true);
});
