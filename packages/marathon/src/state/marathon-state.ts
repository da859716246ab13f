import type { Random } from "@mesolite/base";
import type { Offer } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import type { Root, RootChange } from "../runspec/root.ts";
import type { Coverage } from "./coverage.ts";
import type { DeploymentIndex } from "./deployment-index.ts";
import type { HealthState } from "./health-state.ts";
import type { InstanceIndex } from "./instance-index.ts";
import type { JobState } from "./job-state.ts";
import type { KillState } from "./kill-state.ts";
import type { Counters } from "./metrics.ts";
import type { QueueEntry } from "./queue-entry.ts";
import type { ReviveState } from "./revive-state.ts";
import type { VolumeState } from "./volume-state.ts";

/** Everything that Marathon knows. Owned by the core, mutated inside `step` only; records in the collections are immutable. */
export interface MarathonState {
  readonly config: MarathonConfig;
  readonly random: Random;
  root: Root;
  /** Versions of each app, oldest first; bounded. */
  readonly versions: Map<string, Map<string, App>>;
  /** By app. */
  readonly healthyVersions: Map<string, HealthyVersions>;
  /** The root version at which `healthyVersions` began. The health of configurations up to this version may be unknown. */
  readonly healthRecordedAfter: string;
  /** What each root version changed, oldest first; bounded. */
  readonly rootVersions: RootVersion[];
  readonly instances: InstanceIndex;
  readonly volumes: VolumeState;
  readonly jobs: JobState;
  /** By name. */
  readonly secrets: Map<string, StoredSecret>;
  readonly deployments: DeploymentIndex;
  /** Launch queue: one entry for each app that has had something to launch. */
  readonly queue: Map<string, QueueEntry>;
  /** By app with `onEveryAgent`. */
  readonly coverage: Map<string, Coverage>;
  readonly failures: Map<string, TaskFailure>;
  /** The status reason of each entry of `failures`. It is kept apart and not stored, because clients reject unknown fields in `lastTaskFailure`. */
  readonly failureReasons: Map<string, string | undefined>;
  /** Addresses that events are posted to, besides those of a flag. */
  readonly callbackUrls: Set<string>;
  /** By app, what the last change of its definition had that nobody knows. */
  readonly unknownFields: Map<string, UnknownFields>;
  readonly health: HealthState;
  readonly kills: KillState;
  readonly revive: ReviveState;
  readonly counters: Counters;
  /** Offers not looked at yet: a step looks at some and leaves the rest for the next. */
  readonly offers: Map<string, Offer>;
  /** The one that a step has compared with some of the apps that wait, and where it goes on. */
  halfTried: { readonly offerId: string; readonly nextApp: string } | undefined;
  /** Apps that a step has touched and left for a later one, longest waiting first. */
  readonly unsettledApps: Set<string>;
  launchTokens: number;
  isSubscribed: boolean;
  /** Has this framework id ever been confirmed by a master in this life? Tells registered from re-registered. */
  hasRegistered: boolean;
  frameworkId: string | undefined;
  masterUrl: string | undefined;
  /** Region of the leading master. */
  homeRegion: string | undefined;
  /** Roles named in the last SUBSCRIBE or UPDATE_FRAMEWORK. */
  subscribedRoles: readonly string[];
  startedAtMs: number;
  /** That have been done: what is seen between two of them is the same. */
  steps: number;
}

export interface RootVersion {
  readonly version: string;
  readonly change: RootChange;
}

/** The versions of an app that have been healthy. */
export interface HealthyVersions {
  readonly appId: string;
  /** In the order in which they were last the current version. `configVersion` is their `lastConfigChangeAt`. */
  readonly versions: readonly { readonly version: string; readonly configVersion: string }[];
  /** If a task of this configuration exits before this time, its versions are removed from the list. */
  readonly probation?: { readonly configVersion: string; readonly untilMs: number } | undefined;
}

export interface UnknownFields {
  readonly appId: string;
  /** A sentence for each. */
  readonly texts: readonly string[];
}

/** The last task of an app that failed. Times are Marathon timestamps. */
export interface TaskFailure {
  readonly appId: string;
  readonly host: string;
  readonly message: string;
  readonly state: string;
  readonly taskId: string;
  readonly timestamp: string;
  readonly version: string;
  readonly slaveId?: string;
  /** Only of a pod: clients of apps know no such key. */
  readonly startedAt?: string;
}
