/** The steps of `init` and `join` up to the start of the member daemon. Each step can be repeated. */
import { existsSync } from "node:fs";
import { rm, rmdir } from "node:fs/promises";
import { isIPv4 } from "node:net";
import { hostname } from "node:os";
import { dirname } from "node:path";
import type { MachinePorts } from "@mesolite/api";
import { ok } from "@mesolite/base";
import { checkApplicant, defaultPorts, type JoinToken, parseJoinToken, validateMachineView } from "@mesolite/membership";
import { clusterPassword } from "@mesolite/net";
import { silentLog, StartError } from "@mesolite/runtime";
import type { RestoredCluster } from "../backup/seed.ts";
import { orThrow } from "../cluster-error.ts";
import { stopLeftoverChildren } from "../components/child-runner.ts";
import { isLoopback } from "../components/component-specs.ts";
import { claimPidFile, runningPid } from "../components/pid-file.ts";
import type { Systemd } from "../components/systemd.ts";
import { createCluster } from "../enrollment/create-cluster.ts";
import { parseEnsemble } from "../enrollment/existing-ensemble.ts";
import { joinCluster } from "../enrollment/join-cluster.ts";
import { certificateSha256 } from "../machine/certificates.ts";
import type { Layout } from "../machine/layout.ts";
import type { MachineConfig } from "../machine/machine-config.ts";
import {
  makeMachineDirectories,
  readClusterKeys,
  readJsonFile,
  readMachineConfig,
  readTextIfExists,
  required,
  writeJson,
  writeMachineConfig,
} from "../machine/machine-files.ts";
import { installZooKeeper } from "../zookeeper/install-zookeeper.ts";
import { parseZooKeeperFlags } from "../zookeeper/zookeeper-flags.ts";
import { defaultAddress } from "./default-address.ts";
import { extractPorts, portFlagOf } from "./ports.ts";
import { preflight } from "./preflight.ts";

export interface InitGoal {
  readonly command: "init";
  readonly clusterName?: string | undefined;
  /** The address of an existing ZooKeeper ensemble. */
  readonly zk?: string | undefined;
  /** Reads and verifies a backup. It is not called if the machine is already set up. */
  readonly restore?: (() => Promise<RestoredCluster>) | undefined;
  /** Returns the cluster ID in that backup, which needs no passphrase, or undefined if the backup is unreadable. */
  readonly restoredClusterId?: (() => Promise<string | undefined>) | undefined;
}

export interface JoinGoal {
  readonly command: "join";
  /** Optional if the machine has already joined. */
  readonly token: string | undefined;
  /** Whether the cluster uses an existing ensemble, so that a master needs no ZooKeeper. */
  readonly hasExternalZooKeeper: boolean;
}

export interface SetupRequest {
  readonly goal: InitGoal | JoinGoal;
  readonly layout: Layout;
  readonly supervisor: MachineConfig["supervisor"];
  readonly name?: string | undefined;
  readonly ip?: string | undefined;
  /** Replaces the stored flags. */
  readonly flags?: MachineConfig["flags"] | undefined;
  readonly systemd: Systemd;
  readonly report: (line: string) => void;
  /** Decides whether ZooKeeper may be installed. @param missing a sentence that names the missing software */
  readonly mayInstall: (missing: string) => Promise<boolean>;
}

/** The content of `layout.welcome`. */
export interface Welcome {
  /** Absent after a restore, which keeps the passwords. */
  readonly adminPassword?: string;
}

/** @throws StartError or ClusterError */
export async function setUpMachine(request: SetupRequest): Promise<MachineConfig> {
  const { goal, layout } = request;
  const token = goal.command === "join" && goal.token !== undefined ? orThrow(parseJoinToken(goal.token)) : undefined;
  if (request.supervisor === "systemd" && process.getuid?.() !== 0)
    throw new StartError(`${goal.command} installs systemd units, which needs root. Use sudo, or add --foreground --dir DIR`);
  const isNewDirectory = !existsSync(layout.dir);
  const change = async (): Promise<MachineConfig> => {
    const before = await readMachineConfig(layout);
    if (before) await checkRerun(request, before, token);
    else if (goal.command === "join" && !token)
      throw new StartError(
        "join needs a token. Create one on a master with `mesolite join-token agent` or `mesolite join-token master`",
      );
    const machine = await planMachine(request, before, token);
    const restored = !before && goal.command === "init" ? await goal.restore?.() : undefined;
    const hasDocker = await checkMachine(request, machine, before);
    const options = { ...machine, dir: layout.dir, supervisor: request.supervisor };
    if (goal.command === "init") {
      if (!before) await create(layout, goal, options, restored);
    } else if (goal.token !== undefined) {
      if (!before) await rm(layout.welcome, { force: true });
      await joinCluster({ ...options, token: goal.token });
    }
    const config = { ...required(layout.machine, await readMachineConfig(layout)), flags: machine.flags, hasDocker };
    await writeMachineConfig(layout, config);
    // The cluster runs its own ZooKeeper after all, so the check that --external-zk has skipped is needed.
    if (!before && goal.command === "join" && goal.hasExternalZooKeeper && config.zookeeperId !== undefined)
      await checkMachine(request, machine, config);
    return config;
  };
  return withSetupLock(layout, change).catch(async (error: unknown) => {
    const created = [dirname(layout.machine), dirname(layout.credential), layout.logs, layout.run];
    // Removing a directory that has files fails.
    if (!existsSync(layout.machine))
      for (const path of [...created, ...(isNewDirectory ? [layout.dir] : [])]) await rmdir(path).catch(() => {});
    throw error;
  });
}

