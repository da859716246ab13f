import type { TransferStatus } from "@mesolite/base";
import { type Instance, hasLiveTask } from "../model/instance.ts";
import type { Mismatch } from "../model/mismatch.ts";
import { isReplacing, partialCopiesOf, readsBackup, type VolumeOperationRecord } from "../model/volume-operation.ts";
import type { App } from "../runspec/app/app.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isRunSpecId } from "../runspec/path-id.ts";
import type { InstanceIndex } from "./instance-index.ts";

export class VolumeOperations {
  /** By ID, oldest first. */
  readonly active = new Map<string, VolumeOperationRecord>();
  readonly finished = new Map<string, VolumeOperationRecord>();
  /** The last status of each operation's transfer. Not stored. */
  readonly progress = new Map<string, TransferStatus>();
  /** For each operation that is looking for an agent, why some agents do not fit, by host name. Not stored. */
  readonly mismatches = new Map<string, Map<string, readonly Mismatch[]>>();
  /** Whether all operations must be advanced in this step, and not only those whose users have changed. */
  isDue = true;
  /** Whether this leader has taken over the stored transfers. It needs the master to find their agents. */
  hasResumed = false;
  nextSequence = 1;
  /** The IDs of the active operations, by the keys of `keysOf`. */
  readonly #index = new Map<string, Set<string>>();

  constructor(records: readonly VolumeOperationRecord[]) {
    for (const record of records.toSorted((a, b) => a.sequence - b.sequence)) this.put(record);
  }

  put(record: VolumeOperationRecord): void {
    const { id } = record;
    const before = this.active.get(id);
    for (const key of before ? keysOf(before) : []) {
      const ids = this.#index.get(key);
      if (ids?.delete(id) && ids.size === 0) this.#index.delete(key);
    }
    this.nextSequence = Math.max(this.nextSequence, record.sequence + 1);
    if (record.finishedAtMs === undefined) {
      this.active.set(id, record);
      for (const key of keysOf(record)) this.#index.set(key, (this.#index.get(key) ?? new Set<string>()).add(id));
    } else {
      for (const map of [this.active, this.progress, this.mismatches]) map.delete(id);
      this.finished.set(id, record);
    }
  }

  /** Returns the active operations that have this relation to an ID. */
  find(relation: Relation, id: string): readonly VolumeOperationRecord[] {
    const ids = this.#index.size === 0 ? undefined : this.#index.get(`${relation} ${id}`);
    return ids ? [...ids].flatMap((one) => this.active.get(one) ?? []) : [];
  }
}

/**
 * `volume`: reads or replaces the volume. `user`: has begun, and will restart the app. `agent`: runs a transfer there. `holder`: owns
 * the reservation with this label. `instance`, `name`, `unplaced`: prevents launches of the instance, of the users of the named
 * volume, or of the app's instances without volumes. `paused`: may pause the users of the instance's or the named volume's data.
 * `starting`: is starting its users on the agent. `runs`: prevents new job runs on the named volume. `held`: prevents all
 * launches of the app.
 */
type Relation =
  | "volume"
  | "user"
  | "agent"
  | "holder"
  | "instance"
  | "name"
  | "unplaced"
  | "paused"
  | "starting"
  | "runs"
  | "held";

