/** The flags of `mesos-master`. Names, aliases and defaults are those of Mesos 1.12. This module must not load daemon code. */
import { parseDurationMs } from "@mesolite/base";
import { daemons } from "@mesolite/base/daemons";
import { masterCoreFlags, percentage } from "@mesolite/master/core-flags";
import {
  coreFlagTable,
  flag,
  type FlagMeaning,
  type Flags,
  inRange,
  notNegative,
  oneOf,
  positiveDuration,
} from "@mesolite/runtime";
import {
  auditLogFlag,
  loggingFlags,
  tokenFlags,
  trustedClientsFlag,
  zkDigestsFlag,
  zookeeperFlags,
} from "@mesolite/service/common-flags";
import { ignoredFlags } from "./ignored-flags.ts";

/**
 * The smallest allowed size limit for a recording of the master's events. A recording is split into sixteen segments, and each
 * segment must be large enough for the largest single write.
 */
const minRecordBytes = 4 * 2 ** 20;

/** Converts a rate to the interval between removals. As in Apache Mesos, "2/3hrs" is one agent every 90 minutes, not two at a time. */
const removalIntervalMs: FlagMeaning<string, number> = {
  expected: "a number of agents per duration, such as 1/10mins",
  convert: (text) => {
    const [, agents, time = ""] = /^\s*(\d+)\s*\/(.*)$/.exec(text) ?? [];
    const duration = parseDurationMs(time.trim());
    return Number(agents) > 0 && duration.ok && duration.value > 0 ? duration.value / Number(agents) : undefined;
  },
};

const roleWeights: FlagMeaning<string, Record<string, number>> = {
  expected: "role=number pairs with positive weights, such as web=2,batch=0.5",
  convert: (text) => {
    const weights: Record<string, number> = {};
    for (const pair of text.split(",").filter((part) => part.trim() !== "")) {
      const [role = "", weight = ""] = pair.split("=");
      if (role === "" || !(Number(weight) > 0)) return undefined;
      weights[role.trim()] = Number(weight);
    }
    return weights;
  },
};

