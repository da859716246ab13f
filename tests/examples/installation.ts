import { mkdirSync, readdirSync } from "node:fs";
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

async function npm(...args: readonly string[]): Promise<void> {
  const { status, output } = await runProgram("/usr/bin/env", ["npm", ...args], { timeoutMs: 900_000 });
  if (status !== 0) throw new Error(`npm ${args.join(" ")} exited with status ${status}:\n${output}`);
}
