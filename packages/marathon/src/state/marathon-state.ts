import type { BackupOutcome } from "@mesolite/api";
import type { Random } from "@mesolite/base";
import type { Offer } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { Instance } from "../model/instance.ts";
import type { ReplicaRecord } from "../model/replica.ts";
import type { Reencryption, StoredSecret } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import type { AppHistories } from "./app-histories.ts";
import type { AutoscaleState } from "./autoscale-state.ts";
import type { BackupState } from "./backup-state.ts";
import type { CertificateState } from "./certificate-state.ts";
import type { Completion } from "./completions.ts";
import type { Coverage } from "./coverage.ts";
import type { DeploymentIndex } from "./deployment-index.ts";
import type { EarlierValues } from "./earlier-values.ts";
import type { Evacuations } from "./evacuation-state.ts";
import type { HealthState } from "./health-state.ts";
import type { ContainerFiles } from "../model/left-files.ts";
import type { HostPins } from "./host-pins.ts";
import type { InstanceIndex } from "./instance-index.ts";
import type { JobState } from "./job-state.ts";
import type { KillState } from "./kill-state.ts";
import type { KnownAgents } from "./known-agents.ts";
import type { MatchProgress } from "./match-progress.ts";
import type { Counters } from "./metrics.ts";
import type { MissingAgents } from "./missing-agents.ts";
import type { MoveState } from "./move-state.ts";
import type { ProjectState } from "./project-state.ts";
import type { QueueEntry } from "./queue-entry.ts";
import type { Releases } from "./release-state.ts";
import type { RequestState } from "./request-state.ts";
import type { ReviveState } from "./revive-state.ts";
import type { ServiceState } from "./service-state.ts";
import type { SpreadState } from "./spread-state.ts";
import type { VersionAuthors } from "./version-authors.ts";
import type { VolumeOperations } from "./volume-operation-state.ts";
import type { VolumeState } from "./volume-state.ts";
import type { ServiceOrigins } from "./service-origins.ts";

/**
 * The complete state of Marathon. The core owns it and mutates it only inside `step`. The records in its collections are
 * immutable.
 */
