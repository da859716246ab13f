/** A test fixture for Docker containers on the host's engine, with a temporary directory. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ContainerSpec, DockerSpec } from "@mesolite/base";
import { docker, importShellImage } from "../../../tests/docker/image.ts";
import { engineSocket } from "../../../tests/support/needs.ts";
import type { Behaviour, ContractHarness } from "../src/contract/cases.ts";
import { DockerContainerizer, type DockerContainerizerOptions } from "../src/docker/docker-containerizer.ts";
import type { Isolator } from "../src/isolators/isolator.ts";
import { chooseIsolators, type IsolatorOptions } from "../src/isolators/table.ts";
import { startLaunching } from "../src/launching.ts";
import { ownerTag } from "../src/process/script-runner.ts";

/** Unique to this process, because the image is removed at the end while other test files may still need theirs. */
export const shellImage = `mesolite-test/shell:${randomUUID()}`;

type DockerWorldOptions = Omit<DockerContainerizerOptions, "isolators"> &
  Pick<IsolatorOptions, "enableCfs" | "pidsLimit" | "disk"> & { readonly isolation: string };

export interface DockerWorld extends ContractHarness {
  readonly directory: string;
  readonly log: string[];
  /** @param more isolators in addition to those of the table */
  make(overrides?: Partial<DockerWorldOptions>, more?: readonly Isolator[]): Promise<DockerContainerizer>;
  command(value: string, more?: Partial<ContainerSpec>, docker?: Partial<DockerSpec>): ContainerSpec;
  /** Returns the names of this fixture's containers in the engine, running or not. */
  names(): readonly string[];
  remove(): void;
}

/** @param socketPath the socket of an engine other than the host's */
export function dockerWorld(socketPath = engineSocket, parent = tmpdir()): DockerWorld {
  importShellImage(socketPath, shellImage);
  const directory = mkdtempSync(join(parent, "mesolite-docker-"));
  const owner = join(directory, "work");
  const log: string[] = [];
  const base = { runtimeDir: join(directory, "run"), owner, log: (message: string) => void log.push(message) };
  const command: DockerWorld["command"] = (value, more = {}, settings = {}) => {
    const containerId = randomUUID();
    return {
      containerId,
      frameworkId: "f",
      executorId: "e",
      taskId: "t",
      sandboxDir: join(owner, containerId),
      containerizer: "docker",
      command: { kind: "shell", value },
      docker: {
        image: shellImage,
        network: "NONE",
        portMappings: [],
        privileged: false,
        forcePullImage: false,
        parameters: [],
        volumes: [],
        ...settings,
      },
      volumes: [],
      cpus: 0.1,
      memMiB: 64,
      environment: {},
      uris: [],
      ...more,
    };
  };
  const names = () =>
    docker(socketPath, "ps", "-a", "--filter", `label=mesolite.owner=${ownerTag(owner)}`, "--format", "{{.Names}}")
      .split("\n")
      .filter((name) => name !== "");
  return {
    directory,
    log,
    command,
    names,
    hasSandboxes: true,
    stepTimeoutMs: 50_000,
    async make(overrides = {}, more = []) {
      const launching = startLaunching({
        ...base,
        fetcher: { cacheDir: join(directory, "fetch"), cacheBytes: 1e6, stallTimeoutMs: 5000 },
      });
      const options = {
        ...base,
        socketPath,
        sandboxDirectory: "/mnt/mesos/sandbox",
        enableCfs: false,
        pidsLimit: 100,
        switchUser: false,
        removeDelayMs: 0,
        killOrphans: true,
        ...overrides,
      };
      const chosen = chooseIsolators(options.isolation, { ...options, containerizer: "docker", runner: launching.runner });
      const containerizer = new DockerContainerizer({ ...options, isolators: [...chosen, ...more] }, launching);
      const close = containerizer.close.bind(containerizer);
      return Object.assign(containerizer, { close: () => close().then(launching.close) });
    },
    spec: (behaviour) =>
      command(commandOf(behaviour), {}, behaviour.kind === "unstartable" ? { image: "127.0.0.1:1/no/such-image" } : {}),
    remove() {
      for (const name of names()) docker(socketPath, "rm", "-fv", name);
      docker(socketPath, "rmi", "-f", shellImage);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** A container's pid 1 ignores signals that it does not handle. */
function commandOf(behaviour: Behaviour): string {
  switch (behaviour.kind) {
    case "exit":
      return `sleep ${behaviour.afterMs / 1000}; exit ${behaviour.code}`;
    case "stubborn":
      return "trap '' TERM; while :; do sleep 1; done";
    case "forever":
    case "unstartable":
      return "trap 'exit 143' TERM; sleep 3600 & wait";
  }
}
