/** The flags of `mesos-agent`. Names, aliases and defaults are those of Mesos 1.12. This module must not load daemon code. */
import { parseBytes } from "@mesolite/base";
import { agentCoreFlags } from "@mesolite/agent/core-flags";
import { daemons } from "@mesolite/base/daemons";
import { coreFlagTable, flag, type FlagMeaning, type Flags, inRange, notNegative, oneOf } from "@mesolite/runtime";
import {
  auditLogFlag,
  clusterNetworkFlag,
  loggingFlags,
  marathonClientFlags,
  tokenFlags,
  trustedClientsFlag,
  zookeeperFlags,
} from "@mesolite/service/common-flags";
import { privatePortsFlags } from "./private-ports-flags.ts";
import { ignoredFlags } from "./ignored-flags.ts";

const atLeastOneMs = inRange(1, Infinity, "1ms or more");

/**
 * The valid range of a polling interval. With less than a second, the agent would spend most of its time measuring and logging.
 */
const watchInterval = inRange(1_000, Infinity, "1secs or more");

const containerizerNames: FlagMeaning<readonly string[], readonly ("mesos" | "docker")[]> = {
  expected: "mesos, docker, or both separated by a comma",
  convert: (names) => (names.every((name) => name === "mesos" || name === "docker") ? names : undefined),
};

const ratePerCpu: FlagMeaning<string, number | "auto"> = {
  expected: "bytes per second, such as 10MB, or auto",
  convert: (text) => {
    if (text === "auto") return text;
    const bytes = parseBytes(text);
    return bytes.ok ? bytes.value : undefined;
  },
};

