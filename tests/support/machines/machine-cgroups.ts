// The cgroups that a test machine sees as the roots of its hierarchies.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cgroupPath, cgroupVersion } from "../cgroups.ts";
import { eventually } from "../eventually.ts";

export interface MachineCgroups {
  /** Shell lines that move the shell into the roots, where it can create the cgroup namespace. */
  readonly enterRoots: string;
  /** Shell lines that mount the hierarchies again, in new cgroup and mount namespaces. */
  readonly mount: string;
  /** Makes the controllers available in the namespace, as an init system does. */
  delegate(): void;
  /** Shell lines that move the shell onto the machine, after `delegate`. */
  readonly enter: string;
  limitMemory(mib: number): void;
  remove(): Promise<void>;
}

export function addMachineCgroups(name: string): MachineCgroups {
  return cgroupVersion === 2 ? addV2(name) : addV1(name);
}

const mountSys = "umount --lazy /sys; mount -t sysfs sys /sys";

function addV1(name: string): MachineCgroups {
  const hierarchies = [...readFileSync("/proc/mounts", "utf8").matchAll(/ (\/sys\/fs\/cgroup\/[^/ ]+) (cgroup2?) (rw\S*)/g)];
  const paths = hierarchies.map(([, root]) => `${root}/${name}`);
  for (const path of paths) {
    mkdirSync(path);
    // A new cpuset has no CPUs, and accepts no process.
    for (const file of ["cpuset.cpus", "cpuset.mems"])
      if (existsSync(`${path}/../${file}`)) writeFileSync(`${path}/${file}`, readFileSync(`${path}/../${file}`));
  }
  const enter = paths.map(enterLine).join("\n");
  return {
    enterRoots: enter,
    mount: [
      `${mountSys}; mount -t tmpfs -o mode=755 cgroup /sys/fs/cgroup`,
      ...hierarchies.map(([, root, type, options]) => `mkdir -p ${root}; mount -t ${type} -o ${options} cgroup ${root}`),
    ].join("\n"),
    delegate: () => {},
    enter,
    limitMemory: (mib) => {
      writeFileSync(`${cgroupPath("memory", name)}/memory.limit_in_bytes`, `${mib}M`);
      writeFileSync(`${cgroupPath("memory", name)}/memory.swappiness`, "0");
    },
    remove: async () => {
      // A frozen process survives SIGKILL until it is thawed.
      const thaw = ["-name", "freezer.state", "-exec", "sh", "-c", 'echo THAWED > "$0"', "{}", ";"];
      execFileSync("find", [cgroupPath("freezer", name), "-ignore_readdir_race", ...thaw]);
      for (const path of paths) await removeTree(path);
    },
  };
}

function addV2(name: string): MachineCgroups {
  const root = cgroupPath("", name);
  // A cgroup that has processes cannot enable controllers for its children.
  const leaf = `${root}/init.scope`;
  enableControllers(cgroupPath("", ""));
  mkdirSync(leaf, { recursive: true });
  return {
    enterRoots: enterLine(root),
    mount: `${mountSys}; mount -t cgroup2 cgroup /sys/fs/cgroup`,
    delegate: () => {
      for (const pid of readFileSync(`${root}/cgroup.procs`, "utf8").match(/\d+/g) ?? [])
        writeFileSync(`${leaf}/cgroup.procs`, pid);
      enableControllers(root);
    },
    enter: enterLine(leaf),
    limitMemory: (mib) => {
      writeFileSync(`${root}/memory.max`, `${mib}M`);
      if (existsSync(`${root}/memory.swap.max`)) writeFileSync(`${root}/memory.swap.max`, "0");
    },
    remove: () => removeTree(root),
  };
}

function enableControllers(path: string): void {
  writeFileSync(`${path}/cgroup.subtree_control`, readFileSync(`${path}/cgroup.controllers`, "utf8").replace(/\w+/g, "+$&"));
}

function enterLine(path: string): string {
  return `echo $$ > ${path}/cgroup.procs`;
}

/** A cgroup stays busy for a moment after its last process was killed. */
async function removeTree(path: string): Promise<void> {
  await eventually(`${path} is removed`, () => execFileSync("find", [path, "-type", "d", "-delete"], { stdio: "pipe" }));
}
