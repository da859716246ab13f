import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { createServer, type Server, type Socket } from "node:net";
import type { Log } from "@mesolite/runtime";

/** Listens for TCP connections. @throws the unmodified listen error */
export function listenTcp(
  host: string,
  port: number,
  accept: (socket: Socket) => void,
  log: Log,
  ipv6Only = false,
): Promise<Server> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, accept);
  return new Promise((resolve, reject) => {
    server.once("error", reject).listen({ host, port, ipv6Only, backlog: 4096 }, () => {
      let loggedMs = -Infinity;
      server.off("error", reject).on("error", (error) => {
        if (performance.now() - loggedMs < 60_000) return;
        loggedMs = performance.now();
        log.warn(`Cannot accept a connection on port ${port}: ${error.message}`);
      });
      resolve(server);
    });
  });
}

export type Receive = (socket: UdpSocket, port: number, datagram: Buffer, client: RemoteInfo) => void;

/** @throws the unmodified bind error */
export function listenUdp(host: string, port: number, receive: Receive, ipv6Only: boolean): Promise<UdpSocket> {
  const socket = createSocket(host.includes(":") ? { type: "udp6", ipv6Only } : { type: "udp4" });
  socket.on("message", (datagram, client) => receive(socket, port, datagram, client));
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => void socket.close(() => reject(error));
    socket.once("error", fail).bind(port, host, () => resolve(socket.off("error", fail).on("error", ignore)));
  });
}

/** An error affects one datagram, which UDP may lose. */
function ignore(): void {}
