/** All changes to the records of named volumes go through these functions, which also update the store. */
import { wantRevive } from "../state/revive-state.ts";
import type { NamedVolumeRecord } from "../state/volume-state.ts";
import { specsOfVolume } from "../state/volume-users.ts";
import type { Turn } from "../turn.ts";

/** Makes `record` the current copy of its volume. The caller retains the copy that it replaces. */
export function putNamed(turn: Turn, record: NamedVolumeRecord): void {
  const { named } = turn.state.volumes;
  const before = named.get(record.appId);
  named.set(record.appId, record);
  turn.persist(`named-volumes${record.appId}`, record);
  if (before?.volumes[0].uuid !== record.volumes[0].uuid) wakeUsers(turn, record.appId);
}

export function removeNamed(turn: Turn, name: string): void {
  turn.state.volumes.named.delete(name);
  turn.persist(`named-volumes${name}`, undefined);
  wakeUsers(turn, name);
}

/** Requests offers for the waiting users of a volume, which may have declined the agent that they can use now. */
export function wakeUsers(turn: Turn, name: string): void {
  for (const { id, role } of specsOfVolume(turn.state, name)) {
    if (turn.state.instances.tallyOf(id).scheduled > 0) wantRevive(turn, role);
  }
}
