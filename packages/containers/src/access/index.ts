export type { ContainerEntry } from "../container-entry.ts";
export { ContainerSockets, isOnHostNetwork, type SocketProblem } from "./container-sockets.ts";
export { type TcpListener, tcpListeners, udpListeners } from "./tcp-listeners.ts";
export { ContainerPorts } from "./container-ports.ts";
export { type Copy, packSandbox, startCopy } from "./start-copy.ts";
