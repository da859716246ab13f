/** Checks a machine before `init` or `join` changes anything. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { delimiter } from "node:path";
import { pingEngine } from "@mesolite/containers/ping-engine";
import { listenFault } from "@mesolite/net";
import { buildInfo, listensOn, portHolderText } from "@mesolite/service";
import {
  dockerSocketOf,
  findJava,
  findPrograms,
  findZooKeeper,
  type Listener,
  listenersOf,
  type MachineConfig,
  type MachinePlan,
  memberUnit,
  type Systemd,
} from "@mesolite/member-server/parts";
import { classicUnits } from "../adopt/machine/daemon-units.ts";
import type { MachineSurvey } from "../adopt/machine/index.ts";
import { runsOtherMachine } from "./member-unit.ts";

export interface PreflightOptions extends MachinePlan, Pick<MachineConfig, "supervisor"> {
  readonly dir: string;
  /** Whether the machine's own daemons are using the ports. */
  readonly isRunning: boolean;
  /** Whether the agent already has the Docker containerizer. It keeps it, because Docker may only be restarting. */
  readonly hadDocker: boolean;
  readonly systemd: Systemd;
  /** The daemons that `--adopt` is about to stop. Their ports and units are no obstacle. */
  readonly adopted?: Pick<MachineSurvey, "daemons"> | undefined;
}

export interface Findings {
  /** The machine cannot be set up with any of these. Each text includes the fix. */
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
  /** Why ZooKeeper cannot run. It is separate from `problems`, because the command can install ZooKeeper. */
  readonly missingZooKeeper: string | undefined;
  readonly hasDocker: boolean;
}

export async function preflight(options: PreflightOptions): Promise<Findings> {
  const socket = dockerSocketOf(options.flags);
  const [units, ports, missingZooKeeper, hasDocker] = await Promise.all([
    options.supervisor === "systemd" ? checkSystemd(options) : [],
    options.isRunning ? [] : checkPorts(listenersOf(options), options.adopted),
    options.runsZooKeeper ? checkZooKeeper(options.dir) : undefined,
    pingEngine(socket, engineTimeoutMs).then((engine) => engine === "available"),
  ]);
  const noDocker = options.hadDocker
    ? `No Docker Engine responds at ${socket}, but the agent uses it. Start Docker, or add --containerizers=mesos to the daemon flags`
    : `No Docker Engine responds at ${socket}, so tasks can run commands but no Docker images. To fix this, install Docker (apt install docker.io) and run this command again`;
  return {
    problems: [...units, ...ports, ...checkClock(Date.now(), buildInfo().timeSeconds * 1000)],
    warnings: [...(hasDocker ? [] : [noDocker]), ...(isRoot() ? [...checkCgroups(), ...checkNetworkTools()] : [withoutRoot])],
    missingZooKeeper,
    hasDocker: hasDocker || options.hadDocker,
  };
}

const withoutRoot = "Without root, tasks run as this user, without resource limits and without cluster names. Use sudo for those";

function isRoot(): boolean {
  return process.getuid?.() === 0;
}

export async function checkSystemd({
  dir,
  systemd,
  adopted,
}: Pick<PreflightOptions, "dir" | "systemd" | "adopted">): Promise<readonly string[]> {
  const units = await systemd.show(classicUnits, ["ActiveState", "UnitFileState"]).catch(() => undefined);
  if (!units) return ["systemd is not running on this machine. Add --foreground to run the daemons without it"];
  const conflicts = [...units]
    .filter(
      ([, unit]) => ["active", "activating"].includes(unit.get("ActiveState") ?? "") || unit.get("UnitFileState") === "enabled",
    )
    .map(([name]) => name)
    .filter((name) => !adopted?.daemons.some(({ unit }) => unit === name))
    .join(" ");
  const path = systemd.pathOf(memberUnit);
  const isOtherMachine = runsOtherMachine(systemd, dir);
  return [
    ...(conflicts === ""
      ? []
      : [`Other Mesos or Marathon units are in use. Stop them with: systemctl disable --now ${conflicts}`]),
    ...(isOtherMachine
      ? [`${path} runs a machine in another directory. Use that directory as --dir, or run \`mesolite leave\` for it`]
      : []),
  ];
}

