// Runs a program in new network, mount, PID, UTS and cgroup namespaces. The network has only a loopback interface. When the
// program exits, the kernel kills its remaining processes and releases its mounts and interfaces, so only cgroups are left.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { eventually } from "../real-cluster.mjs";

const namespaces = ["--net", "--mount", "--pid", "--uts", "--cgroup", "--fork", "--kill-child", "--mount-proc"];

/** Returns the reason why this machine cannot run a sandbox, or undefined if it can. */
export function sandboxObstacle() {
  if (process.getuid() !== 0) return "the benchmark needs root";
  if (!existsSync("/sys/fs/cgroup/memory/tasks")) return "the benchmark needs cgroup v1";
  if (spawnSync("unshare", [...namespaces, "true"]).status !== 0) return "namespaces cannot be created";
  return undefined;
}

export function requireSandbox() {
  if (process.ppid !== 1 || Object.keys(networkInterfaces()).join() !== "lo")
    throw new Error(`${process.argv[1]} must run in a sandbox; run bench/peers.mjs instead`);
}

/** Runs a script of bench/ with a temporary directory as its first argument, and parses its output. */
export async function runRoundInSandbox(script, ...args) {
  const directory = mkdtempSync("/var/tmp/mesolite-bench-");
  chmodSync(directory, 0o755);
  try {
    return JSON.parse(
      await runInSandbox(process.execPath, [join(import.meta.dirname, "..", script), directory, ...args.map(String)]),
    );
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * Describes a sandbox whose cgroups are called `name`. Sandboxes can be nested.
 * @returns `createArgs` and `enterArgs(pid)`, the arguments of `sh` that precede a command
 */
export function planSandbox(name) {
  const hierarchies = readFileSync("/proc/mounts", "utf8")
    .split("\n")
    .map((row) => row.split(" "))
    .filter(([, path, type]) => type?.startsWith("cgroup") && path.startsWith("/sys/fs/cgroup/"))
    .map(([, path, type, options]) => ({ path, type, options, cgroup: join(path, name) }));
  const enter = hierarchies.map(({ cgroup }) => `echo $$ > ${cgroup}/cgroup.procs`);
  const prepare = [
    // A new mount shows the sandbox's cgroup as the root, so every cgroup that a system creates is below it.
    ...hierarchies.map(({ path, type, options }) => `umount ${path}; mount -t ${type} -o ${options} ${type} ${path}`),
    // An empty /run hides the sockets of this machine's Docker Engine and containerd.
    "mount -t tmpfs tmpfs /run",
    // `mesolite init` saves a context, which must not become the user's current one.
    "export XDG_CONFIG_HOME=/run/config",
    "ip link set lo up",
    // The shell remains process 1, because it reaps orphans and Node.js does not.
    '"$@"; exit $?',
  ];
  const script = [...enter, `exec unshare ${namespaces.join(" ")} sh -ec "$0" sh "$@"`].join("\n");
  return {
    cgroups: hierarchies.map(({ cgroup }) => cgroup),
    createArgs: ["-ec", script, prepare.join("\n")],
    enterArgs: (pid) => ["-ec", [...enter, `exec nsenter --target=${pid} --all --wd "$@"`].join("\n"), "sh"],
    createCgroups: () => {
      for (const { path, cgroup } of hierarchies) {
        mkdirSync(cgroup);
        // A cpuset accepts no process until it has CPUs and memory nodes.
        for (const file of ["cpuset.cpus", "cpuset.mems"]) {
          if (existsSync(join(path, file))) writeFileSync(join(cgroup, file), readFileSync(join(path, file)));
        }
      }
    },
  };
}

let sandboxes = 0;

/** Returns the program's standard output. */
export async function runInSandbox(program, args) {
  const { cgroups, createArgs, createCgroups } = planSandbox(`mesolite-peers-${process.pid}-${sandboxes++}`);
  let child;
  const kill = () => child?.kill("SIGKILL");
  process.on("SIGINT", kill).on("SIGTERM", kill);
  try {
    createCgroups();
    // The sandbox also stops if the benchmark is killed.
    child = spawn("setpriv", ["--pdeathsig=KILL", "sh", ...createArgs, program, ...args], {
      stdio: ["ignore", "pipe", "inherit"],
      detached: true,
    });
    let output = "";
    child.stdout.on("data", (chunk) => (output += chunk));
    const [status, signal] = await once(child, "close");
    if (status !== 0) throw new Error(`${args.join(" ")} exited with ${signal ?? `status ${status}`}`);
    return output;
  } finally {
    // A cgroup is busy until its killed processes have exited.
    for (const cgroup of cgroups) await eventually(async () => removeCgroup(cgroup), [], 30_000);
    process.off("SIGINT", kill).off("SIGTERM", kill);
  }
}

function removeCgroup(path) {
  if (!existsSync(path)) return true;
  for (const entry of readdirSync(path, { withFileTypes: true })) if (entry.isDirectory()) removeCgroup(join(path, entry.name));
  rmdirSync(path);
  return true;
}
