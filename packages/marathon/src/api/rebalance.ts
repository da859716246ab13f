/** Starts, lists and cancels the moves of a rebalance. Apache Marathon has no such routes. */
import { isUnfinishedMove, type Move, type MoveList, type Parsed, rebalanceRequestSchema } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { ApiResponse } from "../messages.ts";
import { hasLiveTask } from "../model/instance.ts";
import { type MoveRecord, moveText } from "../model/move.ts";
import { type Caller, forbidden, viewOf } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { violation } from "../runspec/failure.ts";
import { readJson } from "../runspec/read-json.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { abortMove, deleteMove, putMove } from "../scaling/update-move.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { ReadContext } from "../turn.ts";
import { selectionOf } from "./rebalance-plan.ts";
import type { Preview, Read, Write } from "./request.ts";
import { json, refusalResponse } from "./responses.ts";

/** The maximum number of stored moves. The oldest finished moves are removed to make room for new ones. */
const maxMoves = 1_000;

function moveJson({ appId, instanceId, from, to, status, reason, message, requestedAtMs }: MoveRecord): Move {
  const text = moveText({ status, reason, message });
  return { appId, instanceId, from, to, status, requestedAt: timestampOf(requestedAtMs), reason, message, text };
}

function listResponse(moves: readonly MoveRecord[], status = 200): ApiResponse {
  return json<MoveList>({ moves: moves.map(moveJson) }, status);
}

function selectedMoves(state: MarathonState, request: Caller & Pick<Parameters<Read>[2], "query">): MoveRecord[] {
  const [isSelected, canView] = [selectionOf(request.query), viewOf(state, request)];
  return [...state.moves.all.values()].filter(({ appId }) => isSelected(appId) && canView(appId));
}

export const listMoves: Read = (state, _params, request) => listResponse(selectedMoves(state, request));

function conflict(message: string): Result<never, Refusal> {
  return err({ kind: "conflict", message });
}

/** Returns the moves that a request describes, without starting them. */
function requestedMoves(
  { state, nowMs }: ReadContext,
  caller: Caller,
  body: Parsed<typeof rebalanceRequestSchema>,
): Result<MoveRecord[], Refusal> {
  const stored = [...state.moves.all.values()];
  const unfinished = stored.filter(isUnfinishedMove);
  const moving = new Set(unfinished.map(({ appId }) => appId));
  const canView = viewOf(state, caller);
  const moves = new Map<string, MoveRecord>();
  for (const [i, { instanceId, to }] of body.moves.entries()) {
    const instance = state.instances.get(instanceId);
    if (!instance?.agent || !hasLiveTask(instance) || !state.root.apps.has(instance.appId) || !canView(instance.appId))
      return conflict(`Instance '${instanceId}' is not running. Request a new plan`);
    const { appId, agent } = instance;
    const refusal = forbidden(state, caller, "update_apps", appId);
    if (refusal) return err(refusal);
    if (moves.has(instanceId))
      return err({ kind: "invalid", violations: [violation(`/moves(${i})/instanceId`, "is listed twice")] });
    if (moving.has(appId)) return conflict(`Instances of ${appId} are already being moved. Wait for those moves, or cancel them`);
    const target = state.agents.byId.get(to.agentId)?.agent;
    if (!target) return conflict(`Agent '${to.agentId}' is not registered with the master. Request a new plan`);
    if (target.agentId === agent.agentId)
      return conflict(`Instance '${instanceId}' already runs on ${agent.host}. Request a new plan`);
    moves.set(instanceId, {
      appId,
      instanceId,
      from: { agentId: agent.agentId, host: agent.host },
      to: { agentId: target.agentId, host: target.host },
      status: "waiting",
      sequence: (stored.at(-1)?.sequence ?? 0) + 1 + i,
      requestedAtMs: nowMs,
      sinceMs: nowMs,
      timeoutMs: body.timeoutSeconds * 1000,
    });
  }
  if (unfinished.length + moves.size > maxMoves)
    return conflict(`At most ${maxMoves} moves can be in progress. Retry when some have finished`);
  return ok([...moves.values()]);
}

function readMoves(now: ReadContext, request: Parameters<Write>[2]): Result<MoveRecord[], Refusal> {
  const body = readJson(rebalanceRequestSchema, request.body ?? {});
  return body.ok ? requestedMoves(now, request, body.value) : body;
}

export const startMoves: { readonly write: Write; readonly preview: Preview; readonly needsAgentList: () => boolean } = {
  // The target may have registered since Marathon last listed the agents.
  needsAgentList: () => true,
  write: (turn, _params, request) => {
    const moves = readMoves(turn, request);
    if (!moves.ok) return refusalResponse(moves.error);
    const { all } = turn.state.moves;
    const appIds = new Set(moves.value.map(({ appId }) => appId));
    for (const move of [...all.values()])
      if (!isUnfinishedMove(move) && (appIds.has(move.appId) || all.size + moves.value.length > maxMoves)) deleteMove(turn, move);
    for (const move of moves.value) putMove(turn, move);
    return listResponse(moves.value, 201);
  },
  preview: (state, _params, request, nowMs) => {
    const moves = readMoves({ state, nowMs }, request);
    return moves.ok ? listResponse(moves.value) : refusalResponse(moves.error);
  },
};

/** A move that is already stopping its old instance cannot be cancelled, and finishes by itself. */
export const cancelMoves: Write = (turn, _params, request) => {
  const { state } = turn;
  const moves = selectedMoves(state, request).filter(({ status }) => status === "waiting" || status === "starting");
  const refusals = moves.map(({ appId }) => forbidden(state, request, "update_apps", appId));
  const allowed = moves.filter((_, i) => !refusals[i]);
  if (refusals[0] && allowed.length === 0) return refusalResponse(refusals[0]);
  for (const move of allowed) abortMove(turn, move, "cancelled", "requested");
  return listResponse(allowed.flatMap(({ instanceId }) => state.moves.all.get(instanceId) ?? []));
};
