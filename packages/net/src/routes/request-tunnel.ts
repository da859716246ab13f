import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import type { Socket } from "node:net";

/**
 * Sends a CONNECT request, for a protocol in which the client speaks first.
 * @param address the destination as HOST:PORT
 * @returns the status. After 200 the socket leads to the destination, and otherwise it is closed
 */
export async function requestTunnel(
  socket: Socket,
  address: string,
  headers: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<number> {
  const sent = request({
    method: "CONNECT",
    path: address,
    headers: { host: address, ...headers },
    createConnection: () => socket,
  });
  let status = 0;
  try {
    const [response] = (await once(sent.on("error", () => {}).end(), "connect", { signal })) as [IncomingMessage];
    status = response.statusCode ?? 0;
    return status;
  } finally {
    socket.on("error", () => {});
    if (status !== 200) socket.destroy();
  }
}
