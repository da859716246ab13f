import { type AgentConfig, defaultAgentConfig, routes } from "@mesolite/agent";
import { errorMessage } from "@mesolite/base/error-message";
import { ioLimit, hostProcessLimit, pidsLimit } from "@mesolite/containers";
import { basicAuthorization } from "@mesolite/http-api";
import { masterLocator } from "@mesolite/net";
import { agentResources, parseAttributes, scalarTotal, failedPartAttributes } from "@mesolite/resources";
import { agentCoreFlags } from "@mesolite/agent/core-flags";
import { coreFlagValues, type Logger, readTextFile } from "@mesolite/runtime";
import {
  aclsFlag,
  coordinationAddress,
  reloadingAddress,
  reloadingCredentialFlag,
  credentialsFlag,
  disabledEndpoints,
  domainFlag,
  firstServer,
  flagTexts,
  hostAddress,
  isCoordinationUrl,
  authConfigFromFlags,
  makeDir,
  marathonUrlsFlag,
  missingEncryption,
  exposureWarning,
  operatorTokens,
  StartError,
  disabledAuthFlags,
  requiresTls,
  zookeeperSecurity,
  OptionalParts,
} from "@mesolite/service";
import type { AgentInfo } from "@mesolite/wire";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import type { AgentOptions, IsolationOptions } from "./agent-options.ts";
import { ArtifactClient } from "./containers/artifact-client.ts";
import { machinePlatform } from "./containers/machine-platform.ts";
import { containerDnsFlag } from "./container-dns-flag.ts";
import { imageGcFlag } from "./image-gc-flag.ts";
import { containerLoggerFlag } from "./container-logger-flag.ts";
import { executorTokens, withExecutorAuthentication } from "./executors/executor-tokens.ts";
import { openGpus } from "./gpus/open-gpus.ts";
import { detectMachine } from "./machine.ts";
import { modulesFlag } from "./modules-flag.ts";
import { oversubscriptionFlags } from "./oversubscription-flags.ts";
import { runtimeDirectory } from "./runtime-directory.ts";
import type { AgentServerFlags } from "./flags.ts";

/**
 * Converts the flags of `mesos-agent` to options.
 * @throws StartError that names the invalid flag
 */
