import { errorMessage } from "@mesolite/base/error-message";
import type { Credentials } from "@mesolite/http-api";
import { defaultConfig, type MarathonConfig, pathOfUri } from "@mesolite/marathon";
import { masterLocator, ownUser } from "@mesolite/net";
import { hostname } from "node:os";
import { marathonCoreFlags } from "@mesolite/marathon/core-flags";
import { coreFlagValues, type Logger, readTextFile } from "@mesolite/runtime";
import {
  aclsFlag,
  canOthersRead,
  clusterNetworkFile,
  coordinationAddress,
  type CoordinationOptions,
  reloadingAddress,
  reloadingCredential,
  reloadingDigests,
  reloadingFile,
  type Reloading,
  credentialsFlag,
  derivedFrom,
  isCoordinationUrl,
  makeDir,
  marathonUrlsFlag,
  exposureWarning,
  worldReadableWarning,
  operatorTokens,
  loadOrCreateSecretKey,
  pagesDir,
  readSecretFile,
  reloadingSecretKey,
  type SecretBox,
  StartError,
  withoutCredentials,
  zookeeperSecurity,
  OptionalParts,
} from "@mesolite/service";
import { reloadingRebuilds, reloadingRepository, repositoryFromFlags } from "./backup/repository-options.ts";
import { acmeOptionsFromFlags } from "./acme-options.ts";
import type { MarathonOptions } from "./marathon-options.ts";
import type { MarathonServerFlags } from "./flags.ts";

const invalidFlag = 112;

/**
 * Converts Marathon's flags to options.
 * @throws StartError that names the invalid flag
 */
export function marathonOptionsFromFlags(flags: MarathonServerFlags, log: Logger): MarathonOptions {
  const master = flags.master;
  checkMaster(master);
  const zk = zookeeperOf(flags, master, log);
  if (zk !== undefined && !flags.ha) log.warn("--disable_ha has no effect: with state in ZooKeeper, a leader is always elected");
  const dataDir = flags.data_dir;
  if (zk === undefined) {
    makeDir("marathon", "data_dir", dataDir);
    log.info(`--zk is not set: storing state in the embedded store in ${dataDir} (--data_dir)`);
  }
  const usesZooKeeper = zk !== undefined || isCoordinationUrl(master);
  const digests = reloadingDigests("marathon", flags.zk_digests_file, log, invalidFlag);
  const security = usesZooKeeper ? { ...zookeeperSecurity("marathon", flags, log, invalidFlag), digests } : {};
  const session = { sessionTimeoutMs: flags.zk_session_timeout, security };
  const port = flags.http_port;
  const https = httpsOf(flags);
  const httpAddress = flags.http_address;
  const credentials = credentialsOf(flags, log);
  const [address, first] = https?.isOnly ? [https.address, https.port] : [httpAddress, port];
  const missingTls = https?.isOnly ? undefined : https ? "--disable_http" : "--ssl_keystore_path";
  const exposure = exposureWarning("marathon", address, first, credentials ? [] : ["http_credentials"], missingTls);
  const secrets = secretsOf(flags, zk === undefined ? dataDir : undefined, log);
  const options: MarathonOptions = {
    auditLog: flags.audit_log,
    httpAddress,
    httpPort: port,
    https,
    dataDir,
    ...coordinationOf(flags, zk, session, log),
    core: {
      ...coreConfig(flags, master, `${https?.isOnly ? "https" : "http"}://${hostnameOf(flags)}:${first}`, zk),
      secretKeyId: secrets?.keyId,
      ...(flags.artifact_peers.length > 0 && { keepsArtifactUris: true }),
    },
    network: flags.cluster_network ? clusterNetworkFile(flags.cluster_network, log) : undefined,
    acls: aclsFlag("marathon", flags, log, invalidFlag),
    secrets,
    acme: acmeOptionsFromFlags(flags, secrets !== undefined, new OptionalParts(dataDir, log)),
    repository: repositoryFromFlags(flags, zk === undefined ? dataDir : undefined, log),
    repositoryCheck:
      flags.backup_check_schedule === "off" ? undefined : { cron: flags.backup_check_schedule, parts: flags.backup_check_parts },
    latestRepository: reloadingRepository(flags, log),
    rebuilds: reloadingRebuilds(flags, log),
    proxyTimeouts: {
      connectTimeoutMs: flags.leader_proxy_connection_timeout,
      readTimeoutMs: flags.leader_proxy_read_timeout,
    },
    maxRequests: flags.http_max_concurrent_requests,
    artifacts: artifactsOf(flags, log),
    clusterApi: clusterApiOf(flags),
    gzip: flags.http_compression,
    credentials,
    proxyPrincipals: flags.proxy_principals.split(",").map((principal) => principal.trim()),
    masterCredential: masterCredentialOf(flags, log),
    allowOrigins: (flags.access_control_allow_origin ?? "")
      .split(",")
      .map((origin) => origin.trim())
      .filter((origin) => origin !== ""),
    heartbeatsMissed: flags.mesos_heartbeat_failure_threshold,
    callbacks: callbacksOf(flags),
    eventStreamFrames: flags.event_stream_max_outstanding_messages,
    pagesDir: pagesDir(),
    flags,
    log,
  };
  if (exposure !== undefined) log.warn(exposure);
  return options;
}

