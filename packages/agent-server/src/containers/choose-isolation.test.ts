import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Logger } from "@mesolite/runtime";
import type { IsolationOptions } from "../agent-options.ts";
import { chooseIsolation } from "./choose-isolation.ts";

let hierarchy = "";
beforeEach(() => void (hierarchy = mkdtempSync(join(tmpdir(), "cgroups-"))));
afterEach(() => rmSync(hierarchy, { recursive: true }));

const log = { info: () => {}, warn: () => {} } as unknown as Logger;
const defaultIsolation = "cgroups/cpu,cgroups/mem,cgroups/pids";

/** Chooses the isolation on a host whose cgroup v2 hierarchy has the given controllers. */
function choose(controllers: string, isolation?: string) {
  writeFileSync(`${hierarchy}/cgroup.controllers`, `${controllers}\n`);
  return chooseIsolation({ ...options(), isolation }, log);
}

const options = () =>
  ({ defaultIsolation, hierarchy, root: "mesos", cpus: 0.5, enableCfs: false, pidsLimit: 100 }) as IsolationOptions;

function addVersion1(): void {
  for (const name of ["cpu", "cpuacct", "memory", "freezer"]) {
    mkdirSync(`${hierarchy}/${name}`);
    writeFileSync(`${hierarchy}/${name}/cgroup.procs`, "");
  }
}

test("sets the combined CPU weight of all tasks from the offered CPUs, up to those of the host", () => {
  addVersion1();
  chooseIsolation(options(), log);
  expect(readFileSync(`${hierarchy}/cpu/mesos/cpu.shares`, "utf8")).toBe("512");
  choose("cpu memory pids");
  expect(readFileSync(`${hierarchy}/mesos/cpu.weight`, "utf8")).toBe("50");
  chooseIsolation({ ...options(), cpus: 50 * availableParallelism() }, log);
  expect(readFileSync(`${hierarchy}/mesos/cpu.weight`, "utf8")).toBe(`${Math.min(100 * availableParallelism(), 10_000)}`);
});

test("without --isolation, uses the default isolators that the host supports and reports the rest", () => {
  expect(choose("cpu memory pids")).toMatchObject({ names: defaultIsolation, cgroups: { version: 2 } });
  const some = choose("cpu memory");
  expect(some).toMatchObject({ names: "cgroups/cpu,cgroups/mem", cgroups: { version: 2 } });
  expect(some.limitsWarning).toMatch(/^Tasks run without cgroups\/pids: .* has no pids controller: /);
  const none = choose("");
  expect(none).toMatchObject({ names: "posix/cpu,posix/mem", limitsWarning: expect.stringContaining("no cpu and no memory") });
  expect(none.cgroups).toBeUndefined();
});

test("fails to start if a requested isolator is unavailable, and names what is missing", () => {
  expect(() => choose("cpu memory", "cgroups/mem,cgroups/pids")).toThrow(
    /^agent: --isolation=cgroups\/mem,cgroups\/pids: .* has no pids controller: .*; or remove it from --isolation$/,
  );
  expect(() => choose("", "cgroups/mem")).toThrow(/; run as root, or choose --isolation=posix\/cpu,posix\/mem$/);
  expect(choose("cpu memory", "cgroups/mem").names).toBe("cgroups/mem");
  expect(choose("cpu memory", "posix/cpu").limitsWarning).toBe(
    "Tasks run without CPU, memory and process limits: --isolation=posix/cpu",
  );
});

test("with cgroup v1, explains how to mount a controller that the kernel supports", () => {
  addVersion1();
  expect(() => chooseIsolation({ ...options(), isolation: "cgroups/pids" }, log)).toThrow(
    /there is no pids controller at .*\/pids: (mkdir -p .* && mount -t cgroup -o pids pids .*\/pids|this kernel|boot the kernel)/,
  );
});
