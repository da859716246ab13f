import type { ContainerInfo, LinuxInfo } from "@mesolite/wire";
import type { Launchable } from "../state/task-run.ts";

type ContainerPredicate = (container: ContainerInfo) => boolean;

/**
 * The settings that process containers do not support, each with its error message. Failing the launch is better than silently
 * running without a requested setting.
 */
const unsupportedForProcesses: readonly (readonly [ContainerPredicate, string])[] = [
  [
    ({ volumes = [] }) => volumes.some(({ mode, source }) => mode === "RO" && !source?.secret),
    "mounts a volume read-only, which is not supported without an image. Set the volume's mode to RW, or use an image",
  ],
  [
    ({ volumes = [] }) => volumes.some(({ source }) => source?.docker_volume !== undefined),
    "uses a Docker volume driver, which requires a container of type DOCKER",
  ],
  [
    linuxInfoMatches(namesProfile),
    "sets a seccomp profile, which process containers do not support: use a container of type DOCKER with the parameter security-opt",
  ],
  [
    linuxInfoMatches(({ share_pid_namespace }) => share_pid_namespace === false),
    "requests its own pid namespace, which requires a container of type DOCKER",
  ],
];

/**
 * The settings that Docker containers do not support, each with its error message. "Parameters" in these messages are options of
 * `docker run`.
 */
const unsupportedForDocker: readonly (readonly [ContainerPredicate, string])[] = [
  [
    linuxInfoMatches(namesProfile),
    "sets a seccomp profile in linux_info: use the Docker parameter security-opt with a path on the agent instead",
  ],
];

/** @returns a status message that names the first unsupported setting, or undefined if there is none */
export function unsupportedSettings(task: Launchable, containerizer: "mesos" | "docker"): string | undefined {
  const { container } = task;
  if (!container) return undefined;
  const found = (containerizer === "docker" ? unsupportedForDocker : unsupportedForProcesses).find(([matches]) =>
    matches(container),
  );
  return found && `The container ${found[1]}`;
}

function linuxInfoMatches(matches: (info: LinuxInfo) => boolean): ContainerPredicate {
  return ({ linux_info }) => linux_info !== undefined && matches(linux_info);
}

function namesProfile({ seccomp }: LinuxInfo): boolean {
  return seccomp !== undefined && seccomp.unconfined !== true;
}
