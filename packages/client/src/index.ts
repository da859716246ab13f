/** Typed clients for Marathon, the master and agents. This entry point imports nothing from Node.js; `./node` has its transport. */
export { ClientError, type ClientErrorCode, codeOfResponse } from "./client-error.ts";
export type { CallOptions, ClientOptions, Connection, RequestOptions } from "./connection.ts";
export type { StreamItem, StreamOptions } from "./event-stream.ts";
export * from "./marathon-client.ts";
export * from "./mesos-client.ts";
export { fetchTransport, type Transport } from "./transport.ts";
