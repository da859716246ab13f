// The cgroups that a test machine sees as the roots of its hierarchies.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { eventually } from "../eventually.ts";

export interface MachineCgroups {
  /** Shell lines that move the shell into the cgroups. */
  readonly enter: string;
  /** Shell lines that mount the hierarchies again, in new cgroup and mount namespaces. */
  readonly mount: string;
  remove(): Promise<void>;
}

export function addMachineCgroups(name: string): MachineCgroups {
  const hierarchies = [...readFileSync("/proc/mounts", "utf8").matchAll(/ (\/sys\/fs\/cgroup(?:\/[^/ ]+)?) (cgroup2?) (rw\S*)/g)];
  const paths = hierarchies.map(([, root]) => `${root}/${name}`);
  for (const path of paths) {
    mkdirSync(path);
    // With cgroup v1, a new cpuset has no CPUs, and accepts no process.
    for (const file of ["cpuset.cpus", "cpuset.mems"])
      if (existsSync(`${path}/../${file}`)) writeFileSync(`${path}/${file}`, readFileSync(`${path}/../${file}`));
  }
  return {
    enter: paths.map((path) => `echo $$ > ${path}/cgroup.procs`).join("\n"),
    mount: [
      "umount --lazy /sys; mount -t sysfs sys /sys; mount -t tmpfs -o mode=755 cgroup /sys/fs/cgroup",
      ...hierarchies.map(([, root, type, options]) => `mkdir -p ${root}; mount -t ${type} -o ${options} cgroup ${root}`),
    ].join("\n"),
    remove: async () => {
      // A cgroup stays busy for a moment after its last process was killed.
      for (const path of paths)
        await eventually(`${path} is removed`, () => execFileSync("find", [path, "-type", "d", "-delete"], { stdio: "pipe" }));
    },
  };
}
