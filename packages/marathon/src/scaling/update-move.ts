/** All changes to moves go through these functions. They keep the store and the app's instance count consistent. */
import type { MoveReason } from "@mesolite/api";
import { retire } from "../instances/update-instance.ts";
import { counts, isScheduled } from "../model/instance.ts";
import { type MoveRecord, moveText } from "../model/move.ts";
import { isActive } from "../state/move-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";

export function putMove(turn: Turn, changed: MoveRecord): void {
  const { moves } = turn.state;
  const move = { ...changed, sinceMs: turn.nowMs };
  const { appId, instanceId, from, to, status } = move;
  moves.all.set(instanceId, move);
  if (moves.active.get(appId)?.instanceId === instanceId)
    for (const byApp of [moves.active, moves.checkAtMs]) byApp.delete(appId);
  if (isActive(move)) moves.active.set(appId, move);
  moves.isQueueStale = true;
  turn.persist(storeKeys.move(instanceId), move);
  if (status === "moved" || status === "failed")
    log(turn, status === "moved" ? "info" : "warn", `Move of ${instanceId} from ${from.host} to ${to.host}: ${moveText(move)}`);
}

/** Removes the record of a finished move. */
export function deleteMove(turn: Turn, { instanceId }: MoveRecord): void {
  turn.state.moves.all.delete(instanceId);
  turn.persist(storeKeys.move(instanceId), undefined);
}

/** Ends a move that has not stopped its old instance. The replacement is stopped too, unless the app now needs it. */
export function abortMove(
  turn: Turn,
  move: MoveRecord,
  status: "failed" | "cancelled",
  reason: MoveReason,
  message?: string,
): void {
  const { root, instances } = turn.state;
  releaseReplacement(turn, { ...move, status, reason, message });
  const [app, old, replacement] = [
    root.apps.get(move.appId),
    instances.get(move.instanceId),
    instances.get(move.replacementId ?? ""),
  ];
  if (!app || !replacement || !counts(replacement) || instances.tallyOf(app.id).counted <= app.instances) return;
  retire(turn, old && isScheduled(old) && status === "cancelled" ? old : replacement);
}

/** Stores a move that has ended early. Its replacement becomes an ordinary instance, which may run on any agent. */
export function releaseReplacement(turn: Turn, ended: MoveRecord): void {
  putMove(turn, ended);
  const replacement = turn.state.instances.get(ended.replacementId ?? "");
  if (ended.replacementId !== undefined) turn.touchedApps.add(ended.appId);
  if (replacement && isScheduled(replacement)) wantRevive(turn, replacement.role);
}

/** Called before a deployment counts the instances of an app, so that it does not rely on an additional instance. */
export function yieldToDeployment(turn: Turn, appId: string): void {
  const move = turn.state.moves.active.get(appId);
  if (move?.status === "starting") abortMove(turn, move, "cancelled", "deployment");
}

/** Called after the autoscaler has changed the instance count, because the app's moves were planned for the previous count. */
export function yieldToAutoscaler(turn: Turn, appId: string): void {
  const { all, active, isQueueStale } = turn.state.moves;
  if (active.size === 0 && !isQueueStale) return; // No move is unfinished.
  for (const move of [...all.values()])
    if (move.appId === appId && (move.status === "waiting" || move.status === "starting"))
      abortMove(turn, move, "cancelled", "autoscaled");
}
