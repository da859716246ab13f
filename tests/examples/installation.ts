import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository, runProgram } from "../support/program.ts";

/**
 * Returns the directory of the package that the examples run with. `npm run examples` sets EXAMPLES_INSTALL, and gets a packed
 * and installed copy in `directory`. Other tests use the checkout.
 */
export async function installPackage(directory: string): Promise<string> {
  if (process.env["EXAMPLES_INSTALL"] === undefined) return repository;
  mkdirSync(directory);
  await npm("pack", "--ignore-scripts", "--pack-destination", directory);
  const [archive = ""] = readdirSync(directory);
  await npm("install", "--global", "--offline", "--prefix", directory, join(directory, archive));
  return join(directory, "lib/node_modules/mesolite");
}

/**
 * Packs the current build as the given version, and installs it with the new directory `prefix` as npm's global prefix. It packs a
 * copy without scripts, because npm 10 runs `prepare` despite `--ignore-scripts`, which would replace the build.
 */
export async function installAs(prefix: string, version: string): Promise<void> {
  const copy = join(prefix, "copy");
  const read = (file: string): { files: readonly string[] } => JSON.parse(readFileSync(join(repository, file), "utf8"));
  const manifest = read("package.json");
  for (const path of manifest.files.filter((entry) => !/[!*]/.test(entry)))
    cpSync(join(repository, path), join(copy, path), { recursive: true });
  writeFileSync(join(copy, "package.json"), JSON.stringify({ ...manifest, version, scripts: {} }));
  writeFileSync(join(copy, "dist/build.json"), JSON.stringify({ ...read("dist/build.json"), gitSha: `build-${version}` }));
  await npm("install", "--global", "--offline", "--install-links", "--prefix", prefix, copy);
  rmSync(copy, { recursive: true });
}

async function npm(...args: readonly string[]): Promise<void> {
  const { status, output } = await runProgram("/usr/bin/env", ["npm", ...args], { timeoutMs: 900_000 });
  if (status !== 0) throw new Error(`npm ${args.join(" ")} exited with status ${status}:\n${output}`);
}
