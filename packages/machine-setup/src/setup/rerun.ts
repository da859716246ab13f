/** `init` and `join` on a machine that is already set up: a restart, a change of address, a return or a restore. */
import { existsSync } from "node:fs";
import { unreachable } from "@mesolite/base";
import { type JoinToken, originalResponds, planRerun, removedRefusal, shouldRestore } from "@mesolite/membership";
import { StartError } from "@mesolite/runtime";
import {
  changedPortFlag,
  checkMastersLost,
  hasAddress,
  type Identity,
  localClients,
  type MachineConfig,
  memberUnit,
  missingAddressError,
  orThrow,
  readIdentity,
  runningPid,
  ServerData,
  stopOrder,
  unitOf,
  unsignedWarning,
} from "@mesolite/member-server/parts";
import { parseEnsemble } from "../enrollment/existing-ensemble.ts";
import { isOwnCa, joinCluster } from "../enrollment/join-cluster.ts";
import { recoverAlone, rejoinCluster, restoreInPlace } from "../enrollment/repairs.ts";
import { observeSituation, type Situation, storedView } from "../enrollment/situation.ts";
import { addressInNetworkOf, checkAddress } from "./default-address.ts";
import {
  type BackupFile,
  type InitGoal,
  type PlannedMachine,
  requestedFlags,
  type SetupPlan,
  type SetupRequest,
} from "./setup-request.ts";
import { withAddress } from "./stored-flags.ts";

/** Changes nothing. @throws StartError or ClusterError */
export async function planSetUpAgain(
  request: SetupRequest,
  before: MachineConfig,
  token: JoinToken | undefined,
): Promise<SetupPlan> {
  const { goal, layout } = request;
  const identity = await readIdentity(layout, before);
  await checkSameSetup(request, identity, token);
  // The command that created a cluster also restarts its machine, and must not undo `mesolite config set`.
  if (goal.command === "init" && goal.networkRange && goal.networkRange !== (await storedView(identity)).network?.range)
    request.report("Note: --network-range is ignored, because the cluster exists. Use `mesolite config set network.range`");
  const { flags, ports } = requestedFlags(request, before);
  const portFlag = changedPortFlag(before.ports, ports);
  if (portFlag !== undefined) throw mismatch(identity, `so ${portFlag} cannot be changed`);
  const situation = await observeSituation(identity, token);
  if (situation.isRunningElsewhere) throw new StartError(originalResponds(before).message);
  const ip = await chooseAddress(request, before, situation);
  const machine = { name: request.name ?? before.name, role: before.role, ip, ports, flags: withAddress(flags, before.ip, ip) };
  const restore =
    goal.command === "init" && goal.backup && (await planRestore(request, goal.backup, identity, situation, machine));
  return restore || planStart(request, identity, situation, machine, token);
}

function mismatch({ layout, config: { role, name, ip } }: Identity, problem: string): StartError {
  const advice = "Only a new machine can have other settings, and it would not have this machine's persistent volumes";
  return new StartError(`${layout.dir} is already set up as the ${role} ${name} at ${ip}, ${problem}. ${advice}`);
}

async function checkSameSetup(
  { goal, layout, supervisor }: SetupRequest,
  identity: Identity,
  token: JoinToken | undefined,
): Promise<void> {
  if (token && !(await isOwnCa(identity, token))) throw mismatch(identity, "and the token is for another cluster");
  if (supervisor !== identity.config.supervisor)
    throw mismatch(identity, supervisor === "systemd" ? "with --foreground" : "without --foreground");
  const difference = goal.command === "init" ? await clusterDifference(goal, identity) : undefined;
  if (difference !== undefined) throw mismatch(identity, difference);
  const running = supervisor === "foreground" ? runningPid(layout.pidFile("member")) : undefined;
  if (running !== undefined)
    throw new StartError(`The machine in ${layout.dir} is already running (process ${running}). Stop that process first`);
}

