import type { Machine } from "@mesolite/api";
import type { ClusterState } from "./cluster-state.ts";
import type { Refusal } from "./refusal.ts";

/**
 * How a cluster regards the identity on a machine's disk.
 * - listed: the cluster has the machine with these settings
 * - moved: the identity has other settings by now, so this disk is an outdated copy, or its change of address was interrupted
 * - dropped: a recovery or a restore has declared the machine lost, and it may return
 * - removed: an operator has removed the machine for good
 * - unknown: its join has timed out, or came after the state from which the cluster was restored or recovered
 */
export type Standing = "listed" | "moved" | "dropped" | "removed" | "unknown";

/** The settings that a machine has on its disk. */
export type Claim = Pick<Machine, "id" | "ip" | "zookeeperId">;

export function standingOf(state: ClusterState, { id, ip, zookeeperId }: Claim): Standing {
  const machine = state.machines.find((one) => one.id === id);
  if (machine) return machine.ip === ip && machine.zookeeperId === zookeeperId ? "listed" : "moved";
  if (state.droppedMachines?.some((one) => one.id === id)) return "dropped";
  return state.removedIds.includes(id) ? "removed" : "unknown";
}

/**
 * Returns the standing that a master reports to a machine. A master whose state is older than the machine's may have missed its
 * move or return, and must not make it stop.
 * @returns undefined if the master cannot judge
 */
export function reportedStanding(state: ClusterState, claim: Claim, machineRevision: number): Standing | undefined {
  const standing = standingOf(state, claim);
  if (state.revision >= machineRevision || standing === "listed" || standing === "unknown") return standing;
  // A return gives a master a new server ID. One that still has the dropped ID has its revision from a recovery of its own.
  const { id, zookeeperId } = claim;
  const isSameServer = state.droppedMachines?.some((one) => one.id === id && one.zookeeperId === zookeeperId);
  return zookeeperId !== undefined && isSameServer ? standing : undefined;
}

/** The errors with which a master reports a standing. */
export const standingRefusals: Readonly<Record<Exclude<Standing, "listed">, Refusal>> = {
  moved: { code: "machineMoved", message: "The cluster lists this machine at another address. Run `mesolite join`" },
  dropped: { code: "machineDropped", message: "A recovery or a restore has dropped this master. Run `mesolite join`" },
  removed: { code: "machineRemoved", message: "This machine was removed from the cluster" },
  unknown: {
    code: "machineNotFound",
    message: "The cluster does not know this machine. Run `mesolite join` again, with a new token",
  },
};

export function standingOfCode(code: string): Exclude<Standing, "listed"> | undefined {
  return (["moved", "dropped", "removed", "unknown"] as const).find((standing) => standingRefusals[standing].code === code);
}

/** Combines the reports of several masters. One that still lists the machine may itself have been dropped, or be behind. */
export function combinedStanding(reports: readonly (Standing | undefined)[]): Standing | undefined {
  return (["removed", "dropped", "moved", "listed", "unknown"] as const).find((standing) => reports.includes(standing));
}