export async function agentOptionsFromFlags(flags: AgentServerFlags, log: Logger): Promise<AgentOptions> {
  const master = flags.master;
  const usesZooKeeper = isCoordinationUrl(master);
  const locator = usesZooKeeper ? undefined : masterLocator(master, { readFile: readTextFile });
  if (locator && !locator.ok) throw new StartError(`agent: --master: ${locator.error}`);
  if (master.startsWith("https://") && missingEncryption("agent"))
    throw new StartError(
      `agent: --master=${master}: the master uses TLS, so this agent needs LIBPROCESS_SSL_ENABLED=true, with LIBPROCESS_SSL_CERT_FILE and LIBPROCESS_SSL_KEY_FILE`,
    );
  const masterHost = usesZooKeeper
    ? firstServer(coordinationAddress("agent", "master", master))
    : hostOf(locator?.value.current());
  makeDir("agent", "work_dir", flags.work_dir);
  const workDir = resolve(flags.work_dir);
  const defaultRuntimeDir = flags.runtime_dir;
  const runtimeDir = runtimeDirectory(flags.isSet("runtime_dir") ? defaultRuntimeDir : undefined, defaultRuntimeDir);
  makeDir("agent", "runtime_dir", runtimeDir);
  const cacheDir = new OptionalParts(workDir, log).open("fetcher_cache_dir", flags.fetcher_cache_dir, () =>
    makeDir("agent", "fetcher_cache_dir", flags.fetcher_cache_dir),
  );
  const address = await hostAddress(flags, "agent", masterHost);
  const open = disabledAuthFlags(flags, ["authenticate_http_readwrite", "authenticate_http_readonly"]);
  const exposureMessage = exposureWarning("agent", address.ip, address.port, open, missingEncryption("agent"));
  const configured = infoOf(flags, address, workDir);
  const gpus = await openGpus(flags, configured.resources ?? [], workDir, log);
  const attributes = [...(configured.attributes ?? []), ...(gpus.hasFailed ? [failedPartAttributes.gpus] : [])];
  const info = { ...configured, resources: gpus.resources, attributes };
  const credential = reloadingCredentialFlag("agent", "credential", flags, log);
  const httpCredentials = credentialsFlag("agent", "http_credentials", flags, log);
  const tokens = executorTokens(flags, log);
  const operatorAuth = authConfigFromFlags("agent", flags, httpCredentials, operatorTokens("agent", flags, log), log);
  const modules = modulesFlag(flags, log);
  const options: AgentOptions = {
    ...address,
    master,
    zookeeper: usesZooKeeper
      ? {
          address: master,
          latestAddress: reloadingAddress(flags, "master", master, log),
          sessionTimeoutMs: flags.zk_session_timeout,
          security: zookeeperSecurity("agent", flags, log),
        }
      : undefined,
    info,
    core: {
      ...configOf(flags, workDir),
      domainSocket: domainSocketOf(flags, runtimeDir),
      oversubscription: oversubscriptionFlags(flags, modules, log),
      gpus: gpus.offered.map(({ id, index, name }) => ({ id, index, name })),
      wantsTls: requiresTls("agent"),
      ...(credential && { authentication: authenticationOf(flags, log) }),
    },
    credential,
    runtimeDir,
    repairsCheckpoint: !flags.strict,
    minFreeDiskBytes: flags.min_free_disk,
    minFreeMemoryBytes: flags.min_free_memory,
    auth: withExecutorAuthentication(flags, operatorAuth, tokens),
    httpCredentials,
    executorTokens: tokens,
    acls: aclsFlag("agent", flags, log),
    disabledEndpoints: disabledEndpoints("agent", flags.firewall_rules, routes, log),
    flags,
    auditLog: flags.audit_log,
    isolation: {
      isolation: flags.isSet("isolation") ? flags.isolation : undefined,
      defaultIsolation: defaultIsolationOf(flags),
      hierarchy: flags.cgroups_hierarchy,
      root: flags.cgroups_root,
      cpus: Math.min(scalarTotal(info.resources ?? [], "cpus") ?? 0, availableParallelism()),
      enableCfs: flags.cgroups_enable_cfs,
      pidsLimit: pidsLimitOf(flags),
      ioLimit: ioLimitOf(flags, workDir),
      disk: {
        intervalMs: flags.container_disk_watch_interval,
        enforce: flags.enforce_container_disk_quota,
        defaultBytes: flags.default_container_disk,
      },
      link: linkOf(flags),
      gpus: gpus.all.length > 0 ? gpus.all : undefined,
    },
    systemdRuntimeDir: flags.systemd_enable_support ? flags.systemd_runtime_directory : undefined,
    docker: {
      socket: flags.docker_socket.replace(/^unix:\/\//, ""),
      killOrphans: flags.docker_kill_orphans,
      removeDelayMs: flags.docker_remove_delay,
      sandboxDirectory: flags.sandbox_directory,
      config: flags.docker_config,
      imageGc: { ...imageGcFlag(flags.image_gc_config), minFreeBytes: flags.min_free_disk },
    },
    dns: { resolverDir: resolverDirOf(flags.resolver_dir), dockerDefaults: containerDnsFlag(flags.default_container_dns, log) },
    streamHeartbeatMs: flags.http_heartbeat_interval,
    fetcher: {
      cacheDir: cacheDir ?? makeDir("agent", "work_dir", `${workDir}/fetch`),
      cacheBytes: flags.fetcher_cache_size,
      stallTimeoutMs: flags.fetcher_stall_timeout,
      hadoopHome: flags.hadoop_home,
      artifacts: flags.marathon.length === 0 ? undefined : artifactClientOf(flags, log),
    },
    containerLogger: containerLoggerFlag(flags, modules, log),
    proxyAdminUrl: flags.proxy_admin_url?.replace(/\/$/, ""),
    flagTexts: new Map([...flagTexts(flags), ["runtime_dir", runtimeDir]]),
    log,
  };
  if (exposureMessage !== undefined) log.warn(exposureMessage);
  return options;
}

function resolverDirOf(dir: string): string | undefined {
  if (dir.includes("\n")) throw new StartError("agent: --resolver_dir: the path must not contain a line break");
  return dir === "" ? undefined : resolve(dir);
}

function hostOf(url: string | undefined): string | undefined {
  return url === undefined ? undefined : new URL(url).hostname;
}

function infoOf(flags: AgentServerFlags, { hostname, port }: { hostname: string; port: number }, workDir: string): AgentInfo {
  const resources = agentResources(flags.resources ?? "", flags.default_role, detectMachine(workDir));
  if (!resources.ok) throw new StartError(`agent: ${resources.error}`);
  const attributes = parseAttributes(flags.attributes ?? "");
  if (!attributes.ok) throw new StartError(`agent: --attributes: ${attributes.error}`);
  const domain = domainFlag("agent", flags.domain);
  return {
    hostname,
    port,
    resources: resources.value,
    attributes: attributes.value,
    ...(domain === undefined ? {} : { domain }),
  };
}

function configOf(flags: AgentServerFlags, workDir: string): AgentConfig {
  return {
    ...defaultAgentConfig,
    ...coreFlagValues(agentCoreFlags, flags),
    workDir,
    containerizers: flags.containerizers,
    ...(flags.containerizers.includes("docker") && flags.marathon.length > 0 && { imagePlatform: machinePlatform }),
    switchUser: flags.switch_user,
    frameworksHome: flags.frameworks_home,
    sandboxDirectory: flags.sandbox_directory,
    launcherDir: flags.launcher_dir,
    registrationBackoffFactorMs: flags.registration_backoff_factor,
    executorShutdownGracePeriodMs: flags.executor_shutdown_grace_period,
    dockerStopTimeoutMs: flags.docker_stop_timeout,
    recoveryTimeoutMs: flags.recovery_timeout,
    executorRegistrationTimeoutMs: flags.executor_registration_timeout,
    executorReregistrationTimeoutMs: flags.executor_reregistration_timeout,
    gcDelayMs: flags.gc_delay,
    gcDiskHeadroom: flags.gc_disk_headroom,
    gcDiskMargin: flags.gc_disk_margin,
    diskWatchIntervalMs: flags.disk_watch_interval,
    reconfigurationPolicy: flags.reconfiguration_policy,
    recover: flags.recover === "kill_tasks" ? "endTasks" : flags.recover,
    executorEnvironment: environmentOf(flags.executor_environment_variables),
  };
}

function authenticationOf(flags: AgentServerFlags, log: Logger): NonNullable<AgentConfig["authentication"]> {
  const authenticatee = flags.authenticatee;
  if (authenticatee !== "crammd5") log.warn(`--authenticatee=${authenticatee}: only crammd5 is supported; using crammd5`);
  const timeoutMinMs = flags.authentication_timeout_min;
  const timeoutMaxMs = flags.authentication_timeout_max;
  if (timeoutMaxMs < timeoutMinMs)
    throw new StartError("agent: --authentication_timeout_max: expected at least --authentication_timeout_min");
  return { backoffFactorMs: flags.authentication_backoff_factor, timeoutMinMs, timeoutMaxMs };
}

function linkOf(flags: AgentServerFlags): IsolationOptions["link"] {
  const rule = (direction: "egress" | "ingress") => ({
    perContainer: flags[`${direction}_rate_limit_per_container`],
    perCpu: flags[`${direction}_rate_per_cpu`],
    minimum: flags[`minimum_${direction}_rate_limit`],
    maximum: flags[`maximum_${direction}_rate_limit`],
    ceiling: flags[`${direction}_ceil_limit`],
  });
  const egress = { ...rule("egress"), burst: flags.egress_burst };
  const isolateExisting = flags.ingress_isolate_existing_containers;
  return {
    name: flags.eth0_name,
    speed: flags.network_link_speed,
    rules: { egress, ingress: rule("ingress"), isolateExisting, cpus: availableParallelism() },
  };
}

/** The kernel's limit on the path length of a Unix socket, leaving one byte for the terminating NUL. */
const maxSocketPathBytes = 107;

function domainSocketOf(flags: AgentServerFlags, runtimeDir: string): string | undefined {
  if (!flags.http_executor_domain_sockets) return undefined;
  const path = flags.domain_socket_location ?? `${runtimeDir}/agent.sock`;
  if (!path.startsWith("/")) throw new StartError(`agent: --domain_socket_location=${path}: expected an absolute path`);
  if (Buffer.byteLength(path) > maxSocketPathBytes)
    throw new StartError(`agent: --domain_socket_location=${path}: expected at most ${maxSocketPathBytes} bytes`);
  return path;
}

function environmentOf(text: string | undefined): Readonly<Record<string, string>> {
  if (text === undefined) return {};
  const expected = 'agent: --executor_environment_variables: expected JSON such as {"NAME":"value"}, with strings as values';
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new StartError(`${expected}: ${errorMessage(error)}`);
  }
  if (!isStringRecord(value)) throw new StartError(expected);
  return value;
}

