// What every command needs first: the packages installed, the sources built. Does nothing when nothing changed, so that
// `npm run up` on a built tree starts at once. Uses only Node itself: it must run before anything is installed.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { isBuilt, writeBuildStamp } from "./build-stamp.mjs";
import { isInstalled } from "./is-installed.mjs";
import { buildDriver } from "./jvm-driver.mjs";

export const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** Whether this tree is the clone that npm makes of a git URL, to pack it. */
export const isClonedByNpm = basename(root).startsWith("git-clone");

const installStamp = join(root, "node_modules/.mesolite-installed");
const buildStamp = join(root, "node_modules/.mesolite-built");

/** Runs a program in the repository's root with the terminal attached; ends this process when it fails. */
export function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: "inherit", ...options });
  if (result.error) fail(`could not start ${command}: ${result.error.message}`);
  if (result.status !== 0) process.exit(result.status ?? 1);
}

export function fail(message) {
  console.error(message);
  process.exit(1);
}

export function checkNode() {
  const [major, minor] = process.versions.node.split(".").map(Number);
  if (major > 20 || (major === 20 && minor >= 19)) return;
  fail(`Mesolite needs Node 20.19 or newer, this is ${process.versions.node} (${process.execPath}).`);
}

/** `npm ci --ignore-scripts` unless the installed packages are those of the lock file. */
export function ensureInstalled() {
  const wanted = createHash("sha256")
    .update(readFileSync(join(root, "package-lock.json")))
    .digest("hex");
  if (existsSync(installStamp) && readFileSync(installStamp, "utf8") === wanted) return;
  if (isInstalled(root)) return writeFileSync(installStamp, wanted);
  // npm runs `prepare` when it has just installed, also where it packs a git URL. Packing a fresh checkout comes without.
  if (process.env.npm_lifecycle_event === "prepare" && existsSync(join(root, "node_modules/rolldown"))) return;
  console.log("Installing packages (npm ci --ignore-scripts) ...");
  run("npm", ["ci", "--ignore-scripts", "--no-fund", "--no-audit", "--loglevel=error"], { env: withoutNpmTarget(process.env) });
  writeFileSync(installStamp, wanted);
}

/** Below `npm install -g` npm's own variables would send this installation there too. */
function withoutNpmTarget(env) {
  return Object.fromEntries(
    Object.entries(env).filter(([name]) => !/^npm_config_(global|location|prefix|local_prefix)$/i.test(name)),
  );
}

/**
 * `npm install -g GIT-URL` prepares its clone by an `npm install` that is global as well, and so puts a link to the clone where it is about to
 * unpack the package: it would unpack into the clone, and delete that. An empty folder in the link's place is what it expects.
 */
export function unlinkClone({ npm_config_global, npm_config_global_prefix, npm_config_prefix } = process.env) {
  if (npm_config_global !== "true" || !isClonedByNpm) return;
  const place = join(npm_config_global_prefix ?? npm_config_prefix ?? "", "lib/node_modules/mesolite");
  if (!lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink() || realpathSync(place) !== realpathSync(root)) return;
  rmSync(place);
  mkdirSync(place);
}

/** Builds when a source changed since the last build began. */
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
    console.log(
      "No JDK is here: built without the driver for JVM frameworks, such as Spark (docs/frameworks/mesos-frameworks.md)",
    );
  writeBuildStamp(buildStamp, startedMs);
}