/** Keeps `init`, `join` and `leave` from changing one directory concurrently. */
export async function withSetupLock<T>(layout: Layout, change: () => Promise<T>): Promise<T> {
  let holder: number | undefined;
  try {
    holder = claimPidFile(layout.pidFile("setup"));
  } catch (error) {
    throw new StartError(`Cannot write to ${layout.dir}: ${(error as Error).message}. Use sudo, or choose another --dir`);
  }
  if (holder !== undefined)
    throw new StartError(`Another init, join or leave command is using ${layout.dir} (process ${holder}). Wait until it exits`);
  try {
    return await change();
  } finally {
    await rm(layout.pidFile("setup"), { force: true });
  }
}

export function readWelcome(layout: Layout): Promise<Welcome | undefined> {
  return readJsonFile(layout.welcome, (value) => ok(value as Welcome));
}

type PlannedMachine = Pick<MachineConfig, "name" | "role" | "ip" | "ports" | "flags">;

async function checkRerun(request: SetupRequest, before: MachineConfig, token: JoinToken | undefined): Promise<void> {
  const { goal, layout, supervisor } = request;
  const identity = `the ${before.role} ${before.name} at ${before.ip}`;
  const refuse = (problem: string): never => {
    throw new StartError(
      `${layout.dir} is already set up as ${identity}, ${problem}. To change that, run \`mesolite leave\` first`,
    );
  };
  if (before.isRemoved) refuse("which was removed from its cluster");
  if (token && token.caSha256 !== certificateSha256(required(layout.ca, await readTextIfExists(layout.ca))))
    refuse("and the token is for another cluster");
  if ((goal.command === "init" || token?.role === "master") && before.role === "agent") refuse("so it cannot become a master");
  if (request.name !== undefined && request.name !== before.name) refuse(`so it cannot have --name ${request.name}`);
  if (request.ip !== undefined && request.ip !== before.ip) refuse(`so it cannot have --ip ${request.ip}`);
  if (supervisor !== before.supervisor) refuse(supervisor === "systemd" ? "with --foreground" : "without --foreground");
  const difference = goal.command === "init" ? await clusterDifference(goal, layout) : undefined;
  if (difference !== undefined) refuse(difference);
  const running = supervisor === "foreground" ? runningPid(layout.pidFile("member")) : undefined;
  if (running !== undefined) throw new StartError(`The machine in ${layout.dir} is already running (process ${running})`);
  if (goal.command === "init" && goal.restore && !isFinishingRestore(await readWelcome(layout)))
    request.report("Warning: --restore is ignored, because this machine is already set up. See `mesolite restore --help`");
}

function isFinishingRestore(welcome: Welcome | undefined): boolean {
  return welcome !== undefined && welcome.adminPassword === undefined;
}

/** Returns the way in which the machine's cluster is not the one that `init` was asked to create. */
async function clusterDifference(goal: InitGoal, layout: Layout): Promise<string | undefined> {
  const view = required(layout.view, await readJsonFile(layout.view, validateMachineView));
  if (((await goal.restoredClusterId?.()) ?? view.clusterId) !== view.clusterId) return "and the backup is of another cluster";
  // A restored cluster has the name in the backup.
  if (goal.clusterName !== undefined && goal.clusterName !== view.name && !goal.restore)
    return `so it cannot have --cluster-name ${goal.clusterName}`;
  if (goal.zk === undefined) return undefined;
  if (view.externalZooKeeper === undefined) return "without --zk";
  const { url, login } = parseEnsemble(goal.zk);
  if (url !== view.externalZooKeeper) return `with --zk=${view.externalZooKeeper}`;
  const isSameLogin = login === undefined || login === (await readClusterKeys(layout))?.externalZooKeeperLogin;
  return isSameLogin ? undefined : "with another USER:PASSWORD in --zk";
}

