import { hexText, sameBytes } from "@mesolite/base";
import { checkpointedOf, type Conversion, convertResources, operationConversion, unallocate } from "@mesolite/resources";
import type { internal, Offer_Operation, Operation, OperationStatus } from "@mesolite/wire";
import { registerAnew } from "../registration/registration.ts";
import { keepResources, totalOf } from "../resources/checkpoint.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { log, type Turn } from "../state/turn.ts";
import { enterOperation, sendOnce } from "../updates/operation-updates.ts";
import { uuidBytes } from "../updates/task-status.ts";

/**
 * The master tells one operation on what this agent has. It is done, stored and answered in one step; the answer is repeated until it is
 * acknowledged.
 */
export function onApplyOperation(turn: Turn, body: internal.ApplyOperationMessage): void {
  const { state } = turn;
  const { operation_info: info, operation_uuid: uuid, framework_id } = body;
  const key = hexText(uuid.value);
  if (state.operations.has(key) || state.acknowledgedOperations.has(key)) return; // Told twice.
  const name = `${info.type} of ${framework_id ? `framework ${framework_id.value}` : "an operator"}`;
  const agentId = agentIdOf(state);
  // The master has been told since what is here, or will be, and does without it or tells it again.
  if (agentId === undefined || !sameBytes(body.resource_version_uuid.uuid.value, uuidBytes(state.resourceVersion)))
    return log(turn, "warn", `Ignoring ${name}: it assumes outdated resource state`);
  const agent_id = { value: agentId };
  if (state.operations.size >= mostOpen) {
    log(turn, "error", `${name} dropped: the status updates of ${mostOpen} operations are still unacknowledged`);
    const message = `Agent ${agentId} is waiting for the acknowledgement of ${mostOpen} operations`;
    const status = { operation_id: info.id, state: "OPERATION_DROPPED", message, agent_id } as const;
    sendOnce(turn, { framework_id, agent_id, status, operation_uuid: uuid });
    return registerAnew(turn);
  }
  const end = apply(turn, info);
  const status_uuid = { value: uuidBytes(turn.random.uuid()) };
  const status: OperationStatus = { operation_id: info.id, ...end, uuid: status_uuid, agent_id };
  const operation: Operation = { framework_id, agent_id, info, latest_status: status, statuses: [status], uuid };
  enterOperation(turn, key, operation);
  if (end.state === "OPERATION_FINISHED") return log(turn, "info", `${name} applied`);
  log(turn, "error", `${name} not applied: ${end.message}`);
  registerAnew(turn); // The master counts on it.
}

/** Twice as many as our master lets an agent have; those of Mesos set no bound. */
const mostOpen = 2_000;

/** The text of resources with very many ranges would have megabytes. */
const longestMessage = 2_000;

function apply(turn: Turn, info: Offer_Operation): Pick<OperationStatus, "state" | "message"> {
  const conversion = operationConversion(info);
  if (!conversion.ok) return { state: "OPERATION_ERROR", message: conversion.error };
  const total = convertResources(totalOf(turn.state), unmarked(conversion.value));
  if (!total.ok) return { state: "OPERATION_DROPPED", message: total.error.slice(0, longestMessage) };
  const problem = keepResources(turn, checkpointedOf(total.value));
  return problem === undefined ? { state: "OPERATION_FINISHED" } : { state: "OPERATION_ERROR", message: problem };
}

/** The agent's own resources are not marked with the role that they are offered to. */
function unmarked({ consumed, converted }: Conversion): Conversion {
  return { consumed: unallocate(consumed), converted: unallocate(converted) };
}
