/** The member daemon and the commands, with simulated I/O around the functions that the real ones call. */
import type { LinkRequest, MachineRole } from "@mesolite/api";
import { assert, ok } from "@mesolite/base";
import * as membership from "../src/index.ts";
import type { ClusterState, Repair, RepairStep } from "../src/index.ts";
import {
  checkIdentities,
  type Command,
  type Ensemble,
  type Host,
  type SetUpHost,
  type SimulatedHosts,
} from "./simulated-hosts.ts";

export const token = { id: "t", role: "master", secretSha256: "0".repeat(64), expiresAtMs: 1e15, createdBy: "admin" } as const;

export function applicant(n: number, role: MachineRole, ip: string): membership.Applicant {
  return { id: `id${n}`, name: `m${n}`, role, ip, ports: membership.defaultPorts, keySha256: String(n).padStart(64, "0") };
}

export function linkOf(n: number): LinkRequest {
  return { key: `${String(n).padStart(42, "A")}A=`, mtu: 1_420 };
}

export function start(world: SimulatedHosts, host: SetUpHost): void {
  const { disk, ip } = host;
  if (disk.config.suspension !== undefined || disk.config.ip !== ip) return;
  host.runningSinceMs ??= world.nowMs;
  if (disk.seed) disk.server ??= { ensemble: disk.seed, id: disk.config.zookeeperId, ip };
  disk.seed = undefined;
}

/** Runs the loops of a member daemon once. */
export function* synchronize(world: SimulatedHosts, host: SetUpHost): Command {
  const { disk } = host;
  const { config } = disk;
  // The masters announce themselves to the machines that they list.
  const masters = world.mastersKnownTo(host, membership.standingOf(world.current.state, config) === "listed");
  for (const state of [world.quorumOf(host)?.state ?? disk.state, ...masters.map((master) => master.disk.state)]) {
    const standing = membership.reportedStanding(state, config, disk.state.revision);
    if (standing === "listed" && state.revision > disk.state.revision) disk.state = state;
    if (standing === undefined || standing === "listed" || standing === "unknown") continue;
    const isUpToDate = disk.state === world.current.state && membership.standingOf(disk.state, config) === "listed";
    assert(!isUpToDate, "a master that is behind stops no machine");
    const ensemble = world.quorumOf(host);
    if (standing === "removed" && ensemble) reconfigure(world, ensemble, host);
    host.runningSinceMs = undefined;
    if (standing !== "removed") disk.config = { ...config, suspension: standing };
    return;
  }
  const via = [host, ...masters].find((one) => world.quorumOf(one)?.state === disk.state);
  const ensemble = via && world.quorumOf(via);
  if (!via || !ensemble || membership.standingOf(disk.state, config) !== "listed") return;
  if (config.role === "master") disk.server ??= { ensemble, id: config.zookeeperId, ip: host.ip };
  world.commit(via, (state) => membership.markMember(state, config.id));
  yield "markMember";
  world.commit(via, (state) => ok(membership.recordAgentIds(state, new Map([[config.name, `agent-of-${config.id}`]]))));
  // A machine that has moved stands for one that has lost its WireGuard key.
  const link = linkOf(Number(`${config.id}${config.ip}`.replace(/\D/g, "")));
  world.commit(via, (state) => membership.registerLink(state, config.id, link));
  if (world.quorumOf(host) !== ensemble) return;
  world.commit(host, (state) => ok(membership.assignSubnets(state)));
  reconfigure(world, ensemble, host);
  yield* updateAgents(world, ensemble, host);
}

function reconfigure(world: SimulatedHosts, ensemble: Ensemble, { disk }: SetUpHost): void {
  const voters = membership.nextVoters(ensemble.voters, ensemble.state, disk.config.zookeeperId ?? 0);
  if (voters && world.hasQuorum(ensemble, voters)) ensemble.voters = voters;
}

