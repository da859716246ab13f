import type { scheduler, TaskStatus } from "@mesolite/wire";
import type { FrameworkRecord, OpenConnection } from "../state/framework.ts";
import { stateFor } from "../state/task-status.ts";
import { send, setTimer, type Turn } from "../turn.ts";
import { messageFor } from "./driver-message.ts";

/**
 * Sends an event to a framework's scheduler, through the door by which it came. One that is not connected misses it: whatever must arrive is
 * repeated by its source.
 */
export function tell(turn: Turn, framework: FrameworkRecord, event: scheduler.Event): void {
  const { connection } = framework;
  if (connection.kind === "none") return;
  if (deliver(turn, connection, framework.id, event)) countEvent(framework, event);
}

/** The one way to a scheduler, whichever door it came by. @returns false for what its kind has no word for */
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

/** Tells a status in the states that the framework knows. */
export function tellStatus(turn: Turn, framework: FrameworkRecord, status: TaskStatus): void {
  const state = stateFor(framework, status.state);
  tell(turn, framework, { type: "UPDATE", update: { status: state === status.state ? status : { ...status, state } } });
}

/** Mesos's DEFAULT_HEARTBEAT_INTERVAL. */
export const heartbeatIntervalMs = 15_000;

/** Sends a heartbeat and sets the time of the next, as long as the stream is a framework's. */
export function beat(turn: Turn, streamId: string): void {
  const framework = turn.state.frameworks.get(turn.state.frameworksByStream.get(streamId) ?? "");
  if (!framework) return;
  tell(turn, framework, { type: "HEARTBEAT" });
  setTimer(turn, heartbeatIntervalMs, { kind: "heartbeatDue", streamId });
}
