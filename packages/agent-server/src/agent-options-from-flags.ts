import { type AgentConfig, defaultAgentConfig, routes } from "@mesolite/agent";
import { parseBytes } from "@mesolite/base";
import { ioLimit, mostProcesses, pidsLimit } from "@mesolite/containers";
import { masterLocator } from "@mesolite/net";
import { agentResources, parseAttributes, scalarTotal } from "@mesolite/resources";
import { type Flags, type Logger, readTextFile } from "@mesolite/runtime";
import {
  aclsFlag,
  credentialFlag,
  credentialsFlag,
  disabledEndpoints,
  domainFlag,
  firstServer,
  flagTexts,
  hostAddress,
  locksFromFlags,
  makeDir,
  missingEncryption,
  oneOf,
  openDoorsNote,
  operatorTokens,
  StartError,
  unlocked,
  wantsTls,
  zookeeperAddress,
  zookeeperSecurity,
} from "@mesolite/service";
import type { AgentInfo } from "@mesolite/wire";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import type { AgentOptions, IsolationOptions } from "./agent-options.ts";
import { containerLoggerFlag } from "./container-logger-flag.ts";
import { executorTokens, lockExecutors } from "./executors/executor-tokens.ts";
import { detectMachine } from "./machine.ts";
import { runtimeDirectory } from "./runtime-directory.ts";

