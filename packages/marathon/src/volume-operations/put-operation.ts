/** All changes to volume operations go through these functions, which also update the store. */
import type { VolumeOperationRecord } from "../model/volume-operation.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";

export function putOperation(turn: Turn, record: VolumeOperationRecord): VolumeOperationRecord {
  const { volumeOperations } = turn.state;
  const before = volumeOperations.active.get(record.id)?.order;
  volumeOperations.put(record);
  volumeOperations.isDue = true;
  turn.persist(storeKeys.volumeOperation(record.id), record);
  if (before?.id === record.order?.id) return record;
  volumeOperations.progress.delete(record.id);
  if (before) turn.effects.push({ kind: "endTransfer", id: before.id, agentId: before.agentId });
  if (record.order) turn.effects.push({ kind: "startTransfer", operationId: record.id, order: record.order });
  return record;
}

export function enterStep(
  turn: Turn,
  record: VolumeOperationRecord,
  step: VolumeOperationRecord["step"],
  message?: string,
): VolumeOperationRecord {
  const fresh = { order: undefined, retryAtMs: undefined, passes: 0, failures: 0 };
  return putOperation(turn, { ...record, ...fresh, step, message, sinceMs: turn.nowMs });
}

/** Records what an operation waits for. */
export function putMessage(turn: Turn, record: VolumeOperationRecord, message: string | undefined): void {
  if (record.message !== message) putOperation(turn, { ...record, message });
}
