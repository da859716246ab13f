export * from "./config.ts";
export * from "./messages.ts";
export * from "./marathon.ts";
export * from "./state/marathon-state.ts";
export { withSecretValues } from "./secrets/secret-values.ts";
export type { Reencryption, SecretSeal, StoredSecret } from "./model/stored-secret.ts";
export { type StoredEarlierValue, versionOf } from "./model/earlier-value.ts";
export type * from "./model/acme-records.ts";
export { maxEntriesPerKind } from "./state/app-histories.ts";
export { certificateId } from "./state/certificate-state.ts";
export { servedDefinitionOf } from "./runspec/service/claims.ts";
export { forbiddenCertificateKeys, secretPath } from "./permissions/permissions.ts";
export * from "./runspec/app/app.ts";
export * from "./runspec/timestamp.ts";
export * from "./model/mismatch.ts";
export { forbiddenWhateverBody, operationAt } from "./api/admit-request.ts";
export { withCommonHeaders } from "./api/find-route.ts";
export { imageLookup } from "./api/image-lookup.ts";
export { listNotices, recentReleases, unsettledApps } from "./api/list-notices.ts";
export { type ApiResult, handleApi } from "./api/handle-api.ts";
export type { DryRun, DryRunResponse } from "./api/dry-run.ts";
export type { AvailableCapacity } from "./dry-run/available-capacity.ts";
export type { ApiRequest, PendingExplanation } from "./api/request.ts";
export type { ClusterFacts, FactQuery, MasterFacts } from "./explain/cluster-facts.ts";
export type { WithoutProblem } from "./explain/messages.ts";
export { appIdOfTask } from "./model/task-id.ts";
export { networkMachineAt } from "./model/network-machine.ts";
export { agentOfOffer } from "./instances/provision.ts";
export { allVolumes } from "./volumes/list-volumes.ts";
export { contentOrderOf } from "./api/volume-operations.ts";
export { type TransferOrder, usesRepository } from "./model/volume-operation.ts";
export { errorResponseOf } from "./refusal.ts";
export { holderOf } from "./model/reservation.ts";
export { eventJson, type PublishedEvent, receivesEvent } from "./events/event-types.ts";
export { eventTypes, type JobEventType, type MarathonEventType, optInEventTypes } from "./events/event-types.ts";
export { forbiddenFile, forbiddenSandboxes, canViewStatistics } from "./permissions/agent-files.ts";
export { forbidden, type MarathonAction, type CanView, viewOf, type Caller } from "./permissions/permissions.ts";
export { appsPerSlice, runSlice, runToCompletion, type Sliced } from "./slices.ts";
export type { OldNodes } from "./takeover/old-storage.ts";
export type { OldDefaults } from "./takeover/old-app.ts";
export type { ImportWarning } from "./takeover/import-warning.ts";
export { oldFrameworkId, type Takeover, takeOver } from "./takeover/take-over.ts";
export { isInUse, storeOfTakeover } from "./takeover/store-of-takeover.ts";
export { BackupReader, backupText, isBackedUp } from "./backup/backup-lines.ts";
export { withCurrentTasks } from "./backup/with-current-tasks.ts";
export { withCurrentValues } from "./backup/with-current-values.ts";
export { migratedContents } from "./backup/migrations.ts";
export { restoredStore } from "./backup/restored-store.ts";
export {
  maxRestoreBytes,
  pendingBackupIn,
  pathOfUri,
  readPendingBackup,
  stagedBackupId,
  stagedBackupsNode,
} from "./backup/pending-backup.ts";
export { migrations } from "./backup/migrations.ts";
export { storeKeys } from "./store-keys.ts";
export { sandboxOfTask } from "./model/task-id.ts";
export { ServiceTable } from "./services/service-table.ts";
export { watcherName } from "./services/watchers.ts";
export { wildcardDenial } from "./permissions/forbidden-wildcard.ts";
export { forbiddenToWatch } from "./permissions/permissions.ts";
export { endpointsOf } from "./services/endpoints-of.ts";
export { type ArtifactAction, forbiddenArtifact, forbiddenArtifactFetch, isOutputOf } from "./permissions/artifact-access.ts";
export type { UploadLookup } from "./volumes/upload-changes.ts";
export type { UploadCheck, UploadChecks, VolumesMeasuredEvent } from "./model/volume-report.ts";
export { hostPathQueries } from "./scheduler/host-paths-checked.ts";
export { agentsWithVolumes, unmarkedOldCopies } from "./scheduler/volumes-measured.ts";
export { keptSpecs } from "./state/kept-specs.ts";
export { addressAttribute } from "./model/reachable-host.ts";
export { logScopeOf } from "./api/log-scope.ts";