function* updateAgents(world: SimulatedHosts, ensemble: Ensemble, host: Host): Command {
  for (const id of ensemble.state.returnedAgentIds ?? []) {
    const isRegistered = ensemble.state.machines.some((machine) => machine.agentId === id && world.isRunning(machine));
    const agent = isRegistered ? { isDeactivated: ensemble.drained.has(id), isDraining: false } : undefined;
    const step = membership.nextReturnStep(ensemble.state, id, agent);
    if (step === "wait") continue;
    if (step === "reactivate") ensemble.drained.delete(id);
    yield "reactivate";
    world.commit(host, (state) => ok(membership.finishReturn(state, id, agent)));
  }
  const [lost] = ensemble.state.lostAgentIds ?? [];
  if (lost === undefined) return;
  ensemble.drained.add(lost);
  yield "drain";
  world.commit(host, (state) => ok(membership.forgetAgent(state, "lostAgentIds", lost)));
}

export function* joinNew(world: SimulatedHosts, host: Host, role: MachineRole): Command {
  const fresh = applicant(world.serial(), role, host.ip);
  const keySha256 = (host.key ??= fresh.keySha256);
  const [master] = world.serversOf(world.current);
  const admit = (state: ClusterState) =>
    membership.joinMachine({ ...state, joinTokens: [token] }, { ...fresh, keySha256 }, token, world.nowMs);
  const state = master && world.commit(master, admit);
  const config = state?.machines.find((one) => one.keySha256 === keySha256);
  if (!state || !config) return;
  yield "admit";
  start(world, Object.assign(host, { disk: { config, state, certifiedIp: config.ip } }));
}

function observe(world: SimulatedHosts, host: SetUpHost, hasToken: boolean) {
  const { config, state } = host.disk;
  const reportOf = ({ disk }: SetUpHost) =>
    membership.reportedStanding(disk.state, config, membership.trustedRevision(config.suspension, state.revision));
  const known = world.mastersKnownTo(host, hasToken);
  const standing = membership.combinedStanding(known.map(reportOf));
  const master = known.find((one) => standing !== undefined && reportOf(one) === standing && world.quorumOf(one));
  const hasAddress = host.ip === config.ip;
  const hasQuorum = standing === "listed" && master !== undefined;
  return { standing, master, hasQuorum, hasAddress, isRunningElsewhere: !hasAddress && world.isRunning(config) };
}

export function* joinAgain(
  world: SimulatedHosts,
  host: SetUpHost,
  options: { hasToken: boolean; mayDropMasters: boolean },
): Command {
  const { disk, ip } = host;
  const sinceMs = world.nowMs;
  const { master, ...facts } = observe(world, host, options.hasToken);
  const plan = membership.planRerun({
    ...facts,
    ...options,
    ip,
    machine: disk.config,
    masters: membership.mastersOf(disk.state),
  });
  if (!plan.ok) return;
  if (plan.value === "start") return start(world, host);
  if (plan.value === "enroll") return yield* joinNew(world, host, disk.config.role);
  if (plan.value === "recover") {
    assert(!world.isRunning(disk.config), "a copy does not take over from a running master");
    return yield* recoverAlone(world, host);
  }
  const found = master && membership.findRejoiner(master.disk.state, disk.config);
  if (!master || !found?.ok) return;
  const silentIp = world.isRunning(found.value) ? undefined : found.value.ip;
  yield "rejoin: probe";
  const state = world.commit(master, (latest) => membership.rejoinMachine(latest, { ...disk.config, ip }, silentIp), {
    host,
    sinceMs,
  });
  if (!state) return;
  yield "rejoin: commit";
  yield* repair(world, host, "rejoin", state);
}

export function* recover(world: SimulatedHosts, host: SetUpHost): Command {
  const { state, config } = host.disk;
  if (!membership.planRecovery(state, config.id, world.survey(state)).ok) return;
  assert(!world.quorumOf(host) || membership.standingOf(state, config) !== "listed", "a cluster with a quorum is not recovered");
  yield* recoverAlone(world, host);
}

