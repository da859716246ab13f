export type { ContainerEntry } from "./container-entry.ts";
export { ContainerSockets, isOnHostNetwork, type SocketProblem } from "./container-sockets.ts";
export { type TcpListener, tcpListeners } from "./tcp-listeners.ts";
