/** Decides whether `cluster remove`, `cluster recover` and `leave` may change the cluster. */
import type { Machine, Removal } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { ClusterState } from "./cluster-state.ts";
import { checkQuorumWithout, keepOnlyMaster, mastersOf, removeMachine } from "./machines.ts";
import { type Refusal, refuse } from "./refusal.ts";
import type { Standing } from "./standing.ts";

/** The IDs of the machines that have responded to a master, and of those whose ZooKeeper server is in a quorum. */
export interface Survey {
  readonly responding: readonly string[];
  readonly inQuorum: readonly string[];
}

export interface RemovalFacts extends Survey {
  /** The state from which the survey was made. */
  readonly surveyed: ClusterState;
  /** ZooKeeper's voters. Empty if they are unknown. */
  readonly voters: readonly number[];
  /** Whether the machine itself asks, or the operator has passed --force. */
  readonly mayBeRunning: boolean;
}

/** Removes a machine if that is safe. */
export function planRemoval(state: ClusterState, machine: Machine, facts: RemovalFacts): Result<ClusterState, Refusal> {
  const removed = removeMachine(state, machine.id);
  if (!removed.ok) return removed;
  const isRelevant = ({ id, role }: Machine): boolean => id === machine.id || (role === "master" && machine.role === "master");
  const addresses = ({ machines }: ClusterState): string => String(machines.filter(isRelevant).map(({ id, ip }) => [id, ip]));
  if (addresses(state) !== addresses(facts.surveyed))
    return refuse("conflict", "A machine has joined, moved or left during the checks. Retry the removal");
  const masters = mastersOf(state);
  if (masters.some(({ id }) => id === machine.id)) {
    const voters = facts.voters.length > 0 ? facts.voters : zookeeperIds(masters.filter((one) => one.state === "member"));
    const checked = checkQuorumWithout(machine, voters, zookeeperIds(masters.filter(({ id }) => facts.inQuorum.includes(id))));
    if (!checked.ok) return checked;
  }
  if (facts.mayBeRunning || !facts.responding.includes(machine.id)) return removed;
  const advice = "Run `mesolite leave` on that machine, or use --force, which kills its tasks";
  return refuse("machineResponds", `${machine.name} is still running. ${advice}`);
}

function zookeeperIds(masters: readonly Machine[]): number[] {
  return masters.flatMap(({ zookeeperId }) => zookeeperId ?? []);
}

/** Returns the masters that a recovery on the master `id` would drop. */
export function planRecovery(state: ClusterState, id: string, { responding, inQuorum }: Survey): Result<Removal, Refusal> {
  if (inQuorum.length > 0) {
    const advice = "To remove a dead master, run `mesolite cluster remove NAME`";
    return refuse("hasQuorum", `The cluster has a quorum, so it needs no recovery. ${advice}`);
  }
  const checked = keepOnlyMaster(state, id, 0);
  if (!checked.ok) return checked;
  const removed = mastersOf(state).filter((one) => one.id !== id);
  const warnings = removed
    .filter((one) => responding.includes(one.id))
    .map(({ name }) => ({
      code: "machineResponds",
      text: `${name} is still running, and is removed too. It can return with \`mesolite join\``,
    }));
  return ok({ removed, warnings });
}

export type LocalLeaveReason = "copy" | "otherAddress" | "dropped";

export interface LeaveFacts {
  /** Whether this host has the address in the machine's settings. */
  readonly hasAddress: boolean;
  /** Whether another host runs with this machine's key at that address. */
  readonly isRunningElsewhere: boolean;
  readonly standing: Standing | undefined;
}

/**
 * Returns the reason why `leave` may only reset this host, or undefined if it may also remove the machine from the cluster. A host
 * at another address than the listed one may be a copy, even if the original is switched off at the moment.
 */
export function localLeaveReason(facts: LeaveFacts): LocalLeaveReason | undefined {
  if (facts.isRunningElsewhere) return "copy";
  if (facts.standing === "removed") return undefined;
  if (facts.standing === "dropped") return "dropped";
  return facts.hasAddress && facts.standing !== "moved" ? undefined : "otherAddress";
}