async function planMachine(
  request: SetupRequest,
  before: MachineConfig | undefined,
  token: JoinToken | undefined,
): Promise<PlannedMachine> {
  const extracted = extractPorts(request.flags ?? before?.flags ?? {});
  if (!extracted.ok) throw new StartError(extracted.error);
  const { flags } = extracted.value;
  const zookeeperFlags = parseZooKeeperFlags(flags.zookeeper ?? []);
  if (!zookeeperFlags.ok) throw new StartError(zookeeperFlags.error);
  const ports = { ...(before?.ports ?? defaultPorts), ...extracted.value.ports };
  if (before) {
    const changed = (Object.keys(ports) as (keyof MachinePorts)[]).find((port) => ports[port] !== before.ports[port]);
    if (changed === undefined) return { name: before.name, role: before.role, ip: before.ip, ports, flags };
    const reason = `other machines know this port as ${before.ports[changed]}`;
    throw new StartError(`${portFlagOf(changed)} cannot be changed, because ${reason}. Run \`mesolite leave\`, and join again`);
  }
  const ip = request.ip ?? (await defaultAddress(token?.addresses[0]?.ip));
  if (!isIPv4(ip) || ip === "0.0.0.0")
    throw new StartError(`--ip ${ip}: expected an IPv4 address of this machine, such as 10.0.0.5`);
  if (token && isLoopback(ip) && !token.addresses.some((master) => isLoopback(master.ip)))
    throw new StartError(`--ip ${ip} is a loopback address, which the cluster's other machines cannot reach`);
  const name = request.name ?? hostname();
  const checked = checkApplicant({ name, ports });
  if (!checked.ok) throw new StartError(`${checked.error.message}. See --name in \`mesolite ${request.goal.command} --help\``);
  return { name, role: token?.role ?? "master", ip, ports, flags };
}

/** Runs the preflight checks, and installs ZooKeeper if nothing else is wrong. @returns whether the agent uses Docker */
async function checkMachine(request: SetupRequest, machine: PlannedMachine, before: MachineConfig | undefined): Promise<boolean> {
  const { goal, layout, supervisor, systemd, report } = request;
  if (supervisor === "foreground") await stopLeftoverChildren(layout, { ...silentLog, info: report });
  const isExternal = goal.command === "init" ? goal.zk !== undefined : goal.hasExternalZooKeeper;
  const runsZooKeeper = before ? before.zookeeperId !== undefined : machine.role === "master" && !isExternal;
  const isRunning = before?.supervisor === "systemd";
  const hadDocker = before?.hasDocker === true;
  const findings = await preflight({ ...machine, dir: layout.dir, supervisor, systemd, runsZooKeeper, isRunning, hadDocker });
  for (const warning of findings.warnings) report(`Warning: ${warning}`);
  const problems = [...findings.problems];
  const missing = findings.missingZooKeeper;
  if (missing !== undefined && problems.length === 0 && (await request.mayInstall(missing))) {
    await installZooKeeper({ dir: layout.dir, report }).catch((error: Error) => problems.push(error.message));
  } else if (missing !== undefined) {
    const external =
      goal.command === "init" ? "--zk to use an existing ensemble" : "--external-zk if the cluster uses an existing ensemble";
    problems.push(`${missing}. Add --install-zookeeper to install it${before ? "" : `, or ${external}`}`);
  }
  if (problems.length === 0) return findings.hasDocker;
  const list = problems.map((problem) => `  - ${problem}\n`).join("");
  throw new StartError(
    `This machine cannot be set up:\n${list}Fix ${problems.length === 1 ? "this" : "these"} and run the command again. Daemon flags follow "--".`,
  );
}

async function create(
  layout: Layout,
  { clusterName, zk }: InitGoal,
  options: PlannedMachine & Pick<SetupRequest, "supervisor"> & { readonly dir: string },
  restored: RestoredCluster | undefined,
): Promise<void> {
  await makeMachineDirectories(layout);
  // The cluster stores only a hash, so the password is saved first and stays on disk until the operator has seen it.
  const adminPassword = (await readWelcome(layout))?.adminPassword ?? clusterPassword();
  const welcome: Welcome = restored ? {} : { adminPassword };
  await writeJson(layout.welcome, welcome);
  await restored?.saveStores(layout);
  await createCluster({ ...options, ...welcome, clusterName, zk, restored });
}