export const masterFlags = [
  ...loggingFlags,
  auditLogFlag,
  ...tokenFlags,
  trustedClientsFlag,
  ...zookeeperFlags,
  zkDigestsFlag,

  // Network
  flag("ip", "string", undefined, "IP address to listen on. With 0.0.0.0, the master advertises the address of the host", {
    extraEnv: "LIBPROCESS_IP",
  }),
  flag("port", "int", String(daemons.master.ports.port.default), "Port to listen on"),
  flag(
    "advertise_ip",
    "string",
    undefined,
    "IP address that the master advertises to agents and frameworks, if it differs from --ip",
    { extraEnv: "LIBPROCESS_ADVERTISE_IP" },
  ),
  flag(
    "advertise_port",
    "int",
    undefined,
    "Port that the master advertises to agents and frameworks, if it differs from --port",
    { extraEnv: "LIBPROCESS_ADVERTISE_PORT" },
  ),
  flag("hostname", "string", undefined, "Host name that the master advertises. By default it is determined by --hostname_lookup"),
  flag(
    "hostname_lookup",
    "bool",
    "true",
    "Look up the host name if --hostname is not set. If disabled, the IP address is used as the host name",
  ),
  flag("domain", "content", undefined, "Fault domain (region and zone) of this master, as JSON or the path of a JSON file"),

  // Storage and high availability
  flag("work_dir", "path", undefined, "Directory for the master's persistent state"),
  flag(
    "registry",
    "string",
    "replicated_log",
    "Registry storage: replicated_log is persistent, in_memory is lost when the master exits",
    { meaning: oneOf("replicated_log", "in_memory") },
  ),
  flag("registry_strict", "bool", "false", "Obsolete. The master fails to start if this flag is enabled", { rejected: true }),
  flag(
    "zk",
    "string",
    undefined,
    "ZooKeeper URL for leader election and the registry, such as zk://host1:2181,host2:2181/mesos, or a file:// URL of a file that contains it. Changes to the ZooKeeper servers in the file apply without a restart",
  ),
  flag("zk_session_timeout", "duration", "10secs", "ZooKeeper session timeout"),
  flag(
    "quorum",
    "int",
    undefined,
    "Quorum size of the replicated log in Apache Mesos. Mesolite does not need it, because ZooKeeper replicates the registry",
  ),
  flag(
    "registry_gc_interval",
    "duration",
    "15mins",
    "Interval at which old unreachable and gone agents are removed from the registry",
    { meaning: positiveDuration },
  ),
  flag("registry_max_agent_age", "duration", "2weeks", "How long unreachable and gone agents are kept in the registry", {
    meaning: notNegative,
  }),
  flag("registry_max_agent_count", "int", "102400", "Maximum number of unreachable and gone agents kept in the registry", {
    meaning: notNegative,
  }),

  // Agents
  flag("agent_ping_timeout", "duration", "15secs", "Time within which an agent must respond to a ping from the master", {
    alias: ["slave_ping_timeout"],
    meaning: inRange(1_000, 900_000, "at least 1secs and at most 15mins"),
  }),
  flag("max_agent_ping_timeouts", "int", "5", "Number of consecutive missed pings after which an agent is marked unreachable", {
    alias: ["max_slave_ping_timeouts"],
    meaning: inRange(1, Infinity, "1 or more"),
  }),
  flag(
    "agent_reregister_timeout",
    "duration",
    "10mins",
    "Time within which agents must reregister after a master failover or a disconnect before they are marked unreachable",
    { alias: ["slave_reregister_timeout"], meaning: inRange(1_000, Infinity, "at least 1secs") },
  ),
  flag(
    "recovery_agent_removal_limit",
    "string",
    "100%",
    "Maximum percentage of agents that may fail to reregister after a failover. Above this limit, the master exits instead of removing those agents",
    { alias: ["recovery_slave_removal_limit"], meaning: percentage },
  ),
  flag(
    "agent_removal_rate_limit",
    "string",
    undefined,
    "Maximum rate at which agents that fail their health checks are removed",
    { alias: ["slave_removal_rate_limit"], meaning: removalIntervalMs },
  ),
  flag(
    "restarting_agents",
    "string",
    undefined,
    "Comma-separated IDs of agents that are not marked unreachable, because they are being restarted. A file://PATH is reloaded",
  ),
  flag("require_agent_domain", "bool", "false", "Reject agents that have no fault domain"),
  flag("whitelist", "path", undefined, "File with one agent host name per line. Only the resources of these agents are offered"),
  flag("max_executors_per_agent", "int", undefined, "Maximum number of executors on one agent", {
    alias: ["max_executors_per_slave"],
    optionalBuild: true,
    meaning: notNegative,
  }),

  // Allocation
  flag("roles", "list", undefined, "Comma-separated list of the roles that frameworks may use. By default any role is allowed"),
  flag("weights", "string", undefined, "Initial role weights. Weights set through the API take precedence", {
    meaning: roleWeights,
  }),
  flag("role_sorter", "string", "drf", "Policy for sharing resources between roles", {
    alias: ["user_sorter"],
    meaning: oneOf("drf", "random"),
  }),
  flag("framework_sorter", "string", "drf", "Policy for sharing resources between the frameworks of a role", {
    meaning: oneOf("drf", "random"),
  }),
  flag("allocation_interval", "duration", "1secs", "Interval between allocation cycles", { meaning: positiveDuration }),
  flag("offer_timeout", "duration", undefined, "Time after which an offer that was neither accepted nor declined is rescinded", {
    meaning: notNegative,
  }),
  flag(
    "min_allocatable_resources",
    "string",
    "cpus:0.01|mem:32",
    "Minimum resources that an offer must contain. Separate alternatives with |",
  ),
  flag(
    "fair_sharing_excluded_resource_names",
    "list",
    undefined,
    "Comma-separated list of resources that do not count toward a role's fair share",
  ),
  flag(
    "filter_gpu_resources",
    "bool",
    "true",
    "If an agent has GPUs, offer its resources only to frameworks with the GPU_RESOURCES capability",
  ),
  flag(
    "offer_constraints_re2_max_program_size",
    "int",
    "100",
    "Maximum compiled size of a regular expression in an offer constraint",
    { meaning: notNegative },
  ),
  flag(
    "allocator_agent_recovery_factor",
    "double",
    "0.8",
    "Fraction of agents that must reregister after a failover before offers resume",
    { hidden: true, meaning: inRange(0, 1, "a number from 0 to 1") },
  ),
  flag("allocator_recovery_timeout", "duration", "10mins", "Maximum time for which offers are paused after a failover", {
    hidden: true,
    meaning: notNegative,
  }),

  // Security
  flag(
    "credentials",
    "path",
    undefined,
    "File with the accepted credentials. The format is JSON, or one line of the form PRINCIPAL SECRET for each principal",
  ),
  flag("authenticate_agents", "bool", "false", "Require agents to authenticate", { alias: ["authenticate_slaves"] }),
  flag(
    "authenticate_frameworks",
    "bool",
    "false",
    "Require frameworks that use the v0 scheduler driver (libmesos) to authenticate",
    { alias: ["authenticate"] },
  ),
  flag("authenticate_http_frameworks", "bool", "false", "Require frameworks that use the v1 HTTP API to authenticate"),
  flag("authenticate_http_readwrite", "bool", "false", "Require authentication for HTTP requests that change state", {
    alias: ["authenticate_http"],
  }),
  flag("authenticate_http_readonly", "bool", "false", "Require authentication for read-only HTTP requests"),
  flag("authentication_v0_timeout", "duration", "15secs", "Timeout for the authentication of an agent or a v0 scheduler driver", {
    meaning: positiveDuration,
  }),
  flag(
    "authenticators",
    "string",
    "crammd5",
    "Authentication mechanism for agents and v0 scheduler drivers. Only crammd5 is supported",
  ),
  flag("http_authenticators", "list", "basic", "Comma-separated list of authentication schemes for HTTP endpoints: basic, jwt"),
  flag(
    "http_framework_authenticators",
    "list",
    undefined,
    "Comma-separated list of authentication schemes for frameworks that use the v1 HTTP API: basic, jwt",
  ),
  flag("acls", "content", undefined, "Access control lists (ACLs) for authorization, as JSON or the path of a JSON file"),
  flag(
    "firewall_rules",
    "content",
    undefined,
    "Endpoints to disable, as JSON or the path of a JSON file. Requests to them get status 403",
  ),
  flag(
    "rate_limits",
    "content",
    undefined,
    "Message rate limits for frameworks by principal, as JSON or the path of a JSON file",
  ),
  flag("root_submissions", "bool", "true", "Allow frameworks to run tasks as root"),

  // Web UI, API and diagnostics
  flag("cluster", "string", undefined, "Cluster name shown in the web UI"),
  flag(
    "webui_dir",
    "path",
    "/usr/local/share/mesos/webui",
    "Directory of the web UI files. The built-in web UI is served if the directory does not exist",
  ),
  ...coreFlagTable(masterCoreFlags),
  flag("max_completed_tasks_per_framework", "int", "1000", "Maximum number of completed tasks kept per framework", {
    meaning: notNegative,
  }),
  flag("max_unreachable_tasks_per_framework", "int", "1000", "Maximum number of unreachable tasks kept per framework", {
    meaning: notNegative,
  }),
  flag(
    "max_operator_event_stream_subscribers",
    "int",
    "1000",
    "Maximum number of operator event streams. At the limit, the oldest stream is closed",
    { meaning: notNegative },
  ),
  flag("publish_per_framework_metrics", "bool", "true", "Publish metrics for each framework"),
  flag("record", "path", undefined, "Directory in which to record all input events of the master, for `mesolite replay`"),
  flag(
    "record_max_size",
    "bytes",
    undefined,
    "Maximum total size of the recordings, 1GB by default. The oldest events are deleted first",
    { meaning: inRange(minRecordBytes, Infinity, "at least 4MB") },
  ),

  ...ignoredFlags,
] as const;

export type MasterServerFlags = Flags<typeof masterFlags>;
