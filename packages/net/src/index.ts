export * from "./advertised-ip.ts";
export * from "./containers/remote-container.ts";
export type * from "./containers/remote-session.ts";
export { openRemoteSession, RemoteInput } from "./containers/remote-session.ts";
export * from "./executor/executor-client.ts";
export * from "./executor/executor-settings.ts";
export * from "./files/attached-files.ts";
export type { ContinuousFile } from "./files/continuous-file.ts";
export * from "./files/files-routes.ts";
export { LineTimes } from "./files/line-times.ts";
export {
  type DirectoryEntry,
  type DirectoryListing,
  listingLimits,
  type ListingLimits,
  type Page,
} from "./files/directory-listings.ts";
export type { OpenedFile } from "./files/open-inside.ts";
export * from "./handover/handover-channel.ts";
export * from "./handover/listening-sockets.ts";
export * from "./handover/try-handover.ts";
export * from "./http/http-response.ts";
export * from "./http/collect-body.ts";
export * from "./http/create-http-app.ts";
export * from "./http/event-feed.ts";
export * from "./http/event-stream.ts";
export * from "./http/http-app.ts";
export { clientAddress, responseSignal, trustForwardedAddress, useLastHeaderLines } from "./http/incoming-request.ts";
export { allowEndlessBody, KeptConnections } from "./http/keep-alive.ts";
export * from "./http/listen-http.ts";
export { ConnectionPool, discardBody, hadStaleConnection } from "./http/connection-pool.ts";
export { fetchText, openUrl, displayUrl, authorizationOf, readResponseText } from "./http/open-url.ts";
export * from "./http/origin-guard.ts";
export * from "./http/refuse-client.ts";
export * from "./http/send-file.ts";
export { Slices, type StreamedBody } from "./http/slices.ts";
export * from "./http/static-files.ts";
export * from "./http/turn-budget.ts";
export * from "./http/write-response.ts";
export * from "./http/write-chunks.ts";
export * from "./libprocess/libprocess-node.ts";
export * from "./libprocess/node-options.ts";
export * from "./listen-fault.ts";
export * from "./pipe-streams.ts";
export { bareHost, hostAndPortOf } from "./host-and-port.ts";
export { dialOutward, dialWithGateways } from "./routes/client-routes.ts";
export type { CallOutcome, ContentKind } from "./scheduler/api-connection.ts";
export * from "./scheduler/find-leader.ts";
export * from "./scheduler/master-locator.ts";
export * from "./scheduler/own-user.ts";
export * from "./scheduler/read-master-info.ts";
export * from "./scheduler/scheduler-client.ts";
export { undiciConnection } from "./tls/client-connections.ts";
export { connectTo } from "./tls/connect-to.ts";
export { type IdentityFiles, readIdentity, validityProblem } from "./tls/identity.ts";
export { clusterTls, clusterUrl, openClusterTls, Tls, tlsFrom, useClusterTls } from "./tls/tls.ts";
export { isTlsProblem, TlsProblem } from "./tls/tls-problem.ts";
export { FromFiles } from "./tls/from-files.ts";
export * from "./tokens/token-keys.ts";
export * from "./tokens/token-signer.ts";
export { agentUnit, certifiedPeer, clusterCaPrefix, frameworkUnit, masterUnit } from "./tls/peer-certificate.ts";
export {
  agentAuthorization,
  agentPassword,
  clusterPassword,
  hasClusterPassword,
  hasGeneratedPassword,
  isClusterPassword,
  publicKeyOf,
  verifyAgentPassword,
} from "./tokens/cluster-password.ts";
export { nodeProblem } from "./node-problem.ts";
export * from "./tokens/browser-session.ts";
export { isFromOtherUser, otherUserText } from "./http/local-peer.ts";
