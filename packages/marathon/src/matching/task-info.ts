import { beforeKillLabel, beforeKillText, type Random } from "@mesolite/base";
import type { CommandInfo, DiscoveryInfo, Labels, Offer, TaskInfo } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import { reachableHost } from "../model/reachable-host.ts";
import { underPolicy } from "../permissions/app-policies.ts";
import { hostAccessOf } from "../permissions/host-access.ts";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import type { App, Labels as LabelMap } from "../runspec/app/app.ts";
import { networkPortsOf, portsOf, type AppPort } from "../runspec/app/app-ports.ts";
import { isHostNetworking } from "../runspec/app/normalise-networks.ts";
import { hostnameOf } from "../runspec/path-id.ts";
import { artifactUrl } from "./artifact-url.ts";
import { containerInfo } from "./container-info.ts";
import { environmentOf, type TaskPlacement, wireEnvironment } from "./environment.ts";
import { generalCheckInfo, mesosHealthCheck } from "./health-info.ts";
import type { Match } from "./match-offer.ts";
import { copyImageLabels, uploadLabels } from "./volume-mounts.ts";

/** Builds the TaskInfo that launches one task of an app with the matched resources. */
export function taskInfo(
  app: App,
  taskId: string,
  offer: Offer,
  match: Match,
  config: MarathonConfig,
  random: Random,
  enforceGroupRole?: boolean,
): TaskInfo {
  const fixed = joinedNetworks(config, app).length > 0 ? networkPortsOf(app) : [];
  const containerPorts = portsOf(app).map(
    (port, i) => port.containerPort || match.hostPorts[i] || fixed[i] || 1025 + random.int(65_535 - 1024),
  );
  const place: TaskPlacement = {
    taskId,
    host: reachableHost(offer.hostname, offer.attributes),
    agentIp: offer.url?.address.ip,
    hostPorts: match.hostPorts,
    containerPorts,
  };
  const environment = environmentOf(app, place, config.envVarsPrefix, enforceGroupRole);
  const container = containerInfo(app, place, config);
  const kill_policy =
    app.taskKillGracePeriodSeconds === undefined
      ? undefined
      : { grace_period: { nanoseconds: app.taskKillGracePeriodSeconds * 1e9 } };
  const command = commandInfo(app, environment, config);
  const path = executorPath(app, config);
  const executor =
    path === undefined ? undefined : customExecutor(app, path, taskId, command, container, match.executorResources);
  const volumes = app.container?.volumes.map((volume) => ({ ...volume, name: volume.containerPath })) ?? [];
  const task: TaskInfo = {
    name: hostnameOf(app.id),
    task_id: { value: taskId },
    agent_id: offer.agent_id,
    resources: match.resources,
    health_check: mesosHealthCheck(app, place),
    check: generalCheckInfo(app, place),
    kill_policy,
    labels: wireLabels({
      ...app.labels,
      ...beforeKillLabels(app),
      ...copyImageLabels(app.id, volumes),
      ...uploadLabels(app, config, match.uploads),
    }),
    discovery: discoveryInfo(app, place),
    limits: limits(app),
    ...(executor ? { executor } : { command, container }),
  };
  return underPolicy(config, app, task, () => hostAccessOf(app));
}

/** The default timeout of the `beforeKill` command. */
const defaultBeforeKillSeconds = 30;

function beforeKillLabels({ beforeKill }: App): LabelMap {
  if (!beforeKill) return {};
  const { cmd: command, timeoutSeconds = defaultBeforeKillSeconds } = beforeKill;
  return { [beforeKillLabel]: beforeKillText({ command, timeoutSeconds }) };
}

/** `//cmd` and the empty string select the Mesos command executor. */
function executorPath(app: App, config: MarathonConfig): string | undefined {
  const path = app.executor || config.executor;
  return path === "//cmd" || path === "" ? undefined : path;
}

/** A custom executor is started through a shell command, with the app's command as its argument. */
function customExecutor(
  app: App,
  path: string,
  taskId: string,
  command: CommandInfo,
  container: TaskInfo["container"],
  resources: Match["executorResources"],
): TaskInfo["executor"] {
  const quoted = `'${path.replaceAll("'", `'\\''`)}'`;
  const value = `chmod ug+rx ${quoted} && exec ${quoted} ${app.cmd ?? (app.args ?? []).join(" ")}`;
  return { executor_id: { value: `marathon-${taskId}` }, command: { ...command, shell: true, value }, container, resources };
}

/**
 * `cmd` runs in a shell. `args` are passed to the image's entry point. Without an image, they are the program and its arguments.
 */
function commandInfo(app: App, environment: Readonly<Record<string, string>>, config: MarathonConfig): CommandInfo {
  const args = app.args ?? [];
  const uris = app.fetch.map(({ uri, extract, executable, cache, destPath }) => ({
    value: artifactUrl(uri, config),
    extract,
    executable,
    cache,
    output_file: destPath,
  }));
  return {
    environment: wireEnvironment(environment, app.env, app.secrets),
    uris,
    user: app.user,
    shell: app.cmd !== undefined && args.length === 0,
    // Only a job can have both `cmd` and `args`. As in Metronome, a job with an image uses `cmd` as the entry point, and a job
    // without an image ignores `cmd` if it has `args`.
    value: app.container?.docker ? app.cmd : (args[0] ?? app.cmd),
    arguments: args.length > 0 ? args : undefined,
  };
}

function limits(app: App): TaskInfo["limits"] {
  const given = Object.entries(app.resourceLimits ?? {});
  if (given.length === 0) return undefined;
  return Object.fromEntries(given.map(([name, limit]) => [name, { value: limit === "unlimited" ? Infinity : limit }]));
}

export function wireLabels(labels: LabelMap): Labels | undefined {
  const pairs = Object.entries(labels).map(([key, value]) => ({ key, value }));
  return pairs.length > 0 ? { labels: pairs } : undefined;
}

/**
 * Builds the DiscoveryInfo for service discovery. Ports that are mapped to the host are announced in the host network, and other
 * ports in the container network.
 */
function discoveryInfo(app: App, place: TaskPlacement): DiscoveryInfo {
  const ports = portsOf(app).flatMap((port, i) => {
    const onHost = place.hostPorts[i] !== undefined;
    const number = (onHost ? place.hostPorts[i] : place.containerPorts[i]) ?? 0;
    const labels = wireLabels({ ...port.labels, ...scopeLabel(app, onHost) });
    return protocolsOf(port).map((protocol) => ({ number, name: port.name, protocol, labels }));
  });
  return { visibility: "FRAMEWORK", name: hostnameOf(app.id), ports: { ports } };
}

function scopeLabel(app: App, onHost: boolean): LabelMap {
  return isHostNetworking(app.networks) ? {} : { "network-scope": onHost ? "host" : "container" };
}

function protocolsOf(port: AppPort): readonly string[] {
  return port.protocol.split(",");
}
