import { hexText, sameBytes } from "@mesolite/base";
import { type internal, Operation } from "@mesolite/wire";
import { operationKey } from "../store/store-keys.ts";
import { firstRetryMs, maxRetryMs } from "./task-updates.ts";
import { clearTimer, put, send, setTimer, type Turn } from "../state/turn.ts";

// Operation status updates work like task updates: they are persisted first, retried with backoff, and deleted when acknowledged.

/** The number of acknowledged operations to remember, in order to detect duplicate messages. */
const maxAcknowledged = 1_000;

export function recordOperation(turn: Turn, key: string, operation: Operation): void {
  put(turn, operationKey(key), Operation.encode(operation));
  turn.state.operations.set(key, { operation, retryMs: firstRetryMs });
  sendStatus(turn, key);
}

/** Nothing is sent while the agent is not registered, because registration resends all pending updates. */
function sendStatus(turn: Turn, key: string): void {
  const { state, nowMs } = turn;
  const record = state.operations.get(key);
  if (!record || state.phase !== "running" || state.masterPid === undefined) return;
  const { framework_id, agent_id, latest_status: status, uuid: operation_uuid } = record.operation;
  const body = { framework_id, agent_id, status, latest_status: status, operation_uuid };
  send(turn, state.masterPid, { name: "mesos.internal.UpdateOperationStatusMessage", body });
  setTimer(turn, timerOf(key), nowMs + record.retryMs, { kind: "operationRetryDue", key });
}

/** Sends a status update that is neither retried nor acknowledged. */
export function sendOnce(turn: Turn, body: internal.UpdateOperationStatusMessage): void {
  const { masterPid } = turn.state;
  if (masterPid !== undefined) send(turn, masterPid, { name: "mesos.internal.UpdateOperationStatusMessage", body });
}

function timerOf(key: string): string {
  return `operation:${key}`;
}

export function onOperationRetryDue(turn: Turn, key: string): void {
  const record = turn.state.operations.get(key);
  if (!record || turn.state.phase !== "running") return;
  turn.state.operations.set(key, { ...record, retryMs: Math.min(2 * record.retryMs, maxRetryMs) });
  sendStatus(turn, key);
}

/** Resends all pending operation updates after a registration. */
export function resumeOperations(turn: Turn): void {
  for (const [key, { operation }] of turn.state.operations) {
    turn.state.operations.set(key, { operation, retryMs: firstRetryMs });
    sendStatus(turn, key);
  }
}

export function onOperationAcknowledged(turn: Turn, body: internal.AcknowledgeOperationStatusMessage): void {
  const { acknowledgedOperations, operations } = turn.state;
  const key = hexText(body.operation_uuid.value);
  const uuid = operations.get(key)?.operation.latest_status.uuid;
  if (!uuid || !sameBytes(uuid.value, body.status_uuid.value)) return; // Ignore a duplicate acknowledgement. Duplicates occur because each retry of an update may be acknowledged.
  forget(turn, key);
  acknowledgedOperations.add(key);
  for (const oldest of acknowledgedOperations) {
    if (acknowledgedOperations.size <= maxAcknowledged) break;
    acknowledgedOperations.delete(oldest);
  }
}

function forget(turn: Turn, key: string): void {
  put(turn, operationKey(key), undefined);
  clearTimer(turn, timerOf(key));
  turn.state.operations.delete(key);
}

/**
 * Deletes all operations when the agent's ID is deleted, because no master would accept their updates from an agent with a new
 * ID.
 */
export function forgetOperations(turn: Turn): void {
  for (const key of [...turn.state.operations.keys()]) forget(turn, key);
}
