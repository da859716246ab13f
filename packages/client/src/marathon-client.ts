import type * as api from "@mesolite/api";
import {
  type CallOptions,
  type ClientOptions,
  Connection,
  encodeSegment,
  type RepeatedCallOptions,
  type RequestOptions,
} from "./connection.ts";
import {
  jsonLines,
  parseEvent,
  reconnecting,
  requireEventStream,
  serverSentEvents,
  type StreamItem,
  type StreamOptions,
} from "./event-stream.ts";
import { searchLogs } from "./log-search.ts";
import type { Method } from "./transport.ts";

export interface ChangeOptions extends CallOptions {
  /** Cancels any deployment in progress for the same apps. Without it, the change fails with the code `lockedByDeployment`. */
  readonly force?: boolean | undefined;
  /** If set, the change fails with the code `changeRefused` if Marathon has an objection that none of these consents overrides. */
  readonly accept?: readonly api.Consent[] | undefined;
}

interface RemoveOptions extends ChangeOptions {
  /** Also destroys the volumes of Compose services, and the named volumes that nothing else uses. */
  readonly deleteVolumes?: boolean | undefined;
}

export interface EmbedOptions<Name extends string = string> extends CallOptions {
  /** Optional parts of the response to include. */
  readonly embed?: readonly Name[] | undefined;
}

export interface WriteResult<Body = unknown> {
  readonly status: number;
  readonly body: Body;
  /** The deployment that the request started. */
  readonly deploymentId: string | undefined;
  /** Warnings from Marathon, for example about unknown fields that it ignored. */
  readonly warnings: readonly string[];
}

interface TargetOptions extends CallOptions {
  /** An app, a pod, a job or a volume. */
  readonly target?: string | undefined;
}

type VolumeOperations = api.Infer<typeof api.volumeOperationListSchema>;

export interface RollbackOptions extends ChangeOptions {
  /** Default: the last version that was healthy. */
  readonly version?: string | undefined;
}

interface ReleaseRollbackOptions extends ChangeOptions {
  /** The number of the release. Default: the previous one that succeeded. */
  readonly to?: number | undefined;
  /** Allows a release that did not succeed, and stops the removed apps first. */
  readonly force?: boolean | undefined;
}

export interface EventOptions<Type extends api.EventType> extends StreamOptions {
  /** Default: all types except those of jobs, which Marathon sends only on request. */
  readonly types?: readonly Type[] | undefined;
}

export interface HistoryOptions extends CallOptions {
  /** An app, a pod or a group. The request fails with the code `appNotFound` if it neither exists nor has a history. */
  readonly app?: string | undefined;
  readonly kind?: readonly api.HistoryKind[] | undefined;
  /** An ISO 8601 time. */
  readonly since?: string | undefined;
  /** The ID of an entry. The response has the entries that follow it, instead of the newest entries. */
  readonly after?: number | undefined;
  readonly limit?: number | undefined;
}

export interface WatchOptions extends RepeatedCallOptions {
  /**
   * Registers the caller as a watcher, which must send reports and can delay the stop of an instance. `id` must be unique, and
   * stay the same when the caller reconnects. Without this option, the caller only observes.
   */
  readonly watcher?: (api.ServiceWatcher & { readonly id: string }) | undefined;
  /** The stream fails with the code `timeout` after this long without data. The default is the client's `timeoutMs`. */
  readonly idleTimeoutMs?: number | undefined;
}

interface UsageOptions extends CallOptions {
  readonly appId?: string | undefined;
  /** Also lists each task. */
  readonly tasks?: boolean | undefined;
}

type JobEmbed = "activeRuns" | "history" | "historySummary";

/** A job with the parts that were requested with `embed`. */
export type JobWith<Embed extends JobEmbed> = api.Job & Required<Pick<api.Job, Embed>>;

/**
 * A client for Marathon's REST API. Every method reports a failure by rejecting with a `ClientError`. IDs may be given with or
 * without the leading slash. If the server is Apache Marathon, requests for routes that it lacks fail with the code
 * `routeNotFound` or `methodNotAllowed`.
 */
export class MarathonClient {
  /** Use this for routes that have no method in this class. */
  readonly connection: Connection;

  constructor(options: ClientOptions) {
    this.connection = new Connection("marathon", options);
  }

  info(options?: EmbedOptions<"hasObjections">): Promise<api.Info> {
    return this.#get("/v2/info", options);
  }

