import { endedTask } from "../instances/provision.ts";
import { expungeInstance } from "../instances/update-instance.ts";
import type { Instance } from "../model/instance.ts";
import type { KeptVolume } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { RetainedVolumes } from "../state/volume-state.ts";
import type { Turn } from "../turn.ts";

type Owners = Pick<MarathonState, "volumes" | "instances">;

/** The retained volumes that an app with the same id can use: those at its paths. Their size and type do not matter. */
export function usableBy(app: App, { role, volumes }: RetainedVolumes): readonly KeptVolume[] {
  const paths = localVolumesOf(app).map(({ containerPath }) => containerPath);
  // Of two volumes at one path, the later one was used last.
  return role === app.role ? paths.flatMap((path) => volumes.findLast(({ containerPath }) => containerPath === path) ?? []) : [];
}

/** The retained volumes that the next instances of an app get. */
export function reusableVolumes({ volumes, instances }: Owners, app: App): readonly RetainedVolumes[] {
  if (volumes.retained.size === 0 || !isResident(app)) return [];
  const usable = volumes.retained.ofApp(app.id).map((kept) => ({ ...kept, volumes: usableBy(app, kept) }));
  return usable.filter((kept) => kept.volumes.length > 0 && !instances.get(kept.instanceId));
}

/** The suspended instance that retained volumes become. It has the id that the labels of the reservation name. */
export function instanceOfRetained(app: App, kept: RetainedVolumes, nowMs: number): Instance {
  const { instanceId: id, frameworkId, volumes, agent, incarnation, stoppedAtMs } = kept;
  return {
    id,
    appId: app.id,
    role: app.role,
    runSpecVersion: app.version,
    configVersion: app.versionInfo.lastConfigChangeAt,
    goal: "Stopped",
    condition: "Killed",
    number: app.instanceNumbers ? kept.number : undefined,
    sinceMs: nowMs,
    stoppedAtMs,
    createdAtMs: nowMs,
    unreachableStrategy: app.unreachableStrategy,
    agent,
    task: endedTask(id, incarnation, app, nowMs),
    reservation: { frameworkId, volumes, isConfirmed: true },
  };
}

/** Removes instances that would start on new volumes while retained ones are available. Their replacements get the retained volumes. */
export function preferRetained(turn: Turn, appId: string): void {
  const { state } = turn;
  const app = state.root.apps.get(appId);
  const count = app ? reusableVolumes(state, app).length : 0;
  if (count === 0) return;
  for (const instance of state.instances.unboundOf(appId).slice(0, count)) expungeInstance(turn, instance);
}
