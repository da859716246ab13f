import type { Socket } from "node:net";
import { recordType } from "@mesolite/http-api";
import { allowEndlessBody, connectionRecord, type HttpRequest } from "@mesolite/net";
import { releaseBuffers } from "../../volumes/release-buffers.ts";

/**
 * Carries a TCP connection in the bodies of a request and its response. The server's half-close is a record, because HTTP clients stop
 * sending when the response ends. Resolves when the response has closed.
 */
export async function relayConnection({ raw, response }: HttpRequest, socket: Socket, heartbeatMs: number): Promise<void> {
  const connection = raw.socket;
  if (connection.destroyed) return void socket.destroy();
  allowEndlessBody(raw);
  response.writeHead(200, { "Content-Type": recordType }).flushHeaders();
  const send = (record: Uint8Array): boolean => response.writableEnded || response.write(record);
  // While the server reads nothing, the request is paused, and only a write reveals that the client is gone.
  const heartbeat = setInterval(() => response.writableNeedDrain || send(connectionRecord("heartbeat")), heartbeatMs);
  const onEnd = (): void => void send(connectionRecord("end"));
  socket.setNoDelay(true).on("data", (chunk: Buffer) => {
    if (!send(connectionRecord("data", chunk))) socket.pause();
    releaseBuffers(chunk);
  });
  response.on("drain", () => socket.resume());
  if (socket.readableEnded) onEnd();
  if (socket.destroyed) response.end();
  socket.on("end", onEnd).on("close", () => response.end());
  raw.on("data", releaseBuffers).pipe(socket);
  await new Promise<void>((resolve) => {
    const onClose = (): void => {
      connection.off("close", onClose);
      resolve();
    };
    // The response to a pipelined request does not close with the connection.
    connection.once("close", onClose);
    response.once("close", onClose);
  });
  clearInterval(heartbeat);
  // A reset tells the server that the client's data is incomplete.
  if (socket.destroyed || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
  raw.unpipe(socket).resume();
}
