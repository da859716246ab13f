/**
 * The command lines of a machine's daemons. Mesolite's settings are environment variables and the operator's flags are arguments,
 * so the operator's flags take precedence. Tasks do not inherit the agent's environment.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { daemons } from "@mesolite/base/daemons";
import type { ComponentName } from "@mesolite/api";
import { addressAttribute } from "@mesolite/marathon";
import { type MachineView, marathonPrincipal } from "@mesolite/membership";
import { heapLimitMiB, releasedFile } from "@mesolite/service";
import { adopterVariable } from "@mesolite/service/adoption-mark";
import { adoptedAgent } from "../machine/adopted-agent.ts";
import { defaultMachineDir, type Layout } from "../machine/layout.ts";
import type { MachineConfig } from "../machine/machine-config.ts";
import { adaptiveSettings } from "./adaptive-settings.ts";
import { failoverSettings } from "./failover-settings.ts";
import { operatorFlag } from "./operator-flags.ts";
import type { ProcessSpec } from "./process-spec.ts";
import { nodePath } from "./stable-path.ts";

export type ServiceComponent = Exclude<ComponentName, "zookeeper">;
export type ComponentSpecs = Readonly<Record<ServiceComponent, ProcessSpec>>;

interface Machine {
  readonly layout: Layout;
  readonly config: MachineConfig;
}

/** glibc otherwise keeps what each of V8's threads has freed, and ever larger blocks. bin/mesolite sets the same for the member daemon. */
export const mallocVariables = { MALLOC_ARENA_MAX: "1", MALLOC_MMAP_THRESHOLD_: "262144", MALLOC_TRIM_THRESHOLD_: "1048576" };

/** Flag values by name. An undefined value leaves the daemon's default. */
type Settings = Readonly<Record<string, string | number | true | undefined>>;

/**
 * Returns the specs of all daemons. An agent machine runs only `agent`, `dns` and `proxy`. Reads `layout.view`.
 * @param isPublic whether the machine has a public address, which may be on another interface
 */
export function componentSpecs(machine: Machine, isPublic = false): ComponentSpecs {
  const { layout, config } = machine;
  const view = JSON.parse(readFileSync(layout.view, "utf8")) as MachineView;
  const zookeeper: Settings = { zk_ssl_ca_file: view.externalZooKeeper === undefined ? layout.ca : undefined };
  const spec = (name: ServiceComponent, settings: Settings): ProcessSpec => ({
    ...mesoliteCommand(name, ...argumentsOf(name, machine)),
    ...((name === "proxy" || name === "dns") && { handsOverPorts: true }),
    env: {
      ...heapVariables(name),
      ...mallocVariables,
      ...(name === "agent" && adoptedAgent(layout) && { [adopterVariable]: "true" }),
      ...tlsVariables(layout, name),
      ...asVariables(name === "marathon" ? "MARATHON" : "MESOS", settings),
      ...(reservationFlagsOf(name, config).length > 0 && { MESOLITE_DNS_FLAGS: reservationFlagsOf(name, config).join(" ") }),
    },
  });
  // After an upgrade on a full disk, the daemons must start without these files.
  const network = (path: string): Settings => ({ cluster_network: existsSync(path) ? path : undefined });
  const digests: Settings = { zk_digests_file: existsSync(layout.zkDigests) ? layout.zkDigests : undefined };
  return {
    master: spec("master", { ...masterSettings(machine), ...zookeeper, ...digests, cluster: view.name }),
    marathon: spec("marathon", {
      ...marathonSettings(machine),
      ...(isPublic && { https_address: proxyAddressOf(config.ip) }),
      ...zookeeper,
      ...digests,
      ...network(layout.networkOfMarathon),
    }),
    dns: spec("dns", { ...dnsSettings(machine), ...zookeeper, ...network(layout.network) }),
    proxy: spec("proxy", { ...proxySettings(machine), ipv6: view.servesIpv6, ...network(layout.network) }),
    agent: spec("agent", { ...agentSettings(machine), ...zookeeper, ...network(layout.network) }),
  };
}

/**
 * Returns the DNS server's flags that decide which ports a daemon keeps from services. The daemon reads those ports only when it
 * starts, so the flags are part of its spec, and a change restarts it.
 */
export function reservationFlagsOf(name: ServiceComponent, { flags }: MachineConfig): readonly string[] {
  const isAffected = name === "proxy" || name === "marathon";
  return isAffected ? (flags.dns ?? []).filter((word) => /^--(http_)?(ip|port)=/i.test(word)) : [];
}

/** Returns the values that Mesolite gives to flags instead of their defaults, by the key of their setting. */
export function presetValues(machine: Machine): Readonly<Record<string, string>> {
  const daemons = {
    master: masterSettings,
    marathon: marathonSettings,
    agent: agentSettings,
    dns: dnsSettings,
    proxy: proxySettings,
  };
  const entries = Object.entries(daemons).flatMap(([daemon, settingsOf]) =>
    Object.entries(settingsOf(machine)).flatMap(([name, value]) =>
      value === undefined ? [] : [[`${daemon}.${name}`, String(value)] as const],
    ),
  );
  return Object.fromEntries(entries);
}

