/**
 * The plan of a change of settings. Machines take turns, and after a failure they return to the previous values in reverse order.
 * The progress is in the cluster state and each step is one compare-and-set, so any master can take the next one.
 */
import type { Machine, SettingsChange } from "@mesolite/api";
import { ok, oneLine, type Result } from "@mesolite/base";
import type { ClusterState } from "../cluster-state.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { checkNoRollout } from "../upgrade/upgrade-turns.ts";
import { daemonOfKey, editedSettings, editsFor, settingsOf } from "./setting-values.ts";
import type { ChangeRecord, Rollout } from "./settings-state.ts";

/** The audit log has the older changes. */
const maxHistory = 20;
/** The settings share ZooKeeper's 1 MB with the machines and the users. */
const maxSettingsLength = 200_000;

export type TurnOutcome = { readonly kind: "done" | "missing" } | { readonly kind: "failed"; readonly error: string };

type Progress = Omit<Rollout, "turn">;

export function startRollout(
  state: ClusterState,
  request: Pick<Rollout, "by" | "atMs" | "summary" | "edits" | "leaders">,
): Result<ClusterState, Refusal> {
  const { rollout, values, overrides } = settingsOf(state);
  if (rollout) {
    // A request may be repeated after a lost response or Ctrl-C.
    if (JSON.stringify(rollout.edits) === JSON.stringify(request.edits)) return ok(state);
    const other = `${rollout.by} is changing the settings (${rollout.summary})`;
    return refuse("conflict", `${other}. Retry when \`mesolite config history\` shows that the change has finished`);
  }
  const checked = checkNoRollout(state);
  if (!checked.ok) return checked;
  const addsValues = request.edits.some(({ value }) => value !== undefined);
  if (addsValues && JSON.stringify([values, overrides, request.edits]).length > maxSettingsLength)
    return refuse("limitReached", "The settings would exceed 200 kB. Remove some, or put large values in files on the machines");
  const summary = oneLine(request.summary, 500);
  return ok(proceed(state, { ...request, summary, id: state.revision + 1, state: "applying", reached: [], skipped: [] }));
}

/** Ends the turn that began at `revision`. Returns `state` if another master has already ended it. */
export function finishTurn(state: ClusterState, revision: number, outcome: TurnOutcome): ClusterState {
  const { rollout } = settingsOf(state);
  if (rollout?.turn.revision !== revision) return state;
  const machine = state.machines.find(({ id }) => id === rollout.turn.machineId)?.name;
  if (machine === undefined || rollout.state === "rollingBack" || outcome.kind === "done") return proceed(state, rollout);
  if (outcome.kind === "failed")
    return proceed(state, { ...rollout, state: "rollingBack", error: oneLine(`${machine}: ${outcome.error}`, 1_000) });
  return proceed(state, { ...rollout, skipped: [...rollout.skipped, { machine, reason: outcome.kind }] });
}

function proceed(state: ClusterState, progress: Progress): ClusterState {
  const revision = state.revision + 1;
  const { rollout: _previous, ...settings } = settingsOf(state);
  const isApplying = progress.state === "applying";
  const machineId = isApplying ? waitingMachines(state, progress)[0]?.id : progress.reached.at(-1);
  if (machineId !== undefined) {
    const reached = isApplying ? [...progress.reached, machineId] : progress.reached.slice(0, -1);
    return { ...state, revision, settings: { ...settings, rollout: { ...progress, reached, turn: { machineId, revision } } } };
  }
  const machines = [...state.machines, ...(state.droppedMachines ?? [])];
  const result = isApplying ? editedSettings(settings, machines, progress.edits, progress.id) : settings;
  const record: ChangeRecord = { ...recordOf(progress), state: isApplying ? "applied" : "rolledBack" };
  return { ...state, revision, settings: { ...result, history: [record, ...settings.history].slice(0, maxHistory) } };
}

/** Agent machines come first, because a failure costs least there. */
function waitingMachines({ machines }: ClusterState, { edits, reached, leaders }: Progress): Machine[] {
  const restarting = edits.filter(({ key }) => daemonOfKey(key) !== undefined);
  const done = new Set(reached);
  const rank = ({ id, role }: Machine): number => (leaders.includes(id) ? 2 : role === "master" ? 1 : 0);
  return machines
    .filter((machine) => machine.state === "member" && !done.has(machine.id) && editsFor(machine, restarting).length > 0)
    .sort((a, b) => rank(a) - rank(b));
}

function recordOf({ id, by, atMs, summary, state, skipped, error }: ChangeRecord): ChangeRecord {
  return { id, by, atMs, summary, state, skipped, error };
}

/** Returns the recent changes, newest first. */
export function settingsChanges(state: ClusterState): SettingsChange[] {
  const { rollout, history } = settingsOf(state);
  const finished = history.map((change) => ({ ...recordOf(change), remaining: 0 }));
  if (!rollout) return finished;
  const machine = state.machines.find(({ id }) => id === rollout.turn.machineId)?.name;
  const remaining = (rollout.state === "applying" ? waitingMachines(state, rollout) : rollout.reached).length;
  return [{ ...recordOf(rollout), machine, remaining }, ...finished];
}
