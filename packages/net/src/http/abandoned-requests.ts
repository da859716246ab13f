/**
 * A server that was short of CPU finds a backlog of requests whose clients have timed out. Serving those would make the next
 * clients time out too.
 */
import type { IncomingMessage, RequestListener } from "node:http";
import type { Socket } from "node:net";

/** Node.js reads the end of a connection one iteration of the event loop after its last data. This waits for that iteration. */
function afterNextRead(callback: () => void): void {
  setImmediate(() => setImmediate(callback));
}

/** Drops the reads whose client has disconnected. Writes are served, because some clients never wait for their responses. */
export function unlessAbandoned(listener: RequestListener): RequestListener {
  /** The last delayed request of each connection. Pipelined requests must not overtake it. */
  const delayed = new WeakMap<Socket, IncomingMessage>();
  return (request, response) => {
    const { socket } = request;
    const isDroppable = mayDrop(request);
    if (!isDroppable && !delayed.has(socket)) return listener(request, response);
    delayed.set(socket, request);
    afterNextRead(() => {
      if (delayed.get(socket) === request) delayed.delete(socket);
      if (socket.writable || !isDroppable) listener(request, response);
      else response.destroy();
    });
  };
}

/** A script that pipes a minimal request into netcat closes its side of the connection, and still expects the response. */
function mayDrop({ method, headers }: IncomingMessage): boolean {
  const isMinimal = (headers.accept ?? headers["user-agent"] ?? headers.authorization) === undefined;
  return !isMinimal && (method === "GET" || method === "HEAD" || method === "OPTIONS");
}
