interface ReleaseId {
  readonly groupId: string;
  readonly number: number;
}

/**
 * The keys of Marathon's store, one per entity. The key `versions<app id>/<version>` is unambiguous: app and group IDs start with
 * a slash and contain no uppercase letters, whereas versions contain uppercase letters.
 */
export const storeKeys = {
  frameworkId: "framework-id",
  /** A pending backup or restore that the next leader performs before it starts. */
  pendingBackup: "errand",
  /** The compressed backup of the pending restore. The next leader may be on a machine that does not have the file. */
  pendingRestore: "pending-restore",
  /** The outcome of the last backup or restore that a client requested. */
  backupOutcome: "backup-outcome",
  /** Identifies the program build that the last leader ran. A leader with a different build may migrate the stored state. */
  build: "build",
  /** Present after `mesolite init --adopt`. */
  adopted: "adopted",
  callbackUrls: "callback-urls",
  root: "root-version",
  app: (id: string): string => `apps${id}`,
  version: (appId: string, version: string): string => `versions${appId}/${version}`,
  healthyVersions: (appId: string): string => `healthy-versions${appId}`,
  healthRecordedAfter: "health-recorded-after",
  accessRulesCheckedAfter: "access-rules-checked-after",
  group: (id: string): string => `groups${id}`,
  rootVersion: (version: string): string => `root-versions/${version}`,
  release: ({ groupId, number }: ReleaseId): string => `group-releases${groupId}/R${number}`,
  releaseContent: ({ groupId, number }: ReleaseId): string => `release-contents${groupId}/R${number}`,
  project: (groupId: string): string => `projects${groupId}`,
  serviceOrigin: (appId: string): string => `service-origins${appId}`,
  stoppedApp: (appId: string): string => `stopped-apps${appId}`,
  expiry: (groupId: string): string => `expiries${groupId}`,
  author: (version: string): string => `authors/${version}`,
  instance: (id: string): string => `instances/${id}`,
  endpoint: (instanceId: string): string => `endpoints/${instanceId}`,
  watcher: (id: string): string => `watchers/${id}`,
  retainedVolumes: (instanceId: string): string => `retained-volumes/${instanceId}`,
  namedVolume: (name: string): string => `named-volumes${name}`,
  volumeOperation: (id: string): string => `volume-operations/${id}`,
  openedRepository: "opened-repository",
  repositoryCleaner: "repository-cleaner",
  repositoryCheck: "repository-check",
  verification: (uuid: string): string => `backup-verifications/${uuid}`,
  dueMigration: (appId: string): string => `due-migrations${appId}`,
  volumeRecovery: "volume-recovery",
  volumeDeletion: (instanceId: string): string => `volume-deletions/${instanceId}`,
  deployment: (id: string): string => `deployments/${id}`,
  evacuation: (agentId: string): string => `evacuations/${agentId}`,
  lastAutoscaling: (appId: string): string => `last-autoscaling${appId}`,
  move: (instanceId: string): string => `moves/${instanceId}`,
  postgresVersions: "postgres-versions",
  hostPin: (appId: string): string => `host-pins${appId}`,
  replicas: (appId: string): string => `replicas${appId}`,
  containerFiles: (appId: string, replica?: number): string => `container-files${appId}${replica ? `/R${replica}` : ""}`,
  completion: (appId: string): string => `completions${appId}`,
  failure: (appId: string): string => `failures${appId}`,
  historyEntry: (id: number | ""): string => `history/${id}`,
  restarts: (appId: string): string => `restarts${appId}`,
  job: (id: string): string => `jobs/${id}`,
  jobMarks: (id: string): string => `job-marks/${id}`,
  jobHistory: (id: string): string => `job-history/${id}`,
  jobRun: (specId: string): string => `job-runs${specId}`,
  secret: (name: string): string => `secrets/${name}`,
  earlierValues: "earlier-values/",
  earlierValue: ({ name, version }: { readonly name: string; readonly version: string }): string =>
    `earlier-values/${name}/${version}`,
  /** The server writes the records of the artifact store. The core does not read them. */
  artifact: (id: string): string => `artifacts/${id}`,
  artifactRelease: (id: string): string => `artifact-releases/${id}`,
  storedImage: (id: string): string => `stored-images/${id}`,
  embeddedBlob: (id: string): string => `embedded-blobs/${id}`,
  /** The time of the last restore, which protects the older blobs from removal. */
  artifactsRestoredAt: "artifacts-restored-at",
  acmeAccount: "acme-account",
  acmeHost: (host: string): string => `acme-hosts/${host}`,
  unknownFields: (appId: string): string => `unknown-fields${appId}`,
};
