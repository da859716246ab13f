/**
 * systemd does not know what tasks need, so at a shutdown it would take everything away at once. One unit stands for the tasks: it
 * stops after the agent has stopped them, and before the mounts, the network, Docker and the other daemons.
 */
import { mkdirSync, writeFileSync } from "node:fs";

export const tasksUnit = "mesos_executors.service";

const agentUnits = ["mesolite@agent.service", "mesos-slave.service", "mesos-agent.service"];
const neededUnits = [
  "network-online.target nss-lookup.target remote-fs.target docker.service containerd.service podman.service",
  "mesolite-wg.service tailscaled.service",
  "mesolite.service mesolite@dns.service mesolite@proxy.service mesolite@marathon.service mesolite@master.service",
  "mesolite-dns.service mesolite-proxy.service marathon.service mesos-master.service zookeeper.service",
];

const beforeTasks = `[Unit]\nBefore=${tasksUnit}\n`;
const dropIns = {
  // All mounts. No target covers one with `nofail`, which cloud providers recommend for their volumes.
  mount: beforeTasks,
  "wg-quick@.service": beforeTasks,
  // The engine waits for the longest grace period of its containers, but systemd would kill it after 90 seconds.
  "docker.service": "[Service]\nTimeoutStopSec=25min\n",
};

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
  for (const [units, text] of Object.entries(dropIns)) {
    mkdirSync(`${runtimeDirectory}/${units}.d`, { recursive: true });
    // The number lets the operator's own drop-ins take precedence.
    writeFileSync(`${runtimeDirectory}/${units}.d/00-mesos_executors.conf`, text);
  }
}
