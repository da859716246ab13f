/** All changes to the records of named volumes go through these functions, which also update the store. */
import { liveTasks } from "../model/containers.ts";
import type { Instance } from "../model/instance.ts";
import { wantRevive } from "../state/revive-state.ts";
import type { NamedVolumeRecord } from "../state/volume-state.ts";
import { specsOfVolume, mountsOfInstance } from "../state/volume-users.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";

/** Makes `record` the current copy of its volume. The caller retains the copy that it replaces. */
export function putNamed(turn: Turn, record: NamedVolumeRecord): void {
  const { named } = turn.state.volumes;
  const before = named.get(record.appId);
  named.set(record.appId, record);
  turn.persist(storeKeys.namedVolume(record.appId), record);
  if (before?.volumes[0].uuid !== record.volumes[0].uuid) wakeUsers(turn, record.appId);
}

export function removeNamed(turn: Turn, name: string): void {
  turn.state.volumes.named.delete(name);
  turn.state.volumes.resizes.delete(name);
  turn.persist(storeKeys.namedVolume(name), undefined);
  wakeUsers(turn, name);
}

/** Requests offers for the waiting users of a volume, which may have declined the agent that they can use now. */
export function wakeUsers(turn: Turn, name: string): void {
  turn.state.requests.isStale = true;
  for (const { id, role } of specsOfVolume(turn.state, name)) {
    if (turn.state.instances.tallyOf(id).scheduled > 0) wantRevive(turn, role);
  }
}

/** Called when an instance is removed. If its agent is unreachable, its task may go on writing to its named volumes. */
export function releaseMounts(turn: Turn, instance: Instance): void {
  for (const { record, isWritable } of mountsOfInstance(turn.state, instance))
    if (isWritable)
      addStrayTasks(
        turn,
        record,
        liveTasks(instance).map(({ id }) => id),
      );
}

export function addStrayTasks(turn: Turn, record: NamedVolumeRecord, taskIds: readonly string[]): void {
  const { strayTaskIds = [] } = record;
  const added = taskIds.filter((id) => !strayTaskIds.includes(id));
  if (added.length > 0) putNamed(turn, { ...record, strayTaskIds: [...strayTaskIds, ...added] });
}
