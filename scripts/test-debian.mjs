// npm run test:debian: tests the packages on Debian 12 and 13 with systemd, in virtual machines without a network. A `deb` machine
// has no Node.js, and runs tests/debian/deb.sh. A `v2` or `v1` machine has that cgroup version and the npm package, and runs every
// file in tests/debian/checks. The `suite` machine runs the Vitest files that depend on the cgroup version, with cgroup v2.
//
//   npm run test:debian                     all machines
//   npm run test:debian -- 13 deb           only the .deb, and only on Debian 13
//   npm run test:debian -- --prepare 13     only builds the base systems
//   npm run test:debian -- v1 restart       only cgroup v1, and only files whose name contains "restart"
//   npm run test:debian -- --measure v2     runs bench/neighbours.mjs (all cases, or the named ones) instead of the checks
//
// It needs root, debootstrap and qemu-system-x86. The CPU is emulated and about ten times slower than the host, so a run takes
// about an hour of one core for each machine. The first run takes about 5 minutes more for each base system, which is cached in
// ~/.cache/mesolite-debian. Keep the host idle for --measure.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { slowFlags } from "../tests/debian/managed.mjs";
import { checkNode, ensureBuilt, ensureInstalled, root } from "./prepare.mjs";
import { buildRelease } from "./release/build-release.mjs";

/** Kernel parameters that select the cgroup version. */
const versions = { v2: "", v1: "systemd.unified_cgroup_hierarchy=0 systemd.legacy_systemd_cgroup_controller=1" };
/** Debian 13 has no cgroup v1, and its docker.io only recommends the client. */
const releases = {
  12: { suite: "bookworm", kinds: ["deb", "v2", "v1"], dockerClient: [] },
  13: { suite: "trixie", kinds: ["deb", "v2", "suite"], dockerClient: ["docker-cli", "docker-buildx"] },
};
/** The time limit for one virtual machine. */
const maxMinutes = 150;

const measures = process.argv.includes("--measure");
const onlyPrepares = process.argv.includes("--prepare");
const wanted = process.argv.slice(2).filter((argument) => !["--measure", "--prepare"].includes(argument));
const allKinds = ["deb", ...Object.keys(versions), "suite"];
const named = wanted.filter((one) => !allKinds.includes(one) && !(one in releases));
const kinds = selectedFrom(allKinds) ?? (measures || named.length > 0 ? Object.keys(versions) : allKinds);
const booted = (selectedFrom(Object.keys(releases)) ?? Object.keys(releases)).flatMap((release) =>
  releases[release].kinds.filter((kind) => kinds.includes(kind)).map((kind) => ({ release, kind })),
);
const source = join(root, "tests/debian");
const checks = readdirSync(join(source, "checks")).filter(
  (file) => named.length === 0 || named.some((one) => file.includes(one)),
);

const missing = whatIsMissing();
if (missing !== undefined) {
  for (const machine of booted) console.log(`skipped: ${titleOf(machine)}: ${missing}`);
  end({ passed: 0, failed: 0, skipped: booted.length });
}
if (booted.length === 0) {
  console.error(`No machine matches "${wanted.join(" ")}".`);
  end({ passed: 0, failed: 1, skipped: 0 });
}
if (checks.length === 0 && !measures && kinds.some((kind) => kind in versions)) {
  console.error(`No file of tests/debian/checks has ${named.join(" or ")} in its name.`);
  end({ passed: 0, failed: 1, skipped: 0 });
}
checkNode();

const workDir = mkdtempSync(join(tmpdir(), "mesolite-debian-"));
process.once("exit", () => rmSync(workDir, { recursive: true, force: true }));
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
const bases = booted.map(({ release, kind }) => (kind === "deb" ? bareBase : npmBase)(releases[release]));
if (onlyPrepares) process.exit(0);
ensureInstalled();
ensureBuilt();
const total = { passed: 0, failed: 0, skipped: 0 };
for (const [index, machine] of booted.entries()) {
  const write = { deb: writeDebScenario, suite: writeSuite }[machine.kind] ?? (measures ? writeBenchmark : writeChecks);
  const counts = await boot(machine, bases[index], ensureTestDisk(write));
  for (const key of Object.keys(total)) total[key] += counts[key];
}
end(total);

function selectedFrom(names) {
  const selected = names.filter((name) => wanted.includes(name));
  return selected.length > 0 ? selected : undefined;
}

function titleOf({ release, kind }) {
  return `Debian ${release} with ${{ deb: "the .deb", suite: "the test suite" }[kind] ?? `cgroup ${kind}`}`;
}

function whatIsMissing() {
  if (process.arch !== "x64") return "needs an x86-64 machine";
  if (process.getuid() !== 0) return "needs root";
  for (const [program, name] of [
    ["qemu-system-x86_64", "qemu-system-x86"],
    ["debootstrap", "debootstrap"],
    ["mkfs.ext4", "e2fsprogs"],
  ])
    if (spawnSync(program, ["--version"]).error) return `needs ${program} (package ${name})`;
  return undefined;
}

