/**
 * The progress of an upgrade. As in a rollout of settings, machines take turns, and each step is one compare-and-set that any
 * master can make. A machine reverts its own failure, and the upgrade then stops.
 */
import type { MachineReport, UpgradePlan } from "@mesolite/api";
import { ok, oneLine, type Result, spanText, unreachable } from "@mesolite/base";
import type { ClusterState, MachineRecord } from "../cluster-state.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { healthProblem, restartProblem, type UpgradeFacts, type UpgradeGoal } from "./upgrade-plan.ts";
import type { UpgradeRecord } from "./upgrade-state.ts";

/** Enough for a reboot, or for an agent with many containers to recover on a busy machine. */
const defaultTimeoutSeconds = 180;
/** Longer than a slow download, or than the wait for the package manager's lock in an installation and its revert. */
const maxWorkMs = 1_800_000;
/** Checking every upgraded machine before each turn would take quadratic time. */
const maxRechecked = 10;

type Turn = NonNullable<UpgradeRecord["turn"]>;
export type UpgradeEvent = { readonly kind: "cleared" | "done" } | { readonly kind: "failed"; readonly error: string };

export function checkNoRollout({ upgrade, settings }: ClusterState): Result<undefined, Refusal> {
  if (upgrade?.turn)
    return refuse("conflict", `${upgrade.by} is upgrading the cluster. Wait, or run \`mesolite cluster upgrade --cancel\``);
  if (settings?.rollout)
    return refuse("conflict", `${settings.rollout.by} is changing the settings. Retry when that change has finished`);
  return ok(undefined);
}

export function startUpgrade(
  state: ClusterState,
  { packages, isRollback = false, skip = [], timeoutSeconds = defaultTimeoutSeconds }: UpgradeGoal,
  { version, steps }: UpgradePlan,
  origin: Pick<UpgradeRecord, "by" | "atMs">,
): Result<ClusterState, Refusal> {
  const checked = checkNoRollout(state);
  if (!checked.ok) return checked;
  const ids = new Map(state.machines.map(({ id, name }) => [name, id]));
  const remaining = steps.flatMap(({ machine }) => ids.get(machine) ?? []);
  const lists = { done: [], remaining, skipped: skip.flatMap((name) => ids.get(name) ?? []) };
  const target = { version, isRollback, packages, timeoutMs: 1_000 * timeoutSeconds };
  return ok(proceed(state, { ...origin, ...lists, ...target, id: state.revision + 1, state: "running" }));
}

/** A machine that may be installing finishes its turn. */
export function cancelUpgrade(state: ClusterState): Result<ClusterState, Refusal> {
  const { upgrade } = state;
  if (!upgrade || upgrade.state === "finished") return refuse("conflict", "No upgrade is in progress");
  if (upgrade.turn?.mayInstall) return ok(stored(state, { ...upgrade, state: "cancelling" }));
  return ok(stored(state, { ...upgrade, state: "cancelled", turn: undefined }));
}

/** Applies an event that was observed during `turn`. Returns `state` if the upgrade has moved on since. */
export function advanceUpgrade(state: ClusterState, turn: Turn, event: UpgradeEvent): ClusterState {
  const { upgrade } = state;
  if (upgrade?.turn?.id !== turn.id || upgrade.turn.mayInstall !== turn.mayInstall) return state;
  switch (event.kind) {
    case "cleared":
      return stored(state, { ...upgrade, turn: { ...turn, mayInstall: true } });
    case "done":
      return proceed(state, { ...upgrade, done: [...upgrade.done, turn.machineId], remaining: upgrade.remaining.slice(1) });
    case "failed":
      return stored(state, { ...upgrade, state: "failed", error: oneLine(event.error, 1_500), turn: undefined });
    default:
      return unreachable(event);
  }
}

function proceed(state: ClusterState, upgrade: UpgradeRecord): ClusterState {
  const listed = new Set(state.machines.map(({ id }) => id));
  const remaining = upgrade.remaining.filter((id) => listed.has(id));
  const [machineId] = remaining;
  if (machineId === undefined || upgrade.state === "cancelling")
    return stored(state, { ...upgrade, remaining, state: machineId === undefined ? "finished" : "cancelled", turn: undefined });
  const turn = { id: `${upgrade.atMs}-${state.revision + 1}`, machineId, mayInstall: false };
  return stored(state, { ...upgrade, remaining, turn });
}

function stored(state: ClusterState, upgrade: UpgradeRecord): ClusterState {
  return { ...state, revision: state.revision + 1, upgrade };
}

/** Returns the machines whose health decides whether the next one may install. */
export function upgradeWitnesses({ machines, upgrade }: ClusterState): MachineRecord[] {
  const ids = [upgrade?.turn?.machineId, ...(upgrade?.done.slice(-maxRechecked) ?? [])];
  return machines.filter(({ id, role }) => role === "master" || ids.includes(id));
}

export interface TurnObservation {
  /** The report of the machine whose turn it is, if it responds. */
  readonly report: MachineReport | undefined;
  /** The status of the witnesses. It is needed only when the machine has prepared. */
  readonly facts: UpgradeFacts | undefined;
  /** The time since the machine last responded. */
  readonly silentMs: number;
  /** The time since the turn, or the machine's state in it, last changed. */
  readonly unchangedMs: number;
}

/** Returns undefined while the masters have to wait. */
export function judgeUpgradeTurn({ upgrade, machines }: ClusterState, observed: TurnObservation): UpgradeEvent | undefined {
  if (!upgrade?.turn) return undefined;
  const { turn, isRollback, skipped, timeoutMs } = upgrade;
  // A start that hangs and its revert may each use up the timeout.
  const maxSilenceMs = 2 * timeoutMs + 60_000;
  const maxPhaseMs = maxWorkMs + maxSilenceMs;
  const { report, facts, silentMs, unchangedMs } = observed;
  const name = machines.find(({ id }) => id === turn.machineId)?.name;
  const failed = (error: string): UpgradeEvent => ({ kind: "failed", error });
  if (name === undefined) return turn.mayInstall ? failed("A machine was removed during its turn") : { kind: "done" };
  if (!report) {
    const [limitMs, outcome] = turn.mayInstall
      ? [maxSilenceMs, "It reverts an unfinished installation when it starts again"]
      : [timeoutMs, "It was not changed"];
    return silentMs < limitMs ? undefined : failed(`${name} has not responded for ${spanText(limitMs)}. ${outcome}`);
  }
  const own = report.installation.turn?.id === turn.id ? report.installation.turn : undefined;
  if (own?.state === "failed") return failed(`${name}: ${own.error}`);
  if (own?.state === "done") return { kind: "done" };
  const row = facts?.machines.find(({ id }) => id === turn.machineId);
  if (turn.mayInstall || own?.state !== "prepared" || !facts || !row)
    return unchangedMs < maxPhaseMs ? undefined : failed(`${name} has made no progress for ${spanText(maxPhaseMs)}`);
  const [problem = restartProblem(facts, row, isRollback)?.message] = facts.machines.flatMap((machine) =>
    skipped.includes(machine.id) ? [] : (healthProblem(machine, isRollback) ?? []),
  );
  if (problem === undefined) return { kind: "cleared" };
  return unchangedMs < timeoutMs ? undefined : failed(`${problem}. ${name} was not changed`);
}
