/** Builds the shell script that starts as root and replaces itself with a daemon that has its own user ID. */
import { realpathSync, statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { shellWord } from "@mesolite/base";
import type { ProcessSpec } from "../process-spec.ts";

export interface Launch {
  readonly uid: number;
  readonly bindsLowPorts: boolean;
  /** The files and directories that the daemon must reach, even if other users cannot enter a directory above them. */
  readonly paths: readonly string[];
  /** Shell commands that give the daemon the files that root has created. A failure, as on a read-only disk, is ignored. */
  readonly handOver: readonly string[];
}

type Command = Pick<ProcessSpec, "command" | "args">;

export function launcher({ uid, bindsLowPorts, paths, handOver }: Launch, { command, args }: Command): Command {
  const mounts = mountCommands(paths);
  const capabilities = bindsLowPorts ? " --inh-caps=+net_bind_service --ambient-caps=+net_bind_service" : "";
  const drop = `exec setpriv --reuid=${uid} --regid=${uid} --clear-groups --no-new-privs${capabilities} -- "$@"`;
  const inNamespace = ["mask=$(umask)", "umask 022", ...mounts, "cd /", 'umask "$mask"', drop].join("; ");
  const script = [
    "export HOME=/ PATH=/usr/sbin:/usr/bin:/sbin:/bin:$PATH",
    ...handOver,
    mounts.length === 0 ? drop : `exec unshare --mount --propagation slave sh -ec ${shellWord(inNamespace)} sh "$@"`,
  ];
  return { command: "/bin/sh", args: ["-c", script.join("; "), "sh", command, ...args] };
}

/** Returns the program's path, or its target if the links to it may pass through a directory that other users cannot enter. */
export function reachableProgram(path: string): string {
  const target = realpathSync(path);
  return (closedAncestor(path) ?? closedAncestor(target)) === undefined ? path : target;
}

/**
 * In the daemon's own mount namespace, covers each closed directory, such as /root, with an empty one that has only the given paths.
 * The shell's working directory still refers to the covered one.
 */
function mountCommands(paths: readonly string[]): string[] {
  const all = [...new Set(paths.flatMap((path) => [resolve(path), realpathSync(path)]))].sort();
  const targets = all.filter((path) => !all.some((other) => path.startsWith(`${other}/`) && closedAncestor(other) !== undefined));
  const byCover = new Map<string, Set<string>>();
  for (const target of targets) {
    const closed = closedAncestor(target);
    if (closed === undefined) continue;
    const [cover, source] = [realpathSync(closed), realpathSync(target)];
    const from = source.startsWith(`${cover}/`) ? `./${relative(cover, source)}` : source;
    const to = resolve(cover, relative(closed, target));
    const create = statSync(source).isDirectory() ? "mkdir -p" : `mkdir -p ${shellWord(dirname(to))}; touch`;
    const bind = `${create} ${shellWord(to)}; mount -n --no-canonicalize --rbind ${shellWord(from)} ${shellWord(to)}`;
    byCover.set(cover, (byCover.get(cover) ?? new Set<string>()).add(bind));
  }
  return [...byCover].flatMap(([cover, binds]) => [
    `cd ${shellWord(cover)}`,
    `mount -n -t tmpfs -o mode=755,size=1m tmpfs ${shellWord(cover)}`,
    ...binds,
  ]);
}

/** Returns the highest directory above the path that other users cannot enter. */
function closedAncestor(path: string): string | undefined {
  const parent = dirname(path);
  if (parent === dirname(parent)) return undefined;
  return closedAncestor(parent) ?? (statSync(parent).mode & 0o001 ? undefined : parent);
}