/** What `mesos-agent`'s flags mean. @throws StartError naming the flag */
export async function agentOptionsFromFlags(flags: Flags, log: Logger): Promise<AgentOptions> {
  const master = flags.mustString("master");
  const group = master.startsWith("zk://");
  const locator = group ? undefined : masterLocator(master, { readFile: readTextFile });
  if (locator && !locator.ok) throw new StartError(`agent: --master: ${locator.error}`);
  if (master.startsWith("https://") && missingEncryption("agent"))
    throw new StartError(
      `agent: --master=${master}: the master will answer by TLS, so this agent needs LIBPROCESS_SSL_ENABLED=true, with LIBPROCESS_SSL_CERT_FILE and LIBPROCESS_SSL_KEY_FILE`,
    );
  const towards = group ? firstServer(zookeeperAddress("agent", "master", master)) : hostOf(locator?.value.current());
  makeDir("agent", "work_dir", flags.mustString("work_dir"));
  const workDir = resolve(flags.mustString("work_dir"));
  const usualRuntimeDir = flags.mustString("runtime_dir");
  const runtimeDir = runtimeDirectory(flags.isSet("runtime_dir") ? usualRuntimeDir : undefined, usualRuntimeDir);
  makeDir("agent", "runtime_dir", runtimeDir);
  makeDir("agent", "fetcher_cache_dir", flags.mustString("fetcher_cache_dir"));
  const address = await hostAddress(flags, "agent", towards);
  const open = unlocked(flags, ["authenticate_http_readwrite", "authenticate_http_readonly"]);
  const strangers = openDoorsNote("agent", address.ip, address.port, open, missingEncryption("agent"));
  const info = infoOf(flags, address, workDir);
  const credential = credentialFlag("agent", "credential", flags, log);
  const people = credentialsFlag("agent", "http_credentials", flags, log);
  const tokens = executorTokens(flags, log);
  const ofPeople = locksFromFlags("agent", flags, people, operatorTokens("agent", flags, log), log);
  const options: AgentOptions = {
    ...address,
    master,
    zookeeper: group
      ? {
          address: master,
          sessionTimeoutMs: flags.mustNumber("zk_session_timeout"),
          security: zookeeperSecurity("agent", flags, log),
        }
      : undefined,
    info,
    core: {
      ...configOf(flags, workDir),
      domainSocket: domainSocketOf(flags, runtimeDir),
      wantsTls: wantsTls("agent"),
      ...(credential && { authentication: authenticationOf(flags, log) }),
    },
    credential,
    runtimeDir,
    locks: lockExecutors(flags, ofPeople, tokens),
    executorTokens: tokens,
    acls: aclsFlag("agent", flags, log),
    disabledEndpoints: disabledEndpoints("agent", flags.string("firewall_rules"), routes, log),
    externalLogFile: flags.string("external_log_file"),
    auditLog: flags.string("audit_log"),
    isolation: {
      isolation: flags.isSet("isolation") ? flags.string("isolation") : undefined,
      usual: flags.bool("enforce_container_disk_quota") ? "cgroups/cpu,cgroups/mem,disk/du" : "cgroups/cpu,cgroups/mem",
      hierarchy: flags.mustString("cgroups_hierarchy"),
      root: flags.mustString("cgroups_root"),
      cpus: Math.min(scalarTotal(info.resources ?? [], "cpus") ?? 0, availableParallelism()),
      enableCfs: flags.bool("cgroups_enable_cfs"),
      pidsLimit: pidsLimitOf(flags),
      ioLimit: ioLimitOf(flags, workDir),
      disk: {
        intervalMs: watchIntervalMs(flags, "container_disk_watch_interval"),
        enforce: flags.bool("enforce_container_disk_quota"),
        defaultBytes: flags.number("default_container_disk"),
      },
      link: linkOf(flags),
    },
    systemdRuntimeDir: flags.bool("systemd_enable_support") ? flags.mustString("systemd_runtime_directory") : undefined,
    docker: {
      socket: flags.mustString("docker_socket").replace(/^unix:\/\//, ""),
      killOrphans: flags.bool("docker_kill_orphans"),
      removeDelayMs: flags.mustNumber("docker_remove_delay"),
      sandboxDirectory: flags.mustString("sandbox_directory"),
      config: flags.string("docker_config"),
    },
    streamHeartbeatMs: positive(flags, "http_heartbeat_interval"),
    fetcher: {
      cacheDir: flags.mustString("fetcher_cache_dir"),
      cacheBytes: flags.mustNumber("fetcher_cache_size"),
      stallTimeoutMs: flags.mustNumber("fetcher_stall_timeout"),
      hadoopHome: flags.string("hadoop_home"),
    },
    containerLogger: containerLoggerFlag(flags, log),
    flagTexts: new Map([...flagTexts(flags), ["runtime_dir", runtimeDir]]),
    log,
  };
  if (strangers !== undefined) log.warn(strangers);
  return options;
}

function hostOf(url: string | undefined): string | undefined {
  return url === undefined ? undefined : new URL(url).hostname;
}

function infoOf(flags: Flags, { hostname, port }: { hostname: string; port: number }, workDir: string): AgentInfo {
  const resources = agentResources(flags.string("resources") ?? "", flags.mustString("default_role"), detectMachine(workDir));
  if (!resources.ok) throw new StartError(`agent: ${resources.error}`);
  const attributes = parseAttributes(flags.string("attributes") ?? "");
  if (!attributes.ok) throw new StartError(`agent: --attributes: ${attributes.error}`);
  const domain = domainFlag("agent", flags.string("domain"));
  return {
    hostname,
    port,
    resources: resources.value,
    attributes: attributes.value,
    ...(domain === undefined ? {} : { domain }),
  };
}

function configOf(flags: Flags, workDir: string): AgentConfig {
  return {
    ...defaultAgentConfig,
    workDir,
    containerizers: flags.list("containerizers").map(containerizerName),
    switchUser: flags.bool("switch_user"),
    frameworksHome: flags.string("frameworks_home") ?? "",
    sandboxDirectory: flags.mustString("sandbox_directory"),
    launcherDir: flags.mustString("launcher_dir"),
    registrationBackoffFactorMs: flags.mustNumber("registration_backoff_factor"),
    executorShutdownGracePeriodMs: flags.mustNumber("executor_shutdown_grace_period"),
    dockerStopTimeoutMs: flags.mustNumber("docker_stop_timeout"),
    recoveryTimeoutMs: flags.mustNumber("recovery_timeout"),
    executorRegistrationTimeoutMs: flags.mustNumber("executor_registration_timeout"),
    executorReregistrationTimeoutMs: flags.mustNumber("executor_reregistration_timeout"),
    gcDelayMs: flags.mustNumber("gc_delay"),
    gcDiskHeadroom: share(flags, "gc_disk_headroom"),
    diskWatchIntervalMs: watchIntervalMs(flags, "disk_watch_interval"),
    maxCompletedExecutorsPerFramework: atLeastZero(flags, "max_completed_executors_per_framework"),
    reconfigurationPolicy: oneOf(flags, "agent", "reconfiguration_policy", ["equal", "additive", "any"]),
    recover: oneOf(flags, "agent", "recover", ["reconnect", "cleanup"]),
    executorEnvironment: environmentOf(flags.string("executor_environment_variables")),
  };
}

function authenticationOf(flags: Flags, log: Logger): NonNullable<AgentConfig["authentication"]> {
  const authenticatee = flags.mustString("authenticatee");
  if (authenticatee !== "crammd5") log.warn(`--authenticatee=${authenticatee}: there is none but crammd5, which is used`);
  const timeoutMinMs = positive(flags, "authentication_timeout_min");
  const timeoutMaxMs = flags.mustNumber("authentication_timeout_max");
  if (timeoutMaxMs < timeoutMinMs)
    throw new StartError("agent: --authentication_timeout_max: expected at least --authentication_timeout_min");
  return { backoffFactorMs: atLeastZero(flags, "authentication_backoff_factor"), timeoutMinMs, timeoutMaxMs };
}

function linkOf(flags: Flags): IsolationOptions["link"] {
  const rule = (direction: "egress" | "ingress") => ({
    perContainer: flags.number(`${direction}_rate_limit_per_container`),
    perCpu: ratePerCpu(flags, `${direction}_rate_per_cpu`),
    minimum: flags.number(`minimum_${direction}_rate_limit`),
    maximum: flags.number(`maximum_${direction}_rate_limit`),
    ceiling: flags.number(`${direction}_ceil_limit`),
  });
  const egress = { ...rule("egress"), burst: flags.number("egress_burst") };
  const holdsExisting = flags.bool("ingress_isolate_existing_containers");
  return {
    name: flags.string("eth0_name"),
    speed: flags.number("network_link_speed"),
    rules: { egress, ingress: rule("ingress"), holdsExisting, cpus: availableParallelism() },
  };
}

function ratePerCpu(flags: Flags, name: string): number | "auto" | undefined {
  const text = flags.string(name);
  if (text === undefined || text === "auto") return text;
  const bytes = parseBytes(text);
  if (bytes.ok) return bytes.value;
  throw new StartError(`agent: --${name}=${text}: expected bytes a second, such as 10MB, or auto`);
}

/** The kernel's limit for the path of a unix socket, with the zero at its end. */
const longestSocketPath = 107;

function domainSocketOf(flags: Flags, runtimeDir: string): string | undefined {
  if (!flags.bool("http_executor_domain_sockets")) return undefined;
  const path = flags.string("domain_socket_location") ?? `${runtimeDir}/agent.sock`;
  if (!path.startsWith("/")) throw new StartError(`agent: --domain_socket_location=${path}: expected an absolute path`);
  if (Buffer.byteLength(path) > longestSocketPath)
    throw new StartError(`agent: --domain_socket_location=${path}: expected at most ${longestSocketPath} bytes`);
  return path;
}

function environmentOf(text: string | undefined): Readonly<Record<string, string>> {
  if (text === undefined) return {};
  const expected = 'agent: --executor_environment_variables: expected JSON such as {"NAME":"value"}, with strings as values';
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new StartError(`${expected}: ${(error as Error).message}`);
  }
  if (!isTexts(value)) throw new StartError(expected);
  return value;
}

