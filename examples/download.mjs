// Downloads the software that an example runs: `node examples/download.mjs elasticsearch`. Maven fetches the files in the
// example's pom.xml from Maven Central, and each must match the example's SHA256SUMS. They are cached in
// ~/.cache/mesolite-examples.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

const cache = join(homedir(), ".cache/mesolite-examples");
/** A symlink to the cache. The app definitions use this path so that they do not depend on the user's home directory. */
const link = "/tmp/mesolite-examples";
const copyDependencies = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies";

if (process.argv[1] === import.meta.filename) {
  const names = process.argv.slice(2);
  try {
    if (names.length === 0) throw new Error("Specify what to download: elasticsearch, hadoop or cassandra.");
    for (const name of names) console.log(`${name} is in ${download(name)}`);
  } catch ({ message }) {
    console.error(message);
    process.exitCode = 1;
  }
}

/**
 * @param {string} example the name of the example's directory
 * @returns {string} the directory with the downloaded files
 * @throws {Error} with a message for the user
 */
export function download(example) {
  const sums = readIfThere(join(import.meta.dirname, example, "SHA256SUMS"));
  if (sums === undefined)
    throw new Error(`The example "${example}" has no download. Expected elasticsearch, hadoop or cassandra.`);
  placeLink();
  const place = join(cache, example);
  // SHA256SUMS is written last, so it marks a complete download.
  if (readIfThere(join(place, "SHA256SUMS")) !== sums) fetchInto(example, place, sums);
  // Tasks fetch start.sh from the same directory. Link it to this checkout, so that an edit takes effect at the next launch.
  rmSync(join(place, "start.sh"), { force: true });
  symlinkSync(join(import.meta.dirname, example, "start.sh"), join(place, "start.sh"));
  return place;
}

function fetchInto(example, place, sums) {
  const part = `${place}.${process.pid}`;
  try {
    runMaven(example, part);
    check(part, sums);
    writeFileSync(join(part, "SHA256SUMS"), sums);
    rmSync(place, { recursive: true, force: true });
    renameSync(part, place);
  } finally {
    rmSync(part, { recursive: true, force: true });
  }
}

function placeLink() {
  mkdirSync(cache, { recursive: true });
  const there = lstatSync(link, { throwIfNoEntry: false });
  if (there?.isSymbolicLink() && readlinkSync(link) === cache) return;
  if (there && !(there.isSymbolicLink() && there.uid === process.getuid()))
    throw new Error(`${link} belongs to another user, but must be a link to ${cache}. Remove it.`);
  rmSync(link, { force: true }); // The link is from a time when this user had a different home directory.
  symlinkSync(cache, link);
}

function runMaven(example, directory) {
  console.log(`Downloading ${example} with Maven ...`);
  const pom = join(import.meta.dirname, example, "pom.xml");
  const { error, status, stdout } = spawnSync(
    "mvn",
    ["-B", "-q", "-f", pom, copyDependencies, `-DoutputDirectory=${directory}`],
    {
      encoding: "utf8",
    },
  );
  if (error) throw new Error(`Maven and a Java runtime are required: apt install maven (${error.message})`);
  if (status === 0) return;
  const why = /\[ERROR\] (.*)/.exec(stdout)?.[1] ?? `exit status ${status}`;
  throw new Error(`Maven could not download ${example}; check the network connection: ${why}`);
}

/** @param {string} sums the expected checksums, in sha256sum format */
function check(directory, sums) {
  const found = readdirSync(directory).map((name) => {
    const hash = createHash("sha256").update(readFileSync(join(directory, name)));
    return `${hash.digest("hex")}  ${name}`;
  });
  const wanted = sums.trimEnd().split("\n");
  const wrong = found.find((line) => !wanted.includes(line)) ?? wanted.find((line) => !found.includes(line));
  if (wrong !== undefined)
    throw new Error(`${wrong.slice(66)} does not match the example's checksum. The download was discarded.`);
}

function readIfThere(path) {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}
