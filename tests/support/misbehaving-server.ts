/** A server for testing code that reads untrusted input. It sends exactly the scripted bytes, which may violate the protocol. */
import { createServer, type AddressInfo, type Socket } from "node:net";
import { onTestFinished } from "vitest";

/** What the server does after a client has sent its request. */
export type Behaviour = (socket: Socket) => void;

const ok = "HTTP/1.1 200 OK\r\n";

export const sends =
  (text: string): Behaviour =>
  (socket) =>
    socket.end(text, "latin1");

/** Sends `piece` forever, as fast as the client reads it. */
export const floods =
  (head: string, piece: string | Buffer): Behaviour =>
  (socket) => {
    const bytes = Buffer.from(piece);
    const send = (): void => {
      while (!socket.destroyed && socket.write(bytes));
    };
    socket.on("drain", send);
    socket.write(head, "latin1");
    send();
  };

export const stallsAfter =
  (text: string): Behaviour =>
  (socket) =>
    void socket.write(text, "latin1");

/** Invalid responses that every client must reject, by name. */
export const badResponses: Readonly<Record<string, Behaviour>> = {
  "closes without a word": (socket) => void socket.end(),
  "resets the connection": (socket) => void (socket.remoteAddress === undefined ? socket.destroy() : socket.resetAndDestroy()),
  "never answers": () => undefined,
  "stops in the status line": sends("HTTP/1."),
  "stops in its headers": sends(`${ok}Content-Le`),
  "stalls in its headers": stallsAfter(`${ok}Content-Le`),
  "never ends its headers": floods(ok, `X: ${"x".repeat(1000)}\r\n`),
  "speaks something else": sends("SSH-2.0-OpenSSH_9.2p1\r\n"),
  "speaks nothing at all": floods("", Buffer.alloc(65_536, 0xff)),
  "promises more than it sends": sends(`${ok}Content-Length: 100\r\n\r\n[1`),
  "promises more than it sends, and stalls": stallsAfter(`${ok}Content-Length: 100\r\n\r\n[1`),
  "breaks off a chunk": sends(`${ok}Transfer-Encoding: chunked\r\n\r\n64\r\n[1`),
  "lies about its chunks": sends(`${ok}Transfer-Encoding: chunked\r\n\r\nffffffffffffffffffff\r\n[1`),
  "never ends its body": floods(`${ok}\r\n`, "[".repeat(65_536)),
};

/**
 * Listens until the test finishes.
 * @param path the path of a Unix socket; by default the server uses a free port on 127.0.0.1
 * @returns the port, or 0 for a Unix socket
 */
export async function misbehavingServer(behaviour: (request: string) => Behaviour, path?: string): Promise<number> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined); // The client may disconnect first.
    socket.on("close", () => sockets.delete(socket));
    let request = "";
    const onData = (chunk: Buffer): void => {
      request += chunk.toString("latin1");
      if (!request.includes("\r\n\r\n")) return;
      socket.off("data", onData).resume();
      behaviour(request)(socket);
    };
    socket.on("data", onData);
  });
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await new Promise<void>((resolve) =>
    path === undefined ? server.listen(0, "127.0.0.1", resolve) : server.listen(path, resolve),
  );
  return path === undefined ? (server.address() as AddressInfo).port : 0;
}
