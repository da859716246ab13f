// Installs the dependencies and builds the sources before a command runs. Does nothing if they are up to date, so that `npm run
// up` starts quickly. It imports only Node.js modules, because it runs before anything is installed.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { isBuilt, writeBuildStamp } from "./build-stamp.mjs";
import { isInstalled } from "./is-installed.mjs";
import { buildDriver } from "./jvm-driver.mjs";

export { checkNode } from "../bin/main.mjs";

export const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** Whether this tree is the temporary clone that npm creates to install from a git URL. */
export const isClonedByNpm = basename(root).startsWith("git-clone");

const installStamp = join(root, "node_modules/.mesolite-installed");
const buildStamp = join(root, "node_modules/.mesolite-built");

/** Runs a program in the repository root with the terminal attached. Exits this process if the program fails. */
export function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: "inherit", ...options });
  if (result.error) fail(`could not start ${command}: ${result.error.message}`);
  if (result.status !== 0) process.exit(result.status ?? 1);
}

export function fail(message) {
  console.error(message);
  process.exit(1);
}

/** Runs `npm ci --ignore-scripts` unless the installed packages match the lock file. */
export function ensureInstalled() {
  const wanted = createHash("sha256")
    .update(readFileSync(join(root, "package-lock.json")))
    .digest("hex");
  if (existsSync(installStamp) && readFileSync(installStamp, "utf8") === wanted) return;
  if (isInstalled(root)) return writeFileSync(installStamp, wanted);
  // npm usually runs `prepare` right after installing, also for a git URL. Only `npm pack` in a new checkout still needs the
  // install.
  if (process.env.npm_lifecycle_event === "prepare" && existsSync(join(root, "node_modules/rolldown"))) return;
  console.log("Installing packages (npm ci --ignore-scripts) ...");
  run("npm", ["ci", "--ignore-scripts", "--no-fund", "--no-audit", "--loglevel=error"], { env: withoutNpmTarget(process.env) });
  writeFileSync(installStamp, wanted);
}

/** Under `npm install -g`, npm's environment variables would make this nested install global too. */
function withoutNpmTarget(env) {
  return Object.fromEntries(
    Object.entries(env).filter(([name]) => !/^npm_config_(global|location|prefix|local_prefix)$/i.test(name)),
  );
}

/**
 * Works around `npm install -g GIT-URL`. npm prepares its clone with a global install, which leaves a symlink to the clone at the
 * package's destination. npm would then unpack into the clone and delete it. This replaces the symlink with the empty directory
 * that npm expects.
 */
export function unlinkClone({ npm_config_global, npm_config_global_prefix, npm_config_prefix } = process.env) {
  if (npm_config_global !== "true" || !isClonedByNpm) return;
  const place = join(npm_config_global_prefix ?? npm_config_prefix ?? "", "lib/node_modules/mesolite");
  if (!lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink() || realpathSync(place) !== realpathSync(root)) return;
  rmSync(place);
  mkdirSync(place);
}

/** Builds if a source file has changed since the last build started. */
export function ensureBuilt() {
  if (isBuilt(join(root, "packages"), buildStamp)) return void buildDriver();
  console.log("Building ...");
  build();
}

export function build() {
  const startedMs = Date.now();
  run(process.execPath, ["node_modules/typescript/bin/tsc", "-b"]);
  rmSync(join(root, "dist"), { recursive: true, force: true });
  run(process.execPath, ["scripts/bundle.mjs"]);
  for (const mode of ["master", "marathon", "en", "zh"])
    run(process.execPath, ["../../node_modules/vite/bin/vite.js", "build", "--mode", mode, "--logLevel", "warn"], {
      cwd: join(root, "packages/ui"),
    });
  if (!buildDriver())
    console.log("No JDK found: built without the driver for JVM frameworks such as Spark (docs/frameworks/mesos-frameworks.md)");
  writeBuildStamp(buildStamp, startedMs);
}
