import type { Amounts, Certificate, RemovalPause } from "@mesolite/api";
import type { ServiceWatcher, ServiceWatchEvent, WatchReport } from "@mesolite/api";
import type { CommonEffect, MachineNetwork, TransferStatus } from "@mesolite/base";
import type { Acls } from "@mesolite/http-api";
import type { FrameworkInfo, master, Resource, scheduler } from "@mesolite/wire";
import type { MarathonConfig } from "./config.ts";
import type { PublishedEvent } from "./events/event-types.ts";
import type { AcmeChange } from "./model/acme-records.ts";
import type { Reencryption } from "./model/stored-secret.ts";
import type { AgentCheckedEvent, CheckAgentEffect, DrainFacts } from "./model/agent-check.ts";
import type { AgentInfo } from "./model/instance.ts";
import type { BackupsCheckedEvent } from "./model/volume-backup.ts";
import type { TransferOrder } from "./model/volume-operation.ts";
import type { HostPathsCheckedEvent, UploadChecks, VolumesMeasuredEvent } from "./model/volume-report.ts";

/** The input events of the Marathon core. */
export type MarathonEvent =
  /** The first event. `recovered` holds the contents of the store. */
  | {
      readonly kind: "started";
      readonly seed: number;
      readonly recovered: ReadonlyMap<string, Uint8Array>;
      readonly config: MarathonConfig;
    }
  | { readonly kind: "schedulerEvent"; readonly event: scheduler.Event }
  /** The SUBSCRIBE stream closed. The driver reconnects after the next `subscribe` effect. */
  | { readonly kind: "schedulerDisconnected" }
  | SchedulerCallFailedEvent
  | AgentCheckedEvent
  | ApiRequestEvent
  /** The result of `listReservations`. `agents` is absent if the request failed. */
  | { readonly kind: "reservationsListed"; readonly agents?: readonly AgentReservations[] | undefined }
  /** The master's list of missing agents has changed. */
  | {
      readonly kind: "missingAgentsListed";
      readonly agents: readonly { readonly id: string; readonly sinceMs: number; readonly awaitsAdoption?: true | undefined }[];
      readonly removalPause?: RemovalPause | undefined;
    }
  | UsageMeasuredEvent
  | VolumesMeasuredEvent
  | HostPathsCheckedEvent
  | TransferReportedEvent
  | BackupsCheckedEvent
  | { readonly kind: "probeFinished"; readonly probeId: string; readonly result: ProbeResult }
  /**
   * The wall clock is `aheadMs` ahead of the core's monotonic clock, because the system time was changed or the machine was
   * suspended. Job schedules follow the wall clock.
   */
  | { readonly kind: "clockSet"; readonly aheadMs: number }
  /** The --acls file has changed. */
  | { readonly kind: "aclsChanged"; readonly acls: Acls }
  /** The --cluster_network file has changed. */
  | { readonly kind: "networkChanged"; readonly network: MachineNetwork | null }
  /** An image has been stored or removed. */
  | {
      readonly kind: "imagesChanged";
      readonly platforms: MarathonConfig["imagePlatforms"];
      readonly restoring?: MarathonConfig["restoringContent"];
    }
  /** The server has seen an image of PostgreSQL. `digests` includes its ID. */
  | { readonly kind: "postgresInspected"; readonly digests: readonly string[]; readonly version: string }
  /** The --secret_key_file has changed. The first key encrypts. */
  | { readonly kind: "secretKeysChanged"; readonly keyIds: readonly string[] }
  /** The `reply` effect for `requestId` confirms that the records are durable. */
  | { readonly kind: "recordsReencrypted"; readonly requestId: string; readonly records: readonly Reencryption[] }
  /** Stores an ACME record. The `reply` effect for `requestId` confirms that the record is durable. */
  | { readonly kind: "acmeRecordChanged"; readonly requestId: string; readonly change: AcmeChange }
  /** The server process has checked the certificates that routes use. `removed` lists values of `certificateId`. */
  | {
      readonly kind: "certificatesChecked";
      readonly changed: readonly Certificate[];
      readonly removed: readonly string[];
      /** If present, it replaces all earlier problems. */
      readonly passwordProblems?: readonly (readonly [secret: string, problem: string])[] | undefined;
    }
  | { readonly kind: "eventStreamAttached"; readonly remoteAddress: string; readonly principal?: string | undefined }
  | { readonly kind: "eventStreamDetached"; readonly remoteAddress: string; readonly principal?: string | undefined }
  /** A client has opened a service watch stream. `watcher` is absent if the client only observes. */
  | { readonly kind: "watchOpened"; readonly watcher?: IdentifiedWatcher | undefined }
  | { readonly kind: "watchClosed"; readonly watcherId: string }
  | { readonly kind: "watchReported"; readonly watcherId: string; readonly report: WatchReport }
  | { readonly kind: "timer"; readonly timer: MarathonTimer };

