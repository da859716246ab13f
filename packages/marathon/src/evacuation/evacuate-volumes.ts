/** Moves the volumes of an evacuated agent. One move runs at a time, because all of them read the same machine's disks. */
import type { EvacuatedVolume, Volume } from "@mesolite/api";
import type { VolumeOperationRecord } from "../model/volume-operation.ts";
import { errorResponseOf } from "../refusal.ts";
import { servesFromMs } from "../relocation/plan-relocation.ts";
import type { ActiveEvacuation } from "../state/evacuation-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { wantRevive } from "../state/revive-state.ts";
import { operationOfVolume, volumeOperationOf } from "../state/volume-operation-state.ts";
import { log, type ReadContext, type Turn } from "../turn.ts";
import { cancelVolumeOperation } from "../volume-operations/end-operation.ts";
import { planVolumeOperations } from "../volume-operations/plan-operations.ts";
import { startVolumeOperations } from "../volume-operations/start-operations.ts";
import { allVolumes } from "../volumes/list-volumes.ts";

interface VolumeProgress {
  readonly volume: Volume;
  readonly status: EvacuatedVolume["status"];
  readonly message?: string | undefined;
  readonly operation?: VolumeOperationRecord;
}

type VolumesByAgent = ReadonlyMap<string, readonly Volume[]>;

export function volumesByAgent(state: MarathonState): VolumesByAgent {
  const byAgent = new Map<string, Volume[]>();
  for (const volume of allVolumes(state)) if (!byAgent.get(volume.agentId)?.push(volume)) byAgent.set(volume.agentId, [volume]);
  return byAgent;
}

export function evacuatedVolumes(
  state: MarathonState,
  { agentId, force, moveVolumes, volumeMove, failedMoves = {} }: ActiveEvacuation,
  byAgent: VolumesByAgent = volumesByAgent(state),
): VolumeProgress[] {
  return (byAgent.get(agentId) ?? []).flatMap((volume): VolumeProgress | [] => {
    const { id, name, retainedBecause } = volume;
    const operation = operationOfVolume(state, id);
    // The drain also waits for a move that a user has started.
    if (operation?.kind === "move") return { volume, status: "moving", operation };
    // The old copy stays in the cluster until the apps run on the new one, or the operator has seen that they do not.
    if (retainedBecause === "moved" && moveVolumes && !force) {
      const move = volumeMove?.volumeIds.includes(id) && volumeOperationOf(state, volumeMove.operationId);
      if (move) return { volume, status: "moving", operation: move };
      if (failedMoves[id] !== undefined) return { volume, status: "failed", message: failedMoves[id] };
    }
    if (volume.state === "deleting" || retainedBecause === "moved" || retainedBecause === "unfinished") return [];
    if (retainedBecause !== undefined && (name === undefined || retainedBecause === "replaced"))
      return { volume, status: "retained" };
    if (!moveVolumes || (name === undefined && state.root.apps.get(volume.appId)?.onEveryAgent))
      return { volume, status: "stays" };
    if (failedMoves[id] !== undefined) return { volume, status: "failed", message: failedMoves[id] };
    if (operation) return { volume, status: "waiting", message: `waiting for its ${operation.kind} to finish` };
    const message = force || mayRestart(state, volume) ? undefined : "waiting for the app's other instances to become healthy";
    return { volume, status: "waiting", message };
  });
}

/** Whether the other instances of the volume's app meet its `minimumHealthCapacity`, or are all healthy if there are too few. */
function mayRestart(state: MarathonState, { appId, instanceId }: Volume): boolean {
  const [app, instance] = [state.root.apps.get(appId), state.instances.get(instanceId)];
  if (!app || !instance || servesFromMs(state, instance) === Infinity) return true;
  const healthy = state.instances.countWhere(appId, (one) => one !== instance && servesFromMs(state, one) < Infinity);
  return healthy >= Math.min(Math.ceil(app.instances * app.upgradeStrategy.minimumHealthCapacity), app.instances - 1);
}

/** Whether the volume keeps the evacuation from finishing. Neither `force` nor the loss of the agent overrides that. */
export function isPending({ status }: VolumeProgress): boolean {
  return status !== "stays" && status !== "retained";
}

export function hasPendingVolumes(state: MarathonState, evacuation: ActiveEvacuation): boolean {
  if (!evacuation.moveVolumes && state.volumeOperations.active.size === 0) return false;
  return evacuatedVolumes(state, evacuation).some(isPending);
}

/** Returns why a move of the volume would be rejected. The evacuation is a dry run that is not part of the state. */
export function moveObstacle(now: ReadContext, evacuation: ActiveEvacuation, { id }: Volume): string | undefined {
  if (operationOfVolume(now.state, id)) return undefined; // The move starts after that operation.
  const state = { ...now.state, evacuations: new Map(now.state.evacuations).set(evacuation.agentId, evacuation) };
  const planned = planVolumeOperations({ ...now, state }, { kind: "move", target: id });
  return planned.ok ? undefined : errorResponseOf(planned.error).message;
}

/** Records the result of the last move, or starts the next one. Returns the same evacuation if nothing has changed. */
export function advanceVolumeMoves(turn: Turn, evacuation: ActiveEvacuation): ActiveEvacuation {
  const { state } = turn;
  const { volumeMove, moveVolumes } = evacuation;
  if (volumeMove) {
    const { operationId, volumeIds } = volumeMove;
    if (state.volumeOperations.active.has(operationId)) return evacuation;
    const { step, message } = volumeOperationOf(state, operationId) ?? {};
    if (step !== "failed" && step !== "cancelled") return { ...evacuation, volumeMove: undefined };
    return withFailure(turn, evacuation, volumeIds, message ?? "The move was cancelled");
  }
  if (!moveVolumes) return evacuation;
  const next = evacuatedVolumes(state, evacuation).find(({ status, message }) => status === "waiting" && message === undefined);
  if (!next) return evacuation;
  const { id } = next.volume;
  const started = startVolumeOperations(turn, { kind: "move", target: id });
  if (!started.ok) return withFailure(turn, evacuation, [id], errorResponseOf(started.error).message);
  const [move] = started.value;
  return { ...evacuation, volumeMove: move && { operationId: move.id, volumeIds: move.volumeIds } };
}

function withFailure(turn: Turn, evacuation: ActiveEvacuation, volumeIds: readonly string[], message: string): ActiveEvacuation {
  log(turn, "warn", `The evacuation of agent ${evacuation.agentId} cannot move volume ${volumeIds.join(", ")}: ${message}`);
  for (const role of turn.state.subscribedRoles) wantRevive(turn, role); // The stopped apps may use the agent again.
  const failedMoves = { ...evacuation.failedMoves, ...Object.fromEntries(volumeIds.map((id) => [id, message.slice(0, 500)])) };
  return { ...evacuation, volumeMove: undefined, failedMoves };
}

/** Cancels the evacuation's own move, unless its apps have already switched to the new volumes. */
export function cancelVolumeMove(turn: Turn, { volumeMove }: ActiveEvacuation): void {
  if (volumeMove) cancelVolumeOperation(turn, { id: volumeMove.operationId });
}
