import { existsSync, rmdirSync } from "node:fs";

const hierarchies = ["cpu", "cpuacct", "memory", "freezer", "devices"].map((controller) => `/sys/fs/cgroup/${controller}`);
const roots = [...hierarchies, "/sys/fs/cgroup"].flatMap((hierarchy) =>
  ["mesos", "mesolite-daemons", "mesolite-helpers"].map((name) => `${hierarchy}/${name}`),
);

/**
 * Global setup for the tests with real servers. Daemons share these cgroups and may leave them, so the teardown removes those
 * that did not exist before.
 */
export default function setup(): () => void {
  const ours = roots.filter((root) => !existsSync(root));
  return () => {
    for (const root of ours) removeIfEmpty(root);
  };
}

/** Another test run on this machine may still have containers in the cgroup. */
function removeIfEmpty(root: string): void {
  try {
    rmdirSync(root);
  } catch {
    // The cgroup is in use or was never created.
  }
}
