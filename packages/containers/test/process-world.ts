/** A test fixture for process containers, with a temporary directory. */
import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, rmdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ContainerSpec } from "@mesolite/base";
import type { Behaviour, ContractHarness } from "../src/contract/cases.ts";
import type { Isolator } from "../src/isolators/isolator.ts";
import { chooseIsolators, type IsolatorOptions } from "../src/isolators/table.ts";
import { type LaunchingOptions, startLaunching } from "../src/launching.ts";
import { ProcessContainerizer, type ProcessContainerizerOptions } from "../src/process/containerizer/process-containerizer.ts";

type ProcessWorldOptions = Omit<ProcessContainerizerOptions, "isolators"> &
  LaunchingOptions &
  Pick<IsolatorOptions, "enableCfs" | "pidsLimit" | "disk"> & { readonly isolation?: string };

export interface ProcessWorld extends ContractHarness {
  readonly directory: string;
  readonly options: ProcessWorldOptions;
  readonly log: string[];
  /** @param more isolators in addition to those of the table */
  make(more?: readonly Isolator[]): Promise<ProcessContainerizer & { readonly helperPid: number | undefined }>;
  command(value: string, more?: Partial<ContainerSpec>): ContainerSpec;
  remove(): void;
}

/** @param parent the default may be a tmpfs, which has no disk I/O and no page cache to reclaim */
export function processWorld(overrides: Partial<ProcessWorldOptions> = {}, parent = tmpdir()): ProcessWorld {
  const directory = mkdtempSync(join(parent, "mesolite-containers-"));
  const log: string[] = [];
  const options: ProcessWorldOptions = {
    runtimeDir: join(directory, "run"),
    owner: join(directory, "work"),
    cgroups: undefined,
    enableCfs: false,
    pidsLimit: 100,
    switchUser: true,
    fetcher: { cacheDir: join(directory, "fetch"), cacheBytes: 1e6, stallTimeoutMs: 5000 },
    log: (message) => log.push(message),
    ...overrides,
  };
  const command = (value: string, more: Partial<ContainerSpec> = {}): ContainerSpec => {
    const containerId = randomUUID();
    return {
      containerId,
      frameworkId: "f",
      executorId: "e",
      taskId: "t",
      sandboxDir: join(directory, "work", containerId),
      containerizer: "mesos",
      command: { kind: "shell", value },
      volumes: [],
      cpus: 0.1,
      memMiB: 32,
      environment: {},
      uris: [],
      ...more,
    };
  };
  return {
    directory,
    options,
    log,
    command,
    hasSandboxes: true,
    stepTimeoutMs: 50_000,
    make: async (more = []) => {
      const launching = startLaunching(options);
      const isolators = [...chooseIsolators(options.isolation, { ...options, runner: launching.runner }), ...more];
      const containerizer = new ProcessContainerizer({ ...options, isolators }, launching);
      const close = containerizer.close.bind(containerizer);
      return Object.defineProperty(Object.assign(containerizer, { close: () => close().then(launching.close) }), "helperPid", {
        get: () => launching.runner.helperPid,
      }) as ProcessContainerizer & { readonly helperPid: number | undefined };
    },
    spec: (behaviour) => command(commandOf(behaviour), behaviour.kind === "unstartable" ? { uris: [missing] } : {}),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}

/**
 * Removes the empty root directories of a test's cgroups.
 * @throws if a container's cgroup is left in them
 */
export function removeCgroupRoot(root: string): void {
  for (const path of [
    root,
    ...["cpu", "cpuacct", "memory", "freezer", "pids", "blkio", "devices"].map((name) => `${name}/${root}`),
  ]) {
    if (existsSync(`/sys/fs/cgroup/${path}`)) rmdirSync(`/sys/fs/cgroup/${path}`);
  }
}

const missing = { value: "/nonexistent/file", executable: false, extract: true, cache: false };

function commandOf(behaviour: Behaviour): string {
  switch (behaviour.kind) {
    case "exit":
      return `sleep ${behaviour.afterMs / 1000}; exit ${behaviour.code}`;
    case "stubborn":
      return "trap '' TERM; while :; do sleep 1; done";
    case "forever":
    case "unstartable":
      return "sleep 3600";
  }
}
