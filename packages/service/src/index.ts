export { AuditLog } from "./audit/audit-log.ts";
export { endpointRule } from "./auth/endpoint-rules.ts";
export { exposureWarning, disabledAuthFlags } from "./auth/exposure-warning.ts";
export { disabledEndpoints, firewall, guards } from "./auth/firewall.ts";
export { guardedApp, type RowHandler } from "./auth/guarded-app.ts";
export { HttpAuthenticator } from "./auth/http-authenticator.ts";
export { operatorTokens } from "./auth/operator-tokens.ts";
export { derivedFrom, type Reloading, reloadingFile, watchSetting } from "./auth/reloading.ts";
export { reloadingSecrets } from "./auth/reloading-secrets.ts";
export { missingEncryption, orStartError, requiresTls } from "./auth/tls.ts";
export {
  aboutPruning,
  archiveKeyId,
  openLockedRepository,
  openRepository,
  pruneAccess,
  pruneProblem,
  pruneSettings,
  removeEarlierKeys,
  type RepositorySettings,
  repositorySettings,
} from "./backup/open-repository.ts";
export { parseRepositoryLocation, repositorySyntax } from "./backup/repository-location.ts";
export {
  checkRepository,
  checkRunner,
  completenessArgs,
  type DamagedFiles,
  damageText,
  findLostFiles,
  incompleteSnapshots,
  rejectDamage,
} from "./backup/find-damage.ts";
export { repairRepository } from "./backup/repair-repository.ts";
export { signatureOf, signedTags } from "./backup/snapshot-signatures.ts";
export { ClusterBackupRequests } from "./backup/cluster-backup-requests.ts";
export { watchRepository } from "./backup/watch-repository.ts";
export { isFromUnconfirmedRebuild, tagsToStore, withOwnRebuilds } from "./backup/rebuild-tags.ts";
export { listSnapshots, type ResticSnapshot, runRestic } from "./backup/run-restic.ts";
export { withoutCredentials } from "./coordination/address.ts";
export { reloadingAddress } from "./coordination/reloading-address.ts";
export { coordinationAddress, firstServer, isCoordinationUrl, watchMasters } from "./coordination/backends.ts";
export type { CoordinationOptions, Coordinator, ReadNodes } from "./coordination/coordinator.ts";
export { isFromOwnPage, LeaderProxy } from "./coordination/leader-proxy.ts";
export { maxWaitMs, WaitingRequests } from "./coordination/waiting-requests.ts";
export { type Candidacy, Leadership, type Term, type TermStart } from "./coordination/leadership.ts";
export { reloadingDigests } from "./coordination/zookeeper/reloading-digests.ts";
export { zookeeperSecurity, zookeeperSecurityOfTools } from "./coordination/zookeeper/zookeeper-security.ts";
export { aclsFlag } from "./flags/acls-flag.ts";
export { authConfigFromFlags } from "./flags/auth-from-flags.ts";
export { type ClusterNetworkFile, clusterNetworkFile, readMachineNetwork } from "./flags/cluster-network-flag.ts";
export {
  canOthersRead,
  reloadingCredential,
  reloadingCredentialFlag,
  credentialsFlag,
  missingCredentials,
  worldReadableWarning,
} from "./flags/credentials-flag.ts";
export { domainFlag } from "./flags/domain-flag.ts";
export { flagTexts } from "./flags/flag-texts.ts";
export { hostAddress } from "./flags/host-address.ts";
export { jsonFlag } from "./flags/json-flag.ts";
export { makeDir } from "./flags/make-dir.ts";
export { marathonUrlsFlag } from "./flags/marathon-urls-flag.ts";
export { reloadingFlag } from "./flags/reloading-flag.ts";
export { agentFilesProxy, UnknownAgentError } from "./http/agent-files-proxy.ts";
export { AgentQueries } from "./http/agent-queries.ts";
export { decodePath } from "./http/decode-path.ts";
export { EventStreams } from "./http/event-streams.ts";
export { joinSlashes } from "./http/join-slashes.ts";
export { largeChunks } from "./http/large-chunks.ts";
export { asMarathonError, PendingReplies } from "./http/pending-replies.ts";
export { readApiRequest } from "./http/read-api-request.ts";
export { forwardedHeaders, isRepeatable, mayHaveBody, relayResponse, RequestForwarder } from "./http/request-forwarder.ts";
export { scrapeTarget, scrapeTargetsResponse, selectedDaemons } from "./http/scrape-targets.ts";
export { systemStats } from "./http/system-stats.ts";
export { inFormat, toResponse } from "./http/table-responses.ts";
export { listFilesResponse, readFile } from "./http/v1-files.ts";
export { pageHeaders, pagesDir } from "./http/web-ui.ts";
export { hmacMd5, readAuthenticatee, readAuthenticator } from "./libprocess/authentication-messages.ts";
export { encodeInternal } from "./libprocess/internal-messages.ts";
export { Cleanup } from "./lifecycle/cleanup.ts";
export { trackWork } from "./lifecycle/current-work.ts";
export { type Daemon, type Failure, StartError, type StartErrorCode, stopInTime } from "./lifecycle/daemon.ts";
export { heapLimitMiB } from "./lifecycle/heap-limit.ts";
export { listensOn, portHolderText } from "./lifecycle/process-info.ts";
export { retiringHeader, successorFdVariable } from "./lifecycle/successor-request.ts";
export { meansMachineShutdown, notifySystemd } from "./lifecycle/systemd.ts";
export { logUncaughtErrors } from "./lifecycle/uncaught-errors.ts";
export { LoggingToggle } from "./logging/logging-toggle.ts";
export { type LogFlags, openLog } from "./logging/open-log.ts";
export { OutageLog } from "./logging/outage-log.ts";
export { buildInfo } from "./release/build-info.ts";
export { releasedFile } from "./release/released-file.ts";
export { OptionalParts, optionalPartsDir, type PartRecord } from "./lifecycle/optional-parts.ts";
export { type ResticCommand, resticCommand, ResticError, resticError, withoutLogins } from "./restic.ts";
export { readSecretFile } from "./secrets/read-secret-file.ts";
export { SecretBox } from "./secrets/secret-box.ts";
export { loadOrCreateSecretKey, parseSecretKeys, reloadingSecretKey } from "./secrets/secret-key-file.ts";
export { type ServerContext, startServer } from "./server-context.ts";
export { diskShortage } from "./storage/disk-space.ts";
export { InUseError, memoryStore, openStore } from "./storage/open-store.ts";
export { linkEcho, reachesOverLink } from "./link-echo.ts";
export { readTokenUses, tokenUsesSuffix } from "./audit/token-uses.ts";
export { type HostFacts, hostFactsVariable, readFirewallRules } from "./host/host-facts.ts";
export { SshPorts } from "./host/ssh-ports.ts";
export { type LineSource, parseLogQuery, searchAgent, type SearchContext, sendLogLines } from "./http/log-search.ts";
export { minAgeMs, settledSignature } from "./storage/settled-signature.ts";
