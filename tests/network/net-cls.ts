import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const directory = "/sys/fs/cgroup/net_cls";
const wasMounted = existsSync(directory);

/**
 * Unmounts the net_cls hierarchy that an agent under test mounted, and removes its groups. The kernel frees a hierarchy some time
 * after its last group is removed, and Docker fails if a hierarchy exists but is not mounted. So this remounts and retries until
 * the hierarchy is gone.
 */
export async function unmountNetCls(): Promise<void> {
  if (wasMounted || !existsSync(`${directory}/cgroup.procs`)) return;
  for (let tries = 0; tries < 20; tries++) {
    for (const group of readdirSync(directory, { withFileTypes: true }))
      if (group.isDirectory()) removeGroup(`${directory}/${group.name}`);
    execFileSync("umount", [directory]);
    await sleep(500);
    if (!readFileSync("/proc/self/cgroup", "latin1").includes(":net_cls:")) return rmdirSync(directory);
    execFileSync("mount", ["-t", "cgroup", "-o", "net_cls", "net_cls", directory]);
  }
  throw new Error(`cannot release the hierarchy at ${directory}`);
}

function removeGroup(group: string): void {
  for (const one of readdirSync(group, { withFileTypes: true })) if (one.isDirectory()) removeGroup(`${group}/${one.name}`);
  try {
    rmdirSync(group);
  } catch {
    // A process in the group is still exiting.
  }
}
