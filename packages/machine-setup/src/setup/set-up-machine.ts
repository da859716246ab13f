/** The steps of `init` and `join` up to the start of the member daemon. Each step can be repeated. */
import { existsSync } from "node:fs";
import { rm, rmdir } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { errorMessage, ok } from "@mesolite/base";
import { checkApplicant, checkPublicAddress, type JoinToken, parseJoinToken } from "@mesolite/membership";
import { clusterPassword } from "@mesolite/net";
import { silentLog, StartError } from "@mesolite/runtime";
import {
  checkMastersLost,
  claimPidFile,
  installZooKeeper,
  type Layout,
  type MachineConfig,
  makeMachineDirectories,
  orThrow,
  readJsonFile,
  readMachineConfig,
  repairFromSpareCopies,
  required,
  type RestoredCluster,
  stopLeftoverChildren,
  unsignedWarning,
  writeJson,
  writeMachineConfig,
} from "@mesolite/member-server/parts";
import { refuseUnmanaged } from "../adopt/machine/index.ts";
import { createCluster } from "../enrollment/create-cluster.ts";
import { joinCluster } from "../enrollment/join-cluster.ts";
import { checkAddress, defaultAddress, privateAddressBeside } from "./default-address.ts";
import { type Findings, preflight } from "./preflight.ts";
import { checkNetworkRange, installNetworkPackages } from "./prepare-network.ts";
import { planSetUpAgain } from "./rerun.ts";
import { type InitGoal, type PlannedMachine, requestedFlags, type SetupPlan, type SetupRequest } from "./setup-request.ts";
import { shareFlags } from "./share-flags.ts";
import { installVolumePrograms } from "./volume-programs.ts";

/** The content of `layout.welcome`. */
export interface Welcome {
  /** Absent after a restore, which keeps the passwords. */
  readonly adminPassword?: string;
}

/** @throws StartError or ClusterError */
export async function setUpMachine(request: SetupRequest): Promise<MachineConfig> {
  const { layout } = request;
  tokenOf(request); // A mistyped token is reported before missing permissions.
  requireRoot(request);
  const isNewDirectory = !existsSync(layout.dir);
  return withSetupLock(layout, () => setUpLockedMachine(request)).catch(async (error: unknown) => {
    const created = [dirname(layout.machine), dirname(layout.credential), layout.logs, layout.run];
    // Removing a directory that has files fails.
    if (!existsSync(layout.machine))
      for (const path of [...created, ...(isNewDirectory ? [layout.dir] : [])]) await rmdir(path).catch(() => {});
    throw error;
  });
}

/** Like {@link setUpMachine}, for a caller that holds the lock. */
export async function setUpLockedMachine(request: SetupRequest): Promise<MachineConfig> {
  const { goal, layout } = request;
  const token = tokenOf(request);
  orThrow(checkPublicAddress(request.publicAddress));
  await repairFromSpareCopies(layout);
  const before = await readMachineConfig(layout);
  if (!before && request.refusesExisting) await refuseUnmanaged(request);
  const needsRestic = goal.command === "init" && goal.backup?.isRepository;
  if (needsRestic) await installVolumePrograms(request);
  const plan = before ? await planSetUpAgain(request, before, token) : await planNewMachine(request, token);
  const { stored, effective } = await shareFlags(request, plan.machine, before);
  const hasDocker = await checkMachine(request, { ...plan, machine: { ...plan.machine, flags: effective } }, before);
  if (!needsRestic) await installVolumePrograms(request);
  await installNetworkPackages(request, plan.machine);
  await plan.apply();
  const config = { ...required(layout.machine, await readMachineConfig(layout)), ...stored, hasDocker };
  await writeMachineConfig(layout, config);
  // The cluster runs its own ZooKeeper after all, so the check that --external-zk has skipped is needed.
  if (!before && goal.command === "join" && goal.hasExternalZooKeeper && config.zookeeperId !== undefined)
    await checkMachine(request, { ...plan, runsZooKeeper: true }, config);
  return config;
}

/** Plans and checks a new machine, and changes nothing. A missing ZooKeeper is no problem, because it can be installed. */
export async function previewMachine(request: SetupRequest): Promise<Omit<SetupPlan, "apply"> & Pick<Findings, "problems">> {
  const { layout, supervisor, systemd, adopted } = request;
  const { machine, runsZooKeeper } = await planNewMachine(request, tokenOf(request));
  const { effective: flags } = await shareFlags({ ...request, report: () => {} }, machine);
  const host = { dir: layout.dir, supervisor, systemd, adopted, isRunning: false, hadDocker: false };
  const { problems } = await preflight({ ...machine, ...host, flags, runsZooKeeper });
  return { machine, runsZooKeeper, problems };
}

