import { appFields, type BackupOutcome } from "@mesolite/api";
import { Random } from "@mesolite/base";
import { decodeUtf8 } from "@mesolite/wire";
import type { MarathonConfig } from "./config.ts";
import type { AcmeAccount } from "./model/acme-records.ts";
import { beginDeployment, type DeploymentPlan } from "./model/deployment.ts";
import type { ReplicaRecord } from "./model/replica.ts";
import type { RepositoryCheck } from "./model/repository-check.ts";
import type { StoredSecret } from "./model/stored-secret.ts";
import type { App } from "./runspec/app/app.ts";
import { withNewFields } from "./runspec/fields.ts";
import { podAsApp } from "./runspec/pod/pod-as-app.ts";
import { podOf } from "./runspec/pod/pod.ts";
import { savedPod } from "./runspec/pod/read-pod.ts";
import { emptyRoot, type GroupNode, newRoot, type RootChange } from "./runspec/root.ts";
import { timestampOf } from "./runspec/timestamp.ts";
import { AppHistories } from "./state/app-histories.ts";
import { newAutoscaleState } from "./state/autoscale-state.ts";
import { newBackupState, type Verification, type VolumeRecovery } from "./state/backup-state.ts";
import { newCertificateState } from "./state/certificate-state.ts";
import type { Completion } from "./state/completions.ts";
import { DeploymentIndex } from "./state/deployment-index.ts";
import { activeEvacuations } from "./state/evacuation-state.ts";
import { newHealthState } from "./state/health-state.ts";
import { newContainerFiles } from "./model/left-files.ts";
import { newHostPins } from "./state/host-pins.ts";
import { recoverJobs } from "./state/job-state.ts";
import { newKillState } from "./state/kill-state.ts";
import { newKnownAgents } from "./state/known-agents.ts";
import type { HealthyVersions, MarathonState, RootVersion, TaskFailure, UnknownFields } from "./state/marathon-state.ts";
import { MatchProgress } from "./state/match-progress.ts";
import { EarlierValues } from "./state/earlier-values.ts";
import { newCounters } from "./state/metrics.ts";
import { newMoveState } from "./state/move-state.ts";
import { ProjectState } from "./state/project-state.ts";
import { type ReleaseContent, type ReleaseRecord, Releases } from "./state/release-state.ts";
import { newRequestState } from "./state/request-state.ts";
import { newReviveState } from "./state/revive-state.ts";
import { newServiceState } from "./state/service-state.ts";
import { newSpreadState } from "./state/spread-state.ts";
import { VersionAuthors } from "./state/version-authors.ts";
import { VolumeOperations } from "./state/volume-operation-state.ts";
import { newVolumeState } from "./state/volume-state.ts";
import { storeKeys } from "./store-keys.ts";
import type { StoredRecords } from "./stored-records.ts";
import { ServiceOrigins } from "./state/service-origins.ts";

