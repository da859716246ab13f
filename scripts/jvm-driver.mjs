// Builds dist/mesolite-driver.jar, the scheduler and executor drivers for JVM frameworks, if a JDK is installed. Nothing else
// needs a JDK; without the jar, `mesolite spark-driver` reports what is missing.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, renameSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { filesBelow } from "./files-below.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const sources = join(root, "integrations/jvm/src");
/** Stubs of the classes in the Mesos jar, needed only for compiling. */
const names = join(root, "integrations/jvm/names");
const jar = join(root, "dist/mesolite-driver.jar");

/**
 * Builds the driver unless it is newer than its sources.
 * @returns false if no JDK is installed
 */
export function buildDriver() {
  const files = javaFiles(sources);
  if (existsSync(jar) && [...files, ...javaFiles(names)].every((file) => statSync(file).mtimeMs < statSync(jar).mtimeMs))
    return true;
  const version = spawnSync(program("javac"), ["-version"], { encoding: "utf8" });
  if (version.status !== 0) return false;
  const classes = mkdtempSync(join(tmpdir(), "mesolite-driver-"));
  try {
    // JDK 8 prints its version to stderr, and does not support --release.
    const target = /javac 1\.8/.test(version.stdout + version.stderr) ? ["-source", "8", "-target", "8"] : ["--release", "8"];
    const options = [...target, "-encoding", "UTF-8", "-Xlint:-options", "-sourcepath", names, "-implicit:none", "-d", classes];
    java("javac", [...options, ...files]);
    java("jar", ["cf", `${jar}.${process.pid}`, "-C", classes, "."]);
    renameSync(`${jar}.${process.pid}`, jar);
  } finally {
    rmSync(classes, { recursive: true, force: true });
  }
  return true;
}

/** Returns the path of a JDK tool in JAVA_HOME, or its plain name for a lookup in PATH. */
function program(name) {
  const own = join(process.env.JAVA_HOME ?? "", "bin", name);
  return process.env.JAVA_HOME && existsSync(own) ? own : name;
}

function java(name, args) {
  const result = spawnSync(program(name), args, { encoding: "utf8" });
  if (result.status !== 0) throw new Error(`${name} failed: ${result.error?.message ?? result.stdout + result.stderr}`);
}

function javaFiles(directory) {
  return filesBelow(directory)
    .filter((path) => path.endsWith(".java"))
    .map((path) => join(directory, path));
}
