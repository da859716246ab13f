import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { heapLimitMiB } from "./heap-limit.ts";

const bin = fileURLToPath(new URL("../../../../bin", import.meta.url));
const gib = 2 ** 30;

let root = "";
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), "heap-limit-"))));
afterEach(() => rmSync(root, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), `${text}\n`, { mode: 0o755 });
}

/** Runs a command after the launchers' script, on a machine with the given memory. */
function runWith(memoryGiB: number, command: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  write("proc/meminfo", `MemTotal:   ${memoryGiB * 2 ** 20} kB`);
  const script = '. "$0/heap-limit.sh"; raise_heap_limit "$1"; shift; exec "$@"';
  return execFileSync("/bin/sh", ["-c", script, bin, root, ...command], { env, encoding: "utf8" }).trim();
}

const printOptions = ["/bin/sh", "-c", 'echo "$NODE_OPTIONS"'];

test.each([
  [3.5, undefined],
  [4, 3_072],
  [64.5, 49_152],
])("with %s GiB of memory, the function and the launchers choose the limit %s", (memoryGiB, limit) => {
  expect(heapLimitMiB(memoryGiB * gib)).toBe(limit);
  expect(runWith(memoryGiB, printOptions)).toBe(limit === undefined ? "" : `--max-old-space-size=${limit}`);
});

test.each([
  ["0::/a/b", "sys/fs/cgroup", "memory.max", "max"],
  ["5:cpu:/\n4:memory:/a/b", "sys/fs/cgroup/memory", "memory.limit_in_bytes", "9223372036854771712"],
])("the launchers apply the memory limit of a parent cgroup (%j)", (membership, hierarchy, file, unlimited) => {
  write("proc/self/cgroup", membership);
  write(`${hierarchy}/a/b/${file}`, unlimited);
  write(`${hierarchy}/a/${file}`, String(8 * gib));
  expect(runWith(64, printOptions)).toBe("--max-old-space-size=6144");
});

test("Node applies the limit, unless the operator sets another", () => {
  const printGiB = [process.execPath, "-p", "Math.floor(v8.getHeapStatistics().heap_size_limit / 2 ** 30)"];
  expect(runWith(64, printGiB)).toBe("48");
  expect(runWith(64, printGiB, { NODE_OPTIONS: "--max-old-space-size=1024" })).toBe("1");
});

test.each([
  ["mesos-master", "--version", true],
  ["marathon", "--version", true],
  ["mesolite-dns", "--version", true],
  ["mesolite-proxy", "--version", true],
  ["mesos-init-wrapper", "master", true],
  ["mesos-init-wrapper", "slave", false],
  ["mesos-agent", "--version", false],
])("%s %s, started through a symbolic link, raises the limit: %s", (name, argument, isRaised) => {
  // The copy of the launcher finds a script that does not depend on this machine's memory, and a `node` that prints its options.
  write(`bin/${name}`, readFileSync(join(bin, name), "utf8"));
  write("bin/heap-limit.sh", "raise_heap_limit() { export NODE_OPTIONS=raised; }");
  write("node", '#!/bin/sh\necho "$NODE_OPTIONS:$2"');
  symlinkSync(join(root, "bin", name), join(root, name));
  const output = execFileSync("/bin/sh", [join(root, name), argument], {
    env: { PATH: `${root}:/usr/bin:/bin` },
    encoding: "utf8",
  });
  expect(output).toBe(`${isRaised ? "raised" : ""}:${argument}\n`);
});
