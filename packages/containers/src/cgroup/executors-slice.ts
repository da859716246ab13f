/**
 * With the default KillMode=control-group, `systemctl restart` kills every process in the unit's cgroup, so tasks must run
 * elsewhere. As in Mesos, they run in a separate slice that is unaffected when a unit stops.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { err, errorMessage, ok, type Result } from "@mesolite/base";
import { tasksUnit, writeTasksUnit } from "./shutdown-order.ts";

/**
 * The name of the systemd slice. It is the same as in Mesos, because operators' drop-in files and monitoring tools refer to it.
 */
const sliceName = "mesos_executors.slice";

export interface SystemdOptions {
  /** `--systemd_runtime_directory`. It exists only on hosts that run systemd. */
  readonly runtimeDirectory: string;
  /** `--cgroups_hierarchy` */
  readonly hierarchy: string;
  /** `--cgroups_root` */
  readonly root: string;
  /**
   * Runs systemctl with these arguments.
   * @throws if the command fails
   */
  readonly systemctl: (args: readonly string[]) => void;
}

/**
 * Starts the slice, and orders it for a shutdown.
 * @returns the slice's `cgroup.procs` files. A process that writes its pid to them outlives the agent's unit. The list is empty
 * if systemd is not running.
 */
export function executorsSlice({ runtimeDirectory, hierarchy, root, systemctl }: SystemdOptions): Result<readonly string[]> {
  if (!existsSync(runtimeDirectory)) return ok([]);
  const unit = `${runtimeDirectory}/${sliceName}`;
  try {
    if (!existsSync(unit)) writeFileSync(unit, "[Unit]\nDescription=Tasks of Mesos agents\n");
    const slices = hierarchiesOf(hierarchy).map((directory) => `${directory}/${sliceName}`);
    // With cgroup v2, a task that has a cgroup of its own has left the slice. The host's root cgroup has other processes too.
    writeTasksUnit(runtimeDirectory, /[^/.]/.test(root) ? [...slices, `${hierarchy}/${root}`] : slices);
    systemctl(["daemon-reload"]);
    try {
      systemctl(["start", sliceName, tasksUnit]);
    } catch {
      // An earlier unit hangs in its start, and Docker's has no time limit. The order at a shutdown still applies.
      systemctl(["start", "--job-mode=ignore-dependencies", sliceName, tasksUnit]);
    }
    return ok(slices.map(joinable));
  } catch (error) {
    return err(errorMessage(error).trim());
  }
}

/**
 * Returns the cgroup hierarchies that systemd uses to track processes. With cgroup v1, these are the hierarchy named `systemd`
 * and, if it is mounted, the `unified` hierarchy. With cgroup v2, there is only one hierarchy.
 */
function hierarchiesOf(hierarchy: string): readonly string[] {
  if (existsSync(`${hierarchy}/cgroup.controllers`)) return [hierarchy];
  return [`${hierarchy}/systemd`, `${hierarchy}/unified`].filter((root) => existsSync(`${root}/cgroup.procs`));
}

function joinable(directory: string): string {
  mkdirSync(directory, { recursive: true });
  return `${directory}/cgroup.procs`;
}
