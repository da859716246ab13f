/**
 * Finds the current copy of a volume after the store was restored from before a move, a restore or an import. The reservations' labels
 * order the copies. A task gets a new copy only after the switch, so the latest copy that a task has used is the current one.
 */
import { removeNamed, wakeUsers } from "../instances/named-records.ts";
import { decommission, putInstance } from "../instances/update-instance.ts";
import { putRetained, requestCleanup, retain } from "../instances/volume-records.ts";
import { hasLiveTask } from "../model/instance.ts";
import { copyTimeOf } from "../model/reservation.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { supersedes } from "../state/newer-copies.ts";
import { wantRevive } from "../state/revive-state.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";
import { type InstanceVolumes, isOldCopy, type RetainedVolumes, volumesOfInstance } from "../state/volume-state.ts";
import { liveUsersOfVolume } from "../state/volume-users.ts";
import { log, type Turn } from "../turn.ts";
import { adoptDiscovered } from "./track-named.ts";

/** @param owner an app, a pod or a named volume */
export function resolveCopies(turn: Turn, owner: string): void {
  const { state } = turn;
  const { retained, hasPolled } = state.volumes;
  const found = retained.ofApp(owner).filter(({ reason }) => reason === "discovered" || reason === "restored");
  if (found.length === 0) return;
  let copies = copiesOf(state, owner);
  if (copies.every(({ volumes }) => copyTimeOf(volumes) === 0)) return;
  for (const kept of found.sort((a, b) => copyTimeOf(b.volumes) - copyTimeOf(a.volumes))) {
    if (retained.get(kept.instanceId) !== kept || !resolve(turn, kept, copies)) continue;
    copies = copiesOf(state, owner);
    wantRevive(turn, kept.role);
    wakeUsers(turn, owner);
    if (hasPolled && kept.volumes[0]?.name !== undefined) adoptDiscovered(turn);
  }
}

function copiesOf({ instances, volumes }: MarathonState, owner: string): readonly InstanceVolumes[] {
  const named = volumes.named.get(owner);
  return [
    ...instances.ofApp(owner).flatMap((instance) => volumesOfInstance(instance, 0) ?? []),
    ...(named ? [named] : []),
    ...volumes.retained.ofApp(owner).filter((kept) => !isOldCopy(kept)),
  ];
}

/** @returns whether a record has changed */
function resolve(turn: Turn, kept: RetainedVolumes, copies: readonly InstanceVolumes[]): boolean {
  const { state } = turn;
  const { retained, reports } = state.volumes;
  if (copies.some((one) => supersedes(one.volumes, kept.volumes) && !retained.get(one.instanceId)?.doubt)) {
    retainOutdated(turn, kept);
    return true;
  }
  const older = copies.filter(({ volumes }) => supersedes(kept.volumes, volumes));
  if (!kept.doubt && older.length === 0) return false;
  if (older.some(({ volumes }) => volumes.some(({ uuid }) => operationOfVolume(state, uuid)))) return false;
  const subject = `A copy of the data of ${kept.appId} on ${kept.agent.host} is newer than Marathon's state`;
  if (kept.doubt) {
    const seen = kept.volumes.flatMap(({ uuid }) => reports.get(uuid) ?? []);
    // Reconciliation kills the task that has the copy. Until then, a named volume could get a second writer.
    if (seen.length < kept.volumes.length || seen.some(({ content }) => content === "mounted")) return false;
    if (seen.some(({ content }) => content === "partial")) {
      putRetained(turn, { ...kept, reason: "unfinished", doubt: undefined });
      return true;
    }
    if (kept.doubt === "conflicting" && older.length > 0) return false;
    const isUnproven = seen.every(({ content }) => content === "unused") || seen.some(({ isMissing }) => isMissing);
    if (older.some((one) => isUnproven || hasStartedSince(state, one, copyTimeOf(kept.volumes)))) {
      log(turn, "warn", `${subject}. It is unclear which copy is current. \`mesolite explain\` shows how to choose one`);
      putRetained(turn, { ...kept, doubt: "conflicting" });
      return true;
    }
  }
  log(turn, "info", `${subject}, and becomes the current one`);
  for (const copy of older) retainOutdated(turn, copy);
  putRetained(turn, { ...kept, doubt: undefined, stoppedAtMs: turn.nowMs });
  return true;
}

function hasStartedSince({ instances, volumes }: MarathonState, copy: InstanceVolumes, atMs: number): boolean {
  const named = volumes.named.get(copy.appId);
  const users =
    named === copy ? (named.mountedBy ?? []).flatMap(({ appId }) => instances.ofApp(appId)) : [instances.get(copy.instanceId)];
  return users.some((one) => (one?.task?.startedAtMs ?? 0) > atMs);
}

function retainOutdated(turn: Turn, copy: InstanceVolumes): void {
  const { state, nowMs } = turn;
  const { instanceId, appId, frameworkId, role, agent, volumes } = copy;
  const instance = state.instances.get(instanceId);
  if (instance) {
    const released = { ...instance, reservation: undefined };
    if (hasLiveTask(instance)) putInstance(turn, released);
    decommission(turn, released);
  } else if (state.volumes.named.get(appId) === copy) {
    for (const user of liveUsersOfVolume(state, appId)) if (!user.reservation) decommission(turn, user);
    removeNamed(turn, appId);
  }
  const times = { sinceMs: nowMs, stoppedAtMs: nowMs };
  retain(turn, { instanceId, appId, frameworkId, role, agent, volumes, reason: "replaced", incarnation: 0, ...times });
  requestCleanup(turn, copy);
}
