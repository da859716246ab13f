import { ok } from "@mesolite/base";
import { defaultMasterFlags, type MasterFlags, parseMinAllocatable, routes } from "@mesolite/master";
import { masterCoreFlags } from "@mesolite/master/core-flags";
import { coreFlagValues, type Logger } from "@mesolite/runtime";
import {
  aclsFlag,
  coordinationAddress,
  reloadingAddress,
  reloadingDigests,
  reloadingFlag,
  credentialsFlag,
  disabledEndpoints,
  domainFlag,
  flagTexts,
  hostAddress,
  jsonFlag,
  authConfigFromFlags,
  makeDir,
  missingCredentials,
  missingEncryption,
  exposureWarning,
  operatorTokens,
  pagesDir,
  StartError,
  disabledAuthFlags,
  zookeeperSecurity,
  OptionalParts,
} from "@mesolite/service";
import { RateLimits } from "@mesolite/wire";
import type { MasterOptions } from "./master-options.ts";
import type { MasterServerFlags } from "./flags.ts";

/**
 * Converts the flags of `mesos-master` to options.
 * @throws StartError that names the invalid flag
 */
export async function masterOptionsFromFlags(flags: MasterServerFlags, log: Logger): Promise<MasterOptions> {
  const registry = flags.registry === "in_memory" ? "in_memory" : "durable";
  const workDir = flags.work_dir;
  const zk = flags.zk;
  if (registry === "durable" && workDir === undefined && zk === undefined) {
    throw new StartError("master: --work_dir is missing: specify a directory for the registry, or use --registry=in_memory");
  }
  if (flags.registry_strict)
    throw new StartError("master: --registry_strict=true: this flag is obsolete, as it is in Apache Mesos; remove it");
  if (workDir !== undefined) makeDir("master", "work_dir", workDir);
  const recordDir = new OptionalParts(workDir, log).open("record", flags.record, () =>
    flags.record === undefined ? undefined : makeDir("master", "record", flags.record),
  );
  const recordMaxBytes = flags.record_max_size;
  const credentials = credentialsFlag("master", "credentials", flags, log);
  const auth = authConfigFromFlags("master", flags, credentials, operatorTokens("master", flags, log), log);
  const acls = aclsFlag("master", flags, log);
  const address = await hostAddress(flags, "master");
  const exposureMessage = exposureWarning(
    "master",
    address.ip,
    address.port,
    disabledAuthFlags(flags, authenticationFlags),
    missingEncryption("master"),
  );
  const options: MasterOptions = {
    ...address,
    domain: domainFlag("master", flags.domain),
    workDir,
    recordDir,
    recordMaxBytes,
    flags,
    auditLog: flags.audit_log,
    registry,
    zookeeper:
      zk === undefined
        ? undefined
        : {
            address: coordinationAddress("master", "zk", zk),
            latestAddress: reloadingAddress(flags, "zk", zk, log),
            sessionTimeoutMs: flags.zk_session_timeout,
            security: {
              ...zookeeperSecurity("master", flags, log),
              digests: reloadingDigests("master", flags.zk_digests_file, log),
            },
          },
    core: { ...coreFlags(flags), ...authenticationOf(flags, credentials !== undefined, log) },
    acls,
    credentials,
    restartingAgents: restartingAgentsOf(flags, log),
    whitelist: flags.whitelist,
    auth,
    disabledEndpoints: disabledEndpoints("master", flags.firewall_rules, routes, log),
    flagTexts: flagTexts(flags),
    pagesDir: pagesDir(flags.webui_dir),
    log,
  };
  if (exposureMessage !== undefined) log.warn(exposureMessage);
  return options;
}

/** Each of these flags requires authentication on one interface. */
const authenticationFlags = [
  "authenticate_agents",
  "authenticate_frameworks",
  "authenticate_http_frameworks",
  "authenticate_http_readwrite",
  "authenticate_http_readonly",
] as const;