function isStringRecord(value: unknown): value is Readonly<Record<string, string>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((one) => typeof one === "string");
}

function ioLimitOf(flags: AgentServerFlags, workDir: string): string | undefined {
  const text = flags.cgroups_io_limit;
  if (text === undefined) return undefined;
  const limit = ioLimit(text, workDir);
  if (!limit.ok) throw new StartError(`agent: --cgroups_io_limit=${text}: ${limit.error}`);
  return limit.value;
}

/** A flag that configures an isolator adds that isolator to the defaults. */
function defaultIsolationOf(flags: AgentServerFlags): string {
  const pids = flags.isSet("cgroups_pids_limit") ? ["cgroups/pids"] : [];
  return ["cgroups/cpu", "cgroups/mem", ...pids, ...(flags.enforce_container_disk_quota ? ["disk/du"] : [])].join(",");
}

function pidsLimitOf(flags: AgentServerFlags): number {
  const text = flags.cgroups_pids_limit;
  const limit = pidsLimit(text, hostProcessLimit());
  if (!limit.ok) throw new StartError(`agent: --cgroups_pids_limit=${text}: ${limit.error}`);
  return limit.value;
}

function artifactClientOf(flags: AgentServerFlags, log: Logger): ArtifactClient {
  const credential = reloadingCredentialFlag("agent", "marathon_credential", flags, log);
  return new ArtifactClient({
    urls: marathonUrlsFlag("agent", "marathon", flags, missingEncryption("agent") === undefined ? "https" : "http", log),
    authorization: credential && (() => basicAuthorization(credential)),
    retryForMs: flags.fetcher_stall_timeout,
  });
}