function npmBase({ suite, dockerClient }) {
  const npm = join(execFileSync("npm", ["root", "--global"], { encoding: "utf8" }).trim(), "npm");
  const daemons =
    "apparmor, conntrack, default-jre-headless, docker.io, libslf4j-java, libzookeeper-java, nftables, wireguard-tools";
  const relations = [daemons, "busybox, curl, e2fsprogs, libatomic1, procps", ...dockerClient].join();
  return ensureBase(suite, "npm", [relations, realpathSync(process.execPath), npm], relations + process.version);
}

function bareBase({ suite, dockerClient }) {
  const control = readFileSync(join(root, "packaging/control"), "utf8");
  const relations = [...control.match(/(?<=^(Depends|Recommends): ).*/gm), ...dockerClient].join();
  return ensureBase(suite, "bare", [relations], relations);
}

/**
 * Builds a base system without Mesolite, unless a cached one matches the recipe and `revision`.
 * @returns its directory
 */
function ensureBase(suite, variant, args, revision) {
  const recipe = join(source, "make-base.sh");
  const key = createHash("sha256").update(readFileSync(recipe)).update(revision).digest("hex").slice(0, 16);
  const cache = join(homedir(), ".cache/mesolite-debian", `${suite}-${variant}`);
  const base = join(cache, key);
  if (existsSync(base)) return base;
  console.log(`Building the base system ${suite}-${variant} ...`);
  const unfinished = join(workDir, variant);
  mkdirSync(unfinished);
  execFileSync(recipe, [unfinished, suite, variant, ...args], { stdio: ["ignore", "inherit", "inherit"] });
  rmSync(cache, { recursive: true, force: true });
  mkdirSync(cache, { recursive: true });
  // Unlike `cpSync`, this keeps the disk sparse.
  execFileSync("mv", [unfinished, base]);
  return base;
}

/** Builds the disk that the virtual machine mounts at /mnt. The machine runs its start.sh. */
function ensureTestDisk(write) {
  const content = join(workDir, write.name);
  const disk = `${content}.img`;
  if (existsSync(disk)) return disk;
  mkdirSync(content);
  write(content);
  execFileSync("mkfs.ext4", ["-q", "-d", content, disk, "2G"], { stdio: ["ignore", "ignore", "inherit"] });
  return disk;
}

/** Adds the scenario, the manual's commands, the .deb, a later version, and a still later one whose agent cannot start. */
function writeDebScenario(content) {
  cpSync(join(source, "deb.sh"), join(content, "start.sh"));
  for (const [name, page, command] of [
    ["install", "operations/install.md", "mesolite init"],
    ["remove", "operations/install.md", "apt remove"],
    ["troubleshoot", "guides/troubleshooting.md", "journalctl"],
  ]) {
    const blocks = readFileSync(join(root, "docs", page), "utf8").match(/(?<=^```(sh|bash)\n)[^]*?(?=^```)/gm);
    const block = blocks.find((text) => text.includes(command));
    if (block === undefined) throw new Error(`docs/${page} has no block with "${command}"`);
    writeFileSync(join(content, `${name}.sh`), block.replace("mesolite init", `$& -- ${slowFlags.join(" ")}`));
  }
  const pack = (version) => buildRelease({ formats: ["deb"], out: content, version, isFast: true })[0];
  pack();
  pack("99.0.0");
  const [broken, unpacked] = [pack("99.1.0"), join(workDir, "broken")];
  execFileSync("dpkg-deb", ["--raw-extract", broken, unpacked]);
  const program = join(unpacked, "usr/lib/mesolite/dist/mesolite.js");
  writeFileSync(program, `if (process.argv[2] === "agent") process.exit(1);\n${readFileSync(program, "utf8")}`);
  execFileSync("dpkg-deb", ["-Zgzip", "-z1", "--build", unpacked, broken]);
}

/** Adds the npm package to the disk, and unpacks it into `directory`. */
function writeNpmPackage(content, directory) {
  execFileSync("tar", ["-xzf", buildRelease({ formats: ["npm"], out: content })[0], "-C", directory]);
}

/** Adds the checks, the npm package and a later version to the disk. */
function writeChecks(content) {
  for (const file of ["start.sh", "machine.mjs", "managed.mjs", ...checks.map((name) => `checks/${name}`)])
    cpSync(join(source, file), join(content, file));
  writeTwoVersions(content);
}

