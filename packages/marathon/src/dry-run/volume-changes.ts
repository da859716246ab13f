import type { Volume, VolumeChange } from "@mesolite/api";
import { counts } from "../model/instance.ts";
import { volumesExcept } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { dormantOf } from "../scaling/scale-app.ts";
import type { ReadContext } from "../turn.ts";
import { ownedVolumes, retainedVolumes } from "../volumes/list-volumes.ts";
import { reusableVolumes, usableBy } from "../volumes/reuse-retained.ts";

/** @param isDeleted whether the change is an explicit delete */
export function volumeChanges(
  now: ReadContext,
  before: App | null,
  after: App | null,
  isDeleted: boolean,
): readonly VolumeChange[] {
  const { state } = now;
  const as = (action: VolumeChange["action"], volumes: readonly Volume[]): VolumeChange[] =>
    volumes.flatMap((volume) => (volume.state === "deleting" ? [] : { ...volume, action }));
  if (!after) {
    if (!before || !isResident(before)) return [];
    const owned = state.instances.ofApp(before.id).flatMap((instance) => ownedVolumes(state, instance));
    const reusable = reusableVolumes(state, before).flatMap((kept) => retainedVolumes(state, kept));
    return isDeleted ? as("delete", [...owned, ...reusable]) : as("retain", owned);
  }
  const retained = state.volumes.retained.ofApp(after.id);
  if (retained.length === 0) return [];
  const lacking = Math.max(0, after.instances - state.instances.countWhere(after.id, counts));
  const next = new Set(
    dormantOf(now, after)
      .slice(0, lacking)
      .map(({ id }) => id),
  );
  return retained.flatMap((kept) => {
    const usable = usableBy(after, kept);
    const reused = next.has(kept.instanceId) ? usable : [];
    const skipped = before ? [] : volumesExcept(kept.volumes, usable);
    return [
      ...as("reuse", retainedVolumes(state, { ...kept, volumes: reused })),
      ...as("skip", retainedVolumes(state, { ...kept, volumes: skipped })),
    ];
  });
}
