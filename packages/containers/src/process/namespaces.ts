/**
 * Describes how a container's view of the host differs from that of other processes. Some directories can be read-only
 * (bind-mounted onto themselves), and shared memory can be private. Both require a mount namespace. All paths and symlinks still
 * resolve as they do on the host.
 */
import { type ContainerVolume, type LinuxSettings, shellWord } from "@mesolite/base";
import { type BindMount, type NamespaceType, namespaceTypes } from "../launch-plan.ts";
import type { ProcessPlan } from "./apply-plan.ts";
import { startInit, viewCommands } from "./private-view.ts";

export interface CommandView {
  /** The directories to mount read-only. These paths must be modifiable only by the agent. See `readOnlyDirectories`. */
  readonly readOnly: readonly string[];
  readonly ipc?: LinuxSettings["ipc"];
  /** The mounts and namespaces that isolators add. */
  readonly plan?: Pick<ProcessPlan, "mounts" | "namespaces" | "view" | "hostname"> | undefined;
}

const none: readonly string[] = [];

/**
 * Returns the directories to mount read-only. Only persistent volumes qualify. A host path that the task specifies is unsafe to
 * mount, because the task could change what the path points to during the mount.
 */
export function readOnlyDirectories(volumes: readonly ContainerVolume[]): readonly string[] {
  const found = volumes.flatMap(({ hostPath, isPersistent, readOnly }) =>
    isPersistent && readOnly && hostPath ? [hostPath] : [],
  );
  return found.length === 0 ? none : found;
}

/**
 * Returns script lines that run `before`, and then re-execute the script in the container's namespaces under the same pid.
 * @param failed shell code to run if the host does not permit the namespaces. It must exit the shell.
 * @param holder the pid of a process that is already in the container's namespaces. If given, the script joins that process's
 * namespaces.
 */
export function inNamespaces(
  { readOnly, ipc, plan }: CommandView,
  before: readonly string[],
  failed: string,
  holder?: number,
): readonly string[] {
  const { created, joined } = namespaceOptions({ ...(ipc && { ipc: { kind: "new" } }), ...plan?.namespaces });
  const planned = plan?.mounts ?? [];
  const view = plan?.view;
  if (!view && readOnly.length + planned.length + created.length + joined.length === 0) return before;
  const restartIn = (enter: string, options = ""): readonly string[] => [
    'if [ -z "$1" ]; then',
    ...before,
    `${enter} true || { ${failed}; }`,
    `exec ${enter}${options} /bin/sh "$0" again`,
    "fi",
  ];
  // `holder` is 0 for a container without a command, which has no process whose namespaces could be joined.
  if (holder && (view || planned.length + created.length + joined.length > 0)) {
    const pids = view ? [`--no-fork --pid=/proc/${holder}/ns/pid_for_children`] : [];
    return restartIn(
      [`nsenter --target ${holder} --mount`, ...created, ...joined.map((option) => option.replace(/=.*/s, "")), ...pids].join(
        " ",
      ),
    );
  }
  const mounts = [...readOnly.map((path) => ({ hostPath: path, containerPath: path, readOnly: true })), ...planned].map(
    mountCommand,
  );
  if (ipc) mounts.push(`mount -n -t tmpfs -o ${memoryOptions(ipc)} shm /dev/shm`);
  if (plan?.hostname) mounts.push(`echo ${shellWord(plan.hostname)} > /proc/sys/kernel/hostname`);
  const enter = [...(joined.length === 0 ? [] : ["nsenter", ...joined]), "unshare --mount", ...created].join(" ");
  if (view)
    return [
      'if [ -z "$1" ]; then',
      ...before,
      `${enter} true && ${startInit} || { ${failed}; }`,
      `exec nsenter --no-fork --pid=/proc/$init/ns/pid ${enter} --propagation slave /bin/sh "$0" "$init"`,
      "fi",
      `trap 'kill -9 "$1"' EXIT`,
      `{ ${[...viewCommands(view), ...mounts].join(" && ")}; } || { ${failed}; }`,
    ];
  return [
    ...restartIn(enter, " --propagation slave"),
    ...(mounts.length === 0 ? [] : [`{ ${mounts.join(" && ")}; } || { ${failed}; }`]),
  ];
}

/** Returns the lines that end a container's PID namespace after its command, which kills all processes in it. */
export function leaveNamespaces(plan: CommandView["plan"]): readonly string[] {
  return plan?.view ? ["trap - EXIT", 'kill -9 "$1" 2> /dev/null'] : [];
}

const optionNames: Readonly<Record<NamespaceType, string>> = { network: "--net", ipc: "--ipc", uts: "--uts" };

/** Returns the options of `unshare` and `nsenter` for the namespaces to create and to join. */
function namespaceOptions(namespaces: ProcessPlan["namespaces"]): Readonly<Record<"created" | "joined", readonly string[]>> {
  const created: string[] = [];
  const joined: string[] = [];
  for (const type of namespaceTypes) {
    const namespace = namespaces[type];
    if (namespace?.kind === "new") created.push(optionNames[type]);
    if (namespace?.kind === "join") joined.push(`${optionNames[type]}=${shellWord(namespace.path)}`);
  }
  return { created, joined };
}

function mountCommand({ hostPath, containerPath, readOnly, noDevices }: BindMount): string {
  const target = shellWord(containerPath);
  const bind = `mount -n --bind ${shellWord(hostPath)} ${target}`;
  const options = [...(readOnly ? ["ro"] : []), ...(noDevices ? ["nodev"] : [])];
  return options.length === 0 ? bind : `${bind} && mount -n -o remount,bind,${options.join(",")} ${target}`;
}

function memoryOptions({ shmMiB }: NonNullable<CommandView["ipc"]>): string {
  return ["nosuid,nodev,mode=1777", ...(shmMiB === undefined ? [] : [`size=${shmMiB}m`])].join(",");
}
