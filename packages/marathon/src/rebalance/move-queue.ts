/**
 * The queue of moves: when a move starts, fails or is cancelled. A move that has started marks its instance, and `relocate` then
 * replaces it. Each status is stored together with the instances that it affects, so a new leader continues where the previous one
 * stopped.
 */
import { isUnfinishedMove } from "@mesolite/api";
import { isEvacuating } from "../evacuation/drain-marks.ts";
import type { Condition } from "../model/condition.ts";
import { counts, type Instance, isScheduled } from "../model/instance.ts";
import type { MoveRecord } from "../model/move.ts";
import { type Mark, servesFromMs } from "../relocation/plan-relocation.ts";
import { abortMove, putMove, releaseReplacement } from "../scaling/update-move.ts";
import { isBeingKilled } from "../state/kill-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { obstacleOf } from "./obstacle-of.ts";

/** Limits the additional resources that a rebalance uses, and the work for each event. */
const maxActiveMoves = 10;

/**
 * How long moves pause after Marathon has reconnected to the master. A replacement may have failed in the meantime, and its status
 * update must arrive before the old instance is stopped.
 */
const resumeDelayMs = 10_000;

/** A launch that was only dropped, for example because its offer was rescinded, is retried until the timeout. */
const failures: ReadonlySet<Condition> = new Set<Condition>(["Failed", "Error", "Finished", "Killed"]);

const maxMessageLength = 300;

/** Advances the active moves, and starts the waiting moves that no longer have to wait. */
export function advanceMoves(turn: Turn): void {
  const { moves, isSubscribed } = turn.state;
  if (moves.active.size === 0 && !moves.isQueueStale) return;
  if (!isSubscribed) moves.resumedAtMs = Infinity;
  else if (moves.resumedAtMs === Infinity) {
    moves.resumedAtMs = turn.nowMs;
    for (const appId of moves.active.keys()) turn.touchedApps.add(appId);
    setTimer(turn, "resume-moves", turn.nowMs + resumeDelayMs, { kind: "moveCheck" });
  }
  for (const move of [...moves.active.values()]) {
    if (move.status === "starting") awaitReplacement(turn, move);
    else if (!turn.state.instances.get(move.instanceId)) putMove(turn, { ...move, status: "moved" });
  }
  if (moves.isQueueStale && turn.nowMs >= moves.resumedAtMs + resumeDelayMs) startWaiting(turn);
}

/** Returns the mark of the app's active move, until its instance is being stopped. */
export function moveMarks({ state: { moves, instances } }: Turn, appId: string): Mark[] {
  const move = moves.active.get(appId);
  const instance = move?.status === "starting" ? instances.get(move.instanceId) : undefined;
  if (!move || !instance) return [];
  const target = { replacementId: move.replacementId, notBeforeMs: moves.resumedAtMs + resumeDelayMs };
  return [{ instance, reason: "rebalance", sinceMs: move.sinceMs, isDue: false, keepsInstance: false, target }];
}

function awaitReplacement(turn: Turn, move: MoveRecord): void {
  const { state, nowMs } = turn;
  const app = state.root.apps.get(move.appId);
  const [old, replacement] = [state.instances.get(move.instanceId), state.instances.get(move.replacementId ?? "")];
  if (!app) return abortMove(turn, move, "cancelled", "instanceChanged");
  if (state.deployments.hasApp(app.id)) return abortMove(turn, move, "cancelled", "deployment");
  // The evacuation takes over the additional instance.
  if (isEvacuating(turn, app.id)) return releaseReplacement(turn, { ...move, status: "cancelled", reason: "evacuation" });
  if (state.evacuations.has(move.to.agentId)) return abortMove(turn, move, "cancelled", "evacuation");
  if (move.replacementId !== undefined && (!replacement || !counts(replacement) || failures.has(replacement.condition)))
    return fail(turn, move, "taskFailed", replacement);
  if (!isInPlace(turn, move, old)) return abortMove(turn, move, "cancelled", "instanceChanged");

  if (replacement && servesFromMs(state, replacement) <= nowMs) return;
  // The time without a master or a leader does not count against the replacement.
  const deadlineMs = Math.max(move.sinceMs, state.moves.resumedAtMs + resumeDelayMs) + move.timeoutMs;
  if (deadlineMs <= nowMs)
    return fail(turn, move, !replacement || isScheduled(replacement) ? "noCapacity" : "notReady", replacement);
  if (deadlineMs < Infinity && state.moves.checkAtMs.get(app.id) !== deadlineMs) {
    state.moves.checkAtMs.set(app.id, deadlineMs);
    setTimer(turn, `move/${app.id}`, deadlineMs, { kind: "moveCheck" });
  }
}

/** Whether the instance to replace is still running on the source agent. */
function isInPlace({ state }: Turn, { from }: MoveRecord, old: Instance | undefined): old is Instance {
  return (
    old?.goal === "Running" &&
    old.condition === "Running" &&
    old.agent?.agentId === from.agentId &&
    !isBeingKilled(state.kills, old)
  );
}

function fail(
  turn: Turn,
  move: MoveRecord,
  reason: "taskFailed" | "noCapacity" | "notReady",
  replacement: Instance | undefined,
): void {
  const message = reason === "taskFailed" ? replacement?.task?.message?.split("\n", 1)[0]?.slice(0, maxMessageLength) : undefined;
  abortMove(turn, move, "failed", reason, message);
  for (const other of [...turn.state.moves.all.values()])
    if (other.status === "waiting" && other.appId === move.appId && other.to.agentId === move.to.agentId)
      abortMove(turn, other, "cancelled", "earlierFailure");
}

/** A move waits for the earlier moves of its app, and for the earlier moves that free resources on its target agent. */
function startWaiting(turn: Turn): void {
  const { moves } = turn.state;
  const [busyApps, sources] = [new Set(moves.active.keys()), new Set<string>()];
  // An app is checked once for all its moves, because the check takes time in proportion to its instances.
  const obstacles = new Map<string, ReturnType<typeof obstacleOf>>();
  for (const { instanceId } of [...moves.all.values()]) {
    if (moves.active.size >= maxActiveMoves) break;
    const queued = moves.all.get(instanceId);
    if (queued?.status === "waiting" && !busyApps.has(queued.appId) && !sources.has(queued.to.agentId))
      start(turn, queued, obstacles);
    const move = moves.all.get(instanceId);
    if (!move || !isUnfinishedMove(move)) continue;
    busyApps.add(move.appId);
    sources.add(move.from.agentId);
  }
  moves.isQueueStale = false;
}

function start(turn: Turn, move: MoveRecord, obstacles: Map<string, ReturnType<typeof obstacleOf>>): void {
  const { state } = turn;
  const app = state.root.apps.get(move.appId);
  if (!app || !isInPlace(turn, move, state.instances.get(move.instanceId)))
    return abortMove(turn, move, "cancelled", "instanceChanged");
  obstacles.set(app.id, obstacles.get(app.id) ?? obstacleOf(turn, app));
  const obstacle = obstacles.get(app.id) ?? (state.evacuations.has(move.to.agentId) ? "evacuation" : undefined);
  if (obstacle) return abortMove(turn, move, "cancelled", obstacle);
  putMove(turn, { ...move, status: "starting" });
  turn.touchedApps.add(app.id);
}