/** Builds the initial state from the contents of the store. */
export function recoverState(
  config: MarathonConfig,
  seed: number,
  { store, keys, instances, endpoints }: StoredRecords,
  nowMs: number,
): MarathonState {
  const read = (key: string): unknown => {
    const value = store.get(key);
    return value === undefined ? undefined : (JSON.parse(decodeUtf8(value)) as unknown);
  };
  /** Reads all records under a prefix, in key order. Stored records are trusted and not validated. */
  const all = <T>(prefix: string): T[] => {
    const matching = keys.filter((key) => key.startsWith(prefix)).sort();
    return matching.map((key) => read(key) as T);
  };
  const version = (read(storeKeys.root) as string | undefined) ?? timestampOf(nowMs);
  const versions = all<App>("versions/").map(upgradeApp);
  const rootVersions = all<RootVersion>("root-versions/")
    .map(upgradeChange)
    .sort((a, b) => (a.version < b.version ? -1 : 1));
  return {
    config,
    // Mix in the time, so that IDs differ from those of the previous run even if the driver passes the same seed.
    random: new Random(seed ^ (nowMs % 2 ** 32)),
    root: newRoot({
      version,
      apps: byId(all<App>("apps/").map(upgradeApp)),
      groups: new Map([...emptyRoot(version).groups, ...byId(all<GroupNode>("groups/"))]),
    }),
    versions: versionsByApp(versions),
    healthyVersions: new Map(all<HealthyVersions>("healthy-versions/").map((record) => [record.appId, record])),
    healthRecordedAfter: (read(storeKeys.healthRecordedAfter) as string | undefined) ?? version,
    accessRulesCheckedAfter: (read(storeKeys.accessRulesCheckedAfter) as string | undefined) ?? version,
    ...(read(storeKeys.adopted) === true && { isAdopted: true }),
    rootVersions,
    releases: new Releases(
      all<ReleaseRecord>("group-releases/").flatMap((record) => {
        const content = read(storeKeys.releaseContent(record)) as ReleaseContent | undefined;
        return content ? { ...record, content: { ...content, apps: content.apps.map(upgradeApp) } } : [];
      }),
    ),
    projects: new ProjectState(all),
    origins: new ServiceOrigins(all(storeKeys.serviceOrigin("/"))),
    authors: new VersionAuthors(
      all(storeKeys.author("")),
      [...versions, ...rootVersions].map((one) => one.version),
    ),
    instances,
    volumes: newVolumeState(
      all(storeKeys.retainedVolumes("")),
      all(storeKeys.volumeDeletion("")),
      all(storeKeys.namedVolume("/")),
    ),
    volumeOperations: new VolumeOperations(all(storeKeys.volumeOperation(""))),
    backups: newBackupState({
      openedRepository: read(storeKeys.openedRepository) as string | undefined,
      recovery: read(storeKeys.volumeRecovery) as VolumeRecovery | undefined,
      cleaner: read(storeKeys.repositoryCleaner) as string | undefined,
      verifications: new Map(all<Verification>(storeKeys.verification("")).map((one) => [one.uuid, one])),
      check: read(storeKeys.repositoryCheck) as RepositoryCheck | undefined,
    }),
    jobs: recoverJobs(all, config),
    reencryptions: new Map(),
    secrets: new Map(all<StoredSecret>("secrets/").map((secret) => [secret.name, secret])),
    earlierValues: new EarlierValues(all(storeKeys.earlierValues)),
    certificates: newCertificateState(read(storeKeys.acmeAccount) as AcmeAccount | undefined, all(storeKeys.acmeHost(""))),
    deployments: recoverDeployments(all<DeploymentPlan>("deployments/").map(upgradeChange).map(upgradeProven)),
    evacuations: activeEvacuations(all(storeKeys.evacuation("")), instances),
    moves: newMoveState(all(storeKeys.move(""))),
    postgresVersions: new Map(read(storeKeys.postgresVersions) as [string, string][] | undefined),
    dueMigrations: new Set(all<string>(storeKeys.dueMigration("/"))),
    hostPins: newHostPins(all(storeKeys.hostPin("/"))),
    replicas: new Map(all<ReplicaRecord>(storeKeys.replicas("/")).map((record) => [record.appId, record])),
    containerFiles: newContainerFiles(all(storeKeys.containerFiles("/"))),
    queue: new Map(),
    coverage: new Map(),
    completions: new Map(all<Completion>(storeKeys.completion("/")).map((record) => [record.appId, record])),
    history: new AppHistories(all(storeKeys.historyEntry("")), all(storeKeys.restarts("/")), (id) =>
      store.has(storeKeys.app(id)),
    ),
    autoscale: newAutoscaleState(all(storeKeys.lastAutoscaling("/"))),
    failures: new Map(all<TaskFailure>("failures/").map((failure) => [failure.appId, failure])),
    callbackUrls: new Set(read(storeKeys.callbackUrls) as readonly string[] | undefined),
    failureReasons: new Map(),
    preemptions: new Map(),
    unknownFields: new Map(all<UnknownFields>("unknown-fields/").map((fields) => [fields.appId, fields])),
    health: newHealthState(),
    kills: newKillState(),
    services: newServiceState(all(storeKeys.watcher("")), endpoints),
    revive: newReviveState(),
    requests: newRequestState(),
    agents: newKnownAgents(),
    spread: newSpreadState(),
    counters: newCounters(),
    offers: new Map(),
    matchProgress: new MatchProgress(),
    halfTried: undefined,
    unsettledApps: new Set(),
    unreconciled: undefined,
    returnedAgents: new Set(),
    reconcilesFromMs: 0,
    usedLaunchTokens: 0,
    launchTokensByRole: new Map(),
    isSubscribed: false,
    missing: { sinceMs: new Map() },
    hasRegistered: false,
    frameworkId: read(storeKeys.frameworkId) as string | undefined,
    backupOutcome: read(storeKeys.backupOutcome) as BackupOutcome | undefined,
    masterUrl: undefined,
    homeRegion: undefined,
    subscribedRoles: [],
    acceptsRevocable: false,
    startedAtMs: nowMs,
    steps: 0,
  };
}

/** Fills in defaults for the fields that a stored app lacks. */
function upgradeApp(stored: App): App {
  const pod = podOf(stored);
  return pod ? podAsApp(savedPod(pod), stored.versionInfo) : withNewFields(appFields, stored);
}

function upgradeChange<T extends { readonly change: RootChange }>(stored: T): T {
  const apps = Object.entries(stored.change.apps).map(([id, { before, after }]) => {
    return [id, { before: before && upgradeApp(before), after: after && upgradeApp(after) }] as const;
  });
  return { ...stored, change: { ...stored.change, apps: Object.fromEntries(apps) } };
}

function upgradeProven(plan: DeploymentPlan): DeploymentPlan {
  if (!plan.proven) return plan;
  return { ...plan, proven: Object.fromEntries(Object.entries(plan.proven).map(([id, app]) => [id, upgradeApp(app)])) };
}

function byId<T extends { readonly id: string }>(items: readonly T[]): Map<string, T> {
  return new Map(items.map((item) => [item.id, item]));
}

function versionsByApp(apps: readonly App[]): Map<string, Map<string, App>> {
  const found = new Map<string, Map<string, App>>();
  for (const app of [...apps].sort((a, b) => (a.version < b.version ? -1 : 1))) {
    const kept = found.get(app.id) ?? new Map<string, App>();
    found.set(app.id, kept.set(app.version, app));
  }
  return found;
}

/** Each deployment restarts from its first step. Steps that had finished find nothing left to do. */
function recoverDeployments(plans: readonly DeploymentPlan[]): DeploymentIndex {
  const deployments = new DeploymentIndex();
  for (const plan of [...plans].sort((a, b) => (a.version < b.version ? -1 : 1))) deployments.set(plan.id, beginDeployment(plan));
  return deployments;
}