function clusterApiOf({ cluster_api: url }: MarathonServerFlags): string | undefined {
  if (url === undefined) return undefined;
  if (/^https?:\/\/[^/@]+\/?$/.test(url) && URL.canParse(url)) return new URL(url).origin;
  throw new StartError("marathon: --cluster_api: expected https://HOST:PORT, without a path or credentials", invalidFlag);
}

function callbacksOf(flags: MarathonServerFlags): MarathonOptions["callbacks"] {
  if (flags.event_subscriber === undefined) return undefined;
  return { urls: flags.http_endpoints, slowMs: flags.http_event_callback_slow_consumer_timeout };
}

/**
 * Validates --master at startup. Otherwise an invalid value would be reported only after Marathon has started listening and has
 * been elected. ZooKeeper addresses are validated separately.
 */
function checkMaster(master: string): void {
  if (master === "local") {
    const advice = "an embedded master is not supported; specify host:port, or run mesolite up";
    throw new StartError(`marathon: --master=local: ${advice}`, invalidFlag);
  }
  if (isCoordinationUrl(master)) return;
  const locator = masterLocator(master, { readFile: readTextFile });
  if (!locator.ok) throw new StartError(`marathon: --master: ${locator.error}`, invalidFlag);
}

/**
 * Returns Marathon's ZooKeeper address. This is --zk if it is set. Otherwise, if --master is a ZooKeeper URL, it is the path
 * /marathon on the same ensemble. Returns undefined for a standalone Marathon.
 */
function zookeeperOf(flags: MarathonServerFlags, master: string, log: Logger): string | undefined {
  if (flags.isSet("zk")) return coordinationAddress("marathon", "zk", flags.zk, invalidFlag);
  if (!isCoordinationUrl(master)) return undefined;
  const derived = withMarathonPath(coordinationAddress("marathon", "master", master, invalidFlag));
  log.info(`--zk is not set: using ${withoutCredentials(derived)} for state and leader election, derived from --master`);
  return derived;
}

function withMarathonPath(address: string): string {
  return `${address.replace(/^(\w+:\/\/[^/]+).*$/, "$1")}/marathon`;
}

function coordinationOf(
  flags: MarathonServerFlags,
  zk: string | undefined,
  session: Pick<CoordinationOptions, "sessionTimeoutMs" | "security">,
  log: Logger,
): Pick<MarathonOptions, "zookeeper" | "masterZooKeeper"> {
  const master = isCoordinationUrl(flags.master)
    ? coordinationAddress("marathon", "master", flags.master, invalidFlag)
    : undefined;
  const latestMaster = master === undefined ? undefined : reloadingAddress(flags, "master", master, log);
  const latestZk = flags.isSet("zk")
    ? reloadingAddress(flags, "zk", flags.zk, log)
    : latestMaster && derivedFrom(latestMaster, withMarathonPath);
  return {
    zookeeper: zk === undefined ? undefined : { address: zk, latestAddress: latestZk, ...session },
    masterZooKeeper: master === undefined ? undefined : { address: master, latestAddress: latestMaster, ...session },
  };
}

