/**
 * What the processes of one container see of the machine in another way than all others: directories that they cannot write to, which are
 * mounted onto themselves, read-only, and shared memory of their own. That takes a mount namespace; every path and link goes on to lead where it did.
 */
import type { ContainerVolume, LinuxSettings } from "@mesolite/base";
import { type BindMount, type NamespaceType, namespaceTypes } from "../launch-plan.ts";
import type { ProcessPlan } from "./apply-plan.ts";
import { shellQuote } from "./shell-quote.ts";

export interface OwnPlace {
  /** Only such whose path nobody but the agent can change. */
  readonly readOnly: readonly string[];
  readonly ipc?: LinuxSettings["ipc"];
  /** The mounts and namespaces that isolators add. */
  readonly plan?: Pick<ProcessPlan, "mounts" | "namespaces"> | undefined;
}

const none: readonly string[] = [];

/** Of host paths that a task names itself, it could swap the end while they are mounted. */
export function readOnlyDirectories(volumes: readonly ContainerVolume[]): readonly string[] {
  const found = volumes.flatMap(({ hostPath, isPersistent, readOnly }) =>
    isPersistent && readOnly && hostPath ? [hostPath] : [],
  );
  return found.length === 0 ? none : found;
}

/**
 * Lines for a script file that begin with `before` and go on in a place of their own, under the same pid.
 * @param failed what to do when the machine does not permit it: it must end the shell
 * @param holder a process that is in the place already, and is joined there
 */
export function inOwnPlace(
  { readOnly, ipc, plan }: OwnPlace,
  before: readonly string[],
  failed: string,
  holder?: number,
): readonly string[] {
  const { created, joined } = namespaceOptions({ ...(ipc && { ipc: { kind: "new" } }), ...plan?.namespaces });
  const planned = plan?.mounts ?? [];
  if (readOnly.length + planned.length + created.length + joined.length === 0) return before;
  const restartIn = (enter: string, options = ""): readonly string[] => [
    'if [ -z "$1" ]; then',
    ...before,
    `${enter} true || { ${failed}; }`,
    `exec ${enter}${options} /bin/sh "$0" again`,
    "fi",
  ];
  // A container without a command has no process to join: its pid is 0.
  if (holder && planned.length + created.length + joined.length > 0)
    return restartIn([`nsenter --target ${holder} --mount`, ...created, ...joined].join(" "));
  const mounts = [...readOnly.map((path) => ({ hostPath: path, containerPath: path, readOnly: true })), ...planned].map(
    mountCommand,
  );
  if (ipc) mounts.push(`mount -n -t tmpfs -o ${memoryOptions(ipc)} shm /dev/shm`);
  const enter = [...(joined.length === 0 ? [] : ["nsenter", ...joined]), "unshare --mount", ...created].join(" ");
  return [
    ...restartIn(enter, " --propagation slave"),
    ...(mounts.length === 0 ? [] : [`{ ${mounts.join(" && ")}; } || { ${failed}; }`]),
  ];
}

const optionNames: Readonly<Record<NamespaceType, string>> = { network: "--net", ipc: "--ipc", uts: "--uts" };

/** Returns the options of `unshare` and `nsenter` for the namespaces to create and to join. */
function namespaceOptions(namespaces: ProcessPlan["namespaces"]): Readonly<Record<"created" | "joined", readonly string[]>> {
  const created: string[] = [];
  const joined: string[] = [];
  for (const type of namespaceTypes) {
    const namespace = namespaces[type];
    if (namespace?.kind === "new") created.push(optionNames[type]);
    if (namespace?.kind === "join") joined.push(`${optionNames[type]}=${shellQuote(namespace.path)}`);
  }
  return { created, joined };
}

function mountCommand({ hostPath, containerPath, readOnly }: BindMount): string {
  const target = shellQuote(containerPath);
  const bind = `mount -n --bind ${shellQuote(hostPath)} ${target}`;
  return readOnly ? `${bind} && mount -n -o remount,bind,ro ${target}` : bind;
}

function memoryOptions({ shmMiB }: NonNullable<OwnPlace["ipc"]>): string {
  return ["nosuid,nodev,mode=1777", ...(shmMiB === undefined ? [] : [`size=${shmMiB}m`])].join(",");
}
