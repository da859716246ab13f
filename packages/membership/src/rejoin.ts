/** The changes with which a machine keeps its ID and its agent, and therefore its volumes, through a repair. */
import type { Machine } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { ClusterState, MachineRecord } from "./cluster-state.ts";
import {
  addMachine,
  type Applicant,
  forgetAgent,
  keepOnlyMaster,
  knownMachines,
  unlisted,
  withoutLostMachines,
} from "./machines.ts";
import { type Refusal, refuse } from "./refusal.ts";
import { withRebuiltAccess } from "./restored-access.ts";
import { standingRefusals } from "./standing.ts";

type Change = Result<ClusterState, Refusal>;

/** Only a dropped master can change its name, which a replacement may have taken, or become an agent machine. */
export type Rejoiner = Omit<Applicant, "ports">;

/** Returns the listed or dropped machine that has this ID and key. */
export function findRejoiner(
  state: ClusterState,
  { id, keySha256 }: Pick<Rejoiner, "id" | "keySha256">,
): Result<MachineRecord, Refusal> {
  const machine = knownMachines(state).find((one) => one.id === id);
  if (!machine) return err(standingRefusals[state.removedIds.includes(id) ? "removed" : "unknown"]);
  return machine.keySha256 === keySha256 ? ok(machine) : refuse("invalidKey", "The machine has joined with another key");
}

/**
 * Gives a machine another address, or lists a dropped master again. A master gets a new ZooKeeper ID, so the ensemble replaces its
 * server as it would that of any other master, and a copy of its old disk cannot vote.
 * @param silentIp the address at which the caller has just found the machine not to be running
 */
export function rejoinMachine(state: ClusterState, rejoiner: Rejoiner, silentIp: string | undefined): Change {
  const found = findRejoiner(state, rejoiner);
  if (!found.ok) return found;
  const machine = found.value;
  const { ip, name, role } = rejoiner;
  if (machine.ip !== ip && machine.ip !== silentIp) return err(originalResponds(machine));
  if (state.machines.includes(machine)) return machine.ip === ip ? ok(state) : relist(state, { ...machine, ip });
  return relist(withReturnedAgent(state, machine), { ...machine, ip, name, role, state: "member" });
}

export function originalResponds({ name, ip }: Pick<Machine, "name" | "ip">): Refusal {
  const advice = "To use it as a new machine, run `mesolite leave` here, which resets only the copy";
  return { code: "machineResponds", message: `${name} is running at ${ip}, so this machine is a copy of it. ${advice}` };
}

/** Makes a master the only one, at the given address. Its server keeps its ID, because no other server has the data. */
export function recoverAt(state: ClusterState, { id, ip }: Pick<Machine, "id" | "ip">, nowMs: number): Change {
  const alone = keepOnlyMaster(state, id, nowMs);
  if (!alone.ok) return alone;
  const { machines } = alone.value;
  const other = machines.find((one) => one.ip === ip && one.id !== id);
  if (other) return addressInUse(other);
  return ok({ ...alone.value, machines: machines.map((one) => (one.id === id ? { ...one, ip } : one)) });
}

/** Returns the state of a backup without its masters. The machine that restores it must then be added. */
export function restoredState(backup: ClusterState, nowMs: number): ClusterState {
  const masters = backup.machines.filter(({ role }) => role === "master");
  return {
    ...withRebuiltAccess(withoutLostMachines(backup, masters), nowMs),
    // Agent machines may have seen any later revision, even one from an earlier restore of the same backup. The time exceeds
    // them all, because a cluster changes less than once per millisecond.
    revision: Math.max(backup.revision + 1_000_000, nowMs),
    rebuilds: [...(backup.rebuilds ?? []), { atMs: nowMs, isConfirmed: false }],
  };
}

/**
 * Makes a machine of the cluster the only master of a {@link restoredState}. Its agent is not drained, so its tasks keep running.
 * @param knownRevision the revision that the machine has on its disk
 */
export function restoreOn(
  { state, lostMasters }: { readonly state: ClusterState; readonly lostMasters: readonly Machine[] },
  { id, name, ip, ports, keySha256, joinedAtMs, zookeeperId = 0 }: Omit<MachineRecord, "role" | "state">,
  knownRevision: number,
): Change {
  const { agentId, link, publicAddress } = knownMachines(state).find((one) => one.id === id) ?? {};
  // If the machine was dropped before the backup, its agent may already be drained.
  const wasListed = [...state.machines, ...lostMasters].some((one) => one.id === id);
  const kept = {
    ...(wasListed ? state : withReturnedAgent(state, { agentId })),
    revision: Math.max(state.revision, knownRevision + 1),
    nextZooKeeperId: Math.max(state.nextZooKeeperId, zookeeperId + 1),
    lostAgentIds: state.lostAgentIds?.filter((lost) => lost !== agentId),
  };
  const machine = { id, name, ip, publicAddress, ports, keySha256, joinedAtMs, agentId, link };
  return relist(kept, { ...machine, role: "master", state: "member" });
}

export interface AgentCondition {
  readonly isDeactivated: boolean;
  readonly isDraining: boolean;
}

/**
 * Returns the next step for an agent in `returnedAgentIds`. The drain comes first, because a master may be about to request it, and
 * because it stops the tasks that have been replaced.
 * @param agent undefined if the agent is not registered
 */
export function nextReturnStep(
  state: ClusterState,
  agentId: string,
  agent: AgentCondition | undefined,
): "wait" | "reactivate" | "forget" {
  if (!state.machines.some((machine) => machine.agentId === agentId)) return "forget";
  if (!agent || agent.isDraining || state.lostAgentIds?.includes(agentId)) return "wait";
  return agent.isDeactivated ? "reactivate" : "forget";
}

/** Records that a step is done. The machine may have returned since the step was chosen, so the choice is checked again. */
export function finishReturn(state: ClusterState, agentId: string, agent: AgentCondition | undefined): ClusterState {
  return nextReturnStep(state, agentId, agent) === "wait" ? state : forgetAgent(state, "returnedAgentIds", agentId);
}

function withReturnedAgent(state: ClusterState, { agentId }: Pick<Machine, "agentId">): ClusterState {
  return agentId === undefined
    ? state
    : { ...state, returnedAgentIds: [...new Set([...(state.returnedAgentIds ?? []), agentId])] };
}

function relist(state: ClusterState, record: MachineRecord): Change {
  const { zookeeperId: _, ...machine } = record;
  const rest = unlisted(state, [machine.id]);
  const other = rest.machines.find(({ ip }) => ip === machine.ip);
  if (other) return addressInUse(other);
  if (rest.machines.some(({ keySha256 }) => keySha256 === machine.keySha256))
    return refuse("conflict", "The cluster lists another machine with this machine's key");
  const added = addMachine(rest, machine, machine.joinedAtMs);
  if (!added.ok) return added;
  const machines = added.value.machines.map((one) => (one.id === machine.id ? { ...one, state: machine.state } : one));
  return ok({ ...added.value, machines: machines.sort((a, b) => a.joinedAtMs - b.joinedAtMs) });
}

function addressInUse({ name, ip }: Machine): Change {
  const advice = `If ${name} has a new address too, run \`mesolite join --ip ADDRESS\` there first. Otherwise use another address`;
  return refuse("ipInUse", `The cluster lists ${name} at ${ip}. ${advice}`);
}
