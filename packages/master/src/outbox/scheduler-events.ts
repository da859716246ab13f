import type { scheduler, TaskStatus } from "@mesolite/wire";
import type { FrameworkRecord, OpenConnection } from "../state/framework.ts";
import { stateFor } from "../state/task-status.ts";
import { send, setTimer, type Turn } from "../turn.ts";
import { messageFor } from "./driver-message.ts";

/**
 * Sends an event to a framework's scheduler over its current connection. The event is dropped if the framework is not connected.
 * If an event must arrive, its original sender is responsible for retrying.
 */
export function sendEvent(turn: Turn, framework: FrameworkRecord, event: scheduler.Event): void {
  const { connection } = framework;
  if (connection.kind === "none") return;
  if (deliver(turn, connection, framework.id, event)) countEvent(framework, event);
}

/**
 * Sends an event over either kind of connection.
 * @returns false if the connection is a driver and the event has no driver message
 */
export function deliver(turn: Turn, connection: OpenConnection, frameworkId: string, event: scheduler.Event): boolean {
  if (connection.kind === "http") {
    turn.effects.push({ kind: "sendEvent", streamId: connection.streamId, event });
    return true;
  }
  const message = messageFor(turn.state, frameworkId, connection, event);
  if (message) send(turn, connection.pid, message);
  return message !== undefined;
}

function countEvent(framework: FrameworkRecord, event: scheduler.Event): void {
  const { metrics } = framework;
  const type = (event.type ?? "UNKNOWN").toLowerCase();
  metrics.events++;
  metrics.eventsByType.set(type, (metrics.eventsByType.get(type) ?? 0) + 1);
}

/** Sends a status update, converted to a task state that the framework supports. */
export function sendStatus(turn: Turn, framework: FrameworkRecord, status: TaskStatus): void {
  const state = stateFor(framework, status.state);
  sendEvent(turn, framework, { type: "UPDATE", update: { status: state === status.state ? status : { ...status, state } } });
}

/** Mesos's DEFAULT_HEARTBEAT_INTERVAL. */
export const heartbeatIntervalMs = 15_000;

/** Sends a heartbeat and schedules the next one, unless the stream no longer belongs to a framework. */
export function sendHeartbeat(turn: Turn, streamId: string): void {
  const framework = turn.state.frameworks.get(turn.state.frameworksByStream.get(streamId) ?? "");
  if (!framework) return;
  sendEvent(turn, framework, { type: "HEARTBEAT" });
  setTimer(turn, heartbeatIntervalMs, { kind: "heartbeatDue", streamId });
}
