/** After `mesolite init --restore`, restores the volumes whose machines have not returned. Their old copies are retained. */
import type { VolumeOperationRequest } from "@mesolite/api";
import type { Result } from "@mesolite/base";
import { errorResponseOf, type Refusal } from "../refusal.ts";
import { savedHostPaths } from "../state/host-paths.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { operationOfVolume } from "../state/volume-operation-state.ts";
import { storeKeys } from "../store-keys.ts";
import { log, type Turn } from "../turn.ts";
import { type CurrentVolume, currentVolumes } from "./current-volumes.ts";

export type StartOperation = (
  turn: Turn,
  request: VolumeOperationRequest,
  options: { readonly isScheduled?: boolean; readonly waitsForCapacity?: boolean },
) => Result<unknown, Refusal>;

/** An agent machine that is running returns within seconds, and has newer data than any backup. */
const returnTimeoutMs = 120_000;
const retryDelayMs = 30_000;
/** Keeps a step short. */
const maxStartsPerCheck = 10;

export function isAvailable({ agents, missing, volumes }: MarathonState, { id, agent: { agentId } }: CurrentVolume): boolean {
  return agents.byId.has(agentId) && !missing.sinceMs.has(agentId) && !volumes.missing.has(id);
}

export function recoverVolumes(turn: Turn, start: StartOperation): void {
  const { state, nowMs } = turn;
  const { backups } = state;
  const { recovery, recoveryAttempts } = backups;
  if (!recovery || state.agents.byId.size === 0) return;
  const hasWaited = nowMs >= (backups.recoverySinceMs ??= nowMs) + returnTimeoutMs;
  const ids = recovery.volumeIds && new Set(recovery.volumeIds);
  const pending = [...currentVolumes(state, true)].filter(
    (one) => (ids?.has(one.id) ?? backups.byTarget.has(one.target)) && !isAvailable(state, one),
  );
  if (pending.length !== ids?.size) {
    backups.recovery = pending.length === 0 ? undefined : { ...recovery, volumeIds: pending.map(({ id }) => id) };
    turn.persist(storeKeys.volumeRecovery, backups.recovery);
  }
  // A new machine may have the old disk, whose host paths are newer than any backup.
  if (!hasWaited && savedHostPaths(state).some(({ successor, isChecked }) => successor && !isChecked)) return;
  let starts = 0;
  for (const { id, target, agent } of pending) {
    const triedMs = recoveryAttempts.get(id);
    const isLost =
      [agent.host, agent.agentId].some((name) => recovery.lostHosts.includes(name)) ||
      state.volumes.reports.ofAgent(agent.agentId) === "gone";
    if (!(hasWaited || isLost) || operationOfVolume(state, id)) continue;
    if (nowMs < (triedMs ?? -Infinity) + retryDelayMs || starts++ >= maxStartsPerCheck) continue;
    recoveryAttempts.set(id, nowMs);
    const started = start(turn, { kind: "restore", target: id }, { waitsForCapacity: true });
    if (!started.ok && triedMs === undefined)
      log(turn, "warn", `Cannot restore the volume ${id} of ${target}: ${errorResponseOf(started.error).message}`);
  }
}