function* recoverAlone(world: SimulatedHosts, host: SetUpHost): Command {
  const { disk, ip } = host;
  const state = membership.recoverAt(disk.state, { ...disk.config, ip }, world.nowMs);
  // The operator does not recover a cluster that has been replaced, or on two hosts concurrently.
  const isBusy = world.hosts.some(({ command }) => /^(recover|restore):/.test(command?.lastStep ?? ""));
  if (!state.ok || isBusy || (disk.server?.ensemble ?? disk.seed) !== world.current) return;
  checkIdentities(disk.state, state.value);
  yield* repair(world, host, "recover", state.value, world.current.drained);
}

export function* restore(world: SimulatedHosts, host: SetUpHost, backup: Ensemble): Command {
  const { disk, ip } = host;
  if (membership.standingOf(backup.state, disk.config) === "removed") return;
  const restored = {
    state: membership.restoredState(backup.state, world.nowMs),
    lostMasters: membership.mastersOf(backup.state),
  };
  const state = membership.restoreOn(restored, { ...disk.config, ip }, disk.state.revision);
  if (!state.ok) return;
  checkIdentities(backup.state, state.value);
  yield* repair(world, host, "restore", state.value, backup.drained);
}

function* repair(world: SimulatedHosts, host: SetUpHost, kind: Repair, state: ClusterState, drained?: Set<string>): Command {
  const { disk, ip } = host;
  const config = state.machines.find(({ id }) => id === disk.config.id);
  assert(config !== undefined, "a repair keeps the machine's ID");
  const newEnsemble = (): Ensemble => (world.current = { voters: [config.zookeeperId ?? 0], state, drained: new Set(drained) });
  const actions: Record<RepairStep, () => unknown> = {
    suspend: () => (disk.config = { ...disk.config, suspension: kind }),
    setZooKeeperAside: () => (disk.server = disk.seed = undefined),
    makeOnlyVoter: () => (disk.server = { ensemble: newEnsemble(), id: config.zookeeperId, ip }),
    saveBackup: () => (disk.seed = newEnsemble()),
    saveState: () => Object.assign(disk, { state, certifiedIp: ip }),
    resume: () => (disk.config = { ...config, suspension: undefined }),
  };
  host.runningSinceMs = undefined;
  for (const step of membership.repairSteps[kind]) {
    actions[step]();
    yield `${kind}: ${step}`;
  }
  start(world, host);
}

/** @param leaving the host on which `leave` runs */
export function* remove(world: SimulatedHosts, master: SetUpHost, id: string, leaving?: SetUpHost): Command {
  const sinceMs = world.nowMs;
  const ensemble = world.quorumOf(master);
  const machine = ensemble && membership.knownMachines(ensemble.state).find((one) => one.id === id);
  if (!ensemble || !machine) return;
  const { state: surveyed, voters } = ensemble;
  const facts = { ...world.survey(surveyed), surveyed, voters, mayBeRunning: leaving !== undefined };
  yield "remove: survey";
  const cause = { host: leaving, sinceMs, removes: id };
  if (world.commit(master, (state) => membership.planRemoval(state, machine, facts), cause)) yield "remove: commit";
}

export function* leave(world: SimulatedHosts, host: SetUpHost): Command {
  const { master, ...facts } = observe(world, host, false);
  const reason = membership.localLeaveReason(facts);
  if (reason === undefined && master) yield* remove(world, master, host.disk.config.id, host);
  // The operator confirms a reset only on a copy or an outdated disk.
  if (reason === "copy" || ["removed", "moved", "unknown"].includes(membership.standingOf(world.current.state, host.disk.config)))
    Object.assign(host, { disk: undefined, key: undefined, runningSinceMs: undefined });
}
