import { encodeUtf8 } from "@mesolite/wire";
import type { AcmeHost } from "../model/acme-records.ts";
import type { Instance } from "../model/instance.ts";
import { hasVolume, volumesExcept } from "../model/reservation.ts";
import { partialCopiesOf, type VolumeOperationRecord } from "../model/volume-operation.ts";
import type { EvacuationRecord } from "../state/evacuation-state.ts";
import type { StoredProject } from "../state/project-state.ts";
import { type NamedVolumeRecord, retainedOf, type RetainedVolumes, type VolumeDeletion } from "../state/volume-state.ts";
import { storeKeys } from "../store-keys.ts";
import { type Contents, isSameStore, keysWith, read, records } from "./stored-records.ts";
import { withCurrentValues } from "./with-current-values.ts";

/**
 * Returns the contents of the store after a backup is restored over it. A restore rolls back the definitions, but it cannot roll
 * back the agents' disks. Volumes that the backup does not know are therefore recorded as retained. A volume deletion is kept
 * only if it is still pending, and if the backup does not have an instance that uses those volumes.
 */
export function restoredStore(current: Contents, saved: Contents, nowMs: number): Contents {
  const backup = withoutOldCopies(current, withCurrentValues(current, saved, nowMs));
  const result = new Map(backup);
  const put = (key: string, record: unknown): void => void result.set(key, encodeUtf8(JSON.stringify(record)));
  // Without its framework ID, Marathon would register as a new framework and leave the current tasks running. The ID in a store
  // changes only after the master has removed the framework, so an older ID from the same store is no longer valid.
  const frameworkId = current.get(storeKeys.frameworkId);
  if (frameworkId && (!backup.has(storeKeys.frameworkId) || isSameStore(current, backup)))
    result.set(storeKeys.frameworkId, frameworkId);
  if (current.has(storeKeys.adopted)) put(storeKeys.adopted, true);
  const isOwned = (instanceId: string): boolean =>
    read<Instance>(backup, storeKeys.instance(instanceId))?.reservation !== undefined;
  // An earlier restore may have cancelled a deletion in the backup, and its volumes may have been in use since.
  for (const key of keysWith(backup, storeKeys.volumeDeletion(""))) result.delete(key);
  for (const deletion of records<VolumeDeletion>(current, storeKeys.volumeDeletion(""))) {
    if (isOwned(deletion.instanceId)) {
      const earlier = read<VolumeDeletion>(backup, storeKeys.volumeDeletion(deletion.instanceId));
      const volumes = deletion.volumes.filter((volume) => hasVolume(earlier?.volumes ?? [], volume));
      if (volumes.length > 0) put(storeKeys.volumeDeletion(deletion.instanceId), { ...deletion, volumes });
      continue;
    }
    put(storeKeys.volumeDeletion(deletion.instanceId), deletion);
    result.delete(storeKeys.retainedVolumes(deletion.instanceId));
  }
  const instances = records<Instance>(current, storeKeys.instance("")).filter(({ reservation }) => reservation?.isConfirmed);
  const known = [
    ...records<RetainedVolumes>(current, storeKeys.retainedVolumes("")),
    ...instances.flatMap((instance) => retainedOf(instance, "restored", nowMs) ?? []),
  ];
  for (const kept of known) {
    const deleted = read<VolumeDeletion>(current, storeKeys.volumeDeletion(kept.instanceId))?.volumes;
    const volumes = volumesExcept(kept.volumes, deleted);
    if (volumes.length > 0 && !isOwned(kept.instanceId)) put(storeKeys.retainedVolumes(kept.instanceId), { ...kept, volumes });
  }
  for (const { appId, instanceId } of records<NamedVolumeRecord>(backup, storeKeys.namedVolume("/"))) {
    const isReleased = current.has(storeKeys.volumeDeletion(instanceId)) || current.has(storeKeys.retainedVolumes(instanceId));
    if (isReleased || isSameStore(current, backup)) result.delete(storeKeys.namedVolume(appId));
  }
  for (const record of records<NamedVolumeRecord>(current, storeKeys.namedVolume("/"))) {
    put(storeKeys.namedVolume(record.appId), record);
    result.delete(storeKeys.retainedVolumes(record.instanceId));
  }
  // An operation in the backup may have switched since, so only the current store knows which new volumes are unused.
  for (const key of keysWith(backup, storeKeys.volumeOperation(""))) result.delete(key);
  for (const record of records<VolumeOperationRecord>(current, storeKeys.volumeOperation(""))) {
    for (const copy of partialCopiesOf(record)) put(storeKeys.volumeDeletion(copy.instanceId), copy);
    const message = "Marathon's state was restored from a backup";
    const ended = { ...record, step: record.step === "starting" ? "done" : "cancelled", message, finishedAtMs: nowMs };
    put(storeKeys.volumeOperation(record.id), record.finishedAtMs === undefined ? ended : record);
  }
  result.delete(storeKeys.volumeRecovery);
  // Keep ACME certificates that are newer than those of the backup. Ordering them again would count towards the CA's rate limits.
  for (const record of records<AcmeHost>(current, storeKeys.acmeHost(""))) {
    const restored = read<AcmeHost>(backup, storeKeys.acmeHost(record.host))?.certificate;
    if ((record.certificate?.expiresAtMs ?? 0) > (restored?.expiresAtMs ?? 0)) put(storeKeys.acmeHost(record.host), record);
  }
  // An older backup must neither lift a protection, nor bring back an expiry that was cancelled for it.
  for (const { id, protection } of records<StoredProject>(current, storeKeys.project("/"))) {
    if (!protection) continue;
    put(storeKeys.project(id), { id, services: [], ...read<StoredProject>(backup, storeKeys.project(id)), protection });
    result.delete(storeKeys.expiry(id));
  }
  // An evacuation belongs to maintenance that is in progress. One from the backup would empty an agent that is back in service.
  for (const key of keysWith(backup, storeKeys.evacuation(""))) result.delete(key);
  for (const record of records<EvacuationRecord>(current, storeKeys.evacuation("")))
    put(storeKeys.evacuation(record.agentId), record);
  // Host data is where the apps have last run, and not where they ran at the time of the backup.
  for (const key of keysWith(current, storeKeys.hostPin("/"))) result.set(key, current.get(key)!);
  // The same applies to the host names under which the data is stored, and to the files of containers.
  for (const key of keysWith(current, storeKeys.replicas("/"))) result.set(key, current.get(key)!);
  for (const key of keysWith(current, storeKeys.containerFiles("/"))) result.set(key, current.get(key)!);
  // The same applies to whether the data has been migrated.
  if (isSameStore(current, backup)) for (const key of keysWith(backup, storeKeys.dueMigration("/"))) result.delete(key);
  for (const key of keysWith(current, storeKeys.dueMigration("/"))) result.set(key, current.get(key)!);
  // Moves refer to instances as they were at the time of the backup.
  for (const key of keysWith(backup, storeKeys.move(""))) result.delete(key);
  // A backup has only the names of artifacts, so a restore cannot roll them back. If the store was lost, those names tell the
  // operator what is missing.
  for (const prefix of [storeKeys.artifact(""), storeKeys.artifactRelease(""), storeKeys.storedImage("")]) {
    if (isSameStore(current, backup)) for (const key of keysWith(backup, prefix)) result.delete(key);
    for (const key of keysWith(current, prefix)) result.set(key, current.get(key)!);
  }
  for (const key of keysWith(current, storeKeys.embeddedBlob(""))) result.set(key, current.get(key)!);
  if (keysWith(result, storeKeys.artifact("")).length > 0) put(storeKeys.artifactsRestoredAt, nowMs);
  return result;
}

/** An instance whose volumes have moved since the backup must not return to the outdated copy. Its app reuses the new one. */
function withoutOldCopies(current: Contents, backup: Contents): Contents {
  const result = new Map(backup);
  const retained = records<RetainedVolumes>(current, storeKeys.retainedVolumes(""));
  const switched = records<VolumeOperationRecord>(current, storeKeys.volumeOperation("")).filter(({ step }) => step === "done");
  const outdated = [
    ...retained.filter(({ reason }) => reason === "moved" || reason === "replaced"),
    ...switched.flatMap(({ sets }) => sets.flatMap((set) => (set.next && set.current) ?? [])),
  ];
  for (const { instanceId } of outdated)
    for (const keyOf of [storeKeys.instance, storeKeys.endpoint, storeKeys.retainedVolumes]) result.delete(keyOf(instanceId));
  return result;
}
