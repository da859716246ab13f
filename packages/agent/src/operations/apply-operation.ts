import { hexText, sameBytes } from "@mesolite/base";
import { checkpointedOf, type Conversion, convertResources, operationConversion, unallocate } from "@mesolite/resources";
import type { internal, Offer_Operation, Operation, OperationStatus } from "@mesolite/wire";
import { reregister } from "../registration/registration.ts";
import { checkpointResources, totalOf } from "../resources/checkpoint.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { log, type Turn } from "../state/turn.ts";
import { recordOperation, sendOnce } from "../updates/operation-updates.ts";
import { uuidBytes } from "../updates/task-status.ts";

/**
 * Applies an operation from the master to this agent's resources. The operation is applied, persisted and reported while handling
 * a single event. Its status update is retried until the update is acknowledged.
 */
export function onApplyOperation(turn: Turn, body: internal.ApplyOperationMessage): void {
  const { state } = turn;
  const { operation_info: info, operation_uuid: uuid, framework_id } = body;
  const key = hexText(uuid.value);
  if (state.operations.has(key) || state.acknowledgedOperations.has(key)) return; // Ignore a duplicate operation.
  const name = `${info.type} of ${framework_id ? `framework ${framework_id.value}` : "an operator"}`;
  const agentId = agentIdOf(state);
  // Ignore an operation with an outdated resource version. The master has received or will receive the agent's current state, and
  // then either drops or resends the operation.
  if (agentId === undefined || !sameBytes(body.resource_version_uuid.uuid.value, uuidBytes(state.resourceVersion)))
    return log(turn, "warn", `Ignoring ${name}: it assumes outdated resource state`);
  const agent_id = { value: agentId };
  if (state.operations.size >= maxUnacknowledged) {
    log(turn, "error", `${name} dropped: the status updates of ${maxUnacknowledged} operations are still unacknowledged`);
    const message = `Agent ${agentId} is waiting for the acknowledgement of ${maxUnacknowledged} operations`;
    const status = { operation_id: info.id, state: "OPERATION_DROPPED", message, agent_id } as const;
    sendOnce(turn, { framework_id, agent_id, status, operation_uuid: uuid });
    return reregister(turn);
  }
  const outcome = apply(turn, info);
  const status_uuid = { value: uuidBytes(turn.random.uuid()) };
  const status: OperationStatus = { operation_id: info.id, ...outcome, uuid: status_uuid, agent_id };
  const operation: Operation = { framework_id, agent_id, info, latest_status: status, statuses: [status], uuid };
  recordOperation(turn, key, operation);
  if (outcome.state === "OPERATION_FINISHED") return log(turn, "info", `${name} applied`);
  log(turn, "error", `${name} not applied: ${outcome.message}`);
  reregister(turn); // The master assumes that the operation was applied, so reregister to correct its view.
}

/**
 * The maximum number of unacknowledged operations. It is twice the per-agent limit of a Mesolite master. Apache Mesos masters
 * have no such limit.
 */
const maxUnacknowledged = 2_000;

/**
 * The maximum length of an error message. Without a limit, a message that lists resources with many ranges could be megabytes
 * long.
 */
const maxMessageLength = 2_000;

function apply(turn: Turn, info: Offer_Operation): Pick<OperationStatus, "state" | "message"> {
  const conversion = operationConversion(info);
  if (!conversion.ok) return { state: "OPERATION_ERROR", message: conversion.error };
  const total = convertResources(totalOf(turn.state), withoutAllocation(conversion.value));
  if (!total.ok) return { state: "OPERATION_DROPPED", message: total.error.slice(0, maxMessageLength) };
  const problem = checkpointResources(turn, checkpointedOf(total.value));
  return problem === undefined ? { state: "OPERATION_FINISHED" } : { state: "OPERATION_ERROR", message: problem };
}

/** Removes the allocation info, which the agent's own resources do not have. */
function withoutAllocation({ consumed, converted }: Conversion): Conversion {
  return { consumed: unallocate(consumed), converted: unallocate(converted) };
}
