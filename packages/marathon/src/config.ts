import type { MachineNetwork } from "@mesolite/base";
import { coreFlagDefaults, type CoreFlagValues } from "@mesolite/base/flags";
import { type Acls, limitedGroups } from "@mesolite/http-api";
import { marathonCoreFlags } from "./core-flags.ts";

/**
 * The flags that the core needs, with the names and defaults of Marathon 1.11. Durations are in milliseconds unless the name says
 * otherwise.
 */
export interface MarathonConfig extends CoreFlagValues<typeof marathonCoreFlags> {
  /** The `host:port` and the URL at which this process serves HTTP. */
  readonly leaderHostPort: string;
  readonly leaderUrl: string;
  readonly version: string;
  readonly buildref: string;
  readonly master: string;
  /** The URL scheme of the master's web UI. Defaults to http. */
  readonly masterScheme?: "http" | "https";
  readonly hostname: string;
  readonly webuiUrl: string;
  readonly mesosUser: string;
  readonly mesosRole: string;
  readonly principal?: string;
  /** The ACLs of the REST API. If absent, every request is allowed. */
  readonly acls?: Acls | undefined;
  /** Identifies the key that encrypts secrets, without revealing it. Absent if no key is configured. */
  readonly secretKeyId?: string | undefined;
  /** The further keys that decrypt secrets. */
  readonly otherSecretKeyIds?: readonly string[] | undefined;
  /** Whether the agents resolve `artifact:` URIs themselves. */
  readonly keepsArtifactUris?: boolean | undefined;
  readonly frameworkName: string;
  readonly failoverTimeoutSeconds: number;
  readonly checkpoint: boolean;
  readonly ha: boolean;
  readonly executor: string;
  readonly localPortMin: number;
  readonly localPortMax: number;
  readonly envVarsPrefix?: string;
  /** The platforms of each stored image, by its ID. */
  readonly imagePlatforms?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The IDs of the stored images and the paths of the project files that are being restored from the backup repository. */
  readonly restoringContent?: Readonly<Record<string, true>> | undefined;
  /** The content of --cluster_network. It is null if Marathon's own machine lacks the network, which other machines may have. */
  readonly network?: MachineNetwork | null | undefined;
  readonly defaultNetworkName?: string;
  readonly mesosBridgeName: string;
  readonly maxApps?: number;
  readonly acceptedResourceRolesDefaultBehavior: "any" | "unreserved" | "reserved";
  readonly newGroupEnforceRole: "off" | "top";
  readonly enableFeatures: readonly string[];
  readonly maintenanceMode: boolean;
  readonly drainingSeconds: number;
  readonly gpuSchedulingBehavior: "restricted" | "unrestricted";
  readonly taskLaunchConfirmTimeoutMs: number;
  readonly taskLaunchTimeoutMs: number;
  readonly reconciliationInitialDelayMs: number;
  readonly reconciliationIntervalMs: number;
  readonly scaleAppsInitialDelayMs: number;
  readonly scaleAppsIntervalMs: number;
  readonly taskLostExpungeInitialDelayMs: number;
  readonly taskLostExpungeIntervalMs: number;
  readonly declineOfferDurationMs: number;
  readonly minReviveOffersIntervalMs: number;
  readonly suppressOffers: boolean;
  /** Whether apps and pods without a `spread` field are spread over agents. */
  readonly spreadInstances: boolean;
  readonly launchTokens: number;
  readonly launchTokenRefreshIntervalMs: number;
  readonly maxInstancesPerOffer: number;
  readonly maxRunningDeployments: number;
  readonly killChunkSize: number;
  readonly killRetryTimeoutMs: number;
  /** The path of the file given by --backup_location. */
  readonly backupLocation?: string;
  readonly maxConcurrentHealthChecks: number;
  /** Whether clients may register HTTP callbacks for events. */
  readonly takesCallbacks: boolean;
  /** Whether /metrics/prometheus is enabled. Defaults to true. */
  readonly metricsPrometheus?: boolean;
  /** Only reported by /v2/info. The core does not use these values. */
  readonly info: InfoConfig;
}

