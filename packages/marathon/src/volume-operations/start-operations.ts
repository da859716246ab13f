import type { VolumeOperationRequest } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import { machineOf, type VolumeOperationRecord } from "../model/volume-operation.ts";
import { errorResponseOf, type Refusal } from "../refusal.ts";
import { log, type Turn } from "../turn.ts";
import { homeOf } from "./check-destination.ts";
import { discardCopies, endOperation, resumeUsers, stopRequestingOffers } from "./end-operation.ts";
import { type OperationOptions, planVolumeOperations } from "./plan-operations.ts";
import { enterStep } from "./put-operation.ts";
import { isAgentDown } from "./volume-sets.ts";

/** Stores the operations of a request. Those of one app run one after another. */
export function startVolumeOperations(
  turn: Turn,
  request: VolumeOperationRequest,
  options?: OperationOptions,
): Result<readonly VolumeOperationRecord[], Refusal> {
  const planned = planVolumeOperations(turn, request, options);
  if (!planned.ok) return planned;
  const started = planned.value.map((record) => enterStep(turn, { ...record, id: turn.state.random.uuid() }, "waiting"));
  for (const { id, kind, target } of started) log(turn, "info", `Starting the ${kind} of ${target} as volume operation ${id}`);
  return ok(started);
}

/**
 * A restore is often requested before the master has noticed that the volumes' agent is dead, and is then planned for that agent.
 * Unless the client has chosen the agent, the restore starts again for another one.
 * @returns whether the operation has changed
 */
export function restartIfAgentLost(turn: Turn, record: VolumeOperationRecord): boolean {
  const { kind, step, request, to, principal, waitsForCapacity, sequence, batch, startedAtMs } = record;
  if (kind !== "restore" || step === "starting" || request.to !== undefined) return false;
  const chosen = to ? to.agentId === homeOf(record)?.agentId && to : record.sets[0]?.next?.agent;
  if (!chosen || !isAgentDown(turn.state, chosen.agentId)) return false;
  // The request of a fill names only one of its volumes. Its release fails, and can be repeated.
  if (record.isFill) {
    endOperation(turn, record, "failed", `${machineOf(chosen)} is not reachable`);
    return true;
  }
  const caller = principal === undefined ? undefined : { principal };
  const planned = planVolumeOperations(turn, request, { caller, waitsForCapacity, replaces: record });
  if (planned.ok) {
    discardCopies(turn, record);
    stopRequestingOffers(turn, record);
    resumeUsers(turn, enterStep(turn, { ...planned.value[0]!, sequence, batch, startedAtMs }, "waiting"));
  } else endOperation(turn, record, "failed", `${machineOf(chosen)} is not reachable. ${errorResponseOf(planned.error).message}`);
  return true;
}