/** Returns the way in which the machine's cluster is not the one that `init` was asked to create. */
async function clusterDifference(goal: InitGoal, identity: Identity): Promise<string | undefined> {
  const view = await storedView(identity);
  // A restored cluster has the name in the backup.
  if (goal.clusterName !== undefined && goal.clusterName !== view.name && !goal.backup)
    return `so it cannot have --cluster-name ${goal.clusterName}`;
  if (goal.zk === undefined) return undefined;
  if (view.externalZooKeeper === undefined) return "without --zk";
  const { url, login } = parseEnsemble(goal.zk);
  if (url !== view.externalZooKeeper) return `with --zk=${view.externalZooKeeper}`;
  const isSameLogin = login === undefined || !identity.keys || login === identity.keys.externalZooKeeperLogin;
  return isSameLogin ? undefined : "with another USER:PASSWORD in --zk";
}

/** Without --ip, a machine stays in the cluster's network. It must not move to a public address because an interface is late. */
async function chooseAddress({ ip: given }: SetupRequest, before: MachineConfig, situation: Situation): Promise<string> {
  const peers = situation.masters.filter(({ id }) => id !== before.id).map(({ ip }) => ip);
  const ip = given ?? (situation.hasAddress ? before.ip : addressInNetworkOf([before.ip, ...peers]));
  if (ip === undefined || (ip === before.ip && !situation.hasAddress)) throw missingAddressError(before);
  if (ip === before.ip) return ip;
  checkAddress(ip, [before.ip]);
  if (!(await hasAddress(ip))) throw new StartError(`--ip ${ip}: this machine does not have that address`);
  return ip;
}

function planStart(
  request: SetupRequest,
  identity: Identity,
  situation: Situation,
  wanted: PlannedMachine,
  token: JoinToken | undefined,
): SetupPlan {
  const { goal, layout, supervisor, report } = request;
  const { config } = identity;
  const role = goal.command === "init" ? "master" : (token?.role ?? config.role);
  const machine = { ...wanted, role };
  // Only the masters know whether a recovery has dropped the machine, in which case it may return.
  if (config.isRemoved && situation.standing !== "dropped" && situation.standing !== "moved")
    throw new StartError(removedRefusal(config).message);
  if (role === "master" && config.role === "agent") throw mismatch(identity, "so it cannot become a master");
  const mayDropMasters = goal.command === "join" && goal.recover === true;
  const step = orThrow(
    planRerun({ ...situation, machine: config, ip: machine.ip, hasToken: token !== undefined, mayDropMasters }),
  );
  // The return of a dropped master shows as `moved` if it was interrupted.
  if (situation.standing !== "dropped" && situation.standing !== "moved") {
    if (machine.name !== config.name) throw mismatch(identity, `so it cannot have --name ${machine.name}`);
    if (role !== config.role) throw mismatch(identity, "and the token is for an agent machine");
  }
  const useToken = async (): Promise<void> => {
    if (goal.command === "join" && goal.token !== undefined)
      await joinCluster({ ...machine, dir: layout.dir, supervisor, token: goal.token });
  };
  const repair = (work: () => Promise<void>): Promise<void> => {
    const change = machine.ip === config.ip ? "returns to the cluster" : `moves from ${config.ip} to ${machine.ip}`;
    report(`${config.name} ${change}, and keeps its volumes`);
    return withUnitsStopped(request, work);
  };
  const apply = (): Promise<void> => {
    switch (step) {
      case "start":
        return useToken();
      case "enroll":
        return repair(useToken);
      case "rejoin":
        return repair(() => rejoinCluster(identity, machine, situation.masterUrls));
      case "recover":
        return repair(() => recoverAlone(identity, machine));
      default:
        return unreachable(step);
    }
  };
  return { machine, runsZooKeeper: role === "master" && config.zookeeperId !== undefined, apply };
}