export interface InfoConfig {
  readonly marathon: Readonly<Record<string, unknown>>;
  readonly zookeeper: Readonly<Record<string, unknown>> & { readonly zk: string };
  readonly http: Readonly<Record<string, unknown>>;
}

export const defaultConfig: MarathonConfig = {
  ...coreFlagDefaults(marathonCoreFlags),
  leaderHostPort: "localhost:8080",
  leaderUrl: "http://localhost:8080",
  version: "1.11.24",
  buildref: "mesolite",
  master: "localhost:5050",
  hostname: "localhost",
  webuiUrl: "http://localhost:8080",
  mesosUser: "root",
  mesosRole: "*",
  frameworkName: "marathon",
  failoverTimeoutSeconds: 604_800,
  checkpoint: true,
  ha: true,
  executor: "//cmd",
  localPortMin: 10_000,
  localPortMax: 20_000,
  mesosBridgeName: "mesos-bridge",
  acceptedResourceRolesDefaultBehavior: "any",
  newGroupEnforceRole: "off",
  enableFeatures: [],
  maintenanceMode: true,
  drainingSeconds: 0,
  gpuSchedulingBehavior: "restricted",
  taskLaunchConfirmTimeoutMs: 300_000,
  taskLaunchTimeoutMs: 300_000,
  reconciliationInitialDelayMs: 15_000,
  reconciliationIntervalMs: 600_000,
  scaleAppsInitialDelayMs: 15_000,
  scaleAppsIntervalMs: 300_000,
  taskLostExpungeInitialDelayMs: 300_000,
  taskLostExpungeIntervalMs: 30_000,
  declineOfferDurationMs: 120_000,
  minReviveOffersIntervalMs: 5_000,
  suppressOffers: true,
  spreadInstances: true,
  launchTokens: 100,
  launchTokenRefreshIntervalMs: 30_000,
  maxInstancesPerOffer: 5,
  maxRunningDeployments: 100,
  killChunkSize: 100,
  killRetryTimeoutMs: 30_000,
  maxConcurrentHealthChecks: 256,
  takesCallbacks: false,
  info: {
    marathon: {
      leader_proxy_connection_timeout_ms: 5000,
      leader_proxy_read_timeout_ms: 10000,
      mesos_heartbeat_failure_threshold: 5,
      mesos_heartbeat_interval: 15000,
      offer_matching_timeout: 3000,
      on_elected_prepare_timeout: 180000,
      store_cache: true,
      task_reservation_timeout: 20000,
    },
    zookeeper: {
      zk: "", // The default is empty, which means that Marathon's state is not stored in ZooKeeper.
      zk_compression: true,
      zk_compression_threshold: 65536,
      zk_connection_timeout: 10000,
      zk_max_node_size: 1024000,
      zk_session_timeout: 10000,
      zk_timeout: 10000,
    },
    http: { http_port: 8080, https_port: 8443 },
  },
};

/**
 * Sets the ACLs of a config. If the ACLs restrict principals to certain app groups, this also sets `acls_limit_groups` in
 * /v2/info. That field tells `mesolite doctor` that the master and agents need ACLs too.
 */
export function withAcls(config: MarathonConfig, acls: Acls): MarathonConfig {
  const { acls_limit_groups: _, ...marathon } = config.info.marathon;
  const limit = limitedGroups(acls).length > 0 ? { acls_limit_groups: true } : {};
  return { ...config, acls, info: { ...config.info, marathon: { ...marathon, ...limit } } };
}

export function withSecretKeys(config: MarathonConfig, [secretKeyId, ...otherSecretKeyIds]: readonly string[]): MarathonConfig {
  return { ...config, secretKeyId, otherSecretKeyIds };
}