function* keysOf(record: VolumeOperationRecord): Generator<`${Relation} ${string}`> {
  const { step, sets, order, holdId, copiedFrom, migrations = [], dependants = [] } = record;
  if (step !== "waiting") for (const id of [...record.stops, ...migrations, ...dependants]) yield `user ${id}`;
  if (step === "starting") {
    yield `starting ${sets[0]?.next?.agent.agentId}`;
    for (const { isNamed, owner } of record.marksOldCopies ? sets : []) yield isNamed ? `name ${owner}` : `held ${owner}`;
    return;
  }
  for (const id of record.volumeIds) yield `volume ${id}`;
  for (const { instanceId } of partialCopiesOf(record)) yield `holder ${instanceId}`;
  if (holdId !== undefined) yield `holder ${holdId}`;
  if (order) yield `agent ${order.agentId}`;
  const isStopped = step === "stopping" || step === "finishing";
  if (copiedFrom && isStopped) yield `instance ${copiedFrom.instanceId}`;
  if (isStopped) for (const id of [...migrations, ...dependants]) yield `held ${id}`;
  for (const { owner, isNamed, current, hostPath } of readsBackup(record) ? [] : sets) {
    if (hostPath) {
      const relation = isStopped ? "held" : order && !isReplacing(record) ? "paused" : undefined;
      if (relation) for (const id of hostPath.users) yield `${relation} ${id}`;
    } else if (!current || copiedFrom) yield isNamed ? `name ${owner}` : `unplaced ${owner}`;
    else if (isStopped) yield isNamed ? `name ${owner}` : `instance ${current.instanceId}`;
    else if (record.holdsRuns && isNamed) yield `runs ${owner}`;
    else if (order && !isReplacing(record)) yield `paused ${isNamed ? owner : current.instanceId}`;
  }
}

interface OperationView {
  readonly volumeOperations: VolumeOperations;
}

export function volumeOperationOf({ volumeOperations }: OperationView, id: string): VolumeOperationRecord | undefined {
  return volumeOperations.active.get(id) ?? volumeOperations.finished.get(id);
}

/** Returns the active operation that reads or replaces a volume. */
export function operationOfVolume({ volumeOperations }: OperationView, uuid: string): VolumeOperationRecord | undefined {
  const all = volumeOperations.find("volume", uuid);
  return all.find(isReplacing) ?? all[0];
}

/** Returns the operation that must switch before any task of the definition may be launched. */
export function operationBlockingAll(
  { volumeOperations, instances }: OperationView & { readonly instances: InstanceIndex },
  spec: App,
): VolumeOperationRecord | undefined {
  if (volumeOperations.active.size === 0) return undefined;
  const first = (relation: Relation): VolumeOperationRecord | undefined =>
    volumeNamesOf(spec).flatMap((name) => volumeOperations.find(relation, name))[0];
  const holding = isRunSpecId(spec.id) ? first("runs") : undefined;
  // The running tasks of a run may be unable to finish without its other tasks.
  return holding && !instances.ofApp(spec.id).some(hasLiveTask)
    ? holding
    : (first("name") ?? volumeOperations.find("held", spec.runOf ?? spec.id)[0]);
}

/** Whether a backup or an export may have paused the instance, so that it cannot respond to health checks. */
export function mayBePaused({ volumeOperations }: OperationView, spec: App, instanceId: string): boolean {
  return [instanceId, spec.id, ...volumeNamesOf(spec)].some((id) => volumeOperations.find("paused", id).length > 0);
}

/** Returns the operation that must switch the instance's own volumes before the instance may be launched. */
export function operationBlocking({ volumeOperations }: OperationView, instance: Instance): VolumeOperationRecord | undefined {
  const { id, appId, reservation } = instance;
  return (reservation ? volumeOperations.find("instance", id) : volumeOperations.find("unplaced", appId))[0];
}

/** Whether a restore or an import is about to give the instance other data, so that it must not be replaced with an empty one. */
export function isBeingRefilled({ volumeOperations }: OperationView, { reservation }: Instance): boolean {
  const operations = reservation?.volumes.flatMap(({ uuid }) => volumeOperations.find("volume", uuid)) ?? [];
  return operations.some(({ kind }) => kind === "restore" || kind === "import");
}

/** Returns the backups for the migrations with this configuration version. */
export function migrationBackups({ volumeOperations }: OperationView, version: string): readonly VolumeOperationRecord[] {
  return [...volumeOperations.active.values(), ...volumeOperations.finished.values()].filter(
    (one) => one.beforeMigration === version,
  );
}