/**
 * Returns the HTTPS options. Apache Marathon also accepts the keystore settings as `MESOSPHERE_KEYSTORE_*` environment variables.
 * The flag parser has already read these variables into `flags`.
 */
function httpsOf(flags: MarathonServerFlags): MarathonOptions["https"] {
  const path = flags.ssl_keystore_path;
  const isOnly = flags.disable_http;
  if (!path) {
    if (!isOnly) return undefined;
    const advice = "enable HTTPS with --ssl_keystore_path, or remove --disable_http";
    throw new StartError(`marathon: --disable_http: Marathon would have no listener; ${advice}`, invalidFlag);
  }
  const file = { option: "--ssl_keystore_path", path };
  return {
    address: flags.https_address,
    port: flags.https_port,
    identity: { certificate: file, key: file, password: flags.ssl_keystore_password, isTrusted: true },
    isOnly,
  };
}

/** Combines the credential from the command line (as in Apache Marathon), the credentials file and token authentication. */
function credentialsOf(flags: MarathonServerFlags, log: Logger): MarathonOptions["credentials"] {
  const text = flags.http_credentials;
  const listed = credentialsFlag("marathon", "http_credentials_file", flags, log, invalidFlag);
  const principalOf = operatorTokens("marathon", flags, log, invalidFlag);
  if (text === undefined && listed === undefined && principalOf === undefined) return undefined;
  const colon = text?.indexOf(":") ?? 0;
  if (text !== undefined && colon < 1) throw new StartError("marathon: --http_credentials: expected user:password", invalidFlag);
  const own: Credentials = new Map(text === undefined ? [] : [[text.slice(0, colon), text.slice(colon + 1)]]);
  const duplicate = [...own.keys()].find((user) => listed?.current.has(user));
  if (duplicate !== undefined)
    throw new StartError(`marathon: --http_credentials: "${duplicate}" is also defined in --http_credentials_file`, invalidFlag);
  const principals = listed ? derivedFrom(listed, (current) => new Map([...current, ...own])) : { current: own };
  return { principals, principalOf, realm: flags.http_realm };
}

/** @param dataDir set only for a standalone Marathon, which generates a key in that directory if --secret_key_file is not set */
function secretsOf(flags: MarathonServerFlags, dataDir: string | undefined, log: Logger): SecretBox | undefined {
  const given = flags.secret_key_file;
  if (given === undefined && dataDir === undefined) return undefined;
  try {
    return given === undefined ? loadOrCreateSecretKey(`${dataDir}/secret.key`, log) : reloadingSecretKey(given, log);
  } catch (error) {
    const source = given === undefined ? `--data_dir=${dataDir}: secret.key` : `--secret_key_file=${given}`;
    throw new StartError(`marathon: ${source}: ${errorMessage(error)}`, invalidFlag);
  }
}

/**
 * Returns Marathon's credential for the master. Setting a secret is enough to enable authentication, because old versions of
 * Marathon have no `--mesos_authentication` flag.
 */
function masterCredentialOf(flags: MarathonServerFlags, log: Logger): MarathonOptions["masterCredential"] {
  const principal = flags.mesos_authentication_principal;
  const secret = masterSecretOf(flags, log);
  const isWanted = flags.isSet("mesos_authentication") ? flags.mesos_authentication : secret !== undefined;
  if (!isWanted) return undefined;
  if (principal !== undefined && secret !== undefined) return reloadingCredential(principal, secret);
  const missing = principal === undefined ? "principal=NAME" : "secret_file=PATH";
  throw new StartError(`marathon: --mesos_authentication: --mesos_authentication_${missing} is missing`, invalidFlag);
}

function masterSecretOf(flags: MarathonServerFlags, log: Logger): Reloading<string> | undefined {
  const [given, path] = [flags.mesos_authentication_secret, flags.mesos_authentication_secret_file];
  if (given !== undefined) return { current: given };
  return path === undefined ? undefined : reloadingFile(path, () => readMasterSecret(path, log), log);
}

