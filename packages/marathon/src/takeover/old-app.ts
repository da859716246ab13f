/**
 * Reads an app from Apache Marathon's store. The stored app is first converted to the format of a client request, so that the
 * usual code for requests can handle defaults and deprecated fields.
 */
import { type CommandInfo, marathonStorage, type Port, type Resource } from "@mesolite/wire";
import type { App, RawApp, RawCheck, RawHealthCheck, RawReadinessCheck } from "../runspec/app/app.ts";
import { normaliseApp } from "../runspec/app/normalise-app.ts";
import type { NetworkDefaults } from "../runspec/app/normalise-networks.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { containerOf } from "./old-container.ts";
import { constraintOf, msOfOldTime, protocolOf, recordOf } from "./old-values.ts";

/** The defaults that stored definitions take from the flags of the old Marathon. */
export interface OldDefaults extends NetworkDefaults {
  /** The value of --mesos_role. Before Marathon 1.9, apps had no role of their own. */
  readonly role: string;
}

/** @throws WireError if the bytes are not a valid app */
export function readOldApp(bytes: Uint8Array, defaults: OldDefaults): App {
  const old = marathonStorage.App.decode(bytes);
  const versionMs = msOfOldTime(old.version ?? "") ?? 0;
  const version = timestampOf(versionMs);
  const app = normaliseApp(rawAppOf(old), "/", defaults, version);
  // An app that was created before Marathon 0.9 and never changed has only `version`.
  const { last_scaling_at_ms: scaledMs = versionMs, last_config_change_at_ms: changedMs = versionMs } = old;
  return { ...app, versionInfo: { lastScalingAt: timestampOf(scaledMs), lastConfigChangeAt: timestampOf(changedMs) } };
}

function rawAppOf(old: marathonStorage.App): RawApp {
  const { accepted_resource_roles: accepted, ip_address: address, executor_resources: executor } = old;
  return {
    id: old.id,
    ...commandOf(old.cmd),
    env: envOf(old),
    instances: old.instances,
    ...amountsOf(old.resources),
    executorResources: executor && amountsOf(executor),
    resourceLimits: limitsOf(old.resource_limits),
    constraints: (old.constraints ?? []).map(constraintOf),
    executor: old.executor,
    backoffSeconds: (old.backoff_ms ?? 1000) / 1000,
    backoffFactor: old.backoff_factor,
    maxLaunchDelaySeconds: (old.max_launch_delay_ms ?? 3_600_000) / 1000,
    healthChecks: (old.health_checks ?? []).map(healthCheckOf),
    check: old.check && checkOf(old.check),
    readinessChecks: (old.readiness_checks ?? []).map(readinessCheckOf),
    dependencies: old.dependencies && [...old.dependencies],
    upgradeStrategy: upgradeStrategyOf(old.upgrade_strategy),
    labels: recordOf(old.labels),
    acceptedResourceRoles: accepted?.role?.length ? [...accepted.role] : undefined,
    secrets: Object.fromEntries((old.secrets ?? []).map(({ id, source }) => [id, { source }])),
    taskKillGracePeriodSeconds: secondsOf(old.task_kill_grace_period_ms),
    unreachableStrategy: unreachableStrategyOf(old.unreachable_strategy),
    killSelection: old.kill_selection,
    residency: old.residency && {
      relaunchEscalationTimeoutSeconds: old.residency.relaunch_escalation_timeout_seconds,
      taskLostBehavior: old.residency.task_lost_behavior,
    },
    tty: old.tty && true,
    role: old.role,
    requirePorts: old.require_ports,
    ...networkingOf(old),
    ipAddress: address && {
      labels: recordOf(address.labels),
      networkName: address.network_name,
      discovery: address.discovery && { ports: (address.discovery.ports ?? []).map(discoveredPort) },
    },
  };
}

/** Converts a stored command. If it has arguments, its `value` only repeats the first argument and is ignored. */
function commandOf({ arguments: args, value, user, uris }: CommandInfo): Partial<RawApp> {
  const fetch = (uris ?? []).map((uri) => ({
    uri: uri.value,
    extract: uri.extract ?? true,
    executable: uri.executable ?? false,
    cache: uri.cache ?? false,
    destPath: uri.output_file,
  }));
  if (args?.length) return { args: [...args], user, fetch };
  return { cmd: value || undefined, user, fetch };
}

function envOf({ cmd, secret_variables }: marathonStorage.App): RawApp["env"] {
  const plain = (cmd.environment?.variables ?? []).map(({ name, value = "" }) => [name, value] as const);
  const secret = (secret_variables ?? []).flatMap(({ name, reference }) =>
    reference ? [[name, { secret: reference.secret }] as const] : [],
  );
  return Object.fromEntries<string | { secret: string }>([...plain, ...secret]);
}