/** Runs `mesolite` from the installed package, with the Node.js that runs this process. */
export function mesoliteCommand(...args: readonly string[]): Pick<ProcessSpec, "command" | "args"> {
  return { command: nodePath(), args: [releasedFile("mesolite.js"), ...args] };
}

/** Whether the address is in 127.0.0.0/8. Several machines with such addresses can share one host. */
export function isLoopback(ip: string): boolean {
  return ip.startsWith("127.");
}

/** The address of the ports that have no authentication, and so must not be reachable from other hosts. */
export function localAddressOf(ip: string): string {
  return isLoopback(ip) ? ip : "127.0.0.1";
}

export function proxyAddressOf(ip: string): string {
  return isLoopback(ip) ? ip : "0.0.0.0";
}

/** The operator's `--attributes` add to the machine's name instead of replacing it. */
function argumentsOf(name: ServiceComponent, { layout, config }: Machine): readonly string[] {
  const given = config.flags[name] ?? [];
  if (name !== "agent") return given;
  const isNameLocal = isLoopback(adoptedAgent(layout)?.hostname ?? "") && !isLoopback(config.ip);
  const address = isNameLocal && `${addressAttribute}:${config.ip}`;
  const attributes = [`machine:${config.name}`, address, operatorFlag(config.flags, "agent", "attributes")]
    .filter(Boolean)
    .join(";");
  return [...given.filter((word) => !/^--attributes=/i.test(word)), `--attributes=${attributes}`];
}

function asVariables(prefix: string, settings: Settings): Record<string, string> {
  return Object.fromEntries(
    Object.entries(settings).flatMap(([name, value]) =>
      value === undefined ? [] : [[`${prefix}_${name.toUpperCase()}`, String(value)]],
    ),
  );
}

/** A variable, unlike an argument, can be overridden in a systemd drop-in. The agent holds only its own tasks and needs none. */
function heapVariables(name: ServiceComponent): Record<string, string> {
  const limitMiB = name === "agent" ? undefined : heapLimitMiB();
  return limitMiB === undefined ? {} : { NODE_OPTIONS: `--max-old-space-size=${limitMiB}` };
}

function tlsVariables(layout: Layout, name: ServiceComponent): Record<string, string> {
  return asVariables("LIBPROCESS_SSL", {
    enabled: true,
    // The proxy is only a client of Marathon, and authenticates with a password.
    ...(name !== "proxy" && { cert_file: layout.certificate, key_file: layout.key }),
    ca_file: layout.ca,
    verify_server_cert: true,
    verify_ipadd: true,
    verify_senders: name === "master" || name === "agent" || undefined,
    hostname_validation_scheme: "openssl",
  });
}

/** Every daemon advertises the IP address as its host name, because other machines may be unable to resolve the name. */
function mesosSettings(name: "master" | "agent", { layout, config }: Machine): Settings {
  return {
    ip: config.ip,
    hostname: config.ip,
    port: config.ports[name],
    work_dir: layout.workDir(name),
    log_dir: layout.logs,
    audit_log: join(layout.logs, `${name}-audit.log`),
    acls: layout.acls,
    authenticate_http_readonly: true,
    authenticate_http_readwrite: true,
  };
}

function masterSettings(machine: Machine): Settings {
  const { layout } = machine;
  return {
    ...mesosSettings("master", machine),
    zk: `file://${layout.zkOfMaster}`,
    credentials: layout.masterCredentials,
    authenticate_agents: true,
    authenticate_frameworks: true,
    authenticate_http_frameworks: true,
    http_framework_authenticators: "basic",
    restarting_agents: `file://${layout.restartingAgents}`,
    ...failoverSettings.master,
    adaptive_timeouts: adaptiveSettings("master", machine.config.flags),
  };
}

function marathonSettings({ layout, config }: Machine): Settings {
  const { ip, ports } = config;
  return {
    hostname: ip,
    https_address: ip,
    https_port: ports.marathon,
    disable_http: true,
    ssl_keystore_path: layout.keystore,
    master: `file://${layout.zkOfMaster}`,
    zk: `file://${layout.zkOfMarathon}`,
    data_dir: layout.workDir("marathon"),
    http_credentials_file: layout.httpCredentials,
    acls: layout.acls,
    audit_log: join(layout.logs, "marathon-audit.log"),
    mesos_authentication_principal: marathonPrincipal,
    mesos_authentication_secret_file: layout.marathonSecret,
    web_host: operatorFlag(config.flags, "proxy", "web_host"),
    secret_key_file: layout.secretKey,
    backup_recovery_passphrase:
      operatorFlag(config.flags, "marathon", "backup_repository") &&
      `file://${existsSync(layout.backupPassphrases) ? layout.backupPassphrases : layout.backupPassphrase}`,
    backup_rebuilds: operatorFlag(config.flags, "marathon", "backup_repository") && `file://${layout.rebuilds}`,
    cluster_api: `https://${ip}:${ports.cluster}`,
    daemon_ports: `file://${layout.daemonPorts}`,
    artifact_store: `file://${join(layout.workDir("marathon"), "artifacts")}`,
    artifact_peers: `file://${layout.marathons}`,
    artifact_store_size: "50GB",
    artifact_team_size: "20GB",
    ...failoverSettings.marathon,
    adaptive_limits: adaptiveSettings("marathon", config.flags),
  };
}

