import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { defaultPath } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { findProgram, systemPath } from "./system-program.ts";

test("a program is found in the first directory in which it is an executable file", () => {
  const root = mkdtempSync(`${tmpdir()}/mesolite-programs-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const directory of ["a/setpriv", "b", "c"]) mkdirSync(`${root}/${directory}`, { recursive: true });
  writeFileSync(`${root}/b/setpriv`, "", { mode: 0o644 });
  writeFileSync(`${root}/c/setpriv`, "", { mode: 0o755 });
  const path = ["none", "a", "b", "c"].map((directory) => `${root}/${directory}`).join(":");
  expect(findProgram("setpriv", path)).toBe(`${root}/c/setpriv`);
  expect(findProgram("flock", path)).toBeUndefined();
});

test("appends the absolute entries of the agent's PATH to the standard directories", () => {
  expect(systemPath(".:/opt/tools::bin:/bin")).toBe(`${defaultPath}:/opt/tools`);
});
