/** A named volume can pass from one app to another, as in a rename. The two must never write to it at the same time. */
import { counts, type Instance, isNew } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { namedMountsOf } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "./marathon-state.ts";
import { specOf } from "./spec-of.ts";
import type { NamedVolumeRecord } from "./volume-state.ts";
import { liveInstancesOf, specsOfVolume } from "./volume-users.ts";

/** Returns the writers that a task of `spec` may be meant to replace, because their app was removed, suspended or stops writing. */
export function replacedWriters(state: MarathonState, spec: App, record: NamedVolumeRecord): readonly Instance[] {
  if (spec.lifecycle === "once") return []; // A migration runs beside the old version.
  const name = record.appId;
  return liveWriters(
    state,
    record,
    (id) => id !== spec.id && !writes(specOf(state, id), name) && !wroteTogether(state, id, spec.id, name),
  );
}

/** Whether `spec` is the previous definition of an app whose update is on hold, and another app is taking over its volume. */
export function hasSuccessor(state: MarathonState, spec: App, record: NamedVolumeRecord): boolean {
  const name = record.appId;
  const current = state.root.apps.get(spec.id);
  if (!current || writes(current, name)) return false;
  const hasStarted = (app: App): boolean =>
    state.instances.countWhere(app.id, (one) => counts(one) && isNew(app, one)) > 0 ||
    liveWriters(state, record, (id) => id === app.id).length > 0;
  return specsOfVolume(state, name).some(
    (other) =>
      other.lifecycle !== "once" && writes(other, name) && !wroteTogether(state, spec.id, other.id, name) && hasStarted(other),
  );
}

export function liveWriters(
  state: MarathonState,
  { mountedBy = [], agent }: NamedVolumeRecord,
  isSelected: (appId: string) => boolean,
): readonly Instance[] {
  return mountedBy.flatMap((one) => (one.isWritable && isSelected(one.appId) ? liveInstancesOf(state, one, agent.agentId) : []));
}

/** Whether both apps were meant to write before the deployment that is updating the first one. */
function wroteTogether({ deployments, root }: MarathonState, leavingId: string, otherId: string, name: string): boolean {
  return deployments.ofApp(leavingId).some(({ plan: { change, version } }) => {
    const leaving = change.apps[leavingId];
    const changed = deployments.ofApp(otherId)[0]?.plan.change.apps[otherId];
    const other = changed ? changed.before : root.apps.get(otherId);
    return leaving?.after && writes(leaving.before, name) && other && other.version < version && writes(other, name);
  });
}

function writes(app: App | null | undefined, name: string): boolean {
  return !!app?.instances && namedMountsOf(app).some((mount) => mount.name === name && mount.isWritable);
}
