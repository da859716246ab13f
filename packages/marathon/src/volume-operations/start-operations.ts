import type { VolumeOperationRequest } from "@mesolite/api";
import { ok, type Result } from "@mesolite/base";
import type { VolumeOperationRecord } from "../model/volume-operation.ts";
import type { Refusal } from "../refusal.ts";
import { log, type Turn } from "../turn.ts";
import { type OperationOptions, planVolumeOperations } from "./plan-operations.ts";
import { enterStep } from "./put-operation.ts";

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