function amountsOf(resources: readonly Resource[] = []): { cpus?: number; mem?: number; disk?: number; gpus?: number } {
  const known = ["cpus", "mem", "disk", "gpus"];
  return Object.fromEntries(
    resources.filter(({ name }) => known.includes(name)).map(({ name, scalar }) => [name, scalar?.value ?? 0]),
  );
}

function limitsOf(limits: marathonStorage.ResourceLimits | undefined): RawApp["resourceLimits"] {
  const limit = (value: number | undefined) => (value === Infinity ? ("unlimited" as const) : value);
  return limits && { cpus: limit(limits.cpus), mem: limit(limits.mem) };
}

/**
 * Port definitions are kept only for host networking. Other apps use port mappings, so their port definitions have no meaning.
 */
function networkingOf(old: marathonStorage.App): Partial<RawApp> {
  const networks = (old.networks ?? []).flatMap(networkOf);
  const isOldBridge = (old.container?.docker?.network ?? "HOST") !== "HOST";
  const isHost = networks.length > 0 ? networks.every(({ mode }) => mode === "host") : !isOldBridge && !old.ip_address;
  return {
    networks,
    container: old.container && containerOf(old.container),
    portDefinitions: isHost ? portDefinitionsOf(old) : undefined,
  };
}

function networkOf({ mode, name, labels }: marathonStorage.Network): NonNullable<RawApp["networks"]> {
  if (mode === "HOST") return [{ mode: "host" }];
  const more = labels?.length ? { labels: recordOf(labels) } : {};
  if (mode === "BRIDGE") return [{ mode: "container/bridge", ...more }];
  return mode === "CONTAINER" ? [{ mode: "container", name, ...more }] : [];
}

function portDefinitionsOf({ ports, port_definitions }: marathonStorage.App): RawApp["portDefinitions"] {
  if (ports?.length) return ports.map((port) => ({ port }));
  return (port_definitions ?? []).map(({ number: port, name, protocol, labels }) => ({
    port,
    name,
    protocol: protocolOf(protocol),
    labels: recordOf(labels?.labels),
  }));
}

function discoveredPort({ number, name = "", protocol, labels }: Port) {
  return { number, name, protocol: protocolOf(protocol), labels: recordOf(labels?.labels) };
}

function healthCheckOf(old: marathonStorage.HealthCheck): RawHealthCheck {
  return {
    protocol: old.protocol,
    command: old.command && { value: old.command.value ?? "" },
    path: old.path,
    port: old.port,
    portIndex: old.port_index,
    ipProtocol: old.ip_protocol,
    gracePeriodSeconds: old.grace_period_seconds ?? 15,
    intervalSeconds: old.interval_seconds ?? 10,
    timeoutSeconds: old.timeout_seconds,
    delaySeconds: old.delay_seconds,
    maxConsecutiveFailures: old.max_consecutive_failures,
    ignoreHttp1xx: old.ignore_http_1xx,
  };
}

function checkOf(old: marathonStorage.Check): RawCheck {
  const times = {
    intervalSeconds: old.interval_seconds,
    timeoutSeconds: old.timeout_seconds,
    delaySeconds: old.delay_seconds,
  };
  const port = { port: old.port, portIndex: old.port === undefined ? (old.port_index ?? 0) : undefined };
  if (old.protocol === "HTTP") return { ...times, http: { ...port, path: old.path } };
  if (old.protocol === "TCP") return { ...times, tcp: port };
  const { arguments: argv, value: shell } = old.command ?? {};
  return { ...times, exec: { command: argv?.length ? { argv: [...argv] } : { shell } } };
}

function readinessCheckOf(old: marathonStorage.ReadinessCheck): RawReadinessCheck {
  return {
    name: old.name,
    protocol: old.protocol,
    path: old.path,
    portName: old.port_name,
    intervalSeconds: secondsOf(old.interval_ms),
    timeoutSeconds: secondsOf(old.timeout_ms),
    httpStatusCodesForReady: old.http_status_codes_for_ready && [...old.http_status_codes_for_ready],
    preserveLastResponse: old.preserve_last_response,
  };
}

function upgradeStrategyOf(old: marathonStorage.UpgradeStrategy | undefined): RawApp["upgradeStrategy"] {
  return old && { minimumHealthCapacity: old.minimum_health_capacity, maximumOverCapacity: old.maximum_over_capacity ?? 1 };
}

function unreachableStrategyOf(old: marathonStorage.UnreachableStrategy | undefined): RawApp["unreachableStrategy"] {
  if (!old) return undefined;
  const { inactive_after_seconds: inactiveAfterSeconds, expunge_after_seconds: expungeAfterSeconds } = old;
  if (inactiveAfterSeconds === undefined || expungeAfterSeconds === undefined) return "disabled";
  return { inactiveAfterSeconds, expungeAfterSeconds };
}

function secondsOf(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / 1000;
}