export const agentFlags = [
  ...loggingFlags,
  auditLogFlag,
  ...tokenFlags,
  trustedClientsFlag,
  ...zookeeperFlags,

  // Directories
  flag("work_dir", "path", undefined, "Directory for task sandboxes and the agent's persistent state", { required: true }),
  flag("runtime_dir", "path", "/var/run/mesos", "Directory for runtime state that does not need to survive a reboot"),
  flag(
    "launcher_dir",
    "path",
    "/usr/local/libexec/mesos",
    "Directory of the Apache Mesos helper programs. Mesolite only reports it in the executor information of command tasks",
  ),

  // Network and master
  flag(
    "master",
    "string",
    undefined,
    "Master to register with: host:port, zk://host1:2181/mesos, or the file:// URL of a file that contains one of these. Changes to the ZooKeeper servers in the file apply without a restart",
    { required: true },
  ),
  flag("zk_session_timeout", "duration", "10secs", "ZooKeeper session timeout"),
  flag(
    "registration_backoff_factor",
    "duration",
    "1secs",
    "Upper limit of the random delay before the first registration attempt. The limit doubles with each retry",
  ),
  flag(
    "ip",
    "string",
    undefined,
    "IP address to listen on. With 0.0.0.0, the agent advertises the address of the interface that reaches the master",
    { extraEnv: "LIBPROCESS_IP" },
  ),
  flag("port", "int", String(daemons.agent.ports.port.default), "Port to listen on"),
  flag(
    "advertise_ip",
    "string",
    undefined,
    "IP address that the agent advertises to the master and frameworks, if it differs from --ip",
    { extraEnv: "LIBPROCESS_ADVERTISE_IP" },
  ),
  flag(
    "advertise_port",
    "int",
    undefined,
    "Port that the agent advertises to the master and frameworks, if it differs from --port",
    { extraEnv: "LIBPROCESS_ADVERTISE_PORT" },
  ),
  flag("hostname", "string", undefined, "Host name that the agent advertises. By default it is determined by --hostname_lookup"),
  flag(
    "hostname_lookup",
    "bool",
    "true",
    "Look up the host name if --hostname is not set. If disabled, the IP address is used as the host name",
  ),
  flag(
    "http_heartbeat_interval",
    "duration",
    "30secs",
    "Interval between heartbeats on the HTTP streams of attached container sessions",
    { meaning: atLeastOneMs },
  ),

  // Resources
  flag(
    "resources",
    "content",
    undefined,
    "Resources that the agent offers, such as cpus:4;mem:8192;ports:[31000-32000], or JSON. Omitted resources are detected",
  ),
  flag("default_role", "string", "*", "Role for the resources in --resources that do not name a role"),
  flag("attributes", "string", undefined, "Agent attributes for placement constraints, such as rack:r1;level:10"),
  flag("domain", "content", undefined, "Fault domain (region and zone) of this agent, as JSON or the path of a JSON file"),

  // Recovery
  flag(
    "recover",
    "string",
    "reconnect",
    "What to do with running tasks after an agent restart. With reconnect, the agent reconnects to them. With cleanup, it kills them so that it can start as a new agent. With kill_tasks, it kills them and exits, but keeps its ID",
    { meaning: oneOf("reconnect", "cleanup", "kill_tasks") },
  ),
  flag("recovery_timeout", "duration", "15mins", "Time that executors wait for a disconnected agent before they exit"),
  flag(
    "strict",
    "bool",
    "true",
    "Exit if the checkpoint is corrupt. With --no-strict, the agent sets a damaged checkpoint aside, kills its tasks, and keeps its ID and volumes",
  ),
  flag(
    "reconfiguration_policy",
    "string",
    "equal",
    "Controls which changes to resources and attributes are allowed when the agent restarts: equal (no changes), additive (only additions) or any (all changes, including a new address and fewer resources than are reserved)",
    { meaning: oneOf("equal", "additive", "any") },
  ),
  flag(
    "systemd_enable_support",
    "bool",
    "true",
    "Move executors out of the agent's systemd unit, so that they survive a restart of the unit",
  ),
  flag("systemd_runtime_directory", "path", "/run/systemd/system", "Runtime directory of systemd"),

  clusterNetworkFlag,
  ...privatePortsFlags,

  // Name resolution
  flag(
    "resolver_dir",
    "path",
    "/run/mesolite/dns",
    "Directory in which mesolite dns publishes the resolv.conf for tasks. With an empty value, tasks use the machine's resolver",
  ),
  flag(
    "default_container_dns",
    "content",
    undefined,
    "Default DNS settings of Docker containers on bridge and user networks, as JSON or the path of a JSON file. They take precedence over --resolver_dir",
  ),

  // Executors
  flag(
    "switch_user",
    "bool",
    "true",
    "Run tasks as the user that the framework specifies. If disabled, tasks run as the agent's user",
  ),
  flag(
    "executor_environment_variables",
    "content",
    undefined,
    "Environment variables for executors, as a JSON object. They are used instead of the agent's environment",
  ),
  flag(
    "executor_registration_timeout",
    "duration",
    "1mins",
    "How long a new executor has to register. An executor that takes longer is killed",
  ),
  flag(
    "executor_reregistration_timeout",
    "duration",
    "2secs",
    "Time within which executors must reregister after an agent restart",
  ),
  flag(
    "executor_shutdown_grace_period",
    "duration",
    "5secs",
    "Grace period for a task or executor to shut down before it is killed. Applies if the task or executor does not specify its own",
  ),
  flag("http_executor_domain_sockets", "bool", "false", "Let executors connect to the agent through a Unix domain socket"),
  flag(
    "domain_socket_location",
    "path",
    undefined,
    "Path of the Unix domain socket for executors. The default is agent.sock in --runtime_dir",
  ),
  ...coreFlagTable(agentCoreFlags),

  // Sandboxes, task logs and the fetcher
  flag(
    "gc_delay",
    "duration",
    "1weeks",
    "Maximum time to keep the sandboxes of terminated tasks. They are deleted sooner when disk space is low",
  ),
  flag("gc_disk_headroom", "double", "0.1", "Fraction of the disk to keep free by deleting old sandboxes early", {
    meaning: inRange(0, 1, "a fraction from 0.0 to 1.0"),
  }),
  flag(
    "gc_disk_margin",
    "double",
    "1",
    "Sandboxes are kept for all of --gc_delay while this fraction of the disk is free beyond --gc_disk_headroom",
    {
      meaning: inRange(0.01, 1, "a fraction from 0.01 to 1.0"),
    },
  ),
  flag(
    "proxy_admin_url",
    "string",
    undefined,
    "URL of the admin port of this machine's proxy, whose traffic the usage history then includes",
  ),
  flag("disk_watch_interval", "duration", "1mins", "Interval at which disk usage is checked against --gc_disk_headroom", {
    meaning: watchInterval,
  }),
  flag(
    "container_logger",
    "string",
    undefined,
    "How task output is stored. org_apache_mesos_LogrotateContainerLogger (built in, the default) rotates the log files; sandbox writes them without rotation",
  ),
  flag(
    "modules",
    "content",
    undefined,
    "Parameters of the logrotate container logger, the fixed resource estimator and the load QoS controller, as JSON or the path of a JSON file. Other modules are ignored",
  ),
  flag("modules_dir", "path", undefined, "Directory of JSON files in the format of --modules"),
  flag(
    "marathon",
    "list",
    undefined,
    "URLs of the Marathon instances from which artifact:/// URIs are fetched, separated by commas. With a file:// URL, the list is read from that file and reloaded when it changes",
  ),
  marathonClientFlags[1],
  flag("fetcher_cache_dir", "path", "/tmp/mesos/fetch", "Directory of the fetcher cache"),
  flag("fetcher_cache_size", "bytes", "2GB", "Maximum size of the fetcher cache"),
  flag("fetcher_stall_timeout", "duration", "1mins", "Time without progress after which a download fails"),
  flag("frameworks_home", "path", "", "Base directory for relative paths in a task's URIs"),
  flag("hadoop_home", "path", undefined, "Hadoop installation directory, used to fetch HDFS URIs"),

  // Oversubscription
  flag(
    "resource_estimator",
    "string",
    undefined,
    "Source of revocable resources. usage offers the CPUs that tasks have been allocated but do not use, and evicts revocable tasks when those CPUs are needed. org_apache_mesos_FixedResourceEstimator offers the amount set in --modules",
  ),
  flag("revocable_cpu_margin", "double", "0.2", "Fraction of the unused CPUs that --resource_estimator=usage does not offer", {
    meaning: inRange(0.05, 0.95, "a fraction from 0.05 to 0.95"),
  }),
  flag(
    "oversubscribed_resources_interval",
    "duration",
    "15secs",
    "Interval at which revocable resources are reported to the master. Usage is measured five times per interval",
  ),
  flag(
    "qos_controller",
    "string",
    undefined,
    "org_apache_mesos_LoadQoSController evicts all revocable tasks while the load average exceeds a threshold set in --modules",
  ),
  flag("qos_correction_interval_min", "duration", "0ns", "Minimum interval between two evictions of revocable tasks"),

  // Containers and isolation
  flag(
    "containerizers",
    "list",
    "mesos",
    "Comma-separated list of containerizers: mesos runs processes, docker runs Docker containers",
    { meaning: containerizerNames },
  ),
  flag(
    "isolation",
    "string",
    "posix/cpu,posix/mem",
    "Comma-separated list of isolators. Use cgroups/cpu,cgroups/mem to enforce CPU and memory limits",
  ),
  flag(
    "nvidia_gpu_devices",
    "list",
    undefined,
    "Comma-separated list of the GPUs to offer, by index or UUID. By default, the gpu/nvidia isolator offers all GPUs",
  ),
  flag(
    "cdi_spec_dirs",
    "list",
    "/etc/cdi,/var/run/cdi",
    "Comma-separated list of the directories with Container Device Interface (CDI) specs of GPUs. Later directories take precedence",
  ),
  flag("cgroups_hierarchy", "path", "/sys/fs/cgroup", "Mount point of the cgroup file system"),
  flag("cgroups_root", "string", "mesos", "Name of the parent cgroup of all containers"),
  flag("cgroups_enable_cfs", "bool", "false", "Enforce hard CPU limits (CFS quotas), even when the host has idle CPUs"),
  flag(
    "cgroups_pids_limit",
    "string",
    "15%",
    "Maximum number of processes and threads per container, as a number or a percentage of the host's limit. Requires the cgroups/pids isolator",
  ),
  flag(
    "cgroups_io_limit",
    "string",
    undefined,
    "Disk I/O limits per container on the disk of --work_dir, such as rbps=50MB,wbps=50MB,riops=1000,wiops=1000. Requires the cgroups/blkio isolator and cgroup v2",
  ),
  flag(
    "container_disk_watch_interval",
    "duration",
    "15secs",
    "Interval at which the disk/du isolator measures the disk usage of sandboxes",
    { meaning: watchInterval },
  ),
  flag(
    "min_free_disk",
    "bytes",
    undefined,
    "Space to keep free on the disk of --work_dir, up to 10% of its size. With less, the agent starts no tasks, and kills those that are filling the disk. Disabled by default and with 0B",
  ),
  flag(
    "min_free_memory",
    "bytes",
    undefined,
    "Memory and swap space to keep available, up to 5% of the memory. With less, the agent kills the task that is furthest above its reservation. Disabled by default and with 0B",
  ),
  flag(
    "default_container_disk",
    "bytes",
    undefined,
    "Disk quota that the disk/du isolator applies to containers that request no disk space. By default these containers have no quota",
  ),
  flag(
    "enforce_container_disk_quota",
    "bool",
    "false",
    "Kill containers that exceed their disk quota, as measured by the disk/du isolator",
  ),

  // Docker
  flag(
    "docker",
    "path",
    "docker",
    "Path of the docker command. Mesolite calls the Docker Engine API through --docker_socket instead",
  ),
  flag("docker_socket", "path", "/var/run/docker.sock", "Path of the Docker Engine socket"),
  flag(
    "docker_config",
    "content",
    undefined,
    "Docker configuration with registry credentials, as JSON or the path of a JSON file. The default is the file created by `docker login` for the agent's user",
  ),
  flag(
    "docker_kill_orphans",
    "bool",
    "true",
    "At startup, kill orphaned Docker containers. A container is orphaned if a previous agent started it and it belongs to no known task",
  ),
  flag("docker_remove_delay", "duration", "6hrs", "Time to keep exited Docker containers before removing them"),
  flag(
    "image_gc_config",
    "content",
    undefined,
    "When to remove unused images that this agent has pulled, as JSON or the path of a JSON file. Without this flag, only `PRUNE_IMAGES` and `--min_free_disk` remove images",
  ),
  flag("docker_stop_timeout", "duration", "0ns", "Time to wait after stopping a Docker container before killing it"),
  flag(
    "sandbox_directory",
    "path",
    "/mnt/mesos/sandbox",
    "Path at which the sandbox is mounted in containers that have an image",
  ),

  // Bandwidth limits (the network/bandwidth isolator)
  flag(
    "eth0_name",
    "string",
    undefined,
    "Network interface whose bandwidth the containers share. The default is the interface of the default route",
    { optionalBuild: true },
  ),
  flag("network_link_speed", "bytes", undefined, "Link speed in bytes per second, for interfaces that do not report it", {
    optionalBuild: true,
  }),
  flag("egress_rate_limit_per_container", "bytes", undefined, "Outbound bandwidth of each container, in bytes per second", {
    optionalBuild: true,
  }),
  flag(
    "egress_rate_per_cpu",
    "string",
    undefined,
    "Outbound bandwidth that a container gets for each of its CPUs, in bytes per second. With auto, it is the link speed divided by the number of CPUs of the host",
    { optionalBuild: true, meaning: ratePerCpu },
  ),
  flag("minimum_egress_rate_limit", "bytes", undefined, "Minimum outbound bandwidth of a container, in bytes per second", {
    optionalBuild: true,
  }),
  flag("maximum_egress_rate_limit", "bytes", undefined, "Maximum outbound bandwidth of a container, in bytes per second", {
    optionalBuild: true,
  }),
  flag(
    "egress_ceil_limit",
    "bytes",
    undefined,
    "Maximum outbound bandwidth of a container while other containers are idle, in bytes per second",
    { optionalBuild: true },
  ),
  flag(
    "egress_burst",
    "bytes",
    undefined,
    "Number of bytes that a container may send in a burst at the rate of --egress_ceil_limit",
    { optionalBuild: true },
  ),
  flag(
    "egress_unique_flow_per_container",
    "bool",
    "false",
    "Give each container its own outbound queue. Mesolite always does this",
    { optionalBuild: true },
  ),
  flag("ingress_rate_limit_per_container", "bytes", undefined, "Inbound bandwidth of each container, in bytes per second", {
    optionalBuild: true,
  }),
  flag(
    "ingress_rate_per_cpu",
    "string",
    undefined,
    "Inbound bandwidth that a container gets for each of its CPUs, in bytes per second. With auto, it is the link speed divided by the number of CPUs of the host",
    { optionalBuild: true, meaning: ratePerCpu },
  ),
  flag("minimum_ingress_rate_limit", "bytes", undefined, "Minimum inbound bandwidth of a container, in bytes per second", {
    optionalBuild: true,
  }),
  flag("maximum_ingress_rate_limit", "bytes", undefined, "Maximum inbound bandwidth of a container, in bytes per second", {
    optionalBuild: true,
  }),
  flag(
    "ingress_ceil_limit",
    "bytes",
    undefined,
    "Maximum inbound bandwidth of a container while other containers are idle, in bytes per second",
    { optionalBuild: true },
  ),
  flag(
    "ingress_isolate_existing_containers",
    "bool",
    "true",
    "Also apply inbound limits to containers that are already running",
    { optionalBuild: true },
  ),

  // Security
  flag(
    "credential",
    "path",
    undefined,
    "File with the credential that the agent presents to the master. The format is JSON, or one line of the form PRINCIPAL SECRET",
  ),
  flag("authenticatee", "string", "crammd5", "Mechanism for authenticating with the master. Only crammd5 is supported"),
  flag("authentication_timeout_min", "duration", "5secs", "Minimum timeout of an attempt to authenticate with the master", {
    meaning: atLeastOneMs,
  }),
  flag("authentication_timeout_max", "duration", "1mins", "Maximum timeout of an attempt to authenticate with the master"),
  flag(
    "authentication_backoff_factor",
    "duration",
    "1secs",
    "Upper limit of the random time that is added to --authentication_timeout_min. The limit doubles with each attempt",
    { meaning: notNegative },
  ),
  flag(
    "http_credentials",
    "path",
    undefined,
    "File with the credentials that are accepted for HTTP requests. The format is JSON, or one line of the form PRINCIPAL SECRET for each principal",
  ),
  flag("http_authenticators", "list", undefined, "Comma-separated list of authentication schemes for HTTP endpoints: basic, jwt"),
  flag("authenticate_http_readwrite", "bool", "false", "Require authentication for HTTP requests that change state"),
  flag("authenticate_http_readonly", "bool", "false", "Require authentication for read-only HTTP requests"),
  flag(
    "authenticate_http_executors",
    "bool",
    "false",
    "Require executors that use the v1 HTTP API to authenticate with a token. Requires --jwt_secret_key",
    { optionalBuild: true },
  ),
  flag("jwt_secret_key", "path", undefined, "File with the key that signs executor tokens", { alias: ["executor_secret_key"] }),
  flag("acls", "content", undefined, "Access control lists (ACLs) for authorization, as JSON or the path of a JSON file"),
  flag(
    "firewall_rules",
    "content",
    undefined,
    "Endpoints to disable, as JSON or the path of a JSON file. Requests to them get status 403",
  ),

  ...ignoredFlags,
] as const;

export type AgentServerFlags = Flags<typeof agentFlags>;
