import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { createServer, type Socket } from "node:net";
import type { ListenAddress, ListeningSocket, ListeningSockets } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";

/** Listens for TCP connections. @throws the unmodified listen error */
export async function listenTcp(
  sockets: ListeningSockets,
  address: ListenAddress,
  accept: (socket: Socket) => void,
  log: Log,
): Promise<ListeningSocket> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, accept);
  const listening = await sockets.listen(server, address);
  let loggedMs = -Infinity;
  server.on("error", (error) => {
    if (performance.now() - loggedMs < 60_000) return;
    loggedMs = performance.now();
    log.warn(`Cannot accept a connection on port ${listening.port}: ${error.message}`);
  });
  return listening;
}

export type Receive = (socket: UdpSocket, port: number, datagram: Buffer, client: RemoteInfo) => void;

/** @throws the unmodified bind error */
export function listenUdp(sockets: ListeningSockets, address: ListenAddress, receive: Receive): Promise<ListeningSocket> {
  const { host, port, ipv6Only } = address;
  const socket = createSocket(host?.includes(":") ? { type: "udp6", ipv6Only } : { type: "udp4" });
  socket.on("message", (datagram, client) => receive(socket, port, datagram, client));
  return sockets.listen(socket.on("error", ignore), address);
}

/** An error affects one datagram, which UDP may lose. */
function ignore(): void {}
