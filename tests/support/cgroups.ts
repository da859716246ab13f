import { readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "./eventually.ts";

export const cgroupMount = "/sys/fs/cgroup";

/** Removes the cgroups whose names start with `name` from every hierarchy. */
export async function removeCgroups(name: string): Promise<void> {
  const remove = (path: string): void => {
    for (const child of subdirectories(path)) remove(child);
    rmdirSync(path);
  };
  // A cgroup stays busy for a moment after its last process was killed.
  await eventually("the cluster's cgroups are removed", () => {
    const roots = subdirectories(cgroupMount).flatMap(subdirectories);
    for (const root of roots) if (root.includes(`/${name}-`)) remove(root);
    return true;
  });
}

function subdirectories(path: string): readonly string[] {
  const entries = readdirSync(path, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(path, name));
}
