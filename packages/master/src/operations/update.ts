import { hexText, sameBytes } from "@mesolite/base";
import { type internal, isOperationOver, type Operation, type OperationStatus } from "@mesolite/wire";
import { countTerminalOperation, operationsOn, putOperation, removeOperation } from "../accounting/operations.ts";
import { requestReregistration } from "../agents/ping.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { count, log, send, type Turn } from "../turn.ts";

/**
 * Handles an operation status update from an agent and forwards it to the framework if the operation has an ID. The agent retries
 * until the update is acknowledged. If no framework is expected to acknowledge the update, the master acknowledges it.
 */
export function operationUpdated(turn: Turn, from: string, body: internal.UpdateOperationStatusMessage): void {
  count(turn, "messages_operation_status_update");
  const agentId = turn.state.agentsByPid.get(from);
  const { status, operation_uuid } = body;
  if (agentId === undefined) return count(turn, "invalid_operation_status_updates");
  // An update without an operation UUID is the response to a framework's own reconciliation request.
  if (!operation_uuid) return forwardStatus(turn, body.framework_id?.value, status);
  const key = hexText(operation_uuid.value);
  // The agent resent this update before our acknowledgement reached it. Do not record the operation again: the agent will send
  // nothing more about it, so the record would never be removed.
  if (status.uuid && turn.state.acknowledgedOperations.has(key)) {
    count(turn, "valid_operation_status_updates");
    return acknowledge(turn, from, { uuid: operation_uuid }, status.uuid);
  }
  const known = operationsOn(turn.state, agentId).get(key) ?? unlisted(agentId, body);
  if (!known) return count(turn, "invalid_operation_status_updates");
  count(turn, "valid_operation_status_updates");
  const next = withStatus(known, status);
  const becameTerminal = isOperationOver(status.state) && !isOperationOver(known.latest_status.state);
  if (becameTerminal) countTerminalOperation(turn, next);
  if (becameTerminal && status.state !== "OPERATION_FINISHED") resyncAgent(turn, agentId, next);
  deliver(turn, from, next, next.statuses?.at(-1) ?? status);
}

/**
 * Builds a record for an operation that a previous master requested. This is needed when the operation's status update arrives
 * before the agent has reported its operations.
 */
function unlisted(agentId: string, body: internal.UpdateOperationStatusMessage): Operation | undefined {
  const { framework_id, status, operation_uuid: uuid } = body;
  // Without these UUIDs, the update is a response to a reconciliation that is already resolved.
  if (!status.uuid || !uuid) return undefined;
  const latest_status = { ...status, state: "OPERATION_PENDING" } as const;
  return { framework_id, agent_id: { value: agentId }, info: { type: "UNKNOWN", id: status.operation_id }, latest_status, uuid };
}

/** The maximum number of statuses kept per operation. It is larger than the number of operation states. */
const maxStatuses = 16;

/**
 * Appends a status to an operation. A terminal state never changes afterwards. Also fills in the IDs in the status, because
 * responses to `ReconcileOperationsMessage` omit them.
 */
function withStatus(operation: Operation, given: OperationStatus): Operation {
  const { info, agent_id, latest_status, statuses = [] } = operation;
  const status = { ...given, operation_id: info.id, agent_id };
  const { uuid } = given;
  const others = statuses.filter((other) => !uuid || !sameBytes(other.uuid?.value, uuid.value));
  return {
    ...operation,
    latest_status: isOperationOver(latest_status.state) ? latest_status : status,
    statuses: [...others, status].slice(-maxStatuses),
  };
}

/**
 * Asks the agent to reregister after an operation failed. The master had applied the operation speculatively, so its view of the
 * agent's resources is wrong until the agent reports them again.
 */
function resyncAgent(turn: Turn, agentId: string, { info, latest_status: { state, message } }: Operation): void {
  log(turn, "warn", `${info.type} on agent ${agentId} terminated with ${state}: ${message ?? "the agent gave no reason"}`);
  requestReregistration(turn, agentId);
}

function deliver(turn: Turn, agentPid: string, operation: Operation, status: OperationStatus): void {
  const isOver = isOperationOver(status.state);
  if (!isAwaited(turn, operation)) {
    if (status.uuid) acknowledge(turn, agentPid, operation, status.uuid);
    return isOver ? removeOperation(turn.state, operation) : putOperation(turn.state, operation);
  }
  forwardStatus(turn, operation.framework_id?.value, status);
  // A status without a UUID is never acknowledged, so a terminal operation with such a status is removed now.
  if (isOver && !status.uuid) removeOperation(turn.state, operation);
  else putOperation(turn.state, operation);
}

/** Whether a framework will acknowledge the operation's status, now or after it resubscribes. */
function isAwaited({ state, nowMs }: Turn, { info, framework_id, agent_id }: Operation): boolean {
  if (!info.id || !framework_id) return false;
  const framework = state.frameworks.get(framework_id.value);
  if (framework) return framework.connection.kind !== "driver"; // The driver API has no operation feedback.
  if (state.completedFrameworks.has(framework_id.value)) return false;
  // After a failover, the framework may be unknown only because its scheduler has not resubscribed yet.
  const { registeredAtMs = 0 } = state.agents.get(agent_id?.value ?? "") ?? {};
  return nowMs - registeredAtMs < state.flags.agentReregisterTimeoutMs;
}

function forwardStatus(turn: Turn, frameworkId: string | undefined, status: OperationStatus): void {
  const framework = turn.state.frameworks.get(frameworkId ?? "");
  if (framework) sendEvent(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
}

export function acknowledge(
  turn: Turn,
  agentPid: string,
  { uuid: operation_uuid }: Pick<Operation, "uuid">,
  status_uuid: NonNullable<OperationStatus["uuid"]>,
): void {
  const body = { status_uuid, operation_uuid };
  send(turn, agentPid, { name: "mesos.internal.AcknowledgeOperationStatusMessage", body });
}
