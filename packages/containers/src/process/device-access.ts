/**
 * Keeps a process container from opening devices. With cgroup v1, the devices controller denies them. The counterpart in cgroup v2
 * needs a BPF program, so each device node is instead mounted onto itself with `nodev` in the container's mount namespace. Such a
 * mount protects only that path: root can remove it, or create another node.
 */
import { statSync } from "node:fs";
import type { ContainerSpec } from "@mesolite/base";
import type { Cgroups } from "../cgroup/cgroups.ts";
import { nestedDirectory } from "../cgroup/nesting.ts";
import type { BindMount, DeviceAccess } from "../launch-plan.ts";

/** The devices whose access can be changed while the container runs. */
export interface GuardedDevices {
  readonly by: "cgroup" | "mount";
  readonly paths: readonly string[];
}

/** Applies `access` to a container that is about to start. The caller must add the returned mounts to the container. */
export function guardDevices(
  { containerId, command }: ContainerSpec,
  access: DeviceAccess,
  cgroups: Cgroups | undefined,
): { readonly guarded: GuardedDevices; readonly mounts: readonly BindMount[] } {
  const paths = Object.keys(access).filter((path) => deviceNumberOf(path) !== undefined);
  // A cgroup cannot allow what its parent denies, so the parent of a task group must not deny the devices of its tasks. A single
  // device can be denied only in a cgroup that allows all by default.
  if (command.kind !== "none" && cgroups?.read(containerId, "devices", "devices.list")?.startsWith("a ")) {
    writeRules(cgroups, containerId, paths, access);
    return { guarded: { by: "cgroup", paths }, mounts: [] };
  }
  const mounts = paths.map((path) => ({ hostPath: path, containerPath: path, readOnly: false, noDevices: !access[path] }));
  return { guarded: { by: "mount", paths }, mounts };
}

export function writeRules(cgroups: Cgroups, containerId: string, paths: readonly string[], access: DeviceAccess): void {
  // The kernel copies a denial to all descendants, but not an allowance. The directory of the nested containers is a cgroup too.
  const hasNested = cgroups.read(containerId, "devices", `${nestedDirectory}/devices.list`) !== undefined;
  for (const path of paths) {
    const file = access[path] ? "devices.allow" : "devices.deny";
    const rule = `c ${deviceNumberOf(path)} rwm`;
    cgroups.write(containerId, "devices", file, rule);
    if (hasNested) cgroups.write(containerId, "devices", `${nestedDirectory}/${file}`, rule);
  }
}

/** Returns `MAJOR:MINOR`, or undefined if the path is not a character device. */
export function deviceNumberOf(path: string): string | undefined {
  try {
    const stats = statSync(path);
    // Linux stores the low 8 bits of the minor number, then 12 bits of the major number, then the rest of the minor number.
    const { rdev } = stats;
    return stats.isCharacterDevice() ? `${(rdev >>> 8) & 0xfff}:${(rdev & 0xff) | ((rdev >>> 12) & 0xfff00)}` : undefined;
  } catch {
    return undefined;
  }
}
