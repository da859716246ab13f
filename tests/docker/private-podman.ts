/** A private Podman service with a Docker-compatible socket, a temporary directory and a network namespace. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { netnsPrefix } from "../support/machines/netns.ts";
import { type PrivateDockerd, type PrivateDockerdOptions, stopEngine, waitUntilReady } from "./private-dockerd.ts";

export type PrivatePodman = Omit<PrivateDockerd, "crash">;

/** The ulimits are small, because Podman's defaults exceed the hard limits of many test machines. */
const settings = `[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
`;

/** Needs root and Debian's podman. */
export async function startPrivatePodman({ netns }: PrivateDockerdOptions): Promise<PrivatePodman> {
  const directory = mkdtempSync("/var/tmp/mlt-podman-");
  const socket = join(directory, "docker.sock");
  const config = join(directory, "containers.conf");
  writeFileSync(config, settings);
  const podman = ["podman", `--root=${directory}/data`, `--runroot=${directory}/run`, `--tmpdir=${directory}/tmp`];
  // Podman and its network plugins keep more state in these two directories, whatever its options say.
  const hideState = 'mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /var/lib && exec "$@"';
  const [program = "", ...args] = [
    ...netnsPrefix(netns),
    "unshare",
    "--mount",
    "--propagation=slave",
    "sh",
    "-c",
    hideState,
    "sh",
    ...podman,
  ];
  const log = openSync(join(directory, "log"), "a");
  const child = spawn(program, [...args, "system", "service", "--time=0", `unix://${socket}`], {
    stdio: ["ignore", log, log],
    cwd: directory, // conmon writes a file there when a container runs out of memory.
    env: { ...process.env, CONTAINERS_CONF: config, TMPDIR: directory },
  });
  closeSync(log);
  await once(child, "spawn");
  const stop = async (): Promise<void> => {
    await stopEngine(child, directory);
    // The parent of all Podman's cgroups cannot be configured. Only empty ones can be removed.
    spawnSync("sh", ["-c", "find /sys/fs/cgroup/*/libpod_parent /sys/fs/cgroup/libpod_parent -depth -type d -exec rmdir {} +"]);
  };
  await waitUntilReady(child, directory).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { socket, directory, stop };
}