/** The progress or the result of `startTransfer`. */
export interface TransferReportedEvent {
  readonly kind: "transferReported";
  readonly operationId: string;
  readonly transferId: string;
  readonly status: TransferStatus;
}

/** A watcher chooses its ID when it starts, and keeps it across reconnects and failovers. */
export type IdentifiedWatcher = ServiceWatcher & { readonly id: string };

/** The result of `measureUsage` for one agent. If the request failed, `samples` is empty and `error` has the reason. */
export interface UsageMeasuredEvent {
  readonly kind: "usageMeasured";
  readonly agentId: string;
  readonly samples: readonly ContainerSample[];
  readonly error?: string | undefined;
}

/** The usage of one of Marathon's containers. A value that the agent did not measure is undefined. */
export interface ContainerSample {
  /** For an app, this is the task ID. */
  readonly executorId: string;
  /** The time on the agent's clock. */
  readonly sampledAtMs: number;
  /** The CPU time since the container started. */
  readonly cpuSeconds: number | undefined;
  readonly memMiB: number | undefined;
}

/** An agent that is registered with the master, and the reservations that any Marathon has made on it. */
export interface AgentReservations {
  readonly agent: AgentInfo;
  readonly ip?: string | undefined;
  /** Whether the agent is connected and not deactivated, so that its resources are offered. */
  readonly isActive: boolean;
  readonly resources: readonly Resource[];
  /** The agent's scalar resources, used or not. Absent if the master does not report them, or its list is still incomplete. */
  readonly total?: Amounts | undefined;
}

/**
 * A scheduler call failed. Marathon logs the failure. If the call was an ACCEPT, Marathon also relaunches or reconciles the
 * affected instances.
 */
export interface SchedulerCallFailedEvent {
  readonly kind: "schedulerCallFailed";
  readonly call: scheduler.Call;
  /**
   * `refused`: the master rejected the call, so it had no effect. `failed` (the default): it is unknown whether the call arrived.
   */
  readonly outcome?: "refused" | "failed";
  readonly message: string;
}

/** A REST write request, which gets exactly one `reply` effect. For a client, only `handleApi` creates these events. */
export interface ApiRequestEvent {
  readonly kind: "apiRequest";
  readonly requestId: string;
  readonly method: string;
  /** The decoded path without the query string, such as "/v2/apps//nginx". */
  readonly path: string;
  readonly query: Query;
  /** The parsed JSON body, or undefined if there is none. */
  readonly body?: unknown;
  /** A warning for each of the first few unknown fields in the definition. */
  readonly unknownFields?: readonly string[];
  readonly remoteAddress: string;
  /** The authenticated principal. */
  readonly principal?: string | undefined;
  /** For a rollback: the stored variables that it may have to write into definitions, by their stored names. */
  readonly variableValues?: Readonly<Record<string, string>> | undefined;
  /** For an enforced change: what its uploads would destroy. The server process has asked the agents. */
  readonly uploadChecks?: UploadChecks | undefined;
  readonly drainFacts?: DrainFacts | undefined;
  /** For DELETE /v2/leader, the compressed backup that `restore` names. The server process has read and checked it. */
  readonly restoreContent?: Uint8Array;
}

export type Query = Readonly<Record<string, readonly string[]>>;

export type MarathonTimer =
  | { readonly kind: "scaleCheck" }
  | { readonly kind: "reconcile"; readonly scope?: "returnedAgents" | "launches" }
  | { readonly kind: "pollReservations" }
  | { readonly kind: "overdueCheck" }
  | { readonly kind: "unreachableCheck" }
  | { readonly kind: "killRetry" }
  | { readonly kind: "evacuationCheck"; readonly agentId: string }
  /** An instance has been draining for its `drainSeconds`. */
  | { readonly kind: "drainTimedOut"; readonly instanceId: string }
  /** A disconnected watcher has not reconnected in time. */
  | { readonly kind: "watcherExpired"; readonly watcherId: string }
  /** Continues unfinished work on services: indexing claims, ending drains, or publishing a large change. */
  | { readonly kind: "publishServices" }
  | { readonly kind: "revive" }
  /** Reports the waiting instances to the master, if they have changed. */
  | { readonly kind: "sendRequests" }
  | { readonly kind: "backoffEnded"; readonly appId: string }
  | { readonly kind: "matchOffers" }
  /** Processes the apps that were deferred because an earlier event affected too many apps. */
  | { readonly kind: "unsettledApps" }
  /** Re-evaluates an app after a wait, for example because an instance may now have run long enough to count as steady. */
  | { readonly kind: "steadyCheck"; readonly appId: string }
  /** A move may be able to continue, or has reached its timeout. */
  | { readonly kind: "moveCheck" }
  /** A volume operation may retry, or has reached a timeout. */
  | { readonly kind: "volumeOperationCheck" }
  | { readonly kind: "expiryDue"; readonly id: string }
  /** Earlier values of secrets and variables in a top-level group may have expired, or exceed a limit. */
  | { readonly kind: "earlierValuesDue"; readonly group: string }
  | { readonly kind: "isolationDue"; readonly deploymentId: string }
  /** A deployment has reached its deadline. */
  | { readonly kind: "deploymentOverdue"; readonly deploymentId: string }
  /** The canaries of an app have run for their `pauseSeconds`. */
  | { readonly kind: "pauseEnded"; readonly deploymentId: string; readonly appId: string }
  /** Runs the next slice of a long REST change, or starts the next queued change. */
  | { readonly kind: "changeContinued" }
  /** The master has not returned its agent list to the requests that wait for it. */
  | { readonly kind: "agentListOverdue" }
  | { readonly kind: "launchTokens" }
  /** Requests the measurements for the next autoscaling decisions. */
  | { readonly kind: "autoscaleRound" }
  | { readonly kind: "autoscaleDecisions" }
  /** Job schedules may be due. */
  | { readonly kind: "cronTick" }
  /** A job run has reached its start deadline. */
  | { readonly kind: "runStartDue"; readonly specId: string }
  | { readonly kind: "healthCheck"; readonly instanceId: string; readonly index: number }
  | { readonly kind: "readinessCheck"; readonly instanceId: string; readonly index: number };