function readMasterSecret(path: string, log: Logger): string {
  try {
    const secret = readSecretFile(path).replace(/\r?\n$/, ""); // Editors add a trailing line break.
    if (canOthersRead(path)) log.warn(worldReadableWarning("mesos_authentication_secret_file", path));
    return secret;
  } catch (error) {
    const problem = `cannot read the file: ${errorMessage(error)}`;
    throw new StartError(`marathon: --mesos_authentication_secret_file=${path}: ${problem}`, invalidFlag);
  }
}

function hostnameOf(flags: MarathonServerFlags): string {
  return flags.hostname || hostname();
}

function backupLocationOf(flags: MarathonServerFlags): string | undefined {
  const uri = flags.backup_location;
  const path = uri === undefined ? undefined : pathOfUri(uri);
  if (path?.ok === false) throw new StartError(`marathon: --backup_location: ${path.error}`, invalidFlag);
  return path?.value;
}

function artifactsOf(flags: MarathonServerFlags, log: Logger): MarathonOptions["artifacts"] {
  const directory = artifactStoreOf(flags, log);
  if (directory === undefined) return undefined;
  const local = {
    directory,
    maxBytes: flags.artifact_store_size,
    maxTeamBytes: flags.artifact_team_size,
    gcDelayMs: flags.artifact_gc_delay,
  };
  if (flags.artifact_peers.length === 0) return local;
  if (flags.secret_key_file === undefined)
    throw new StartError(
      "marathon: --artifact_peers requires --secret_key_file, with the same key on all instances",
      invalidFlag,
    );
  const peers = marathonUrlsFlag("marathon", "artifact_peers", flags, httpsOf(flags) ? "https" : "http", log);
  return { ...local, peers };
}

/**
 * Returns the directory of the artifact store. Apache Marathon also supported HDFS addresses. Marathon still starts with such an
 * address, but uploads are disabled.
 */
function artifactStoreOf(flags: MarathonServerFlags, log: Logger): string | undefined {
  const address = flags.artifact_store;
  if (address === undefined) return undefined;
  const path = pathOfUri(address.startsWith("/") ? `file://${address}` : address);
  if (path.ok) return path.value;
  log.warn(`--artifact_store=${address} is not a local directory (file:///DIRECTORY); artifact uploads are disabled`);
  return undefined;
}

