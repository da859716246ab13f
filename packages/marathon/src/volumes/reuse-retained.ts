import { terminatedTask } from "../instances/provision.ts";
import { expungeInstance } from "../instances/update-instance.ts";
import { constraintMismatches } from "../matching/match-offer.ts";
import type { Instance } from "../model/instance.ts";
import type { ReservedVolume } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import { hasInstanceNumbers } from "../runspec/app/replica-names.ts";
import { isResident, localVolumesOf } from "../runspec/app/resident.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { type RetainedVolumes, isOldCopy } from "../state/volume-state.ts";
import type { Turn } from "../turn.ts";
import { isVolumeLost } from "../state/volume-reports.ts";

type Owners = Pick<MarathonState, "volumes" | "instances" | "agents" | "missing" | "evacuations" | "homeRegion">;

/**
 * Returns the retained volumes that `app` can reuse. A volume is reusable if the app declares a volume with the same container
 * path. Size and type are ignored. The copy that a move or a restore has left behind is outdated, and is never reused.
 */
export function usableBy(app: App, kept: RetainedVolumes): readonly ReservedVolume[] {
  const { role, doubt, volumes } = kept;
  if (role !== app.role || doubt || isOldCopy(kept)) return [];
  const paths = localVolumesOf(app).map(({ containerPath }) => containerPath);
  // If two volumes have the same path, choose the later one in the list, because it was used more recently.
  return paths.flatMap((path) => volumes.findLast(({ containerPath, name }) => containerPath === path && !name) ?? []);
}

/** An app that has consented to start without lost data does not wait for it again. */
function awaitedBy({ volumes }: Pick<Owners, "volumes">, app: App, kept: RetainedVolumes): readonly ReservedVolume[] {
  const mayStartEmpty = app.residency?.taskLostBehavior === "RELAUNCH_AFTER_TIMEOUT";
  return usableBy(app, kept).filter(({ uuid }) => !mayStartEmpty || !isVolumeLost(volumes, kept.agent.agentId, uuid));
}

/**
 * Returns the existing volumes that an instance uses when it is launched from `app`: its own, except those that the definition has
 * dropped, and those that an earlier definition dropped and this one has again.
 */
export function volumesAtLaunch(
  state: Pick<Owners, "volumes">,
  app: App,
  { id, reservation }: Instance,
): readonly ReservedVolume[] {
  const kept = state.volumes.retained.get(id);
  const all = [...(reservation?.volumes ?? []), ...(kept ? awaitedBy(state, app, kept) : [])];
  return localVolumesOf(app).flatMap(({ containerPath }) => all.find((one) => one.containerPath === containerPath) ?? []);
}

/** Returns the retained volumes that the next instances of an app will use. */
export function reusableVolumes(state: Owners, app: App, among?: readonly RetainedVolumes[]): readonly RetainedVolumes[] {
  const { volumes, instances } = state;
  if (volumes.retained.size === 0 || !isResident(app)) return [];
  const usable = (among ?? volumes.retained.ofApp(app.id)).map((kept) => ({
    ...kept,
    volumes: awaitedBy({ volumes }, app, kept),
  }));
  return usable.filter(
    (kept) => kept.volumes.length > 0 && !instances.get(kept.instanceId) && (!kept.isOptional || isWithinReach(state, app, kept)),
  );
}

/** Whether the data exists on an agent on which the app can run. Before the first poll, every agent is assumed to be there. */
function isWithinReach(state: Owners, app: App, { agent, volumes }: RetainedVolumes): boolean {
  const { agentId } = agent;
  return (
    (state.agents.byId.has(agentId) || !state.volumes.hasPolled) &&
    !state.missing.sinceMs.has(agentId) &&
    !state.evacuations.has(agentId) &&
    !volumes.some(({ uuid }) => isVolumeLost(state.volumes, agentId, uuid)) &&
    constraintMismatches(app, agent, [], state.homeRegion).length === 0
  );
}

/** Converts retained volumes to a suspended instance, with the ID from the reservation's labels. */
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
    number: hasInstanceNumbers(app) ? kept.number : undefined,
    replica: kept.replica,
    sinceMs: nowMs,
    stoppedAtMs,
    createdAtMs: nowMs,
    unreachableStrategy: app.unreachableStrategy,
    agent,
    task: terminatedTask(id, incarnation, app, nowMs),
    reservation: { frameworkId, volumes, isConfirmed: true },
  };
}

/**
 * Makes an app use its retained volumes before it creates new ones. Unplaced instances that would get new volumes are removed,
 * and their replacements get the retained volumes.
 */
export function preferRetained(turn: Turn, appId: string): void {
  const { state } = turn;
  const app = state.root.apps.get(appId);
  const count = app ? reusableVolumes(state, app).length : 0;
  if (count === 0) return;
  for (const instance of state.instances.unboundOf(appId).slice(0, count)) expungeInstance(turn, instance);
}
