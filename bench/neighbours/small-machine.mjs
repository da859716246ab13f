// A small machine inside this one, with its own memory limit, process limit and disk. Tasks without isolation can exhaust it
// safely.
import { execFileSync } from "node:child_process";
import {
  closeSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const hierarchy = "/sys/fs/cgroup";
const isV2 = existsSync(`${hierarchy}/cgroup.controllers`);
const controllers = isV2 ? [""] : ["cpu/", "cpuacct/", "memory/", "pids/", "freezer/"];

/** Returns the reason why the small machine cannot be created, or undefined if it can. */
export function whyNoSmallMachine() {
  if (process.getuid?.() !== 0) return "it needs root";
  const missing = controllers.find((controller) => !existsSync(`${hierarchy}/${controller}cgroup.procs`));
  return missing === undefined ? undefined : `it needs cgroups, and ${hierarchy}/${missing} is not there`;
}

/**
 * Creates the small machine as the cgroup `name`. An agent's --cgroups_root must be below that cgroup.
 * @param directory the mount point of its disk
 */
export function smallMachine(name, directory, { memoryMiB, processes, diskMiB }) {
  // Some controllers share a hierarchy, in which case one directory is a symlink to the other.
  const places = [...new Set(controllers.map((controller) => `${realpathSync(`${hierarchy}/${controller}`)}/${name}`))];
  const file = (controller, path) => `${hierarchy}/${isV2 ? "" : `${controller}/`}${name}/${path}`;
  for (const place of places) mkdirSync(place);
  if (isV2) {
    for (const place of [hierarchy, places[0]]) writeFileSync(`${place}/cgroup.subtree_control`, "+cpu +memory +pids");
    mkdirSync(`${places[0]}/agent`);
  }
  writeFileSync(file("memory", isV2 ? "memory.max" : "memory.limit_in_bytes"), String(memoryMiB * 2 ** 20));
  writeFileSync(file("pids", "pids.max"), String(processes));
  mountDisk(directory, diskMiB);
  return {
    /** Moves a process, and everything that it starts later, into the machine. */
    join(pid) {
      for (const place of places) writeFileSync(`${place}/${isV2 ? "agent/" : ""}cgroup.procs`, String(pid));
    },
    /** Returns the CPU time of all processes that have run in the machine. */
    cpuMs() {
      if (!isV2) return Number(readFileSync(file("cpuacct", "cpuacct.usage"), "utf8")) / 1e6;
      return Number(/usage_usec (\d+)/.exec(readFileSync(file("cpu", "cpu.stat"), "utf8"))[1]) / 1e3;
    },
    /** Kills the remaining processes and removes the cgroups and the disk. */
    async remove() {
      for (const place of places) await removeGroup(place);
      execFileSync("umount", ["--lazy", directory]);
      rmSync(`${directory}.img`);
    },
  };
}

/** Uses a loop device, because files on a tmpfs would count as memory. */
function mountDisk(directory, diskMiB) {
  const image = openSync(`${directory}.img`, "w");
  ftruncateSync(image, diskMiB * 2 ** 20);
  closeSync(image);
  execFileSync("mkfs.ext4", ["-q", "-m", "0", `${directory}.img`]);
  mkdirSync(directory, { recursive: true });
  execFileSync("mount", ["-o", "loop", `${directory}.img`, directory]);
}

async function removeGroup(place) {
  for (const entry of readdirSync(place, { withFileTypes: true }))
    if (entry.isDirectory()) await removeGroup(`${place}/${entry.name}`);
  for (let attempt = 0; ; attempt++) {
    for (const pid of readFileSync(`${place}/cgroup.procs`, "utf8").split("\n").filter(Boolean)) kill(Number(pid));
    try {
      return rmdirSync(place);
    } catch (error) {
      if (attempt === 200) throw error;
      await sleep(20);
    }
  }
}

function kill(pid) {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}
