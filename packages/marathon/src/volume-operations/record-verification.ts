import type { VolumeOperationRecord } from "../model/volume-operation.ts";
import type { Verification } from "../state/backup-state.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import { originOf } from "./volume-sets.ts";

/** Stores a verification that has passed. A failure withdraws an earlier result for the same backup. */
export function recordVerification(turn: Turn, { sets }: VolumeOperationRecord, hasPassed: boolean): void {
  const { verifications, latest, all } = turn.state.backups;
  const put = (uuid: string, record?: Verification): void => {
    if (record) verifications.set(uuid, record);
    else verifications.delete(uuid);
    turn.persist(storeKeys.verification(uuid), record);
  };
  for (const uuid of all ? verifications.keys() : []) if (!latest.has(uuid)) put(uuid);
  for (const set of sets) {
    for (const part of set.parts) {
      const [uuid, { source }] = [originOf(set, part), part];
      if (uuid === undefined || source?.kind !== "restore") continue;
      const known = verifications.get(uuid);
      if (hasPassed) put(uuid, { uuid, backupId: source.snapshotId, atMs: turn.nowMs });
      else if (known && source.snapshotId.startsWith(known.backupId)) put(uuid);
    }
  }
}
