import { must } from "@mesolite/base";
import { isPersistentVolume } from "@mesolite/resources";
import { recordHistory } from "../history/record-history.ts";
import { putNamed } from "../instances/named-records.ts";
import { confirmPath, movePin, releaseHost } from "../instances/pin-hosts.ts";
import { decommission, putInstance } from "../instances/update-instance.ts";
import { putRetained, requestCleanup, retain } from "../instances/volume-records.ts";
import type { AgentReservations } from "../messages.ts";
import { hasLiveTask } from "../model/instance.ts";
import { volumesExcept } from "../model/reservation.ts";
import { machineOf, type VolumeOperationRecord, type VolumeSet } from "../model/volume-operation.ts";
import { type RetainedVolumes, isOldCopy } from "../state/volume-state.ts";
import type { Turn } from "../turn.ts";
import { instanceOfRetained } from "../volumes/reuse-retained.ts";
import { pollWithin } from "../volumes/track-named.ts";
import { ownReservations } from "../volumes/unowned-reservations.ts";
import { homeOf, unreachableHome } from "./check-destination.ts";
import { repeatMigrations } from "./dependent-migrations.ts";
import { resumeUsers } from "./end-operation.ts";
import { enterStep } from "./put-operation.ts";
import { instanceOf, isDropped, keyOf, liveUsersOf } from "./volume-sets.ts";
import { replicaOf, restoreHostNames } from "./volume-writers.ts";

/** Makes the new volumes the current ones, and retains the old ones. All of this is stored in one commit. */
export function switchVolumes(turn: Turn, record: VolumeOperationRecord): void {
  const { state, nowMs } = turn;
  const { kind, sets, holdId, principal } = record;
  const [home, first] = [homeOf(record), must(sets[0]?.next, "new volumes")];
  const from = home?.host;
  const divergence = unreachableHome(state, record) === undefined ? undefined : "unknown";
  repeatMigrations(turn, record);
  // These tasks are on a lost agent, and are killed if it returns.
  for (const instance of liveUsersOf(state, sets)) if (!instance.reservation) decommission(turn, instance);
  restoreHostNames(turn, sets);
  for (const set of sets.filter(({ hostPath }) => !hostPath)) {
    const { current } = set;
    const next = { ...must(set.next, "new volumes"), sinceMs: nowMs };
    const copiedFrom = record.copiedFrom ?? state.volumes.named.get(set.owner)?.copiedFrom;
    if (set.isNamed) putNamed(turn, { ...next, copiedFrom, volumes: [must(next.volumes[0], "named volume")] });
    else
      replaceInstance(turn, set, {
        ...next,
        replica: replicaOf(state, set),
        reason: "restored",
        incarnation: 0,
        stoppedAtMs: nowMs,
      });
    if (!current) continue;
    retain(turn, {
      ...current,
      sinceMs: nowMs,
      reason: kind === "move" ? "moved" : "replaced",
      divergence,
      incarnation: 0,
      stoppedAtMs: nowMs,
    });
    requestCleanup(turn, current);
  }
  if (holdId !== undefined) requestCleanup(turn, { ...first, instanceId: holdId });
  for (const appId of record.stops) {
    if (home && home.host !== first.agent.host) {
      if (kind === "move" || record.copiedFrom || state.evacuations.get(home.agentId)?.leaveData)
        releaseHost(turn, appId, home.host);
      else movePin(turn, appId, home.host, first.agent.host);
    }
    const facts = kind === "move" ? ({ code: "moved", host: from } as const) : ({ code: "restarted" } as const);
    recordHistory(turn, appId, { ...facts, principal, detail: switchText(record, machineOf(first.agent)) });
  }
  for (const { hostPath, owner, parts } of sets)
    if (hostPath) confirmPath(turn, owner, parts[0]!.containerPath, first.agent, true);
  for (const appId of record.dependants?.filter((id) => !record.stops.includes(id)) ?? [])
    recordHistory(turn, appId, {
      code: "restarted",
      principal,
      detail: `its migrations run again after the ${kind} of ${record.target}`,
    });
  const marksOldCopies = home && !divergence && home.agentId !== first.agent.agentId;
  resumeUsers(turn, enterStep(turn, { ...record, marksOldCopies }, "starting"));
  pollWithin(turn, 0);
}

/** A drained agent makes no offers, so the resources of the instances that have left it would count towards their quota twice. */
export function unreserveOnDrained({ state, effects }: Turn, agents: readonly AgentReservations[] = []): void {
  for (const { agent, isActive, resources: all } of agents) {
    if ((isActive && !state.evacuations.has(agent.agentId)) || state.missing.sinceMs.has(agent.agentId)) continue;
    const resources = ownReservations(state, all).flatMap((held) => {
      const kept = state.volumes.retained.get(held.instanceId);
      return kept && isOldCopy(kept) ? held.resources.filter((resource) => !isPersistentVolume(resource)) : [];
    });
    if (resources.length === 0) continue;
    const unreserve_resources = { agent_id: { value: agent.agentId }, resources };
    effects.push({ kind: "reserveOnMaster", calls: [{ type: "UNRESERVE_RESOURCES", unreserve_resources }] });
  }
}

function switchText({ kind, backup, copiedFrom, target }: VolumeOperationRecord, host: string): string {
  if (copiedFrom) return `the data of ${copiedFrom.appId} was copied to ${target} on ${host}`;
  if (kind === "move") return `its volumes were moved to ${host}`;
  if (kind === "import") return `a tar file was imported into a new volume on ${host}`;
  return `its volumes were restored on ${host} from ${backup ? `the backup of ${backup.time}` : "another volume"}`;
}

/**
 * The labels of a reservation name its instance, so the new volumes need a new instance. Volumes without an instance are retained,
 * and the app's next instance takes them.
 */
function replaceInstance(turn: Turn, set: VolumeSet, next: RetainedVolumes): void {
  const { state, nowMs } = turn;
  const [old, app, kept] = [instanceOf(state, set), state.root.apps.get(set.owner), state.volumes.retained.get(keyOf(set))];
  const isOwned = old && app && old.goal !== "Decommissioned";
  const volumes = isOwned ? next.volumes.filter((_, i) => !isDropped(state, set, set.parts[i]!)) : [];
  const unowned = volumesExcept(next.volumes, volumes);
  if (unowned.length > 0) {
    const { reason, stoppedAtMs, doubt, number = old?.number } = kept ?? next;
    putRetained(turn, { ...next, reason, stoppedAtMs, doubt, number, volumes: unowned });
    turn.touchedApps.add(set.owner);
  }
  if (!old) return;
  const released = { ...old, reservation: undefined };
  if (hasLiveTask(old)) putInstance(turn, released);
  decommission(turn, released);
  if (!isOwned) return;
  const { goal, number, runSpecVersion, configVersion, createdAtMs, stoppedAtMs } = old;
  const inherited = { goal, number, runSpecVersion, configVersion, createdAtMs, stoppedAtMs };
  putInstance(turn, { ...instanceOfRetained(app, { ...next, volumes }, nowMs), ...inherited });
}