export type ProbeResult =
  | { readonly kind: "http"; readonly status: number; readonly contentType?: string; readonly body?: string }
  | { readonly kind: "tcp" }
  /** `isLocal` means that Marathon could not send the probe, which says nothing about the task. */
  | { readonly kind: "failed"; readonly message: string; readonly isLocal?: true };

/** The effects that the Marathon core asks its driver to perform. */
export type MarathonEffect =
  | CommonEffect<MarathonEvent>
  | ReplyEffect
  /** Opens or reopens the SUBSCRIBE stream. */
  | { readonly kind: "subscribe"; readonly frameworkInfo: FrameworkInfo; readonly suppressedRoles: readonly string[] }
  /** The driver adds the framework ID and the stream ID. */
  | { readonly kind: "callScheduler"; readonly call: scheduler.Call }
  | ({ readonly kind: "publish" } & PublishedEvent)
  | ProbeEffect
  | CheckAgentEffect
  /** Sends an update to all service watch streams. The first updates of a term contain all services. */
  | { readonly kind: "updateServices"; readonly update: ServiceUpdate }
  /** The updates so far contain all services. Emitted once per term. */
  | { readonly kind: "servicesSynced" }
  /** Requests the reservations on all agents from the master. The driver responds with `reservationsListed`. */
  | { readonly kind: "listReservations" }
  /** Requests the usage of Marathon's containers from agents. The driver responds with one `usageMeasured` for each agent. */
  | { readonly kind: "measureUsage"; readonly agentIds: readonly string[] }
  /** Starts a transfer on an agent, or resumes watching it. The driver sends `transferReported` until it is done or has failed. */
  | { readonly kind: "startTransfer"; readonly operationId: string; readonly order: TransferOrder }
  /** Stops a transfer if it is still running. */
  | { readonly kind: "endTransfer"; readonly id: string; readonly agentId: string }
  /** Sends operator calls in order, until one fails. The result shows in offers and in the list of reservations. */
  | { readonly kind: "reserveOnMaster"; readonly calls: readonly master.Call[] }
  /** Gives up leadership after DELETE /v2/leader. The driver stops this core once the replies are written. */
  | { readonly kind: "abdicate" }
  /** A fatal error. `code` is one of Apache Marathon's exit codes. */
  | { readonly kind: "exit"; readonly code: number; readonly message: string };

export type ServiceUpdate = Extract<ServiceWatchEvent, { type: "update" }>;

export interface ReplyEffect extends ApiResponse {
  readonly kind: "reply";
  readonly requestId: string;
}

/** An HTTP response. The body is UTF-8 text, and the content type defaults to JSON. */
export interface ApiResponse {
  readonly status: number;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Iterable<string>;
}

/** Asks the driver to send an HTTP GET or open a TCP connection, and to report the result with `probeFinished`. */
export interface ProbeEffect {
  readonly kind: "probe";
  readonly probeId: string;
  readonly protocol: "http" | "https" | "tcp";
  readonly host: string;
  readonly port: number;
  readonly path?: string;
  readonly timeoutMs: number;
  /** Whether to return the response body and content type, for readiness checks with `preserveLastResponse`. */
  readonly wantBody?: boolean;
  /** Set if `host` is the task's address on the cluster network. Only such a probe may pass the isolation. */
  readonly isOnNetwork?: true;
  /** The host port to use if Marathon's own machine is not on the cluster network. */
  readonly fallback?: { readonly host: string; readonly port: number };
}
