/**
 * The two top-level cgroups that separate the daemons of a machine from the work that its agent does for tasks. With cgroup v1,
 * they exist only in the cpu hierarchy.
 */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { kernelCgroupFiles, parsePids } from "./cgroups.ts";

export { cpuShares, cpuWeight } from "./cgroup-limits.ts";

export const daemonsCgroup = "mesolite-daemons";
/** Has the default weight. */
export const helpersCgroup = "mesolite-helpers";
/** Set for an agent that has priority over its tasks. */
export const priorityVariable = "MESOLITE_DAEMON_PRIORITY";

export interface CpuCgroup {
  readonly version: 1 | 2;
  /** The mount point of the hierarchy. */
  readonly root: string;
  readonly path: string;
  /** Whether a process would escape a limit by moving from here to a top-level cgroup. */
  readonly isLimited: boolean;
}

const limitFiles = ["cpu.cfs_quota_us", "cpu.max", "cpuset.cpus", "io.max", "memory.high", "memory.max"];

/** @returns undefined if this process has no cpu cgroup, or if a container hides its path */
export function ownCpuCgroup(hierarchy = "/sys/fs/cgroup", membership = textOf("/proc/self/cgroup")): CpuCgroup | undefined {
  const version = existsSync(`${hierarchy}/cgroup.controllers`) ? 2 : 1;
  const root = version === 2 ? hierarchy : `${hierarchy}/cpu`;
  const path = (version === 2 ? /^0::(.*)/m : /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)/m).exec(membership)?.[1];
  if (path === undefined || !existsSync(join(root, path, "cgroup.procs"))) return undefined;
  const names = path.split("/").filter((name) => name !== "");
  const isLimited = names.some((_, index) =>
    limitFiles.some((file) => /^\d/.test(textOf(join(root, ...names.slice(0, index + 1), file)))),
  );
  return { version, root, path, isLimited };
}

/**
 * Only the host's root cgroup, which has no `cgroup.type`, can both contain processes and enable controllers. In a container without
 * an init system, this moves the processes to a child, as Docker-in-Docker does. The container's limits still apply to them.
 */
export function vacateRoot(hierarchy: string): void {
  if (!existsSync(`${hierarchy}/cgroup.type`)) return;
  // A process may fork before it is moved.
  for (let round = 0; round < 5; round++)
    for (const pid of parsePids(kernelCgroupFiles.read(`${hierarchy}/cgroup.procs`) ?? "")) {
      kernelCgroupFiles.mkdir(`${hierarchy}/init`);
      try {
        kernelCgroupFiles.write(`${hierarchy}/init/cgroup.procs`, String(pid));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
      }
    }
}

const dropPriority =
  'echo 0 2> /dev/null > "$0"; echo 0 2> /dev/null > /proc/self/oom_score_adj; ionice -c 0 -p $$ 2> /dev/null; exec "$@"';

/** Returns the program and the arguments that run a command without the agent's priority, for tasks and for bulk work. */
export function withoutPriority(program: string, args: readonly string[]): [string, readonly string[]] {
  if (process.env[priorityVariable] === undefined) return [program, args];
  return ["/bin/sh", ["-c", dropPriority, helpersFile() ?? "/dev/null", program, ...args]];
}

function helpersFile(): string | undefined {
  try {
    const own = ownCpuCgroup();
    if (!own || own.isLimited) return undefined;
    mkdirSync(join(own.root, helpersCgroup), { recursive: true });
    return join(own.root, helpersCgroup, "cgroup.procs");
  } catch {
    return undefined; // The hierarchy is read-only, so the agent has no higher weight either.
  }
}

function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}