/** Adds the unpacked package to the disk, with the benchmark at the same path as in a checkout. */
function writeBenchmark(content) {
  writeNpmPackage(content, content);
  for (const path of ["bench", "scripts", "tests/network"])
    cpSync(join(root, path), join(content, "package", path), { recursive: true });
  const words = named.map((word) => `'${word.replaceAll("'", "")}'`).join(" ");
  writeFileSync(join(content, "start.sh"), `#!/bin/sh\nexec node /mnt/package/bench/neighbours.mjs ${words}\n`, { mode: 0o755 });
}

/** Adds the built checkout to the disk. */
function writeSuite(content) {
  cpSync(join(source, "suite.sh"), join(content, "start.sh"));
  mkdirSync(join(content, "checkout"));
  const entries = readdirSync(root).filter((name) => ![".git", "release"].includes(name));
  execFileSync("cp", ["-a", ...entries, join(content, "checkout")], { cwd: root });
  // tests/network needs net_cls, which only cgroup v1 has.
  const patterns = ["*.cgroup.test.ts", "tests/support/machines/*.test.ts", ":!tests/network"];
  const filters = named.length > 0 ? named.join("\n") : execFileSync("git", ["ls-files", ...patterns], { cwd: root });
  writeFileSync(join(content, "filters"), filters);
}

function writeTwoVersions(content) {
  const unpacked = mkdtempSync(join(workDir, "later-"));
  writeNpmPackage(content, unpacked);
  const change = (file, values) => {
    const path = join(unpacked, "package", file);
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), ...values }));
  };
  change("package.json", { version: "99.0.0" });
  change("dist/build.json", { gitSha: "later" });
  execFileSync("tar", ["-czf", join(content, "later.tgz"), "-C", unpacked, "package"]);
}

/**
 * Boots the virtual machine and streams its output.
 * @returns the number of checks that passed, failed and were skipped
 */
async function boot({ release, kind }, base, disk) {
  console.log(titleOf({ release, kind }));
  const consoleLog = join(workDir, "console.log");
  // Emulation is slow for the kernel's hardening, and for the vector instructions and five-level paging of newer CPUs.
  const fast = "mitigations=off init_on_alloc=0 norandmaps";
  const kernel = `${fast} root=/dev/vda rw console=ttyS0 panic=1 quiet systemd.default_timeout_start_sec=900 ${versions[kind] ?? ""}`;
  const drive = (file, more) => ["-drive", `file=${file},format=raw,if=virtio,${more}`];
  // The clock counts one nanosecond for each instruction, because the timeouts are meant for a real CPU. That rules out multi-threaded
  // emulation, which the benchmark needs, and under which Debian 13's kernel has panicked.
  const isParallel = measures && release === "12";
  const cpus = isParallel ? ["-accel", "tcg,thread=multi", "-smp", "2"] : ["-accel", "tcg", "-icount", "shift=0"];
  const machine = spawn(
    "qemu-system-x86_64",
    [
      ...cpus,
      ...["-cpu", "Westmere", "-m", "3G", "-nodefaults", "-display", "none"],
      ...(kind === "deb" ? [] : ["-no-reboot"]),
      ...["-kernel", join(base, "vmlinuz"), "-initrd", join(base, "initrd"), "-append", kernel],
      ...drive(join(base, "disk"), "snapshot=on,cache=unsafe"),
      ...drive(disk, "readonly=on"),
      ...["-serial", `file:${consoleLog}`, "-serial", "stdio"],
    ],
    { stdio: ["ignore", "pipe", "inherit"], env: { ...process.env, TMPDIR: workDir } },
  );
  const stop = () => machine.kill("SIGKILL");
  process.once("exit", stop);
  const timer = setTimeout(stop, maxMinutes * 60_000);
  let output = "";
  for await (const text of machine.stdout.setEncoding("utf8")) {
    output += text.replaceAll("\r", "");
    process.stdout.write(text.replaceAll("\r", ""));
  }
  clearTimeout(timer);
  process.off("exit", stop);
  const counts = measures ? countMarks(output) : countChecks(output);
  if (counts.passed + counts.failed + counts.skipped > 0) return counts;
  console.error(`The virtual machine stopped without a result, or timed out after ${maxMinutes} minutes. Console output:`);
  console.error(readFileSync(consoleLog, "utf8").slice(-3000));
  return { passed: 0, failed: 1, skipped: 0 };
}

function countChecks(output) {
  const count = (what) => Number(new RegExp(`^\\S+ ${what} (\\d+)$`, "m").exec(output)?.[1] ?? 0);
  return { passed: count("pass"), failed: count("fail") + count("cancelled"), skipped: count("skipped") };
}

/** A benchmark case passes if it reaches its target. */
function countMarks(output) {
  const lines = output.split("\n").filter((line) => line.startsWith('{"bench"'));
  const passed = lines.map((line) => JSON.parse(line)).filter(({ median, mark }) => median >= mark).length;
  return { passed, failed: lines.length - passed, skipped: 0 };
}

function end({ passed, failed, skipped }) {
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  process.exit(failed === 0 ? 0 : 1);
}
