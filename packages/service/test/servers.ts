import type { RequestListener } from "node:http";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { listenHttp } from "@mesolite/net";
import { onTestFinished } from "vitest";

/**
 * Starts a raw TCP server that calls `respond` on each connection once it has received data.
 * @returns its `host:port`
 */
export async function serveRaw(respond: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on("error", () => {}).on("close", () => sockets.delete(socket)));
    socket.once("data", () => respond(socket));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/**
 * Starts an HTTP server for the current test.
 * @returns its `host:port`
 */
export async function serve(listener: RequestListener): Promise<string> {
  const { port, close } = await listenHttp({ host: "127.0.0.1", port: 0, listener });
  onTestFinished(() => close(0));
  return `127.0.0.1:${port}`;
}
