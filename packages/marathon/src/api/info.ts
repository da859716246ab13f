import type { Info, Leader, Message, MetronomeInfo, PluginList } from "@mesolite/api";
import { accepts, groupsWithoutPolicy } from "@mesolite/http-api";
import { readPendingBackup } from "../backup/pending-backup.ts";
import { forbidden, viewOf } from "../permissions/permissions.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";
import { json, refusalResponse } from "./responses.ts";
import type { Read, Write } from "./request.ts";

/**
 * Responds with the first supported media type in the client's `Accept` header. Among types of equal weight, the client's order
 * decides.
 */
export const ping: Read = (_state, _params, { headers }) => {
  const accept = headers["accept"] ?? "*/*";
  const places = ["text/plain", "text/html", "application/json"]
    .filter((type) => accepts(accept, type))
    .map((type) => ({ type, place: accept.toLowerCase().indexOf(type) }));
  const [first] = [...places.filter(({ place }) => place >= 0).sort((a, b) => a.place - b.place), ...places];
  if (!first) return { status: 204 };
  return { status: 200, body: first.type === "application/json" ? '"pong"' : "pong", contentType: first.type };
};

export const getLeader: Read = ({ config, backupOutcome }, _params, { query }) =>
  json<Leader>({ leader: config.leaderHostPort, outcome: query["embed"]?.includes("outcome") ? backupOutcome : undefined });

/**
 * Abdicates leadership. The response is sent before this process steps down. Any requested backup or restore is performed by the
 * next leader when it starts, while nothing else modifies the state.
 */
export const deleteLeader: Write = (turn, _params, request) => {
  const refusal = forbidden(turn.state, request, "update_marathon", "leader");
  if (refusal) return refusalResponse(refusal);
  const backupRequest = readPendingBackup(request.query, turn.state.config.backupLocation);
  if (!backupRequest.ok) return refusalResponse({ kind: "unprocessable", message: backupRequest.error });
  if (backupRequest.value) turn.persist(storeKeys.pendingBackup, backupRequest.value);
  if (request.restoreContent) turn.persist(storeKeys.pendingRestore, request.restoreContent);
  turn.abdicate();
  return json<Message>({ message: "Leadership abdicated" });
};

export const listPlugins: Read = () => json<PluginList>({ plugins: [] });

/**
 * Returns information about this Marathon. A caller who may not view the configuration still gets all other fields, because UIs
 * and tools need the framework ID to find Marathon's tasks.
 */
export const getInfo: Read = (state, _params, request) => {
  const { config } = state;
  const { network } = config;
  const isShown = forbidden(state, request, "view_marathon", "config") === undefined;
  const canView = viewOf(state, request);
  const unlimited = config.acls ? groupsWithoutPolicy(config.acls).filter((id) => isShown || canView(id)) : [];
  return json<Info>({
    name: config.frameworkName,
    version: config.version,
    buildref: config.buildref,
    elected: true,
    leader: config.leaderHostPort,
    frameworkId: state.frameworkId,
    marathon_config: isShown ? marathonConfig(state) : navigationConfig(state),
    zookeeper_config: isShown ? zookeeperConfig(state) : {},
    http_config: isShown ? config.info.http : {},
    storesProjects: request.query["embed"]?.includes("hasObjections") || undefined,
    hasObjections: request.query["embed"]?.includes("hasObjections") || undefined,
    groupsWithoutPolicy: unlimited.length > 0 ? unlimited : undefined,
    network: network ? { isReady: network.isReady, isolation: network.isolation, range: network.range } : undefined,
  });
};

/** The settings from which the web UI builds its navigation. The cluster API shows the masters' addresses to every user anyway. */
function navigationConfig(state: MarathonState): Record<string, unknown> {
  const { cluster_api, mesos_leader_ui_url } = marathonConfig(state);
  return cluster_api === true ? { cluster_api, mesos_leader_ui_url } : {};
}

/** The Metronome release whose API is implemented under `/v1/jobs`. */
const metronomeVersion = "0.6.48";

/** Metronome's `/info`. `libVersion` is the version of Marathon, and `config` has the settings that both products share. */
export const getMetronomeInfo: Read = (state, _params, request) => {
  const { version, frameworkName, master, mesosRole, mesosUser } = state.config;
  const config = {
    "metronome.framework.name": frameworkName,
    "metronome.mesos.master.url": redacted(master),
    "metronome.mesos.role": mesosRole,
    "metronome.mesos.user": mesosUser,
  };
  const isShown = forbidden(state, request, "view_marathon", "config") === undefined;
  return json<MetronomeInfo>({ version: metronomeVersion, libVersion: version, config: isShown ? config : {} });
};

function zookeeperConfig({ config }: MarathonState): Record<string, unknown> {
  return { ...config.info.zookeeper, zk: redacted(config.info.zookeeper.zk), zk_max_versions: config.zkMaxVersions };
}

/** Hides the credentials in a URL such as `zk://user:secret@host`. */
function redacted(url: string): string {
  return url.replace(/\/\/[^@/]+@/g, "//xxxxxxxx:xxxxxxxx@");
}

/**
 * Returns Marathon's configuration, including the URL of the leading master. Third-party UIs use that URL to link to task logs.
 * `--mesos_leader_ui_url` overrides it.
 */
function marathonConfig({ config, masterUrl }: MarathonState): Record<string, unknown> {
  return {
    mesos_leader_ui_url: masterUrl === undefined ? undefined : `${config.masterScheme ?? "http"}://${masterUrl}/`,
    ...config.info.marathon,
    checkpoint: config.checkpoint,
    decline_offer_duration: config.declineOfferDurationMs,
    default_network_name: config.defaultNetworkName,
    env_vars_prefix: config.envVarsPrefix,
    executor: config.executor,
    failover_timeout: config.failoverTimeoutSeconds,
    features: config.enableFeatures,
    framework_name: config.frameworkName,
    ha: config.ha,
    hostname: config.hostname,
    launch_token: config.launchTokens,
    launch_token_refresh_interval: config.launchTokenRefreshIntervalMs,
    local_port_max: config.localPortMax,
    local_port_min: config.localPortMin,
    maintenance_mode: config.maintenanceMode,
    master: redacted(config.master),
    max_instances_per_offer: config.maxInstancesPerOffer,
    mesos_bridge_name: config.mesosBridgeName,
    mesos_role: config.mesosRole,
    mesos_user: config.mesosUser,
    min_revive_offers_interval: config.minReviveOffersIntervalMs,
    new_group_enforce_role: config.newGroupEnforceRole,
    reconciliation_initial_delay: config.reconciliationInitialDelayMs,
    reconciliation_interval: config.reconciliationIntervalMs,
    scale_apps_initial_delay: config.scaleAppsInitialDelayMs,
    scale_apps_interval: config.scaleAppsIntervalMs,
    task_launch_confirm_timeout: config.taskLaunchConfirmTimeoutMs,
    task_launch_timeout: config.taskLaunchTimeoutMs,
    task_lost_expunge_initial_delay: config.taskLostExpungeInitialDelayMs,
    task_lost_expunge_interval: config.taskLostExpungeIntervalMs,
    webui_url: config.webuiUrl,
  };
}
