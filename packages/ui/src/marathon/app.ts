import type * as api from "@mesolite/api";

/** The URL that the `apps` query requests. The page prefetches it. */
export const appsPath = "../v2/apps?embed=unreachable&embed=restarts&embed=rollout";

/** The app fields that the UI shows. A pod is converted to the same shape, but only the required fields are guaranteed. */
export interface App
  extends
    Definition,
    Pick<api.App, "tasksUnreachable" | "tasksUnconfirmed" | "lastTaskFailure" | "restarts" | "rollout" | "ended">,
    Record<"tasksStaged" | "tasksRunning" | "tasksHealthy" | "tasksUnhealthy", number> {
  readonly deployments: readonly Pick<api.Deployment, "id">[];
  readonly tasks?: readonly Instance[];
  /** Present if this object represents a pod. */
  readonly pod?: api.PodStatus;
}

type OptionalField =
  | "cmd"
  | "args"
  | "disk"
  | "gpus"
  | "networkBandwidth"
  | "role"
  | "labels"
  | "constraints"
  | "acceptedResourceRoles"
  | "container"
  | "portDefinitions"
  | "requirePorts"
  | "instanceNumbers"
  | "onEveryAgent"
  | "autoscale"
  | "sidecar"
  | "compose"
  | "schedule"
  | "spread"
  | "upgradeStrategy"
  | "version"
  | "versionInfo";

/** With `onEveryAgent`, `instances` is the number of matching agents. */
export interface Definition extends Pick<api.App, "id" | "cpus" | "mem" | "instances">, Partial<Pick<api.App, OptionalField>> {
  readonly healthChecks?: readonly HealthCheck[];
}

export type HealthCheck = Partial<api.HealthCheck>;

/** A task of an app, or one container of a pod instance. */
export interface Instance
  extends
    Pick<api.Task, "id" | "host" | "state">,
    Partial<
      Pick<api.Task, "appId" | "slaveId" | "version" | "ports" | "stagedAt" | "startedAt" | "heldBack" | "unconfirmedSince">
    > {
  /** The message of a container's last status update. */
  readonly message?: string;
  /** Present for a container of a pod. */
  readonly container?: { readonly name: string; readonly instanceId: string };
  readonly localVolumes?: readonly Pick<api.LocalVolume, "containerPath">[];
  /** Absent if there are no health checks. */
  readonly healthCheckResults?: readonly Pick<api.HealthCheckResult, "alive" | "lastFailureCause">[];
}
