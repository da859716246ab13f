import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";

/** Responds with 403 and closes the connection, so that the body of the request is not read. */
export function refuseRequest(response: ServerResponse, reason: string): void {
  response.writeHead(403, { "Content-Type": "text/plain; charset=utf-8", Connection: "close" }).end(`${reason}\n`);
}

/** Does the same on a connection that no HTTP server handles. */
export function refuseConnection(socket: Socket, reason: string): void {
  const head = `HTTP/1.1 403 Forbidden\r\nContent-Length: ${Buffer.byteLength(reason) + 1}\r\nConnection: close`;
  socket.end(`${head}\r\n\r\n${reason}\n`, () => socket.destroy());
}
