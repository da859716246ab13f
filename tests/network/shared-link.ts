/** An agent on a dedicated 100 Mbit/s link: two network namespaces joined by a veth pair. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { addNetns, type Netns } from "../support/machines/netns.ts";
import { type Program, repository, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const traffic = join(repository, "tests/network/traffic.mjs");
const nsenter = "/usr/bin/nsenter";
const far = "10.77.0.2";

export type Direction = "sending" | "receiving";

export interface SharedLink {
  readonly near: Netns;
  readonly directory: string;
  /**
   * Starts an agent in the near namespace, without waiting for it to register.
   * @param flags added to the default agent flags
   */
  agent(...flags: readonly string[]): Program;
  /** Runs a task that sends to the other side, or receives from it, until it is killed. */
  run(
    name: string,
    cpus: number,
    direction: Direction,
    connections: number,
    docker?: { readonly image: string; readonly network: string },
  ): Program;
  /** Runs the traffic generator directly in a cgroup, without an agent. */
  runIn(group: string, name: string, direction: Direction, connections: number): Program;
  start(program: string, ...args: readonly string[]): Program;
  /** Returns a task's throughput in Mbit/s over the last `seconds`, or 0 if it has not run that long. */
  speedOf(name: string, seconds: number): number;
  bytesOf(name: string): number;
  /** Runs a command in the near namespace and returns its output. */
  inside(...command: readonly string[]): string;
  /** @param flags the flags that the agent needs in order to kill its tasks */
  close(...flags: readonly string[]): Promise<void>;
}

/** Agent flags that enable bandwidth isolation on the link. */
export const bandwidthFlags = [
  "--isolation=cgroups/cpu,cgroups/mem,network/bandwidth",
  "--eth0_name=e0",
  "--network_link_speed=12500000B",
];

export async function makeSharedLink(): Promise<SharedLink> {
  const scratch = scratchDir("link");
  const directory = scratch.path;
  const [near, other] = [addNetns(), addNetns()];
  const ip = (...args: readonly string[]) => execFileSync("ip", args);
  ip("-n", near.name, "link", "add", "e0", "type", "veth", "peer", "name", "e0", "netns", other.name);
  for (const [netns, address] of [
    [near, "10.77.0.1"],
    [other, far],
  ] as const) {
    ip("-n", netns.name, "addr", "add", `${address}/24`, "dev", "e0");
    ip("-n", netns.name, "link", "set", "e0", "up");
  }
  execFileSync("tc", ["-n", other.name, "qdisc", "add", ..."dev e0 root tbf rate 100mbit burst 64k latency 20ms".split(" ")]);
  const startIn = (netns: Netns, program: string, args: readonly string[]) =>
    start(nsenter, [...netns.prefix.slice(1), program, ...args]);
  const server = startIn(other, process.execPath, [traffic, "serve", far]);
  const master = startIn(near, join(repository, "bin/mesos-master"), [
    `--work_dir=${directory}/master`,
    "--ip=127.0.0.1",
    "--no-hostname_lookup",
  ]);
  await master.waitForOutput("leads at");
  const agentFlags = [
    `--work_dir=${directory}/agent`,
    `--runtime_dir=${directory}/run`,
    `--fetcher_cache_dir=${directory}/fetch`,
    "--master=127.0.0.1:5050",
    "--ip=127.0.0.1",
    "--no-hostname_lookup",
    "--no-systemd_enable_support",
    "--registration_backoff_factor=10ms",
    "--resources=cpus:5;mem:2048;disk:1024;ports:[31000-32000]",
  ];
  const running: Program[] = [];
  const keep = (program: Program) => (running.push(program), program);
  const agent = (...flags: readonly string[]) =>
    keep(startIn(near, join(repository, "bin/mesos-agent"), [...agentFlags, ...flags]));
  const commandOf = (name: string, direction: Direction, connections: number): readonly string[] => {
    const port = direction === "sending" ? 9000 : 9001;
    return [process.execPath, traffic, far, String(port), String(connections), `${directory}/${name}`];
  };
  /** Returns the samples as pairs of milliseconds and bytes. */
  const rowsOf = (name: string): readonly (readonly number[])[] => {
    const file = `${directory}/${name}`;
    const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
    return lines.map((line) => line.split(" ").map(Number));
  };
  return {
    near,
    directory,
    agent,
    run(name, cpus, direction, connections, docker) {
      const mounted = [directory, dirname(traffic)].map((path) => ({ host_path: path, container_path: path, mode: "RW" }));
      const words = commandOf(name, direction, connections);
      const task = {
        name,
        task_id: { value: name },
        agent_id: { value: "" },
        resources: Object.entries({ cpus, mem: 128 }).map(([resource, value]) => ({
          name: resource,
          type: "SCALAR",
          scalar: { value },
        })),
        command: { shell: false, value: process.execPath, arguments: docker ? words.slice(1) : words },
        ...(docker && { container: { type: "DOCKER", docker, volumes: mounted } }),
      };
      return keep(
        startIn(near, join(repository, "bin/mesos-execute"), [
          "--master=127.0.0.1:5050",
          "--checkpoint",
          `--task=${JSON.stringify(task)}`,
        ]),
      );
    },
    runIn(group, name, direction, connections) {
      const command = `echo $$ > ${group}/cgroup.procs && exec ${commandOf(name, direction, connections).join(" ")}`;
      return keep(startIn(near, "sh", ["-c", command]));
    },
    start: (program, ...args) => keep(startIn(near, program, args)),
    speedOf(name, seconds) {
      const rows = rowsOf(name);
      const [[fromMs = 0, before = 0] = [], [toMs = 0, now = 0] = []] = [rows.at(-1 - seconds * 2), rows.at(-1)];
      return fromMs === 0 ? 0 : ((now - before) * 8) / 1000 / (toMs - fromMs);
    },
    bytesOf: (name) => rowsOf(name).at(-1)?.[1] ?? 0,
    inside: (...command) => execFileSync(nsenter, [...near.prefix.slice(1), ...command], { encoding: "utf8" }),
    async close(...flags) {
      for (const program of running) await program.stop("SIGKILL");
      await agent("--recover=cleanup", ...flags).exited(20_000); // The cleanup run kills the agents' tasks.
      for (const program of [master, server]) await program.stop();
      for (const netns of [near, other]) netns.remove();
      scratch.remove();
    },
  };
}
