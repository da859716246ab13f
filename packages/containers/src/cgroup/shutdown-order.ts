/**
 * systemd does not know what tasks need, so at a shutdown it would take everything away at once. One unit stands for the tasks: it
 * stops after the agent has stopped them, and before the mounts, the network, Docker and the other daemons.
 */
import { mkdirSync, writeFileSync } from "node:fs";

export const tasksUnit = "mesos_executors.service";

const agentUnits = ["mesolite@agent.service", "mesos-slave.service", "mesos-agent.service"];
const neededUnits = [
  "network-online.target nss-lookup.target remote-fs.target docker.service containerd.service podman.service",
  "mesolite.service mesolite@dns.service mesolite@proxy.service mesolite@marathon.service mesolite@master.service",
  "mesolite-dns.service mesolite-proxy.service marathon.service mesos-master.service zookeeper.service",
];

/** Stops the commands that are left because the agent was not running, within systemd's 90 seconds. The arguments are their cgroups. */
const stopScript = [
  '[ "$(systemctl is-system-running)" = stopping ] || exit 0',
  'pids() { find "$@" -name cgroup.procs -exec cat {} + 2> /dev/null | sort -u; }',
  'kill $(pids "$@") 2> /dev/null',
  'for _ in $(seq 80); do [ -n "$(pids "$@")" ] || exit 0; sleep 1; done',
  'kill -KILL $(pids "$@")',
].join("; ");

/** Writes the unit. Starting it waits for the mounts that are in progress, so that no task writes under a mount point after a boot. */
export function writeTasksUnit(runtimeDirectory: string, cgroups: readonly string[]): void {
  const words = [stopScript, "sh", ...cgroups].map((word) => JSON.stringify(word).replace(/[$%]/g, "$&$&"));
  const lines = [
    "[Unit]",
    "Description=Tasks of Mesos agents",
    `Before=${agentUnits.join(" ")}`,
    ...neededUnits.map((units) => `After=${units}`),
    "[Service]",
    "Type=oneshot",
    "RemainAfterExit=yes",
    `ExecStop=/bin/sh -c ${words.join(" ")}`,
  ];
  writeFileSync(`${runtimeDirectory}/${tasksUnit}`, `${lines.join("\n")}\n`);
  // The targets do not cover a mount with `nofail`, which cloud providers recommend for their volumes. This applies to all mounts.
  mkdirSync(`${runtimeDirectory}/mount.d`, { recursive: true });
  writeFileSync(`${runtimeDirectory}/mount.d/mesos_executors.conf`, `[Unit]\nBefore=${tasksUnit}\n`);
}
