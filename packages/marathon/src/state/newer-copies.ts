import { copyTimeOf, type ReservedVolume } from "../model/reservation.ts";
import type { MarathonState } from "./marathon-state.ts";
import type { RetainedVolumes } from "./volume-state.ts";

/** Whether an operation has created `newer` in order to replace `older`, directly or through other copies. */
export function supersedes(newer: readonly ReservedVolume[], older: readonly ReservedVolume[]): boolean {
  const isRelated = newer.some(({ originId }) => older.some((one) => originId === (one.originId ?? one.uuid)));
  return isRelated && copyTimeOf(newer) > copyTimeOf(older);
}

/**
 * Returns a discovered copy that may have replaced the volumes. No task may start on them while there is one.
 * @param volumes undefined for an instance that would get new volumes
 */
export function newerCopyOf(
  state: Pick<MarathonState, "volumes">,
  owner: string,
  volumes: readonly ReservedVolume[] | undefined,
): RetainedVolumes | undefined {
  return state.volumes.retained
    .ofApp(owner)
    .find((kept) => kept.doubt && (volumes ? supersedes(kept.volumes, volumes) : kept.doubt === "unchecked"));
}

/** Whether the agent knows that the volumes were replaced. That holds even while the agent of the newer copy is absent. */
export function isMarkedOutdated(state: Pick<MarathonState, "volumes">, volumes: readonly ReservedVolume[] = []): boolean {
  return volumes.some(({ uuid }) => state.volumes.reports.get(uuid)?.content === "outdated");
}

/** Whether a launch on existing volumes must wait. The first poll shows the copies that a restored store does not know. */
export function mayBeOutdated(
  state: Pick<MarathonState, "volumes">,
  owner: string,
  volumes: readonly ReservedVolume[] = [],
): boolean {
  return !state.volumes.hasPolled || isMarkedOutdated(state, volumes) || newerCopyOf(state, owner, volumes) !== undefined;
}
