import { isScheduled } from "../model/instance.ts";
import type { EvacuationRecord } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { allVolumes } from "./list-volumes.ts";

/**
 * Returns the apps that are down although their volumes have failed to leave an evacuated agent. They may start there again, because
 * the drain waits for the operator anyway.
 */
export function strandedApps(state: MarathonState, { failedMoves, force }: EvacuationRecord): readonly string[] {
  if (!failedMoves || force) return [];
  const { root, instances } = state;
  const appIds = [...allVolumes(state)].flatMap(({ id, state: status, instanceId, usedBy = [] }) => {
    if (failedMoves[id] === undefined || status !== "in-use") return [];
    const owner = instances.get(instanceId);
    if (owner) return isScheduled(owner) ? owner.appId : [];
    return usedBy.filter((user) => root.apps.has(user) && instances.tallyOf(user).scheduled > 0);
  });
  return [...new Set(appIds)];
}