  leader(options?: CallOptions): Promise<api.Leader> {
    return this.connection.get("/v2/leader", options);
  }

  /** Creates or replaces several apps, pods and groups atomically. */
  apply(definitions: api.Definitions, options?: ChangeOptions): Promise<WriteResult<api.ApplyResult>> {
    return this.write("POST", "/v2/apply", { ...options, body: definitions });
  }

  readonly apps = {
    /** With `fields`, a Mesolite server returns only the fields with these names, at every nesting level. */
    list: async ({ embed, fields, signal }: EmbedOptions & { readonly fields?: readonly string[] } = {}): Promise<
      readonly api.App[]
    > => (await this.connection.get<api.AppList>("/v2/apps", { signal, query: { embed, fields: fields?.join(",") } })).apps,
    /** Lists the state of apps and pods. `app` limits the list to an app, a pod or a group. */
    summaries: async ({ app, signal }: CallOptions & { readonly app?: string } = {}): Promise<readonly api.AppSummary[]> =>
      (await this.connection.get<api.AppSummaryList>("/v2/apps::summary", { signal, query: { app } })).apps,
    get: async (id: string, options?: EmbedOptions): Promise<api.App> =>
      (await this.#get<api.AppResponse>(appPath(id), options)).app,
    /** Fails with the code `alreadyExists` if the ID is taken. */
    create: (app: api.AppInput, options?: ChangeOptions): Promise<WriteResult<api.App>> =>
      this.write("POST", "/v2/apps", { ...options, body: app }),
    /** Creates or replaces an app. Fields that are omitted return to their defaults. */
    put: (id: string, app: api.AppInput, options?: ChangeOptions): Promise<WriteResult<api.DeploymentResult>> =>
      this.write("PUT", appPath(id), { ...options, query: { partialUpdate: false }, body: app }),
    /**
     * Changes only the given fields, such as `instances`. If `version` is the only field, Marathon deploys that stored version.
     */
    update: (
      id: string,
      fields: Partial<api.AppInput> | { readonly version: string },
      options?: ChangeOptions,
    ): Promise<WriteResult<api.DeploymentResult>> => this.write("PUT", appPath(id), { ...options, body: fields }),
    /** Lists the stored versions, newest first. */
    versions: (id: string, options?: EmbedOptions<"history">): Promise<api.VersionList> =>
      this.#get(`${appPath(id)}/versions`, options),
    version: (id: string, version: string, options?: CallOptions): Promise<api.AppDefinition> =>
      this.#get(`${appPath(id)}/versions/${encodeVersion(version)}`, options),
    /** Explains why an app or pod is not running as defined. */
    explain: (id: string, options?: CallOptions): Promise<api.Explanation> => this.#get(`${appPath(id)}/explain`, options),
    ...this.#lifecycle(appPath),
  };

  readonly pods = {
    list: (options?: CallOptions): Promise<readonly api.PodDefinition[]> => this.#get("/v2/pods", options),
    get: (id: string, options?: CallOptions): Promise<api.PodDefinition> => this.#get(podPath(id), options),
    statuses: (options?: EmbedOptions): Promise<readonly api.PodStatus[]> => this.#get("/v2/pods/::status", options),
    status: (id: string, options?: EmbedOptions): Promise<api.PodStatus> => this.#get(`${podPath(id)}::status`, options),
    create: (pod: api.PodInput, options?: ChangeOptions): Promise<WriteResult<api.PodDefinition>> =>
      this.write("POST", "/v2/pods", { ...options, body: pod }),
    put: (id: string, pod: api.PodInput | api.PodDefinition, options?: ChangeOptions): Promise<WriteResult<api.PodDefinition>> =>
      this.write("PUT", podPath(id), { ...options, body: pod }),
    /** Lists the stored versions, newest first. */
    versions: async (id: string, options?: EmbedOptions<"history">): Promise<api.VersionList> => {
      const response = await this.#get<api.VersionList | readonly string[]>(`${podPath(id)}::versions`, options);
      return "versions" in response ? response : { versions: response };
    },
    version: (id: string, version: string, options?: CallOptions): Promise<api.PodDefinition> =>
      this.#get(`${podPath(id)}::versions/${encodeVersion(version)}`, options),
    killInstance: (id: string, instanceId: string, options?: CallOptions): Promise<WriteResult<api.PodInstance>> =>
      this.write("DELETE", `${podPath(id)}::instances/${encodeSegment(instanceId)}`, options),
    ...this.#lifecycle(podPath),
  };

  readonly groups = {
    /** The ID of the root group is `/`. */
    get: (id: string, options?: EmbedOptions): Promise<api.Group> => this.#get(groupPath(id), options),
    /** Creates or replaces a group. Members that the definition omits are removed. */
    put: (id: string, group: api.GroupInput, options?: ChangeOptions): Promise<WriteResult<api.DeploymentResult>> =>
      this.write("PUT", groupPath(id), { ...options, body: group }),
    remove: (id: string, { deleteVolumes, ...options }: RemoveOptions = {}): Promise<WriteResult> =>
      this.write("DELETE", groupPath(id), { ...options, query: { deleteVolumes } }),
  };

  /** The updates of a whole group, such as a Compose project. */
  readonly releases = {
    list: (groupId: string, options?: CallOptions): Promise<api.ReleaseList> => this.#get(releasesPath(groupId), options),
    /** Returns the group to an earlier release. Data and secrets are not reverted. */
    rollBack: (groupId: string, { to, ...options }: ReleaseRollbackOptions = {}): Promise<WriteResult<api.DeploymentResult>> =>
      this.write("POST", `${releasesPath(groupId)}/rollback`, { ...options, query: { to }, body: {} }),
    planRollBack: (groupId: string, { to, ...options }: ReleaseRollbackOptions = {}): Promise<api.Plan> =>
      this.#dryRun("POST", `${releasesPath(groupId)}/rollback`, { ...options, query: { to }, body: {} }),
  };

  readonly projects = {
    list: async (options?: CallOptions): Promise<readonly api.Project[]> =>
      (await this.#get<api.ProjectList>("/v2/projects", options)).projects,
    get: (id: string, options?: CallOptions): Promise<api.Project> => this.#get(`/v2/projects${encodeId(id)}`, options),
    protect: (id: string, body: api.ProtectionRequest, options?: CallOptions): Promise<WriteResult<api.ProjectProtection>> =>
      this.write("PUT", `/v2/projects${encodeId(id)}/protection`, { ...options, body }),
    unprotect: (id: string, options?: CallOptions): Promise<WriteResult<undefined>> =>
      this.write("DELETE", `/v2/projects${encodeId(id)}/protection`, options),
    /** `stop` and `start` also accept the ID of one app. */
    change: (id: string, action: ProjectAction, options?: ChangeOptions): Promise<WriteResult<api.DeploymentResult>> =>
      this.write("POST", `/v2/projects${encodeId(id)}/${action}`, { ...options, body: {} }),
    plan: (id: string, action: ProjectAction, options?: ChangeOptions): Promise<api.Plan> =>
      this.#dryRun("POST", `/v2/projects${encodeId(id)}/${action}`, { ...options, body: {} }),
    variables: (id: string, { values, signal }: CallOptions & { readonly values?: boolean } = {}): Promise<api.VariableList> =>
      this.connection.get(`/v2/variables${encodeId(id)}`, { signal, query: { values } }),
    changeVariables: (id: string, body: api.VariableChange, options?: CallOptions): Promise<WriteResult> =>
      this.write("POST", `/v2/variables${encodeId(id)}`, { ...options, body }),
  };

  readonly deployments = {
    /** The deployments in progress. */
    list: (options?: EmbedOptions<"waitsFor">): Promise<readonly api.Deployment[]> => this.#get("/v2/deployments", options),
    /** Starts a new deployment that undoes the given one. With `force`, cancels the given deployment without a rollback. */
    rollBack: (id: string, options?: ChangeOptions): Promise<WriteResult> => this.write("DELETE", deploymentPath(id), options),
    /** Promotes the canaries of a deployment, or only those of `app`. */
    promote: (id: string, { app, signal }: CallOptions & { readonly app?: string } = {}): Promise<WriteResult> =>
      this.write("POST", `${deploymentPath(id)}/promote`, { signal, query: { app }, body: {} }),
  };

  readonly tasks = {
    list: async (options?: CallOptions): Promise<readonly api.Task[]> =>
      (await this.#get<api.TaskList>("/v2/tasks", options)).tasks,
    ofApp: async (id: string, options?: CallOptions): Promise<readonly api.Task[]> =>
      (await this.#get<api.TaskList>(`${appPath(id)}/tasks`, options)).tasks,
    /** Kills tasks. Marathon replaces them unless `scale` is set. With `wipe`, their persistent volumes are destroyed too. */
    kill: (
      ids: readonly string[],
      { scale, wipe, ...options }: ChangeOptions & { readonly scale?: boolean; readonly wipe?: boolean } = {},
    ): Promise<WriteResult> => this.write("POST", "/v2/tasks/delete", { ...options, query: { scale, wipe }, body: { ids } }),
  };

  readonly queue = {
    list: async (options?: EmbedOptions<"lastUnusedOffers">): Promise<readonly api.QueueItem[]> =>
      (await this.#get<api.Queue>("/v2/queue", options)).queue,
    /** Resets the launch backoff of an app or pod. */
    resetDelay: (id: string, options?: CallOptions): Promise<WriteResult> =>
      this.write("DELETE", `/v2/queue${encodeId(id)}/delay`, options),
  };

  readonly jobs = {
    list: <Embed extends JobEmbed = never>(options?: EmbedOptions<Embed>): Promise<readonly JobWith<Embed>[]> =>
      this.#get("/v1/jobs", options),
    get: <Embed extends JobEmbed = never>(id: string, options?: EmbedOptions<Embed>): Promise<JobWith<Embed>> =>
      this.#get(jobPath(id), options),
    /** Creates or replaces a job together with its schedules. */
    put: (id: string, job: api.JobInput, options?: CallOptions): Promise<WriteResult<api.Job>> =>
      this.write("PUT", `/v0/scheduled-jobs/${encodeSegment(id)}`, { ...options, query: { mayCreate: true }, body: job }),
    /** Fails while the job has active runs, unless `stopRuns` is set. */
    remove: (id: string, { stopRuns, signal }: CallOptions & { readonly stopRuns?: boolean } = {}): Promise<WriteResult> =>
      this.write("DELETE", jobPath(id), { signal, query: { stopCurrentJobRuns: stopRuns } }),
    /** The active runs. */
    runs: (id: string, options?: CallOptions): Promise<readonly api.JobRun[]> => this.#get(`${jobPath(id)}/runs`, options),
    startRun: (
      id: string,
      { resume, ...options }: CallOptions & { readonly resume?: boolean | undefined } = {},
    ): Promise<WriteResult<api.JobRun>> => this.write("POST", `${jobPath(id)}/runs`, { ...options, query: { resume }, body: {} }),
    /** Creates a one-off job and starts its run. Repeating the request fails with the code `alreadyExists`. */
    submit: (job: api.JobInput, options?: CallOptions): Promise<WriteResult<api.JobRun>> =>
      this.write("POST", "/v1/runs", { ...options, body: job }),
    /** The active runs of all jobs, in queue order. */
    queue: ({ limit, signal }: CallOptions & { readonly limit?: number } = {}): Promise<api.RunQueue> =>
      this.connection.get("/v1/runs", { signal, query: { limit } }),
    setPriority: (id: string, runId: string, priority: number, options?: CallOptions): Promise<WriteResult> =>
      this.write("PUT", `${jobPath(id)}/runs/${encodeSegment(runId)}/priority`, { ...options, body: { priority } }),
    stopRun: (id: string, runId: string, options?: CallOptions): Promise<WriteResult> =>
      this.write("POST", `${jobPath(id)}/runs/${encodeSegment(runId)}/actions/stop`, { ...options, body: {} }),
    addSchedule: (id: string, schedule: api.ScheduleInput, options?: CallOptions): Promise<WriteResult<api.Schedule>> =>
      this.write("POST", `${jobPath(id)}/schedules`, { ...options, body: schedule }),
    updateSchedule: (id: string, schedule: api.ScheduleInput, options?: CallOptions): Promise<WriteResult<api.Schedule>> =>
      this.write("PUT", `${jobPath(id)}/schedules/${encodeSegment(schedule.id)}`, { ...options, body: schedule }),
    removeSchedule: (id: string, scheduleId: string, options?: CallOptions): Promise<WriteResult> =>
      this.write("DELETE", `${jobPath(id)}/schedules/${encodeSegment(scheduleId)}`, options),
    explain: (id: string, options?: CallOptions): Promise<api.Explanation> => this.#get(`${jobPath(id)}/explain`, options),
  };

  readonly secrets = {
    list: async (options?: CallOptions): Promise<readonly api.Secret[]> =>
      (await this.#get<api.SecretList>("/v2/secrets", options)).secrets,
    /** Creates or replaces a secret. The response status is 201 if the secret is new. */
    set: (name: string, value: api.SecretInput, options?: CallOptions): Promise<WriteResult<api.Secret>> =>
      this.write("PUT", secretPath(name), { ...options, body: value }),
    /** Fails with the code `inUse` while an app or job refers to the secret, unless `force` is set. */
    remove: (name: string, options?: ChangeOptions): Promise<WriteResult> => this.write("DELETE", secretPath(name), options),
  };

  /** What secrets and variables had before they were replaced or deleted. `project` selects variables instead of secrets. */
  readonly earlierValues = {
    list: async ({ project, signal }: CallOptions & { readonly project?: string | undefined } = {}): Promise<
      readonly api.EarlierValue[]
    > => (await this.connection.get<api.EarlierValueList>("/v2/earlier-values", { signal, query: { project } })).values,
    restore: (body: api.EarlierValueSelection, options?: CallOptions): Promise<WriteResult<api.EarlierValueList>> =>
      this.write("POST", "/v2/earlier-values/restore", { ...options, body }),
    destroy: (body: api.EarlierValueSelection, options?: CallOptions): Promise<WriteResult<api.EarlierValueList>> =>
      this.write("POST", "/v2/earlier-values/destroy", { ...options, body }),
  };

  /** Apps and pods as targets of traffic, with their addresses and the reasons why they receive no traffic. */
  readonly services = {
    /** `app` limits the list to an app, a pod or a group. */
    list: async ({ app, signal }: CallOptions & { readonly app?: string } = {}): Promise<readonly api.ServiceStatus[]> =>
      (await this.connection.get<api.ServiceList>("/v2/services", { signal, query: { app } })).services,
    get: async (id: string, options?: CallOptions): Promise<api.ServiceStatus> =>
      (await this.connection.get<api.ServiceResponse>(`/v2/services${encodeId(id)}`, options)).service,
    /** Lists the DNS servers and proxies. */
    watchers: async (options?: CallOptions): Promise<readonly api.ServiceWatcher[]> =>
      (await this.connection.get<api.ServiceWatcherList>("/v2/services::watchers", options)).watchers,
  };

  readonly networks = {
    list: (options?: CallOptions): Promise<api.NetworkList> => this.#get("/v2/networks", options),
    /** Tests a connection from inside the running tasks of `from`, which takes up to nine seconds. */
    explain: async (body: api.ConnectionQuery, options?: CallOptions): Promise<api.ConnectionExplanation> =>
      (await this.write<api.ConnectionExplanation>("POST", "/v2/networks::explain", { ...options, body })).body,
  };

  readonly certificates = {
    list: async (options?: CallOptions): Promise<readonly api.Certificate[]> =>
      (await this.#get<api.CertificateList>("/v2/certificates", options)).certificates,
    /** Retries a failed ACME order without waiting for its backoff. */
    retry: (host: string, options?: CallOptions): Promise<WriteResult> =>
      this.write("DELETE", `/v2/certificates/${encodeSegment(host)}/delay`, options),
    /** Returns the changes after the cursor `after`, with private keys. If there are none, Marathon waits a few seconds for one. */
    keys: (
      query: { readonly group: readonly string[]; readonly after?: string | undefined; readonly proxy?: string | undefined },
      options?: RepeatedCallOptions,
    ): Promise<api.CertificateKeys> => this.connection.get("/v2/certificates/keys", { ...options, query }),
  };

  /** Evacuations move Marathon's instances off an agent. */
  readonly evacuations = {
    list: async (options?: CallOptions): Promise<readonly api.Evacuation[]> =>
      (await this.connection.get<api.EvacuationList>("/v2/evacuations", options)).evacuations,
    get: (agentId: string, options?: CallOptions): Promise<api.Evacuation> =>
      this.connection.get(`/v2/evacuations/${encodeSegment(agentId)}`, options),
    /** Starts an evacuation, or replaces its options. With `dryRun`, only reports what would happen. */
    put: (
      agentId: string,
      body: api.EvacuationRequest = {},
      { dryRun, signal }: CallOptions & { readonly dryRun?: boolean } = {},
    ): Promise<WriteResult<api.Evacuation>> =>
      this.write("PUT", `/v2/evacuations/${encodeSegment(agentId)}`, { signal, body, query: { dryRun } }),
    /** Ends or cancels an evacuation. The status is 202 if Marathon is going to reactivate the agent. */
    remove: (
      agentId: string,
      { reactivate, signal }: CallOptions & { readonly reactivate?: boolean } = {},
    ): Promise<WriteResult> =>
      this.write("DELETE", `/v2/evacuations/${encodeSegment(agentId)}`, { signal, query: { reactivate } }),
  };

  /** A rebalance moves stateless instances to new or emptier agents. `ids` selects apps, pods or groups. */
  readonly rebalance = {
    plan: ({ ids, signal }: RebalanceOptions = {}): Promise<api.RebalancePlan> =>
      this.connection.get("/v2/rebalance/plan", { signal, query: { id: ids } }),
    /** Queues the moves of a plan. */
    start: (body: api.RebalanceRequest, options?: CallOptions): Promise<WriteResult<api.MoveList>> =>
      this.write("POST", "/v2/rebalance", { ...options, body }),
    moves: async ({ ids, signal }: RebalanceOptions = {}): Promise<readonly api.Move[]> =>
      (await this.connection.get<api.MoveList>("/v2/rebalance", { signal, query: { id: ids } })).moves,
    cancel: ({ ids, signal }: RebalanceOptions = {}): Promise<WriteResult<api.MoveList>> =>
      this.write("DELETE", "/v2/rebalance", { signal, query: { id: ids } }),
  };

  /** Moves, backups, restores, exports and imports of volumes. */
  readonly volumeOperations = {
    list: async ({ target, signal }: TargetOptions = {}): Promise<readonly api.VolumeOperation[]> =>
      (await this.connection.get<VolumeOperations>("/v2/volume-operations", { signal, query: { target } })).operations,
    get: (id: string, options?: CallOptions): Promise<api.VolumeOperation> =>
      this.connection.get(`/v2/volume-operations/${encodeSegment(id)}`, options),
    /** Returns one operation for each set of volumes that stay together. */
    start: async (
      body: api.VolumeOperationRequest,
      { dryRun, signal }: CallOptions & { readonly dryRun?: boolean | undefined } = {},
    ): Promise<readonly api.VolumeOperation[]> =>
      (await this.write<VolumeOperations>("POST", "/v2/volume-operations", { signal, body, query: { dryRun } })).body.operations,
    cancel: async (id: string, options?: CallOptions): Promise<api.VolumeOperation> =>
      (await this.write<api.VolumeOperation>("DELETE", `/v2/volume-operations/${encodeSegment(id)}`, options)).body,
  };

  readonly volumes = {
    /** Changes the size in the definitions that use the volume. Without a size, the volume has no limit. */
    resize: (id: string, sizeMiB: number | undefined, options?: ChangeOptions): Promise<WriteResult> =>
      this.write("PUT", `/v2/volumes/${encodeSegment(id)}/size`, { ...options, body: { sizeMiB } }),
    backups: ({ target, signal }: TargetOptions = {}): Promise<api.Infer<typeof api.volumeBackupListSchema>> =>
      this.connection.get("/v2/volume-backups", { signal, query: { target } }),
    /** `app` limits the list to an app, a pod or a group. `all` adds host paths and external volumes. */
    list: async ({ app, all, signal }: CallOptions & { readonly app?: string; readonly all?: true } = {}): Promise<
      readonly api.Volume[]
    > => (await this.connection.get<api.VolumeList>("/v2/volumes", { signal, query: { app, all } })).volumes,
    /** The images that last wrote the data of a Compose project. */
    keptImages: async (group: string, { signal }: CallOptions = {}): Promise<readonly api.KeptImage[]> =>
      (await this.connection.get<{ images: readonly api.KeptImage[] }>("/v2/kept-images", { signal, query: { group } })).images,
    /** Destroys a volume and its data. With `dryRun`, only checks that this is possible. */
    remove: (id: string, { dryRun, signal }: CallOptions & { readonly dryRun?: boolean } = {}): Promise<WriteResult> =>
      this.write("DELETE", `/v2/volumes/${encodeSegment(id)}`, { signal, query: { dryRun } }),
  };

  /** Dry runs, which describe what a change would do without applying it. */
  readonly plans = {
    /**
     * Checks whether Marathon supports dry runs for apps. Apache Marathon supports them only for groups: for an app, it ignores
     * `dryRun` and makes the change.
     */
    isSupported: async (options?: CallOptions): Promise<boolean> =>
      (await this.info({ ...options, embed: ["hasObjections"] })).hasObjections === true,
    /** A dry run of `apply`. This is safe with any Marathon, because a Marathon that lacks dry runs also lacks this route. */
    apply: (definitions: api.Definitions, options?: ChangeOptions): Promise<api.Plan> =>
      this.#dryRun("POST", "/v2/apply", { ...options, body: definitions }),
    /** Plans the rollback of an app or pod. Like `apply`, this is safe with any Marathon. */
    rollBack: (kind: "apps" | "pods", id: string, { version, ...options }: RollbackOptions = {}): Promise<api.Plan> =>
      this.#dryRun("POST", `/v2/${kind}${encodeId(id)}/rollback`, { ...options, query: { version }, body: {} }),
    restart: (kind: "apps" | "pods", id: string, options?: CallOptions): Promise<api.Plan> =>
      this.#dryRun("POST", `/v2/${kind}${encodeId(id)}/restart`, { ...options, body: {} }),
  };

  /** The stored events and task failures of apps and pods, oldest first. Unlike `recentEvents`, they survive a failover. */
  history({ signal, ...query }: HistoryOptions = {}): Promise<api.History> {
    return this.connection.get("/v2/history", { signal, query });
  }

  /** The most recent events, oldest first. */
  recentEvents({ types, signal }: CallOptions & Pick<EventOptions<api.EventType>, "types"> = {}): Promise<
    readonly api.ApiEvent[]
  > {
    return this.connection.get("/v2/events/recent", { signal, query: { event_type: types } });
  }

  /**
   * Follows Marathon's events until the signal aborts or the caller leaves the loop. After a disconnect, the stream resumes from
   * the last event that it received. If it cannot resume, for example after a failover, it yields `missed`. To keep a copy of
   * Marathon's state, read the state at the first `connected` and at every `missed`.
   */
  events<Type extends api.EventType = api.EventType>({ types, ...options }: EventOptions<Type> = {}): AsyncGenerator<
    StreamItem<api.ApiEvent<Type>>,
    void
  > {
    let lastId: string | undefined;
    let isFirst = true;
    return reconnecting<api.ApiEvent<Type>>(
      (call) =>
        this.connection
          .open("GET", "/v2/events", {
            ...call,
            query: { event_type: types },
            headers: { Accept: "text/event-stream", ...(lastId !== undefined && { "Last-Event-ID": lastId }) },
          })
          .then(requireEventStream),
      async function* (response) {
        // Resuming requires an event ID. There is none if no event has arrived yet, or if the server is Apache Marathon, whose
        // events have no IDs.
        if (!isFirst && lastId === undefined) yield { kind: "missed" };
        isFirst = false;
        for await (const { type, data, id } of serverSentEvents(response)) {
          lastId = id;
          yield type === "events_missed" ? { kind: "missed" } : { kind: "event", event: parseEvent(data, response) };
        }
      },
      options,
    );
  }

  /**
   * Streams all services and then their changes. The stream ends when the leader changes. It does not reconnect, because every
   * connection starts with a new snapshot.
   */
  async *watchServices({ watcher, idleTimeoutMs, ...options }: WatchOptions = {}): AsyncGenerator<api.ServiceWatchEvent, void> {
    const request = {
      ...options,
      query: { ...watcher, reservedPorts: watcher?.reservedPorts?.map(String) },
      bodyTimeoutMs: idleTimeoutMs,
    };
    yield* jsonLines(await this.connection.open("GET", "/v2/services::watch", request));
  }

  /** Reports the progress of a watcher. Fails with the code `notFound` if the stream is closed. */
  async reportWatch(watchId: string, report: api.WatchReport, options?: RepeatedCallOptions): Promise<void> {
    await this.write("POST", `/v2/services::watch/${encodeSegment(watchId)}`, { ...options, body: report });
  }

  /** Sends any write, and collects its deployment ID and warnings. */
  async write<Body = unknown>(
    method: Exclude<Method, "GET">,
    path: string,
    { force, accept, query, ...options }: RequestOptions & ChangeOptions = {},
  ): Promise<WriteResult<Body>> {
    const request = { ...options, query: { force: force ? true : undefined, enforce: accept && true, accept, ...query } };
    const { status, headers, body } = await this.connection.request<Body>(method, path, request);
    const deploymentId = headers["marathon-deployment-id"] ?? (body as Partial<api.DeploymentResult> | undefined)?.deploymentId;
    const warnings = [...(headers["warning"] ?? "").matchAll(/299 - "((?:[^"\\]|\\.)*)"/g)];
    return { status, body, deploymentId, warnings: warnings.map(([, text = ""]) => text.replace(/\\(.)/g, "$1")) };
  }

  /** The lines of all present and past tasks of an app or group. The agents search their own files. */
  logs(options: api.LogQuery & CallOptions): AsyncGenerator<api.LogRecord, undefined> {
    return searchLogs(this.connection, "/v2/logs", options);
  }

  /** The current resource usage of all apps, or of one app, pod or group. Marathon queries the agents of their tasks. */
  resourceUsage({ appId, tasks, signal }: UsageOptions = {}): Promise<api.AppsUsage> {
    return this.connection.get("/v2/usage", { signal, query: { appId, tasks } });
  }

  /** The resource usage of an app or pod in the last 24 hours. */
  usageHistory(
    appId: string,
    { period, ...options }: CallOptions & { readonly period?: api.UsagePeriod } = {},
  ): Promise<api.UsageHistory> {
    return this.connection.get("/v2/usage/history", { ...options, query: { appId, period } });
  }

  #get<T>(path: string, { embed, signal }: EmbedOptions = {}): Promise<T> {
    return this.connection.get(path, { signal, query: { embed } });
  }

  async #dryRun(method: "POST" | "PUT", path: string, options: RequestOptions & ChangeOptions): Promise<api.Plan> {
    const query = { ...options.query, dryRun: true };
    return (await this.write<api.Plan>(method, path, { ...options, query, isReadOnly: true })).body;
  }

  #lifecycle(pathOf: (id: string) => string): Lifecycle {
    return {
      restart: (id, options) => this.write("POST", `${pathOf(id)}/restart`, { ...options, body: {} }),
      rollBack: (id, { version, ...options } = {}) =>
        this.write("POST", `${pathOf(id)}/rollback`, { ...options, query: { version }, body: {} }),
      remove: (id, { deleteVolumes, ...options } = {}) =>
        this.write("DELETE", pathOf(id), { ...options, query: { deleteVolumes } }),
    };
  }
}

type RebalanceOptions = CallOptions & { readonly ids?: readonly string[] | undefined };

/** The operations that apps and pods share. */
export interface Lifecycle {
  /** Replaces all instances, following the upgrade strategy. */
  readonly restart: (id: string, options?: ChangeOptions) => Promise<WriteResult<api.DeploymentResult>>;
  /** Rolls back only this app or pod, even if its deployment also changes others. */
  readonly rollBack: (id: string, options?: RollbackOptions) => Promise<WriteResult<api.DeploymentResult>>;
  readonly remove: (id: string, options?: RemoveOptions) => Promise<WriteResult>;
}

/**
 * Escapes everything except the slashes. An unescaped `?` or `#` would truncate the ID, whereas the server must receive the whole
 * ID in order to reject it.
 * @returns an empty string for the root, otherwise a path with a leading slash
 */
function encodeId(id: string): string {
  // For an empty ID, return a path that `Connection` rejects. Only the explicit ID "/" means the root group.
  if (id === "") return "/";
  const segments = id.split("/").filter((segment) => segment !== "");
  return segments.map((segment) => `/${encodeSegment(segment)}`).join("");
}

function encodeVersion(version: string): string {
  return encodeSegment(version).replaceAll("%3A", ":");
}

const appPath = (id: string): string => `/v2/apps${encodeId(id)}`;
const podPath = (id: string): string => `/v2/pods${encodeId(id)}`;
const groupPath = (id: string): string => `/v2/groups${encodeId(id)}`;
export type ProjectAction = "stop" | "start" | "restart";

const releasesPath = (groupId: string): string => `/v2/releases${encodeId(groupId)}`;
const secretPath = (name: string): string => `/v2/secrets${encodeId(name)}`;
const jobPath = (id: string): string => `/v1/jobs/${encodeSegment(id)}`;
const deploymentPath = (id: string): string => `/v2/deployments/${encodeSegment(id)}`;