function coreConfig(flags: MarathonServerFlags, master: string, url: string, zk: string | undefined): MarathonConfig {
  const maxApps = flags.max_apps;
  const defaultNetworkName = flags.default_network_name;
  const envVarsPrefix = flags.env_vars_prefix;
  const principal = flags.mesos_authentication_principal;
  const backupLocation = backupLocationOf(flags);
  const base: MarathonConfig = {
    ...defaultConfig,
    ...coreFlagValues(marathonCoreFlags, flags),
    leaderHostPort: url.replace(/^https?:\/\//, ""),
    leaderUrl: url,
    master,
    hostname: hostnameOf(flags),
    webuiUrl: flags.webui_url ?? url,
    mesosUser: flags.mesos_user ?? ownUser(),
    mesosRole: flags.mesos_role,
    frameworkName: flags.framework_name,
    failoverTimeoutSeconds: flags.failover_timeout,
    checkpoint: flags.checkpoint,
    ha: flags.ha,
    executor: flags.executor,
    localPortMin: flags.local_port_min,
    localPortMax: flags.local_port_max,
    ...(envVarsPrefix === undefined ? {} : { envVarsPrefix }),
    ...(principal === undefined ? {} : { principal }),
    ...(maxApps === undefined ? {} : { maxApps }),
    ...(backupLocation === undefined ? {} : { backupLocation }),
    taskLaunchConfirmTimeoutMs: flags.task_launch_confirm_timeout,
    taskLaunchTimeoutMs: flags.task_launch_timeout,
    reconciliationInitialDelayMs: flags.reconciliation_initial_delay,
    reconciliationIntervalMs: flags.reconciliation_interval,
    scaleAppsInitialDelayMs: flags.scale_apps_initial_delay,
    scaleAppsIntervalMs: flags.scale_apps_interval,
    taskLostExpungeInitialDelayMs: flags.task_lost_expunge_initial_delay,
    taskLostExpungeIntervalMs: flags.task_lost_expunge_interval,
    declineOfferDurationMs: flags.decline_offer_duration,
    minReviveOffersIntervalMs: flags.min_revive_offers_interval,
    suppressOffers: flags.suppress_offers,
    launchTokens: flags.launch_tokens,
    launchTokenRefreshIntervalMs: flags.launch_token_refresh_interval,
    maxInstancesPerOffer: flags.max_instances_per_offer,
    maxRunningDeployments: flags.max_running_deployments,
    killChunkSize: flags.kill_chunk_size,
    killRetryTimeoutMs: flags.kill_retry_timeout,
    maxConcurrentHealthChecks: flags.max_concurrent_marathon_health_checks,
    takesCallbacks: callbacksOf(flags) !== undefined,
    ...(defaultNetworkName === undefined ? {} : { defaultNetworkName }),
    mesosBridgeName: flags.mesos_bridge_name,
    enableFeatures: flags.enable_features,
    newGroupEnforceRole: flags.new_group_enforce_role,
    acceptedResourceRolesDefaultBehavior: acceptedByDefault(flags),
    gpuSchedulingBehavior: flags.gpu_scheduling_behavior,
    metricsPrometheus: flags.metrics_prometheus,
    spreadInstances: flags.spread_instances,
    maintenanceMode: flags.maintenance_mode,
    drainingSeconds: flags.draining_seconds,
  };
  if (base.localPortMin >= base.localPortMax)
    throw new StartError("marathon: --local_port_min: expected a value less than --local_port_max", invalidFlag);
  return { ...base, info: infoOf(flags, base.info, zk) };
}

/**
 * Returns the kinds of resources that apps accept by default. The flag from before Marathon 1.10,
 * --default_accepted_resource_roles, is also supported. It lists role names, which must be `*` or the value of --mesos_role.
 */
function acceptedByDefault(flags: MarathonServerFlags): MarathonConfig["acceptedResourceRolesDefaultBehavior"] {
  const [name, former] = ["accepted_resource_roles_default_behavior", "default_accepted_resource_roles"] as const;
  const behaviour = flags[name];
  const roles = flags[former];
  if (roles.length === 0) return behaviour;
  const own = flags.mesos_role;
  const otherRole = roles.find((role) => role !== "*" && role !== own);
  if (flags.isSet(name)) throw new StartError(`marathon: --${former} contradicts --${name}: remove --${former}`, invalidFlag);
  if (otherRole !== undefined)
    throw new StartError(`marathon: --${former}=${otherRole}: expected * or the value of --mesos_role (${own})`, invalidFlag);
  if (own !== "*" && roles.includes(own)) return roles.includes("*") ? "any" : "reserved";
  return "unreserved";
}

/** Adds the flags that /v2/info shows but the core does not use. */
function infoOf(flags: MarathonServerFlags, info: MarathonConfig["info"], zk: string | undefined): MarathonConfig["info"] {
  const leaderUi = flags.mesos_leader_ui_url;
  const origins = flags.access_control_allow_origin;
  return {
    marathon: {
      ...info.marathon,
      mesos_heartbeat_failure_threshold: flags.mesos_heartbeat_failure_threshold,
      ...(flags.cluster_api === undefined ? {} : { cluster_api: true }),
      ...(leaderUi === undefined ? {} : { mesos_leader_ui_url: leaderUi }),
      ...(origins === undefined ? {} : { access_control_allow_origin: origins.split(",").map((origin) => origin.trim()) }),
    },
    zookeeper: {
      ...info.zookeeper,
      zk_session_timeout: flags.zk_session_timeout,
      ...(zk === undefined ? {} : { zk }),
    },
    http: { http_port: flags.http_port, https_port: flags.https_port },
  };
}
