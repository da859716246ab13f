/**
 * Separates a confined container from the others, which may run as the same user. Empty file systems cover the directories in which
 * the agent keeps the data of tasks, and the container's own directories are mounted back at their usual paths. A PID namespace
 * hides the other processes, whose `/proc/PID/root` would lead around those mounts.
 */
import { mkdirSync } from "node:fs";
import { dirname, relative } from "node:path";
import { type ContainerSpec, shellWord } from "@mesolite/base";
import { persistentDirectory } from "../sandbox/persistent-volumes.ts";
import { parentSandbox } from "../sandbox/shared-volumes.ts";

export interface PrivateView {
  readonly hidden: readonly string[];
  /** The directories that stay visible. Root mounts them, so no task may be able to replace any part of these paths. */
  readonly kept: readonly string[];
  /** Set if the container has its own `/tmp`, which is in its sandbox, and its own `/dev/shm`. */
  readonly tmp?: {
    readonly sandboxDir: string;
    /** The entries of the machine's `/tmp` that stay visible, because the agent or the container needs them. */
    readonly kept: readonly string[];
  };
}

const tmpName = ".tmp";

/**
 * @param parent the view of the parent container, unless that runs no command
 * @param ofAgent the directories of the agent
 */
export function privateViewOf(
  spec: ContainerSpec,
  hidden: readonly string[],
  parent: PrivateView | undefined,
  ofAgent: readonly string[],
): PrivateView {
  // A directory that is created later could no longer be covered.
  for (const directory of hidden) mkdirSync(directory, { recursive: true });
  const outer = parent?.kept ?? [spec.parent === undefined ? spec.sandboxDir : parentSandbox(spec.sandboxDir)];
  const volumes = spec.volumes.flatMap((volume) => persistentDirectory(volume) ?? []);
  const secrets = hidden
    .map((directory) => `${directory}/${spec.containerId}`)
    .filter((own) => spec.volumes.some(({ hostPath = "" }) => dirname(hostPath) === own));
  return {
    hidden: [...new Set(hidden)].filter((path) => !hidden.some((other) => path.startsWith(`${other}/`))),
    kept: [...new Set([...outer, ...volumes, ...secrets])],
    ...(spec.linux?.hasPrivateTmp && { tmp: privateTmp(spec, [...ofAgent, ...hidden]) }),
  };
}

function privateTmp(
  { sandboxDir, volumes, environment }: ContainerSpec,
  ofAgent: readonly string[],
): NonNullable<PrivateView["tmp"]> {
  const needed = [...ofAgent, environment["MESOS_DOMAIN_SOCKET"], ...volumes.map(({ hostPath }) => hostPath)];
  return { sandboxDir, kept: [...new Set(needed.flatMap((path) => /^\/tmp\/([^/]+)/.exec(path ?? "")?.[1] ?? []))] };
}

/** The task can replace any entry of its sandbox with a link, so root changes and mounts only a directory that it has entered. */
function tmpCommands({ sandboxDir, kept }: NonNullable<PrivateView["tmp"]>): readonly string[] {
  return [
    `cd -P ${shellWord(sandboxDir)}`,
    `mkdir -p ${tmpName}`,
    `cd -P ${tmpName}`,
    `[ "$PWD" = "$OLDPWD/${tmpName}" ]`,
    "chmod 1777 .",
    "exec 5< /tmp",
    "mount -n --no-canonicalize --bind -o nosuid,nodev . /tmp",
    ...kept
      .map(shellWord)
      .flatMap((name) => [
        `{ [ -d /proc/self/fd/5/${name} ] && mkdir ${name} || (set -C; : > ${name}); }`,
        `mount -n --no-canonicalize --rbind /proc/self/fd/5/${name} /tmp/${name}`,
      ]),
    "exec 5<&-",
    "mount -n -t tmpfs -o nosuid,nodev,mode=1777 shm /dev/shm",
  ];
}

/**
 * Shell code that creates a PID namespace, and sets `init` to the host's pid of its first process, which only reaps orphans. The
 * command does not become that process, because pid 1 ignores the signals for which it has no handler.
 */
export const startInit = `init=$(unshare --pid /bin/sh -c 'cd /; while sleep 2000000000 || [ $? -gt 128 ]; do :; done < /dev/null > /dev/null 2>&1 & echo $!')`;

/** Returns the commands that set up the view, for a shell whose children start in the new namespaces. */
export function viewCommands({ hidden, kept, tmp }: PrivateView): readonly string[] {
  const covers = hidden.flatMap((directory) => [
    // The working directory keeps referring to the covered files.
    `cd ${shellWord(directory)}`,
    `mount -n -t tmpfs -o mode=755,size=1m hidden ${shellWord(directory)}`,
    ...kept
      .filter((path) => `${path}/`.startsWith(`${directory}/`))
      .flatMap((path) => [
        `(umask 022 && exec mkdir -p ${shellWord(path)})`,
        // Root in a Docker container may have left a device node in a volume.
        `mount -n --no-canonicalize --bind -o nosuid,nodev ${shellWord(`./${relative(directory, path)}`)} ${shellWord(path)}`,
      ]),
  ]);
  return [
    ...covers,
    ...(tmp ? tmpCommands(tmp) : []),
    // The supervisor is outside the namespace, and reaches its own entry through its working directory.
    "cd /proc",
    "mount -n -t proc -o nosuid,nodev,noexec proc /proc",
    // Java and Open MPI name files in the shared /tmp after their pids, so each namespace counts from a different number.
    "(max=$(cat /proc/sys/kernel/pid_max); echo $(($$ * 7919 % max)) 2> /dev/null > /proc/sys/kernel/ns_last_pid || :)",
  ];
}
