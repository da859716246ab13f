/** Servers on the loopback interface that close when the test finishes. */
import { once } from "node:events";
import * as http from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { onTestFinished } from "vitest";

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** An HTTP server that records its requests. */
export async function serve(listener: http.RequestListener): Promise<{ url: string; requests: http.IncomingMessage[] }> {
  const requests: http.IncomingMessage[] = [];
  const server = http.createServer(listener).on("request", (request) => requests.push(request));
  onTestFinished(() => server.close().closeAllConnections());
  return { url: await listen(server), requests };
}

/** An address that refuses connections. */
export async function unusedUrl(): Promise<string> {
  const server = createServer();
  const url = await listen(server);
  await once(server.close(), "close");
  return url;
}

export interface Relay {
  readonly url: string;
  /** Where new connections go. */
  target: string;
  /** Breaks all open connections. */
  cut(): void;
}

export async function relay(target: string): Promise<Relay> {
  const sockets = new Set<Socket>();
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  const server = createServer((socket) => {
    sockets.add(socket);
    pipeline(socket, connect(Number(new URL(result.target).port), "127.0.0.1"), socket, () => sockets.delete(socket));
  });
  onTestFinished(() => {
    server.close();
    cut();
  });
  const result: Relay = { url: await listen(server), target, cut };
  return result;
}