function coreFlags(flags: MasterServerFlags): MasterFlags {
  const cluster = flags.cluster;
  const roles = flags.roles;
  const offerTimeoutMs = flags.offer_timeout;
  const agentRemovalIntervalMs = flags.agent_removal_rate_limit;
  const maxExecutorsPerAgent = flags.max_executors_per_agent;
  return {
    ...defaultMasterFlags,
    ...coreFlagValues(masterCoreFlags, flags),
    ...(cluster === undefined ? {} : { cluster }),
    ...(offerTimeoutMs === undefined ? {} : { offerTimeoutMs }),
    ...(roles.length === 0 ? {} : { roles }),
    agentPingTimeoutMs: flags.agent_ping_timeout,
    maxAgentPingTimeouts: flags.max_agent_ping_timeouts,
    agentReregisterTimeoutMs: flags.agent_reregister_timeout,
    recoveryAgentRemovalLimit: flags.recovery_agent_removal_limit,
    allocationIntervalMs: flags.allocation_interval,
    maxCompletedTasksPerFramework: flags.max_completed_tasks_per_framework,
    maxUnreachableTasksPerFramework: flags.max_unreachable_tasks_per_framework,
    weights: flags.weights ?? {},
    rootSubmissions: flags.root_submissions,
    minAllocatableResources: minAllocatable(flags.min_allocatable_resources),
    fairSharingExcludedResourceNames: flags.fair_sharing_excluded_resource_names,
    filterGpuResources: flags.filter_gpu_resources,
    requireAgentDomain: flags.require_agent_domain,
    registryGcIntervalMs: flags.registry_gc_interval,
    registryMaxAgentAgeMs: flags.registry_max_agent_age,
    registryMaxAgentCount: flags.registry_max_agent_count,
    allocatorRecoveryTimeoutMs: flags.allocator_recovery_timeout,
    allocatorAgentRecoveryFactor: flags.allocator_agent_recovery_factor,
    ...randomSortersOf(flags),
    ...(agentRemovalIntervalMs === undefined ? {} : { agentRemovalIntervalMs }),
    ...(maxExecutorsPerAgent === undefined ? {} : { maxExecutorsPerAgent }),
    ...rateLimitsOf(flags.rate_limits),
    maxOperatorEventStreamSubscribers: flags.max_operator_event_stream_subscribers,
    offerConstraintsMaxProgramSize: flags.offer_constraints_re2_max_program_size,
  };
}

/**
 * Validates --min_allocatable_resources at startup. The master parses the value only after it is elected, which is too late to
 * report an error to the operator.
 */
function minAllocatable(text: string): string {
  const parsed = parseMinAllocatable(text);
  if (!parsed.ok) throw new StartError(`master: --min_allocatable_resources=${text}: ${parsed.error}`);
  return text;
}

function randomSortersOf(flags: MasterServerFlags): Pick<MasterFlags, "drawnOrder"> {
  const [roles, frameworks] = [flags.role_sorter === "random", flags.framework_sorter === "random"];
  return roles || frameworks ? { drawnOrder: { roles, frameworks } } : {};
}

function rateLimitsOf(text: string | undefined): Pick<MasterFlags, "rateLimits"> {
  if (text === undefined) return {};
  const rateLimits = jsonFlag("master", "rate_limits", text, RateLimits, '{"limits":[{"principal":"etl","qps":50}]}');
  const { limits = [], aggregate_default_qps } = rateLimits;
  const principals = limits.map(({ principal }) => principal);
  const duplicate = principals.find((principal, i) => principals.indexOf(principal) !== i);
  if (duplicate !== undefined)
    throw new StartError(`master: --rate_limits: principal '${duplicate}' has two limits; remove one of them`);
  const wrong = [...limits.map(({ qps }) => qps), aggregate_default_qps].find((qps) => qps !== undefined && !(qps > 0));
  if (wrong !== undefined) throw new StartError(`master: --rate_limits: ${wrong} messages per second: expected more than 0`);
  return { rateLimits };
}

/**
 * Returns the settings for authenticating agents and scheduler drivers over libprocess. The settings contain no secrets, because
 * all inputs of the master's core may be written to a recording.
 */
function authenticationOf(
  flags: MasterServerFlags,
  hasCredentials: boolean,
  log: Logger,
): Pick<MasterFlags, "mustAuthenticate" | "authenticationTimeoutMs"> {
  const [agents, frameworks] = [flags.authenticate_agents, flags.authenticate_frameworks];
  const authenticators = flags.authenticators;
  if (authenticators !== "crammd5") log.warn(`--authenticators=${authenticators}: only crammd5 is supported; using crammd5`);
  const timeoutMs = flags.authentication_v0_timeout;
  if (!hasCredentials && (agents || frameworks))
    throw new StartError(missingCredentials("master", agents ? "authenticate_agents" : "authenticate_frameworks", "credentials"));
  return {
    ...(agents || frameworks ? { mustAuthenticate: { agents, frameworks } } : {}),
    ...(hasCredentials ? { authenticationTimeoutMs: timeoutMs } : {}),
  };
}

function restartingAgentsOf(flags: MasterServerFlags, log: Logger): MasterOptions["restartingAgents"] {
  const idsIn = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);
  const followed = reloadingFlag(flags, "restarting_agents", (text) => ok(idsIn(text)), log);
  return followed ?? (flags.restarting_agents ? { current: idsIn(flags.restarting_agents) } : undefined);
}