function agentSettings(machine: Machine): Settings {
  const { layout, config } = machine;
  const isDefault = usesHostDefaults(machine);
  const adopted = adoptedAgent(layout);
  return {
    ...mesosSettings("agent", machine),
    ...(adopted && { work_dir: adopted.workDir, hostname: adopted.hostname ?? config.ip }),
    master: `file://${layout.zk}`,
    credential: layout.credential,
    marathon: `file://${layout.marathons}`,
    marathon_credential: layout.credential,
    http_credentials: layout.agentCredentials,
    jwt_secret_key: layout.executorKey,
    authenticate_http_executors: true,
    containerizers: config.hasDocker ? "mesos,docker" : "mesos",
    // These two flags add disk/du and cgroups/pids to the default isolators, which the agent uses where the host supports them.
    enforce_container_disk_quota: true,
    cgroups_pids_limit: "15%",
    cgroups_root: adopted?.boot?.cgroupsRoot ?? (isDefault ? undefined : cgroupsRootOf(config)),
    runtime_dir: adopted?.boot?.runtimeDir ?? (isDefault ? undefined : layout.run),
    resolver_dir: resolverDirOf(machine),
    fetcher_cache_dir: layout.fetcherCache,
    systemd_enable_support: String(config.supervisor === "systemd"),
    // The operator changes resources and attributes by running `init` or `join` again.
    reconfiguration_policy: "any",
    gc_disk_margin: "0.2",
    proxy_admin_url: proxyAdminUrlOf(config),
    // The agent repairs a damaged checkpoint, and stops a task that fills the disk.
    strict: "false",
    min_free_disk: "1GB",
    min_free_memory: "100MB",
    private_ports: "unpublished",
    cluster_members_file: layout.members,
    // A master that is still recovering drops the first attempt.
    authentication_timeout_min: "2secs",
    authentication_timeout_max: "10secs",
  };
}

function dnsSettings(machine: Machine): Settings {
  const { layout, config } = machine;
  return {
    ip: config.ip,
    http_ip: localAddressOf(config.ip),
    private_listings: true,
    master: `file://${layout.zk}`,
    credential: layout.credential,
    marathon: `file://${layout.marathons}`,
    marathon_credential: layout.credential,
    work_dir: layout.workDir("dns"),
    resolver_dir: resolverDirOf(machine),
    // Machines that share a host's routes need separate ranges. `mesolite up` skips the ranges that are in use.
    vip_range: adoptedAgent(layout)?.vipRange ?? (isLoopback(config.ip) ? `198.19.${config.ip.split(".")[3]}.0/24` : undefined),
  };
}

function proxySettings({ layout, config }: Machine): Settings {
  return {
    ip: proxyAddressOf(config.ip),
    hostname: config.ip,
    admin_ip: localAddressOf(config.ip),
    private_listings: true,
    marathon: `file://${layout.marathons}`,
    marathon_credential: layout.credential,
    work_dir: layout.workDir("proxy"),
    daemon_addresses: `file://${layout.daemonAddresses}`,
    daemon_ports: `file://${layout.daemonPorts}`,
  };
}

function proxyAdminUrlOf({ flags, ip }: MachineConfig): string {
  const host = operatorFlag(flags, "proxy", "admin_ip") || localAddressOf(ip);
  const port = operatorFlag(flags, "proxy", "admin_port") ?? daemons.proxy.ports.admin_port.default;
  return `http://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** The parent cgroup of the tasks of a machine that may share its host with others. */
export function cgroupsRootOf({ id }: Pick<MachineConfig, "id">): string {
  return `mesolite-${id.slice(0, 8)}`;
}

/** A host has one set of units and one default directory, so such a machine can use the daemons' default paths and cgroup. */
function usesHostDefaults({ layout, config }: Machine): boolean {
  return config.supervisor === "systemd" || layout.dir === defaultMachineDir;
}

function resolverDirOf(machine: Machine): string | undefined {
  const { layout } = machine;
  return adoptedAgent(layout)?.boot?.resolverDir ?? (usesHostDefaults(machine) ? undefined : join(layout.run, "dns"));
}