export async function checkPorts(
  listeners: readonly Listener[],
  adopted?: PreflightOptions["adopted"],
): Promise<readonly string[]> {
  const problems = new Set<string>();
  for (const [index, listener] of listeners.entries()) {
    const { ip, port, flag } = listener;
    const overlaps = (other: Listener): boolean => other.ip === ip || [other.ip, ip].includes("0.0.0.0");
    const same = listeners.slice(0, index).find((other) => other.port === port && overlaps(other));
    if (same) {
      problems.add(`${same.flag} and ${flag} are both ${port}; choose different ports`);
      continue;
    }
    const error = await listenError(listener);
    const isAdopted = adopted?.daemons.some((daemon) => daemon.process && listensOn(daemon.process.pid, port));
    if (error?.code === "EADDRINUSE" && isAdopted) continue;
    const holder = error?.code === "EADDRINUSE" ? portHolderText(port) : "";
    if (error) problems.add(listenFault(error, ip, port, { address: "--ip", port: flag }, holder));
  }
  return [...problems];
}

async function listenError({ ip, port, flag }: Listener): Promise<NodeJS.ErrnoException | undefined> {
  const server = createServer((socket) => socket.destroy());
  const udp = flag === "--dns.port" && !ip.includes(":") ? createSocket("udp4") : undefined;
  try {
    await once(server.listen(port, ip), "listening");
    if (udp) await once(udp.bind(port, ip), "listening");
    return undefined;
  } catch (error) {
    return error as NodeJS.ErrnoException;
  } finally {
    await new Promise((resolve) => server.close(resolve));
    if (udp) await new Promise<void>((resolve) => udp.close(resolve));
  }
}

/** The clock of the machine that built the package may have been off by a time zone. */
const maxBuildSkewMs = 86_400_000;

/** Detects a clock that was never set. When a machine joins, the cluster also compares its clock with a master's. */
export function checkClock(nowMs: number, builtMs: number): readonly string[] {
  if (nowMs > builtMs - maxBuildSkewMs) return [];
  const time = new Date(nowMs).toISOString();
  return [`The clock shows ${time}, which is before this release was built. Set it, for example with: timedatectl set-ntp true`];
}

async function checkZooKeeper(dir: string): Promise<string | undefined> {
  if (await findZooKeeper(dir)) return undefined;
  return `A master needs ${(await findJava()) ? "" : "Java 11 or later and "}ZooKeeper 3.8 or later`;
}

export function checkCgroups(hierarchy = "/sys/fs/cgroup"): readonly string[] {
  const isV2 = existsSync(`${hierarchy}/cgroup.controllers`);
  const controllers = isV2 ? readFileSync(`${hierarchy}/cgroup.controllers`, "utf8").split(/\s+/) : undefined;
  const missing = ["cpu", "memory", "pids"].filter((name) =>
    controllers ? !controllers.includes(name) || !isWritable(hierarchy) : !isWritable(`${hierarchy}/${name}`),
  );
  if (missing.length === 0) return [];
  return [
    `Some resource limits of tasks are not enforced, because these cgroup controllers are missing or read-only in ${hierarchy}: ${missing.join(", ")}. Enable them on the kernel command line (cgroup_enable=memory), or run the container with --privileged`,
  ];
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function checkNetworkTools(): readonly string[] {
  const directories = [...(process.env["PATH"] ?? "").split(delimiter), "/usr/sbin", "/sbin"];
  const missing = Object.entries({ ip: "iproute2", nft: "nftables", conntrack: "conntrack" })
    .filter(([program]) => findPrograms(program, directories).length === 0)
    .map(([, name]) => name);
  const compose = missing.includes("nftables") ? ", and Compose services do not start," : "";
  return missing.length === 0
    ? []
    : [`Cluster names and virtual IPs are limited${compose} until you run: apt install ${missing.join(" ")}`];
}

/** The first request can take seconds, because it may start the engine through systemd's socket activation. */
const engineTimeoutMs = 15_000;
