/** Starts, lists and cancels volume operations. Apache Marathon has no such routes. */
import { type VolumeOperation, volumeOperationRequestSchema } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { ApiResponse } from "../messages.ts";
import {
  destinationOf,
  getsOtherData,
  isReplacing,
  type TransferOrder,
  type VolumeOperationRecord,
} from "../model/volume-operation.ts";
import { type Caller, type CanView, forbidden, viewOf } from "../permissions/permissions.ts";
import type { Refusal } from "../refusal.ts";
import { jobPath } from "../runspec/job/run-spec.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { volumeOperationOf } from "../state/volume-operation-state.ts";
import { unreachableHome } from "../volume-operations/check-destination.ts";
import { cancelVolumeOperation } from "../volume-operations/end-operation.ts";
import { planWarning } from "../volume-operations/operation-warnings.ts";
import { planVolumeOperations } from "../volume-operations/plan-operations.ts";
import { conflict } from "../volume-operations/plan-sources.ts";
import { startVolumeOperations } from "../volume-operations/start-operations.ts";
import type { Preview, Read, Write } from "./request.ts";
import { json, refusalResponse } from "./responses.ts";

function pathOf(id: string): string {
  return id.startsWith("/") ? id : jobPath(id);
}

export function operationJson(state: MarathonState, record: VolumeOperationRecord, canView: CanView): VolumeOperation {
  const { id, kind, target, volumeIds, stops, from, step, message, backup, isScheduled, startedAtMs, finishedAtMs } = record;
  const { doneBytes, totalBytes } = state.volumeOperations.progress.get(id) ?? {};
  const members = isReplacing(record) ? record.sets.flatMap((set) => set.parts.map((part) => ({ set, part }))) : [];
  const namesOf = (isReplaced: boolean): string[] | undefined => {
    const chosen = members.filter(({ set, part }) => canView(set.owner) && getsOtherData(part) === isReplaced);
    const names = chosen.map(({ set, part }) => (set.isNamed ? set.owner : `${set.owner}:${part.containerPath}`));
    return names.length > 0 ? names : undefined;
  };
  return {
    id,
    kind,
    target,
    volumeIds,
    replaces: namesOf(true),
    moves: namesOf(false),
    stops: [...new Set([...stops, ...(record.dependants ?? [])])].filter((one) => canView(pathOf(one))),
    migrations: record.migrations?.filter((one) => canView(one)),
    unreachableMachine: step === "planned" ? unreachableHome(state, record) : undefined,
    from,
    to: destinationOf(record),
    step,
    message: step === "planned" ? planWarning(state, record) : message,
    doneBytes,
    totalBytes,
    backup,
    isScheduled,
    startedAt: timestampOf(startedAtMs),
    finishedAt: finishedAtMs === undefined ? undefined : timestampOf(finishedAtMs),
  };
}

function listResponse(
  state: MarathonState,
  caller: Caller,
  records: readonly VolumeOperationRecord[],
  status = 200,
): ApiResponse {
  const canView = viewOf(state, caller);
  const visible = records.filter(({ target }) => canView(pathOf(target)));
  return json({ operations: visible.map((record) => operationJson(state, record, canView)) }, status);
}

function concerns({ target, stops, sets, volumeIds }: VolumeOperationRecord, text: string): boolean {
  const names = [target, ...stops, ...sets.map(({ owner }) => owner)];
  if (names.some((name) => name === text || isWithin(pathOf(name), absoluteId(text)))) return true;
  const newIds = sets.flatMap(({ next }) => next?.volumes.map(({ uuid }) => uuid) ?? []);
  return text.length >= 4 && [...volumeIds, ...newIds].some((id) => id.startsWith(text));
}

export const listVolumeOperations: Read = (state, _params, request) => {
  const { active, finished } = state.volumeOperations;
  const target = request.query["target"]?.[0] ?? "/";
  const records = [...active.values(), ...finished.values()].filter((record) => concerns(record, target));
  return listResponse(
    state,
    request,
    records.sort((a, b) => b.sequence - a.sequence),
  );
};

function visibleOperation(state: MarathonState, caller: Caller, id: string): Result<VolumeOperationRecord, Refusal> {
  const record = volumeOperationOf(state, id);
  if (record && viewOf(state, caller)(pathOf(record.target))) return ok(record);
  return err({ kind: "notFound", message: `Volume operation '${id}' does not exist` });
}

function ownOperation(state: MarathonState, caller: Caller, id: string): Result<VolumeOperationRecord, Refusal> {
  const record = visibleOperation(state, caller, id);
  const refusal = record.ok && record.value.sets.map(({ owner }) => forbidden(state, caller, "update_apps", owner)).find(Boolean);
  return refusal ? err(refusal) : record;
}

export const getVolumeOperation: Read = (state, [id = ""], request) => {
  const record = visibleOperation(state, request, id);
  return record.ok ? json(operationJson(state, record.value, viewOf(state, request))) : refusalResponse(record.error);
};

export const postVolumeOperations: { readonly write: Write; readonly preview: Preview; readonly needsAgentList: () => boolean } =
  {
    // An agent may have joined or left since Marathon last listed them.
    needsAgentList: () => true,
    write: (turn, _params, request) => {
      const body = readJson(volumeOperationRequestSchema, request.body ?? {});
      const records = body.ok ? startVolumeOperations(turn, body.value, { caller: request }) : body;
      return records.ok ? listResponse(turn.state, request, records.value, 201) : refusalResponse(records.error);
    },
    preview: (state, _params, request, nowMs) => {
      const body = readJson(volumeOperationRequestSchema, request.body ?? {});
      const records = body.ok ? planVolumeOperations({ state, nowMs, isDryRun: true }, body.value, { caller: request }) : body;
      return records.ok ? listResponse(state, request, records.value) : refusalResponse(records.error);
    },
  };

export const deleteVolumeOperation: Write = (turn, [id = ""], request) => {
  const { state } = turn;
  const record = ownOperation(state, request, id);
  if (!record.ok) return refusalResponse(record.error);
  const { step, kind, target } = record.value;
  if (cancelVolumeOperation(turn, record.value) || step === "cancelled" || step === "failed")
    return json(operationJson(state, volumeOperationOf(state, id) ?? record.value, viewOf(state, request)));
  const reason = step === "done" ? "is done" : "has already switched to the new volumes";
  return refusalResponse({ kind: "conflict", message: `The ${kind} of ${target} cannot be cancelled, because it ${reason}` });
};

/** Checks a request for the tar file of an operation. Returns its transfer, or undefined if that has not started yet. */
export function contentOrderOf(
  state: MarathonState,
  caller: Caller,
  id: string,
  kind: "export" | "import",
): Result<TransferOrder | undefined, Refusal> {
  const record = ownOperation(state, caller, id);
  if (!record.ok) return record;
  const { step, passes, order, message } = record.value;
  if ((record.value.kind === "download" ? "export" : record.value.kind) !== kind)
    return conflict(`Volume operation '${id}' is not an ${kind}`);
  if (step === "waiting" || step === "reserving" || (step === "copying" && passes === 0)) return ok(order);
  return conflict(step === "failed" ? `The ${kind} failed: ${message}` : `The ${kind} is over. Start another one`);
}
