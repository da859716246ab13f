// Builds, runs one level of tests, lists skipped tests with their reasons, and ends with one line `N passed, N failed, N skipped`.
// CONTRIBUTING.md describes the levels. Each takes the same arguments:
//
//   npm test                 the level's tests
//   npm test -- SUITE        one of the `suites` below
//   npm test -- FILE ...     the files whose path contains FILE, from any suite
//   npm test -- --no-skips   count a skipped test as a failure
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { constants, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { filesBelow } from "./files-below.mjs";
import { checkNode, ensureBuilt, ensureInstalled, root } from "./prepare.mjs";

checkNode();
ensureInstalled();

/** The Vitest projects of each suite. */
const suites = {
  unit: ["unit", "unit-long"],
  smoke: ["smoke"],
  sim: ["sim"],
  system: ["system*"],
  acceptance: ["acceptance*"],
};
/** The single projects that .ci/run selects in place of a suite. */
const parts = {
  "unit-long": "unit-long",
  "system-shared": "system",
  "system-alone": "system-alone",
  "acceptance-large": "acceptance",
  "acceptance-small": "acceptance-small",
};
const levels = {
  fast: ["unit", "smoke"],
  system: ["unit-long", "sim", "system*"],
  acceptance: ["acceptance*"],
  examples: ["examples"],
  slow: ["unit", "unit-long", "sim", "system*"],
};

const words = process.argv.slice(2);
const level = words[0]?.startsWith("--level=") ? words.shift().slice("--level=".length) : "fast";
const isSlowSuite = level === "slow";
const wanted = words.filter((word) => word !== "--no-skips");
const projects = selectProjects();
const rootOnDebian = process.getuid?.() === 0 && existsSync("/etc/debian_version");
const needsServers = level !== "fast" && projects.some((project) => /^(system|acceptance)/.test(project));
const maySetUp = needsServers && rootOnDebian && process.env.MESOLITE_TEST_SETUP !== "0";
if (isSlowSuite && wanted.every((word) => word.startsWith("--shard=")))
  wanted.push(...testFilesWith(/tags: \["slow"\]|@module-tag slow/));
if (level === "system" && wanted.length === 0) wanted.push(...testFilesWith(/^(?![^]*@module-tag slow)/));
if (needsServers) prepareMachine();
ensureBuilt(); // After the setup, because the JVM driver is built only if a JDK is installed.

const folder = mkdtempSync(join(tmpdir(), "mesolite-test-"));
const totals = { passed: 0, failures: [], skips: [], retried: [] };
try {
  // Simulations are CPU-bound and the other tests often wait, so the simulations run beside them at low priority.
  const others = projects.filter((project) => project !== "sim");
  await Promise.all([runInOrder(others), projects.includes("sim") && runProject("sim", totals, { isBeside: others.length > 0 })]);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
const refused = notAllowed(totals.skips);
report();

function selectProjects() {
  if (level === "examples") return levels.examples;
  if (Object.hasOwn(suites, wanted[0])) return suites[wanted.shift()];
  if (Object.hasOwn(parts, wanted[0])) return [parts[wanted.shift()]];
  const namesFiles = wanted.length > 0 && !wanted[0].startsWith("-");
  return namesFiles ? Object.values(suites).flat() : levels[level];
}

function prepareMachine() {
  if (!maySetUp) {
    console.log("Installing nothing. Tests that need Docker, ZooKeeper, cgroups or a browser are skipped if those are missing.");
    return;
  }
  console.log(
    "Running scripts/setup-debian.sh as root: it installs missing system packages with apt-get, and starts a Docker Engine if none is running.\n" +
      "To run the tests without changing this machine, press Ctrl-C and set MESOLITE_TEST_SETUP=0",
  );
  if (process.stdout.isTTY) spawnSync("sleep", ["5"]); // Time to read the notice and cancel.
  const result = spawnSync("bash", ["scripts/setup-debian.sh"], { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
  if (result.status !== 0) console.log("scripts/setup-debian.sh failed; tests that need what it installs will say so.");
}

/** Vitest would load a file even if it then skips all its tests. */
function testFilesWith(pattern) {
  return ["packages", "tests"]
    .flatMap((directory) => filesBelow(join(root, directory)).map((path) => join(directory, path)))
    .filter((path) => path.endsWith(".test.ts") && pattern.test(readFileSync(join(root, path), "utf8")));
}

async function runInOrder(names) {
  for (const name of names) await runProject(name, totals);
}

/** @param isBeside run at low priority beside another project, and print the output at the end */
async function runProject(project, into, { isBeside = false } = {}) {
  const file = join(folder, `${project}.json`);
  const child = spawn(
    process.execPath,
    [
      "node_modules/vitest/vitest.mjs",
      "run",
      ...(project === "examples" ? ["--config", "examples/vitest.config.ts"] : ["--project", project]),
      ...(project === "examples" ? [] : [`--tagsFilter=${isSlowSuite ? "slow" : "!slow"}`]),
      `--reporter=${/^(acceptance|examples)/.test(project) ? "verbose" : "default"}`,
      `--reporter=${join(root, "scripts/test-reporter.mjs")}`,
      "--passWithNoTests", // A FILE argument matches in only one project. `report` fails if no test ran at all.
      ...wanted,
    ],
    {
      cwd: root,
      stdio: ["ignore", isBeside ? "pipe" : "inherit", isBeside ? "pipe" : "inherit"],
      env: { ...process.env, MESOLITE_TEST_RESULTS: file, MESOLITE_TEST_SUITE: isSlowSuite ? "slow" : "default" },
    },
  );
  const output = [];
  if (isBeside) {
    setPriority(child.pid, constants.priority.PRIORITY_LOW);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => output.push(chunk));
  }
  const [status, signal] = await once(child, "close");
  process.stdout.write(Buffer.concat(output));
  const ending = status === null ? signal : `exit status ${status}`;
  if (!existsSync(file)) {
    into.failures.push({ name: `the ${project} tests`, reason: `exited without a result (${ending})` });
    return;
  }
  const counts = JSON.parse(readFileSync(file, "utf8"));
  into.passed += counts.passed;
  into.failures.push(...counts.failures);
  if (status !== 0 && counts.failures.length === 0)
    into.failures.push({ name: `the ${project} tests`, reason: `every test passed, but vitest exited with ${ending}` });
  into.skips.push(...counts.skips);
  into.retried.push(...counts.retried);
}

/** Returns the unexpected skips. A fully equipped machine (root on Debian) may skip only the tests in tests/allowed-skips.txt. */
function notAllowed(skips) {
  if (!maySetUp && !words.includes("--no-skips")) return [];
  const allowed = readFileSync(join(root, "tests/allowed-skips.txt"), "utf8")
    .split("\n")
    .filter((line) => line.trim() !== "" && !line.startsWith("#"))
    .map((line) => line.split("\t")[0]);
  return skips.filter((skip) => !allowed.includes(skip.name));
}

function report() {
  for (const { name, reason } of totals.retried) console.log(`passed only on retry: ${name}: ${reason}`);
  for (const skip of totals.skips) console.log(`skipped: ${skip.name}: ${skip.reason}`);
  for (const failure of totals.failures) console.log(`FAILED: ${failure.name}: ${failure.reason}`);
  for (const skip of refused)
    console.log(`FAILED: ${skip.name}: was skipped on a machine that must run it (see tests/allowed-skips.txt)`);
  const failed = totals.failures.length + refused.length;
  console.log(`${totals.passed} passed, ${failed} failed, ${totals.skips.length} skipped`);
  process.exit(failed === 0 && totals.passed > 0 ? 0 : 1);
}
