import { forgetAuthentication } from "../authentication/exchanges.ts";
import { sendHeartbeat, sendEvent } from "../outbox/scheduler-events.ts";
import type { FrameworkConnection, FrameworkRecord, OpenConnection } from "../state/framework.ts";
import { clearTimer, type Turn } from "../turn.ts";

// A scheduler is reached over one of two kinds of connection: the HTTP stream that it holds open, or the address of its
// libprocess driver.

/**
 * Records a framework's new connection. The master links to a scheduler driver in order to detect a disconnect. An HTTP stream
 * needs no link, because the server reports when it closes.
 */
export function openConnection(turn: Turn, frameworkId: string, connection: OpenConnection): void {
  if (connection.kind === "http") {
    turn.state.frameworksByStream.set(connection.streamId, frameworkId);
    return;
  }
  turn.state.frameworksByPid.set(connection.pid, frameworkId);
  turn.effects.push({ kind: "link", to: connection.pid });
}

/** Closes a framework's connection, after sending `error` if one is given. The framework's record keeps the old connection. */
export function closeConnection(turn: Turn, framework: FrameworkRecord, error?: string): void {
  if (error !== undefined) sendEvent(turn, framework, { type: "ERROR", error: { message: error } });
  const { connection } = framework;
  forgetConnection(turn, connection);
  if (connection.kind === "http") turn.effects.push({ kind: "closeStream", streamId: connection.streamId });
  if (connection.kind !== "driver") return;
  // Forget the authentication now. A broken link would normally clear it, but broken links are not reported after an unlink.
  forgetAuthentication(turn, connection.pid);
  turn.effects.push({ kind: "unlink", to: connection.pid });
}

/** Removes a connection from the indexes, whether or not it is already closed. */
export function forgetConnection(turn: Turn, connection: FrameworkConnection): void {
  if (connection.kind === "driver") turn.state.frameworksByPid.delete(connection.pid);
  if (connection.kind !== "http") return;
  turn.state.frameworksByStream.delete(connection.streamId);
  clearTimer(turn, { kind: "heartbeatDue", streamId: connection.streamId });
}

/**
 * Starts heartbeats on an HTTP stream. The first heartbeat immediately follows SUBSCRIBED. Scheduler drivers get no heartbeats,
 * because their link detects disconnects.
 */
export function startHeartbeat(turn: Turn, connection: OpenConnection): void {
  if (connection.kind === "http") sendHeartbeat(turn, connection.streamId);
}