export interface MarathonState {
  /** Only the ACLs change after the start. */
  config: MarathonConfig;
  readonly random: Random;
  root: Root;
  /** The most recent versions of each app, oldest first. */
  readonly versions: Map<string, Map<string, App>>;
  /** Keyed by app ID. */
  readonly healthyVersions: Map<string, HealthyVersions>;
  /**
   * The version that the root group had when Marathon started to record `healthyVersions`. A configuration with this version or an
   * older one may have been healthy without being recorded.
   */
  readonly healthRecordedAfter: string;
  /** A configuration with this version or an older one may have been sent with a misspelled access rule. */
  readonly accessRulesCheckedAfter: string;
  /** Whether `mesolite init --adopt` has copied the store from another Marathon. */
  readonly isAdopted?: true;
  /** The changes of the most recent root versions, oldest first. */
  readonly rootVersions: RootVersion[];
  readonly releases: Releases;
  readonly origins: ServiceOrigins;
  readonly projects: ProjectState;
  readonly authors: VersionAuthors;
  readonly instances: InstanceIndex;
  readonly volumes: VolumeState;
  readonly volumeOperations: VolumeOperations;
  readonly backups: BackupState;
  readonly jobs: JobState;
  /** Keyed by secret name. */
  readonly secrets: Map<string, StoredSecret>;
  readonly earlierValues: EarlierValues;
  /** The last re-encryption of each secret in this term. The `sameAs` of a request in progress may predate it. */
  readonly reencryptions: Map<string, Reencryption>;
  readonly certificates: CertificateState;
  readonly deployments: DeploymentIndex;
  readonly evacuations: Evacuations;
  readonly moves: MoveState;
  /** The major versions of the inspected PostgreSQL images, by ID and by digest, oldest first. */
  readonly postgresVersions: Map<string, string>;
  readonly hostPins: HostPins;
  /** The migrations that have not succeeded since their data was replaced. */
  readonly dueMigrations: Set<string>;
  /** Keyed by app ID. */
  readonly replicas: Map<string, ReplicaRecord>;
  readonly containerFiles: ContainerFiles;
  /** The launch queue, with one entry for each app that has had something to launch. */
  readonly queue: Map<string, QueueEntry>;
  /** One entry for each app with `onEveryAgent`. */
  readonly coverage: Map<string, Coverage>;
  /** Keyed by app ID. */
  readonly completions: Map<string, Completion>;
  readonly history: AppHistories;
  readonly autoscale: AutoscaleState;
  readonly failures: Map<string, TaskFailure>;
  /**
   * The status reason for each entry of `failures`. Reasons are kept in a separate map and are not stored, because clients reject
   * unknown fields in `lastTaskFailure`.
   */
  readonly failureReasons: Map<string, string | undefined>;
  /** The last preemption of each app or job run. Not stored. */
  readonly preemptions: Map<string, Preemption>;
  /** The callback URLs that clients have registered. URLs from the command line are not included. */
  readonly callbackUrls: Set<string>;
  /** For each app, the unknown fields in the last change to its definition. */
  readonly unknownFields: Map<string, UnknownFields>;
  readonly health: HealthState;
  readonly kills: KillState;
  readonly services: ServiceState;
  readonly revive: ReviveState;
  readonly requests: RequestState;
  readonly agents: KnownAgents;
  readonly spread: SpreadState;
  readonly counters: Counters;
  /** Offers that are waiting to be matched. They are matched in batches of limited size. */
  readonly offers: Map<string, Offer>;
  readonly matchProgress: MatchProgress;
  /** Set if an offer has been matched against only some of the waiting apps. Matching continues with `nextApp`. */
  halfTried: { readonly offerId: string; readonly nextApp: string; readonly skippedBy: Set<string> } | undefined;
  /** Apps whose processing was deferred because an event affected too many apps, longest waiting first. */
  readonly unsettledApps: Set<string>;
  /** While a reconciliation is in progress, the instances that it has not reached yet. */
  unreconciled: Iterator<Instance> | undefined;
  /** The IDs of the agents that were missing, and whose tasks have not been reconciled since. */
  readonly returnedAgents: Set<string>;
  /** Reconciliation waits until this time, because the master is busy with returning agents. */
  reconcilesFromMs: number;
  usedLaunchTokens: number;
  readonly launchTokensByRole: Map<string, number>;
  isSubscribed: boolean;
  missing: MissingAgents;
  /** Whether a master has accepted a subscription since this core started. */
  hasRegistered: boolean;
  frameworkId: string | undefined;
  /** The outcome of the last backup or restore that a client requested. */
  readonly backupOutcome: BackupOutcome | undefined;
  masterUrl: string | undefined;
  /** The region of the leading master. */
  homeRegion: string | undefined;
  /** The roles sent in the last SUBSCRIBE or UPDATE_FRAMEWORK. */
  subscribedRoles: readonly string[];
  /** Whether that call declared the REVOCABLE_RESOURCES capability. */
  acceptsRevocable: boolean;
  startedAtMs: number;
  /** The number of events handled so far. If this number has not changed, the state has not changed either. */
  steps: number;
}

export interface RootVersion {
  readonly version: string;
  readonly change: RootChange;
}

/** The versions of an app that have been healthy. */
export interface HealthyVersions {
  readonly appId: string;
  /**
   * The healthy versions, in the order in which they were last deployed, oldest first. `configVersion` is the version's
   * `lastConfigChangeAt`.
   */
  readonly versions: readonly { readonly version: string; readonly configVersion: string }[];
  /**
   * A configuration whose health is still provisional. If one of its tasks exits before `untilMs`, all versions with this
   * configuration are removed from `versions`.
   */
  readonly probation?: { readonly configVersion: string; readonly untilMs: number } | undefined;
}

export interface Preemption {
  readonly instanceId: string;
  readonly taskId: string;
  readonly host: string;
  /** The message of the status update, which says for whom the task gave way. */
  readonly message: string;
  readonly atMs: number;
}

export interface UnknownFields {
  readonly appId: string;
  /** One warning for each field. */
  readonly texts: readonly string[];
}

/** The last task failure of an app. Times are Marathon timestamps. */
export interface TaskFailure {
  readonly appId: string;
  readonly host: string;
  readonly message: string;
  readonly state: string;
  readonly taskId: string;
  readonly timestamp: string;
  readonly version: string;
  readonly slaveId?: string;
  /** Set only for pods, because clients do not expect this field for apps. */
  readonly startedAt?: string;
}