function isTexts(value: unknown): value is Readonly<Record<string, string>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((one) => typeof one === "string");
}

function atLeastZero(flags: Flags, name: string): number {
  const value = flags.mustNumber(name);
  if (value < 0) throw new StartError(`agent: --${name}=${value}: expected 0 or more`);
  return value;
}

function positive(flags: Flags, name: string): number {
  const value = flags.mustNumber(name);
  if (!(value >= 1)) throw new StartError(`agent: --${name}=${value}ms: expected 1ms or more`);
  return value;
}

function ioLimitOf(flags: Flags, workDir: string): string | undefined {
  const text = flags.string("cgroups_io_limit");
  if (text === undefined) return undefined;
  const limit = ioLimit(text, workDir);
  if (!limit.ok) throw new StartError(`agent: --cgroups_io_limit=${text}: ${limit.error}`);
  return limit.value;
}

function pidsLimitOf(flags: Flags): number {
  const text = flags.mustString("cgroups_pids_limit");
  const limit = pidsLimit(text, mostProcesses());
  if (!limit.ok) throw new StartError(`agent: --cgroups_pids_limit=${text}: ${limit.error}`);
  return limit.value;
}

function share(flags: Flags, name: string): number {
  const value = flags.mustNumber(name);
  if (!(value >= 0 && value <= 1))
    throw new StartError(`agent: --${name}=${value}: expected a share of the disk from 0.0 to 1.0`);
  return value;
}

/** A shorter one would do nothing but measure and log. */
const shortestWatchMs = 1000;

function watchIntervalMs(flags: Flags, name: string): number {
  const value = flags.mustNumber(name);
  if (!(value >= shortestWatchMs)) throw new StartError(`agent: --${name}=${value}ms: expected 1secs or more`);
  return value;
}

function containerizerName(name: string): "mesos" | "docker" {
  if (name === "mesos" || name === "docker") return name;
  throw new StartError(`agent: --containerizers: expected mesos, docker or both separated by a comma; "${name}" is neither`);
}
