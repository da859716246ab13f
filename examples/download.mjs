// Downloads the software that an example runs. Maven fetches the files in pom.xml from Maven Central, and each must match
// SHA256SUMS. They are cached in ~/.cache/mesolite-examples.
//
//   node download.mjs [--upload] [DIRECTORY...]
//
// --upload also copies the files that the example's tasks fetch to the cluster's artifact store.
// DIRECTORY is relative to this script, and defaults to the script's own directory.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";

const cache = join(homedir(), ".cache/mesolite-examples");
const copyDependencies = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies";

try {
  const { values, positionals } = parseArgs({ options: { upload: { type: "boolean" } }, allowPositionals: true });
  for (const directory of positionals.length > 0 ? positionals : ["."]) {
    const example = readExample(resolve(import.meta.dirname, directory));
    download(example);
    console.log(`${example.name} is in ${example.downloads}`);
    if (values.upload) for (const path of artifactsOf(example)) upload(example, path);
  }
} catch ({ message }) {
  console.error(message);
  process.exitCode = 1;
}

/** @typedef {{ name: string, directory: string, downloads: string }} Example */

/** @returns {Example} */
function readExample(directory) {
  const name = /<artifactId>([\w-]+)</.exec(readIfPresent(join(directory, "pom.xml")) ?? "")?.[1];
  if (name === undefined) throw new Error(`${directory} has no pom.xml. Specify an example's directory, such as "hadoop".`);
  return { name, directory, downloads: join(cache, name) };
}

/** @param {Example} example */
function download({ name, directory, downloads }) {
  const sums = readFileSync(join(directory, "SHA256SUMS"), "utf8");
  // SHA256SUMS is written last, so it marks a complete download.
  if (readIfPresent(join(downloads, "SHA256SUMS")) === sums) return;
  console.log(`Downloading ${name} with Maven ...`);
  mkdirSync(cache, { recursive: true });
  const part = `${downloads}.${process.pid}`;
  try {
    runMaven(join(directory, "pom.xml"), part);
    verify(part, sums);
    writeFileSync(join(part, "SHA256SUMS"), sums);
    rmSync(downloads, { recursive: true, force: true });
    renameSync(part, downloads);
  } finally {
    rmSync(part, { recursive: true, force: true });
  }
}

function runMaven(pom, target) {
  const args = ["-B", "-q", "-f", pom, copyDependencies, `-DoutputDirectory=${target}`];
  const { error, status, stdout } = spawnSync("mvn", args, { encoding: "utf8" });
  if (error) throw new Error(`Maven and a Java runtime are required: apt install maven (${error.message})`);
  if (status === 0) return;
  const reason = /\[ERROR\] (.*)/.exec(stdout)?.[1] ?? `exit status ${status}`;
  throw new Error(`Maven could not download the files of ${pom}; check the network connection: ${reason}`);
}

/** @param {string} sums the expected checksums, in sha256sum format */
function verify(directory, sums) {
  const found = readdirSync(directory).map((name) => {
    const hash = createHash("sha256").update(readFileSync(join(directory, name)));
    return `${hash.digest("hex")}  ${name}`;
  });
  const wanted = sums.trimEnd().split("\n");
  const wrong = found.find((line) => !wanted.includes(line)) ?? wanted.find((line) => !found.includes(line));
  if (wrong !== undefined)
    throw new Error(`${wrong.slice(66)} does not match the example's checksum. The download was discarded.`);
}

/**
 * @param {Example} example
 * @returns {Set<string>} the paths in the artifact store that the example's definition fetches
 */
function artifactsOf({ name, directory }) {
  const definition = readFileSync(join(directory, `${name}.json`), "utf8");
  return new Set(Array.from(definition.matchAll(/artifact:\/\/\/([^"]+)"/g), ([, path]) => path));
}

/**
 * Uploads a file of the example or of its download. A name that ends in .tar stands for an archive of the whole download.
 * @param {Example} example
 */
function upload({ name, directory, downloads }, path) {
  const scratch = mkdtempSync(join(tmpdir(), "mesolite-upload-"));
  try {
    if (path.endsWith(".tar")) run("tar", ["-cf", join(scratch, basename(path)), "-C", cache, name], `Cannot create ${path}`);
    const file = [scratch, directory, downloads].map((parent) => join(parent, basename(path))).find(existsSync);
    if (file === undefined) throw new Error(`${name}.json fetches ${basename(path)}, which is not in ${directory}.`);
    run("mesolite", ["artifact", "put", file, `/${path}`], `Cannot upload ${path}`);
    console.log(`Uploaded artifact:///${path}`);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function run(program, args, failure) {
  const { error, status, stdout, stderr } = spawnSync(program, args, { encoding: "utf8" });
  if (status !== 0) throw new Error(`${failure}: ${error?.message ?? (stderr + stdout).trim()}`);
}

function readIfPresent(path) {
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}
