// The host's cgroups, for tests that run with both versions.
import { existsSync } from "node:fs";

export const cgroupVersion: 1 | 2 = existsSync("/sys/fs/cgroup/cgroup.controllers") ? 2 : 1;

/** Returns the directory of a cgroup. The controller matters only with cgroup v1. */
export function cgroupPath(controller: string, name: string): string {
  return `/sys/fs/cgroup/${cgroupVersion === 2 ? "" : `${controller}/`}${name}`;
}