/** @returns undefined if the command only starts the machine */
async function planRestore(
  request: SetupRequest,
  backup: BackupFile,
  identity: Identity,
  situation: Situation,
  wanted: PlannedMachine,
): Promise<SetupPlan | undefined> {
  const { layout, config } = identity;
  const { restoredFrom: last, suspension } = config;
  const summary = await backup.summary();
  if (summary && summary.clusterId !== config.clusterId) throw mismatch(identity, "and the backup is of another cluster");
  const others = situation.masters.filter(({ id }) => id !== config.id);
  // Without a record of the restore, the first master of a restored cluster shows by having joined after the backup.
  const isOldestMaster = config.role === "master" && others.every(({ joinedAtMs }) => joinedAtMs >= config.joinedAtMs);
  const isRepeated = last
    ? last.path === backup.path || last.createdAtMs === summary?.createdAtMs
    : isOldestMaster && config.zookeeperId !== 1 && (summary?.createdAtMs ?? 0) < config.joinedAtMs;
  const isServing = await hasLeader(identity);
  const hasLostData = !isServing && (await isDataLost(identity));
  if (!shouldRestore({ suspension, isRepeated, hasLostData, isServing, hasOtherMasters: others.length > 0 })) {
    const reason = isRepeated ? "this machine is already set up from a backup" : "the cluster is running";
    if (!existsSync(layout.seed))
      request.report(`Warning: --restore is ignored, because ${reason}. See \`mesolite restore --help\``);
    return undefined;
  }
  if (wanted.name !== config.name) throw mismatch(identity, `so it cannot have --name ${wanted.name}`);
  const restored = await backup.open();
  if (restored.state.clusterId !== config.clusterId) throw mismatch(identity, "and the backup is of another cluster");
  if (!restored.isSigned) request.report(`Warning: ${unsignedWarning}`);
  const isElsewhere = ({ ip }: { readonly ip: string }): boolean => ip !== config.ip;
  const masters = new Map([...restored.lostMasters, ...others].filter(isElsewhere).map((master) => [master.ip, master]));
  await checkMastersLost({ keys: restored.keys, lostMasters: [...masters.values()] });
  const { createdAtMs } = restored;
  await backup.confirmInPlace(createdAtMs);
  const machine = { ...wanted, role: "master" } as const;
  const target = { ...machine, restoredFrom: { path: backup.path, createdAtMs } };
  return {
    machine,
    runsZooKeeper: (await storedView(identity)).externalZooKeeper === undefined,
    apply: () => withUnitsStopped(request, () => restoreInPlace(identity, target, restored)),
  };
}

async function isDataLost({ layout, config: { zookeeperId } }: Identity): Promise<boolean> {
  if (zookeeperId === undefined || existsSync(layout.seed)) return false;
  const { loss, lastZxid } = await new ServerData(layout, zookeeperId).plan();
  return loss !== undefined || lastZxid === undefined;
}

async function hasLeader({ layout, config }: Identity): Promise<boolean> {
  if (runningPid(layout.pidFile("member")) === undefined) return false;
  const marathon = (await localClients(layout, config))?.marathon;
  return (await marathon?.leader().then(Boolean, () => false)) ?? false;
}

/** Tasks keep running. After a failure, the machine starts again, unless the repair has suspended it. */
async function withUnitsStopped({ supervisor, systemd }: SetupRequest, work: () => Promise<void>): Promise<void> {
  const isInstalled = (unit: string): boolean => existsSync(systemd.pathOf(unit));
  if (supervisor !== "systemd" || !isInstalled(memberUnit)) return work();
  try {
    // The member daemon stops first, because it would start the others again.
    for (const unit of [memberUnit, ...stopOrder.map(unitOf)].filter(isInstalled)) await systemd.stop(unit);
    await work();
  } catch (error) {
    await systemd.run("start", memberUnit).catch(() => {});
    throw error;
  }
}
