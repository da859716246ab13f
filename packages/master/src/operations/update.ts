import { hexText, sameBytes } from "@mesolite/base";
import { type internal, isOperationOver, type Operation, type OperationStatus } from "@mesolite/wire";
import { countTerminalOperation, operationsOn, putOperation, removeOperation } from "../accounting/operations.ts";
import { requestReregistration } from "../agents/ping.ts";
import { confirmVolumeSupport, isProbeResponse } from "../agents/volume-probe.ts";
import { tell } from "../outbox/scheduler-events.ts";
import { count, log, send, type Turn } from "../turn.ts";

/**
 * An agent tells how an operation ended: told to the framework, if it gave the operation an id. The agent repeats it until the framework
 * acknowledges; for those that nobody waits for this master does.
 */
export function operationUpdated(turn: Turn, from: string, body: internal.UpdateOperationStatusMessage): void {
  count(turn, "messages_operation_status_update");
  const agentId = turn.state.agentsByPid.get(from);
  const { status, operation_uuid } = body;
  if (agentId === undefined) return count(turn, "invalid_operation_status_updates");
  if (isProbeResponse(operation_uuid)) {
    count(turn, "valid_operation_status_updates");
    return confirmVolumeSupport(turn, agentId);
  }
  if (!operation_uuid) return passOn(turn, body.framework_id?.value, status); // What the framework had asked the agent.
  const key = hexText(operation_uuid.value);
  // It has crossed its acknowledgement. In the books the operation would stay for ever, as nobody speaks of it again.
  if (status.uuid && turn.state.acknowledgedOperations.has(key)) {
    count(turn, "valid_operation_status_updates");
    return acknowledge(turn, from, { uuid: operation_uuid }, status.uuid);
  }
  const known = operationsOn(turn.state, agentId).get(key) ?? unlisted(agentId, body);
  if (!known) return count(turn, "invalid_operation_status_updates");
  count(turn, "valid_operation_status_updates");
  const next = withStatus(known, status);
  const isEnd = isOperationOver(status.state) && !isOperationOver(known.latest_status.state);
  if (isEnd) countTerminalOperation(turn, next);
  if (isEnd && status.state !== "OPERATION_FINISHED") distrust(turn, agentId, next);
  deliver(turn, from, next, next.statuses?.at(-1) ?? status);
}

/** One that this master has not heard of yet: a former one asked for it, and the agent's list is still on its way. */
function unlisted(agentId: string, body: internal.UpdateOperationStatusMessage): Operation | undefined {
  const { framework_id, status, operation_uuid: uuid } = body;
  if (!status.uuid || !uuid) return undefined; // It answers a question that is settled.
  const latest_status = { ...status, state: "OPERATION_PENDING" } as const;
  return { framework_id, agent_id: { value: agentId }, info: { type: "UNKNOWN", id: status.operation_id }, latest_status, uuid };
}

/** More than there are states. */
const mostStatuses = 16;

/** An operation that is over stays so. Answers to `ReconcileOperationsMessage` leave out what the master knows. */
function withStatus(operation: Operation, given: OperationStatus): Operation {
  const { info, agent_id, latest_status, statuses = [] } = operation;
  const status = { ...given, operation_id: info.id, agent_id };
  const { uuid } = given;
  const others = statuses.filter((other) => !uuid || !sameBytes(other.uuid?.value, uuid.value));
  return {
    ...operation,
    latest_status: isOperationOver(latest_status.state) ? latest_status : status,
    statuses: [...others, status].slice(-mostStatuses),
  };
}

/** The books count the operation as done: without it the agent has other resources than they say. */
function distrust(turn: Turn, agentId: string, { info, latest_status: { state, message } }: Operation): void {
  log(turn, "warn", `${info.type} on agent ${agentId} terminated with ${state}: ${message ?? "the agent gave no reason"}`);
  requestReregistration(turn, agentId);
}

function deliver(turn: Turn, agentPid: string, operation: Operation, status: OperationStatus): void {
  const isOver = isOperationOver(status.state);
  if (!isAwaited(turn, operation)) {
    if (status.uuid) acknowledge(turn, agentPid, operation, status.uuid);
    return isOver ? removeOperation(turn.state, operation) : putOperation(turn.state, operation);
  }
  passOn(turn, operation.framework_id?.value, status);
  if (isOver && !status.uuid) removeOperation(turn.state, operation); // Nobody will acknowledge it.
  else putOperation(turn.state, operation);
}

/** Whether a framework will acknowledge how it ended, now or when it is back. */
function isAwaited({ state, nowMs }: Turn, { info, framework_id, agent_id }: Operation): boolean {
  if (!info.id || !framework_id) return false;
  const framework = state.frameworks.get(framework_id.value);
  if (framework) return framework.connection.kind !== "driver"; // Drivers have no word for it.
  if (state.completedFrameworks.has(framework_id.value)) return false;
  // Unknown after a failover: its scheduler may not be back yet.
  const { registeredAtMs = 0 } = state.agents.get(agent_id?.value ?? "") ?? {};
  return nowMs - registeredAtMs < state.flags.agentReregisterTimeoutMs;
}

function passOn(turn: Turn, frameworkId: string | undefined, status: OperationStatus): void {
  const framework = turn.state.frameworks.get(frameworkId ?? "");
  if (framework) tell(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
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
