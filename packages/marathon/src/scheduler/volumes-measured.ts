import { putRetained } from "../instances/volume-records.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import type { AgentInfo } from "../model/instance.ts";
import { persistenceIdOf } from "../model/reservation.ts";
import type { VolumesMeasuredEvent } from "../model/volume-report.ts";
import { volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isWithin } from "../runspec/path-id.ts";
import { savedHostPaths } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { specsOfVolume } from "../state/volume-users.ts";
import type { Turn } from "../turn.ts";

/** Records an agent's report. If a directory has come back, its users start without waiting for their backoff. */
export function onVolumesMeasured(turn: Turn, { agentId, volumes }: VolumesMeasuredEvent): void {
  const { state } = turn;
  const { reports, named } = state.volumes;
  const found = volumes === "gone" ? [] : volumes.filter(({ uuid, isMissing }) => !isMissing && reports.get(uuid)?.isMissing);
  const isFound = ({ uuid }: { readonly uuid: string }): boolean => found.some((one) => one.uuid === uuid);
  reports.set(agentId, volumes);
  for (const { appId, doubt } of state.volumes.retained.values()) if (doubt) turn.touchedApps.add(appId);
  recordDivergence(turn);
  if (found.length === 0 && volumes !== "gone" && !volumes.some(({ isMissing }) => isMissing)) return;
  for (const { appId, reservation } of state.instances.onAgent(agentId)) {
    if (reservation) turn.touchedApps.add(appId);
    if (reservation?.volumes.some(isFound)) resetDelay(turn, appId);
  }
  for (const [name, record] of named)
    if (record.volumes.some(isFound)) for (const { id } of specsOfVolume(state, name)) resetDelay(turn, id);
}

/**
 * Returns the agents that have volumes. A machine may have registered under a new ID since a volume was last used.
 * @param scope an app, a pod or a group
 */
export function agentsWithVolumes(state: MarathonState, scope = "/"): ReadonlySet<string> {
  const { root, instances, volumes, agents } = state;
  const ids = new Set<string>();
  const absentHosts = new Set<string>();
  const add = (agent: AgentInfo | undefined): void => {
    if (!agent?.agentId) return;
    ids.add(agent.agentId);
    if (!agents.byId.has(agent.agentId)) absentHosts.add(agent.host);
  };
  const deleting = [...volumes.deletions.values()].filter(({ isDone }) => !isDone);
  for (const owners of [
    deleting,
    instances.withReservation(),
    volumes.retained.values(),
    volumes.named.values(),
    savedHostPaths(state),
  ])
    for (const { appId, agent } of owners) if (isWithin(appId, scope)) add(agent);
  for (const name of volumeNamesOf(root.apps.get(scope) ?? { id: scope })) add(volumes.named.get(name)?.agent);
  if (absentHosts.size > 0) for (const [id, { agent }] of agents.byId) if (absentHosts.has(agent.host)) ids.add(id);
  return ids;
}

function recordDivergence(turn: Turn): void {
  const { retained, reports } = turn.state.volumes;
  for (const kept of retained.values()) {
    if (kept.divergence !== "unknown") continue;
    const results = kept.volumes.map(({ uuid }) => reports.get(uuid)?.isDiverged);
    if (results.includes(true)) putRetained(turn, { ...kept, divergence: "written" });
    else if (!results.includes(undefined)) putRetained(turn, { ...kept, divergence: undefined });
  }
}

/** Returns the old copies on an agent that it does not know to be outdated, with their age if they may have been written since. */
export function unmarkedOldCopies(
  { volumes: { retained, reports } }: MarathonState,
  agentId: string,
  nowMs: number,
): readonly { readonly id: string; readonly ageMs?: number }[] {
  return [...retained.values()].flatMap(({ appId, reason, volumes, divergence, sinceMs }) =>
    (reason === "moved" || reason === "replaced" ? volumes : []).flatMap((volume) => {
      const report = reports.get(volume.uuid);
      const isUnmarked = report?.agentId === agentId && report.content !== "outdated" && report.content !== "partial";
      return isUnmarked ? { id: persistenceIdOf(appId, volume), ...(divergence && { ageMs: Math.max(0, nowMs - sinceMs) }) } : [];
    }),
  );
}
