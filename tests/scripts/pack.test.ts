import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { repository } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const read = (name: string) => JSON.parse(readFileSync(join(repository, name), "utf8"));

test("npm pack builds what it packs", () => {
  const { path, remove } = scratchDir("pack");
  onTestFinished(remove);
  copyFileSync(join(repository, ".npmrc"), join(path, ".npmrc"));
  const { name, version, scripts } = read("package.json");
  expect(scripts.prepare).toBe("node scripts/build.mjs");
  const manifest = { name, version, scripts: { prepare: `node -e "fs.writeFileSync('built', '')"` } };
  writeFileSync(join(path, "package.json"), JSON.stringify(manifest));
  const env = Object.fromEntries(Object.entries(process.env).filter(([key]) => !/^npm_/i.test(key)));
  execFileSync("npm", ["pack", "--dry-run"], { cwd: path, env, stdio: "ignore" });
  expect(existsSync(join(path, "built"))).toBe(true);
});

test("no dependency has an install script", () => {
  const packages = Object.entries<{ hasInstallScript?: boolean }>(read("package-lock.json").packages);
  expect(packages.length).toBeGreaterThan(50);
  expect(packages.filter(([, { hasInstallScript }]) => hasInstallScript).map(([path]) => path)).toEqual([]);
});
