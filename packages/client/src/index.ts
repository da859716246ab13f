/**
 * Typed clients for Marathon, the master and agents. This entry point imports nothing from Node.js. The Node.js transport is in
 * the `./node` entry point.
 */
export { ClientError, type ClientErrorCode, codeOfResponse } from "./client-error.ts";
export { ClusterClient, clusterApiPath } from "./cluster-client.ts";
export type { CallOptions, ClientOptions, Connection, RequestOptions, ServerLocator } from "./connection.ts";
export type { StreamItem, StreamOptions } from "./event-stream.ts";
export { ImageClient } from "./image-client.ts";
export * from "./machine-names.ts";
export * from "./marathon-client.ts";
export * from "./mesos-client.ts";
export { otherAgentsOf } from "./other-agents.ts";
export { TimeoutBackoff } from "./timeout-backoff.ts";
export { fetchTransport, type Transport, type TransportResponse } from "./transport.ts";
