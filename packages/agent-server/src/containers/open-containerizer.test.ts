import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ContainerSpec } from "@mesolite/base";
import { createLogger } from "@mesolite/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { AgentOptions } from "../agent-options.ts";
import { openContainerizer, type OpenedContainerizer } from "./open-containerizer.ts";

let place = "";
let lines = "";
beforeEach(() => {
  place = mkdtempSync(join(tmpdir(), "mesolite-open-"));
  lines = "";
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(place, { recursive: true });
});

/** Opens the containerizer as an agent with the given --isolation would. */
function open(isolation: string, systemdRuntimeDir?: string): Promise<OpenedContainerizer> {
  return openContainerizer({
    runtimeDir: join(place, "run"),
    core: { workDir: join(place, "work"), containerizers: ["mesos"], switchUser: false },
    isolation: { isolation, hierarchy: join(place, "cgroup"), root: "mesos", cpus: 1, enableCfs: false, disk: {} },
    systemdRuntimeDir,
    info: {},
    fetcher: { cacheDir: join(place, "fetch"), cacheBytes: 1e6, stallTimeoutMs: 5_000 },
    log: createLogger({ program: "mesos-agent", terminal: { write: (line) => (lines += line) } }),
  } as unknown as AgentOptions);
}

test("warns about each --isolation entry that has no effect, in any position", async () => {
  const { containerizer } = await open("posix/cpu,namespaces/pid,posix/mem,gpu/nvidia,disk/xfs");
  await containerizer.close();
  expect(lines.match(/(?<=--isolation: )\S+(?= has no effect)/g)).toEqual(["namespaces/pid", "disk/xfs"]);
});

test("without cgroup v2, puts a task in the systemd executor slice so that it outlives the agent's unit", async () => {
  const slice = join(place, "cgroup/systemd/mesos_executors.slice");
  for (const directory of ["bin", "systemd", "cgroup/systemd", "sandbox"]) mkdirSync(join(place, directory), { recursive: true });
  writeFileSync(join(place, "cgroup/systemd/cgroup.procs"), "");
  writeFileSync(join(place, "bin/systemctl"), "#!/bin/sh\n");
  chmodSync(join(place, "bin/systemctl"), 0o755);
  vi.stubEnv("PATH", `${join(place, "bin")}:${process.env["PATH"]}`);
  const { containerizer } = await open("posix/cpu,posix/mem", join(place, "systemd"));
  const spec: ContainerSpec = {
    containerId: "c1",
    frameworkId: "f",
    executorId: "e",
    taskId: "t",
    sandboxDir: join(place, "sandbox/c1"),
    containerizer: "mesos",
    command: { kind: "shell", value: "true" },
    volumes: [],
    cpus: 0.1,
    memMiB: 32,
    environment: {},
    uris: [],
  };
  const ended = new Promise((resolve) => containerizer.onExit(resolve));
  expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
  await ended;
  await containerizer.destroy(spec.containerId);
  await containerizer.close();
  expect(readFileSync(join(slice, "cgroup.procs"), "utf8")).toMatch(/^\d+\n$/);
});
