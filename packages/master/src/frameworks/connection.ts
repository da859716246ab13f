import { forgetAuthentication } from "../authentication/exchanges.ts";
import { beat, tell } from "../outbox/scheduler-events.ts";
import type { FrameworkConnection, FrameworkRecord, OpenConnection } from "../state/framework.ts";
import { clearTimer, type Turn } from "../turn.ts";

// A framework's scheduler is reached through one of two doors: the stream that it holds open, or the address of its libprocess driver.

/** Enters a new connection of a framework into the books. Its driver is watched from now on; a stream reports its end by itself. */
export function openConnection(turn: Turn, frameworkId: string, connection: OpenConnection): void {
  if (connection.kind === "http") {
    turn.state.frameworksByStream.set(connection.streamId, frameworkId);
    return;
  }
  turn.state.frameworksByPid.set(connection.pid, frameworkId);
  turn.effects.push({ kind: "link", to: connection.pid });
}

/** Ends the way to a framework's scheduler, after a last word if there is one. The record keeps its old connection. */
export function closeConnection(turn: Turn, framework: FrameworkRecord, error?: string): void {
  if (error !== undefined) tell(turn, framework, { type: "ERROR", error: { message: error } });
  const { connection } = framework;
  forgetConnection(turn, connection);
  if (connection.kind === "http") turn.effects.push({ kind: "closeStream", streamId: connection.streamId });
  if (connection.kind !== "driver") return;
  forgetAuthentication(turn, connection.pid); // Its link will not tell any more.
  turn.effects.push({ kind: "unlink", to: connection.pid });
}

/** Takes a connection out of the books, also one that has ended by itself. */
export function forgetConnection(turn: Turn, connection: FrameworkConnection): void {
  if (connection.kind === "driver") turn.state.frameworksByPid.delete(connection.pid);
  if (connection.kind !== "http") return;
  turn.state.frameworksByStream.delete(connection.streamId);
  clearTimer(turn, { kind: "heartbeatDue", streamId: connection.streamId });
}

/** The first heartbeat follows the answer to SUBSCRIBE at once. Drivers have none: their link tells. */
export function startHeartbeat(turn: Turn, connection: OpenConnection): void {
  if (connection.kind === "http") beat(turn, connection.streamId);
}
