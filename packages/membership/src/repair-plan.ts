/** Decides what `init` and `join` do on a machine that is already set up, and in which order a repair changes its disk. */
import type { Machine } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { type Refusal, refuse } from "./refusal.ts";
import { originalResponds } from "./rejoin.ts";
import { type Standing, standingRefusals } from "./standing.ts";

/**
 * - rejoin: the other masters list the machine at its address
 * - recover: the machine becomes the only master, with the data that it has
 * - restore: the machine becomes the only master, with the data of a backup
 */
export type Repair = "rejoin" | "recover" | "restore";

/** Why a machine starts no daemon until `init` or `join` has run: its standing, or a repair that was interrupted. */
export type Suspension = Extract<Standing, "moved" | "dropped"> | Repair;

export type RepairStep = "suspend" | "setZooKeeperAside" | "makeOnlyVoter" | "saveBackup" | "saveState" | "resume";

/**
 * Each step is durable and can be repeated. ZooKeeper's files, the state and the settings do not match each other between the
 * first step and the last, so the machine is suspended for that time.
 */
export const repairSteps = {
  rejoin: ["suspend", "setZooKeeperAside", "saveState", "resume"],
  // ZooKeeper precedes the state. If its recovery fails, the other masters must not be told that they were dropped.
  recover: ["suspend", "makeOnlyVoter", "saveState", "resume"],
  restore: ["suspend", "setZooKeeperAside", "saveBackup", "saveState", "resume"],
} as const satisfies Record<Repair, readonly RepairStep[]>;

/** Returns the revision that a machine reports to the masters. An interrupted repair may have stored one that they never had. */
export function trustedRevision(suspension: Suspension | undefined, storedRevision: number): number {
  return suspension === "recover" || suspension === "restore" ? -1 : storedRevision;
}

export interface RerunFacts {
  /** The settings on the machine's disk. */
  readonly machine: Pick<Machine, "id" | "name" | "role" | "ip"> & { readonly suspension?: Suspension | undefined };
  /** The masters in the machine's copy of the state. */
  readonly masters: readonly Pick<Machine, "id" | "state">[];
  /** The address that the machine is to have. */
  readonly ip: string;
  /** Whether another host runs with this machine's key at the address in the settings. */
  readonly isRunningElsewhere: boolean;
  /** The report of the other masters. Undefined if none has responded. */
  readonly standing: Standing | undefined;
  /** Whether one of them has a quorum. */
  readonly hasQuorum: boolean;
  readonly hasToken: boolean;
  /** Whether the operator has passed --recover. */
  readonly mayDropMasters: boolean;
}

/** `start` changes nothing, and `enroll` joins with the token under a new machine ID, which keeps the agent and its volumes. */
export function planRerun(facts: RerunFacts): Result<"start" | "enroll" | "rejoin" | "recover", Refusal> {
  const { machine, standing } = facts;
  const { suspension } = machine;
  if (facts.isRunningElsewhere) return err(originalResponds(machine));
  if (standing === "removed") return err(removedRefusal(machine));
  if (standing === "unknown" && facts.hasToken) return ok("enroll");
  if (standing === "moved" || standing === "dropped") return ok("rejoin");
  if (facts.ip === machine.ip && suspension === undefined) return ok("start");
  if (standing === "unknown") return err(standingRefusals.unknown);
  if (facts.hasQuorum) return ok("rejoin");
  if (suspension === "restore") return refuse("conflict", suspensionText(machine.name, suspension));
  if (suspension === "recover") return ok("recover");
  const mayRecover = machine.role === "master" && suspension === undefined;
  const isOnlyMaster = facts.masters.every(({ id, state }) => id === machine.id || state !== "member");
  if (mayRecover && (isOnlyMaster || (facts.mayDropMasters && standing === undefined))) return ok("recover");
  if (standing !== undefined) {
    const advice = "Start the other masters, or run `mesolite cluster recover` on one that is running";
    return refuse("noQuorum", `The cluster has no quorum without ${machine.name}. ${advice}. Then run this command again`);
  }
  const advice = "Start the masters. If their addresses have changed, pass a new join token";
  const recovery = ". If no master has kept its address, add --recover on one of them, which makes it the only master";
  return refuse("unavailable", `No master responds. ${advice}${mayRecover ? recovery : ""}`);
}

export interface RestoreFacts {
  readonly suspension: Suspension | undefined;
  /** Whether the machine was restored from this backup or this file before. */
  readonly isRepeated: boolean;
  /** Whether the data of the machine's ZooKeeper server is missing, damaged or rolled back. */
  readonly hasLostData: boolean;
  /** Whether the machine is running, and its cluster has a leader. */
  readonly isServing: boolean;
  /** Whether the machine's copy of the state lists other masters. */
  readonly hasOtherMasters: boolean;
}

/** The command that has restored a machine may also be the one that starts it at every boot. That must not undo later changes. */
export function shouldRestore({ suspension, isRepeated, hasLostData, isServing, hasOtherMasters }: RestoreFacts): boolean {
  if (suspension === "restore" || (hasLostData && !hasOtherMasters)) return true;
  return !isRepeated && !isServing;
}

export function removedRefusal({ name }: Pick<Machine, "name">): Refusal {
  const advice = "To set it up as a new machine, run `mesolite leave` first, which keeps their files";
  return { code: "machineRemoved", message: `${name} was removed from its cluster, which no longer uses its volumes. ${advice}` };
}

export function suspensionText(name: string, suspension: Suspension): string {
  const texts: Record<Suspension, string> = {
    dropped: `A recovery or a restore has dropped ${name} from the cluster. To return with its volumes, run \`mesolite join\``,
    moved: `The cluster lists ${name} at another address. To continue on this machine with its volumes, run \`mesolite join\`. If it is a copy, \`mesolite leave\` resets it without affecting the cluster`,
    rejoin: `\`mesolite join\` was interrupted on ${name}. Run it again`,
    recover: `A recovery or a change of address was interrupted on ${name}. To finish it, run \`mesolite join\``,
    restore: `\`mesolite init --restore\` was interrupted on ${name}. Run it again`,
  };
  return texts[suspension];
}
