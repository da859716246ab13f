import type { PodStatus } from "./pod-status.ts";

/** The list of all apps. */
export const appsPath = "../v2/apps?embed=unreachable";

/** The parts of Marathon's App JSON that the pages show. `mem` and `disk` in MiB. */
export interface App extends Definition {
  readonly tasksStaged: number;
  readonly tasksRunning: number;
  readonly tasksHealthy: number;
  readonly tasksUnhealthy: number;
  /** Absent where `tasks` are there. */
  readonly tasksUnreachable?: number;
  readonly deployments: readonly { readonly id: string }[];
  readonly tasks?: readonly Instance[];
  readonly lastTaskFailure?: TaskFailure;
  /** Where this stands for a pod. */
  readonly pod?: PodStatus;
}

export interface Definition {
  readonly id: string;
  readonly cmd?: string;
  readonly args?: readonly string[];
  readonly cpus: number;
  readonly mem: number;
  readonly disk?: number;
  readonly gpus?: number;
  /** In Mbit/s. */
  readonly networkBandwidth?: number;
  readonly instances: number;
  readonly role?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly constraints?: readonly (readonly string[])[];
  readonly acceptedResourceRoles?: readonly string[];
  readonly container?: {
    readonly type?: string;
    readonly docker?: { readonly image?: string };
    readonly volumes?: readonly { readonly containerPath: string; readonly persistent?: { readonly size: number } }[];
    readonly portMappings?: readonly { readonly containerPort?: number; readonly name?: string }[];
  };
  readonly portDefinitions?: readonly { readonly port?: number; readonly name?: string }[];
  readonly requirePorts?: boolean;
  readonly healthChecks?: readonly HealthCheck[];
  readonly instanceNumbers?: boolean;
  /** Then `instances` is how many agents match. */
  readonly onEveryAgent?: boolean;
  readonly spread?: readonly string[];
  readonly upgradeStrategy?: { readonly minimumHealthCapacity: number; readonly maximumOverCapacity: number };
  readonly version?: string;
  readonly versionInfo?: { readonly lastScalingAt: string; readonly lastConfigChangeAt: string };
}

export interface HealthCheck {
  readonly protocol?: string;
  readonly path?: string;
  readonly command?: { readonly value: string };
  readonly intervalSeconds?: number;
}

export interface TaskFailure {
  readonly taskId: string;
  readonly slaveId?: string;
  readonly message: string;
  readonly state: string;
  readonly timestamp: string;
  readonly host: string;
}

export interface Instance {
  readonly id: string;
  readonly appId?: string;
  readonly host: string;
  readonly slaveId?: string;
  readonly state: string;
  readonly version?: string;
  readonly ports?: readonly number[];
  readonly stagedAt?: string;
  readonly startedAt?: string;
  readonly heldBack?: string;
  /** What it said last. */
  readonly message?: string;
  /** Of a pod: which of its containers this is, and of which instance. */
  readonly container?: { readonly name: string; readonly instanceId: string };
  /** Its data, which stays on its host when it ends. */
  readonly localVolumes?: readonly { readonly containerPath: string }[];
  /** Absent where nothing checks it. */
  readonly healthCheckResults?: readonly { readonly alive: boolean; readonly lastFailureCause?: string | null }[];
}