export function requireRoot({ goal, supervisor }: SetupRequest): void {
  if (supervisor === "systemd" && process.getuid?.() !== 0)
    throw new StartError(`${goal.command} installs systemd units, which needs root. Use sudo, or add --foreground --dir DIR`);
}

function tokenOf({ goal }: SetupRequest): JoinToken | undefined {
  return goal.command === "join" && goal.token !== undefined ? orThrow(parseJoinToken(goal.token)) : undefined;
}

/** Keeps `init`, `join` and `leave` from changing one directory concurrently. */
export async function withSetupLock<T>(layout: Layout, change: () => Promise<T>): Promise<T> {
  let holder: number | undefined;
  try {
    holder = claimPidFile(layout.pidFile("setup"));
  } catch (error) {
    throw new StartError(`Cannot write to ${layout.dir}: ${errorMessage(error)}. Use sudo, or choose another --dir`);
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

async function planNewMachine(request: SetupRequest, token: JoinToken | undefined): Promise<SetupPlan> {
  const { goal, layout, supervisor } = request;
  if (goal.command === "join" && !token)
    throw new StartError(
      "join needs a token. Create one on a master with `mesolite join-token agent` or `mesolite join-token master`",
    );
  const { flags, ports } = requestedFlags(request);
  const masters = token?.addresses.map((master) => master.ip) ?? [];
  const routed = request.ip ?? (await defaultAddress(masters[0]));
  const isFreeChoice = goal.command === "init" && !goal.backup && !request.adopted && request.ip === undefined;
  const ip = (isFreeChoice ? privateAddressBeside(routed) : undefined) ?? routed;
  const { publicAddress = ip === routed ? undefined : routed } = request;
  if (ip !== routed)
    request.report(`The cluster's own traffic uses the private address ${ip}, and users connect to ${publicAddress}`);
  checkAddress(ip, masters);
  const name = request.name ?? hostname();
  const checked = checkApplicant({ name, ports });
  if (!checked.ok) throw new StartError(`${checked.error.message}. See --name in \`mesolite ${goal.command} --help\``);
  const machine = { name, role: token?.role ?? "master", ip, ports, flags };
  const options = { ...machine, publicAddress, dir: layout.dir, supervisor };
  if (goal.command === "join") {
    const apply = async (): Promise<void> => {
      await rm(layout.welcome, { force: true });
      await joinCluster({ ...options, token: goal.token ?? "" });
    };
    return { machine, runsZooKeeper: machine.role === "master" && !goal.hasExternalZooKeeper, apply };
  }
  await checkNetworkRange(request, machine);
  const restored = await goal.backup?.open();
  if (restored) await checkMastersLost(restored);
  if (restored?.isSigned === false) request.report(`Warning: ${unsignedWarning}`);
  return {
    machine,
    runsZooKeeper: goal.zk === undefined,
    apply: () => create(layout, goal, { ...options, isAdopted: request.adopted !== undefined }, restored),
  };
}

/** Runs the preflight checks, and installs ZooKeeper if nothing else is wrong. @returns whether the agent uses Docker */
async function checkMachine(
  request: SetupRequest,
  { machine, runsZooKeeper }: SetupPlan,
  before: MachineConfig | undefined,
): Promise<boolean> {
  const { goal, layout, supervisor, systemd, report, adopted } = request;
  if (supervisor === "foreground") await stopLeftoverChildren(layout, { ...silentLog, info: report });
  const isRunning = before?.supervisor === "systemd";
  const hadDocker = before?.hasDocker === true;
  const findings = await preflight({
    ...machine,
    dir: layout.dir,
    supervisor,
    systemd,
    runsZooKeeper,
    isRunning,
    hadDocker,
    adopted,
  });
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
  { clusterName, networkRange, zk, backup }: InitGoal,
  options: PlannedMachine & Pick<SetupRequest, "supervisor"> & { readonly dir: string; readonly isAdopted: boolean },
  restored: RestoredCluster | undefined,
): Promise<void> {
  await makeMachineDirectories(layout);
  // The cluster stores only a hash, so the password is saved first and stays on disk until the operator has seen it.
  const adminPassword = (await readWelcome(layout))?.adminPassword ?? clusterPassword();
  const welcome: Welcome = restored ? {} : { adminPassword };
  await writeJson(layout.welcome, welcome);
  await restored?.saveStores(layout);
  const restoredFrom = backup && restored && { path: backup.path, createdAtMs: restored.createdAtMs };
  await createCluster({ ...options, ...welcome, clusterName, networkRange, zk, restored, restoredFrom });
}
