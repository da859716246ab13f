import type { RequestListener } from "node:http";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { listenHttp } from "@mesolite/net";
import { onTestFinished } from "vitest";

/** A server that says what it likes, HTTP or not, to each connection once something was asked. @returns its `host:port` */
export async function serveRaw(answer: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on("error", () => {}).on("close", () => sockets.delete(socket)));
    socket.once("data", () => answer(socket));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A server of this test's own. @returns its `host:port` */
export async function serve(listener: RequestListener): Promise<string> {
  const { port, close } = await listenHttp({ host: "127.0.0.1", port: 0, listener });
  onTestFinished(() => close(0));
  return `127.0.0.1:${port}`;
}
