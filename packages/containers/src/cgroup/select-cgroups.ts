/** Detects which cgroups this process can use on this host. */
import { constants, accessSync, existsSync, mkdirSync, readdirSync, readlinkSync, rmdirSync } from "node:fs";
import { basename } from "node:path";
import { err, ok, type Result } from "@mesolite/base";
import { type Cgroups, kernelCgroupFiles, type OptionalController } from "./cgroups.ts";
import { type CgroupRoots, cgroupsV1 } from "./cgroup-v1.ts";
import { cgroupsV2, controllersV2, subtreeControl } from "./cgroup-v2.ts";
import { vacateRoot } from "./daemon-cgroups.ts";

/**
 * Returns the cgroup backend for `roots`, after testing it by creating and removing a cgroup.
 * @param wanted the controllers needed in addition to cpu and memory
 * @returns on failure, a message that says what is missing. The caller treats it as fatal only if `--isolation` requires cgroups.
 */
export function selectCgroups(roots: CgroupRoots, wanted: readonly OptionalController[] = []): Result<Cgroups> {
  const v2 = existsSync(`${roots.hierarchy}/cgroup.controllers`);
  const missing = v2 ? missingV2(roots.hierarchy, wanted) : missingV1(roots.hierarchy, wanted);
  if (missing) return err(missing);
  try {
    const probe = `${roots.hierarchy}/${v2 ? "" : "memory/"}${roots.root}`;
    mkdirSync(`${probe}/mesolite-probe-${process.pid}`, { recursive: true });
    rmdirSync(`${probe}/mesolite-probe-${process.pid}`);
    if (v2) vacateRoot(roots.hierarchy);
    if (v2)
      for (const parent of [roots.hierarchy, probe])
        kernelCgroupFiles.write(`${parent}/cgroup.subtree_control`, subtreeControl(controllersV2(wanted)));
    else if (wanted.includes("blkio")) enableIoAccounting(roots);
  } catch (error) {
    return err(describeFailure(error, roots.hierarchy));
  }
  return ok(v2 ? cgroupsV2(roots, undefined, wanted) : cgroupsV1({ ...roots, mounts: mountsV1(roots) }, undefined, wanted));
}

/**
 * `/sys/fs/cgroup/cpu` is usually a symlink to `cpu,cpuacct`. Resolving the links keeps a process from joining that hierarchy
 * twice.
 */
function mountsV1({ hierarchy }: CgroupRoots): Readonly<Record<string, string>> {
  const links = readdirSync(hierarchy, { withFileTypes: true }).filter((entry) => entry.isSymbolicLink());
  return Object.fromEntries(links.map(({ name }) => [name, basename(readlinkSync(`${hierarchy}/${name}`))]));
}

/**
 * Enables I/O accounting for all disks. Since Linux 6.10, cgroup v1 counts a disk's I/O only after a limit has been set on that
 * disk at least once, in any cgroup.
 */
function enableIoAccounting({ hierarchy, root }: CgroupRoots): void {
  const directory = `${hierarchy}/blkio/${root}`;
  mkdirSync(directory, { recursive: true });
  for (const name of readdirSync("/sys/block")) {
    const device = kernelCgroupFiles.read(`/sys/block/${name}/dev`)?.trim();
    try {
      for (const limit of ["9223372036854775807", "0"])
        // Set the highest accepted limit, then remove it.
        kernelCgroupFiles.write(`${directory}/blkio.throttle.read_bps_device`, `${device} ${limit}`);
    } catch {
      // Some devices cannot be throttled. Their I/O is not accounted for either.
    }
  }
}

function missingV2(hierarchy: string, wanted: readonly OptionalController[]): string | undefined {
  const offered = (kernelCgroupFiles.read(`${hierarchy}/cgroup.controllers`) ?? "").trim().split(" ");
  const missing = controllersV2(wanted).filter((name) => !offered.includes(name));
  if (missing.length === 0) return undefined;
  return `${hierarchy} has no ${missing.join(" and no ")} controller: ${howToEnable(missing[0] ?? "")}`;
}

function missingV1(hierarchy: string, wanted: readonly OptionalController[]): string | undefined {
  for (const name of ["cpu", "cpuacct", "memory", "freezer", ...wanted]) {
    try {
      accessSync(`${hierarchy}/${name}/cgroup.procs`, constants.W_OK);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // If even the cpu controller is missing, the host has no cgroups or mounts them elsewhere.
      if (code !== "ENOENT" || name === "cpu") return describeFailure(error, hierarchy);
      const directory = `${hierarchy}/${name}`;
      const mount = `mkdir -p ${directory} && mount -t cgroup -o ${name} ${name} ${directory}`;
      return `there is no ${name} controller at ${directory}: ${howToEnable(name, mount)}`;
    }
  }
  return undefined;
}

/**
 * Returns advice on how to enable a missing controller. The columns of /proc/cgroups are name, hierarchy, cgroups and enabled.
 */
function howToEnable(
  controller: string,
  mount = "the agent seems to run in a container that hides this controller; start the agent directly on the host",
): string {
  const known = (kernelCgroupFiles.read("/proc/cgroups") ?? "").split("\n").map((line) => line.split("\t"));
  const names = controller === "io" ? ["io", "blkio"] : [controller];
  const line = known.find(([name = ""]) => names.includes(name));
  if (line === undefined) return "this kernel was built without that controller";
  return line[3] === "0" ? `boot the kernel without cgroup_disable=${line[0]}` : mount;
}

function describeFailure(error: unknown, hierarchy: string): string {
  const { code = "", message } = error as { readonly code?: string; readonly message: string };
  if (["EACCES", "EPERM"].includes(code)) return `writing to the cgroups under ${hierarchy} requires root`;
  if (code === "EROFS") return `${hierarchy} is read-only, as in most containers`;
  return `there are no usable cgroups under ${hierarchy} (${message})`;
}
