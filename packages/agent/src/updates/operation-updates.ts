import { hexText, sameBytes } from "@mesolite/base";
import { type internal, Operation } from "@mesolite/wire";
import { operationKey } from "../store/store-keys.ts";
import { firstRetryMs, longestRetryMs } from "./task-updates.ts";
import { clearTimer, put, send, setTimer, type Turn } from "../state/turn.ts";

// How operations ended is told as updates of tasks are: stored first, sent again with growing pauses, and forgotten when acknowledged.

/** So many acknowledged operations are remembered, in case the message that asked for one comes twice. */
const mostAcknowledged = 1_000;

export function enterOperation(turn: Turn, key: string, operation: Operation): void {
  put(turn, operationKey(key), Operation.encode(operation));
  turn.state.operations.set(key, { operation, retryMs: firstRetryMs });
  sendStatus(turn, key);
}

/** While there is no registered master nothing is sent: registration resends all. */
function sendStatus(turn: Turn, key: string): void {
  const { state, nowMs } = turn;
  const record = state.operations.get(key);
  if (!record || state.phase !== "running" || state.masterPid === undefined) return;
  const { framework_id, agent_id, latest_status: status, uuid: operation_uuid } = record.operation;
  const body = { framework_id, agent_id, status, latest_status: status, operation_uuid };
  send(turn, state.masterPid, { name: "mesos.internal.UpdateOperationStatusMessage", body });
  setTimer(turn, timerOf(key), nowMs + record.retryMs, { kind: "operationRetryDue", key });
}

/** What is said once, and nobody acknowledges. */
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
  turn.state.operations.set(key, { ...record, retryMs: Math.min(2 * record.retryMs, longestRetryMs) });
  sendStatus(turn, key);
}

/** After a registration: everything that waits is sent again. */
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
  if (!uuid || !sameBytes(uuid.value, body.status_uuid.value)) return; // Acknowledged before: each send may be.
  forget(turn, key);
  acknowledgedOperations.add(key);
  for (const oldest of acknowledgedOperations) {
    if (acknowledgedOperations.size <= mostAcknowledged) break;
    acknowledgedOperations.delete(oldest);
  }
}

function forget(turn: Turn, key: string): void {
  put(turn, operationKey(key), undefined);
  clearTimer(turn, timerOf(key));
  turn.state.operations.delete(key);
}

/** This agent ends: whoever comes next has another id, and nobody would take its updates. */
export function forgetOperations(turn: Turn): void {
  for (const key of [...turn.state.operations.keys()]) forget(turn, key);
}
