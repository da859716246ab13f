import { ignoredFlag } from "@mesolite/runtime";

// Descriptions of the actual behaviour, each shared by several ignored flags.
const noPlugins = "Java plugins are not supported; use --http_credentials_file and --acls for access control";
const retriedOperations = "operations are retried until they complete or the session expires (--zk_session_timeout)";
const alwaysCompressed = "values of 64 KiB or more are always compressed";
const allOffers = "Marathon receives all offers and evaluates the constraints itself";
const sequentialOffers = "offers are processed sequentially";
const continuousKills = "Marathon kills the next task as soon as an earlier kill completes (see --kill_chunk_size)";
const inMemory = "all state is kept in memory and written when it changes";
const noCompaction = "the oldest version is deleted as soon as --zk_max_versions is exceeded";
const noInternalRequests = "Marathon is single-threaded and makes no internal requests that could time out";
const singleThreaded = "Marathon is single-threaded";
const oneCommit = "all changed instances are saved in one commit";
const noLogShipping = "logs are written to the process output; forward them with a log collector";
const metricsAlwaysOn = "metrics are always available at /metrics";
const noHistograms = "Marathon publishes no histograms";
const noMetricsPush = "metrics are not pushed; scrape /metrics or /metrics/prometheus instead";
const noTracing = "use --logging_level debug for more detail";
const alwaysRevived = "offers are revived whenever there is something to launch";

/** Flags of Marathon 1.11 and 0.15 that are accepted, so that existing start scripts work, but have no effect. */
export const ignoredFlags = [
  ignoredFlag("assets_path", "path", undefined, "Directory of web UI files to serve instead of the built-in ones", {
    hidden: true,
    instead: "the built-in web UI is always served",
  }),
  ignoredFlag("deprecated_features", "list", undefined, "Comma-separated list of deprecated features to enable", {
    instead: "features that Marathon removed cannot be enabled",
  }),
  ignoredFlag("plugin_conf", "path", undefined, "Plugin configuration file", { instead: noPlugins }),
  ignoredFlag("plugin_dir", "path", undefined, "Directory of plugins", { instead: noPlugins }),
  ignoredFlag("zk_timeout", "int", "10000", "Timeout in milliseconds for a ZooKeeper operation", { instead: retriedOperations }),
  ignoredFlag("zk_operation_max_retries", "int", "5", "Maximum number of retries of a ZooKeeper operation", {
    hidden: true,
    instead: retriedOperations,
  }),
  ignoredFlag(
    "zk_operation_base_retry_sleep_ms",
    "int",
    "10",
    "Initial delay in milliseconds between retries of a ZooKeeper operation",
    { hidden: true, instead: retriedOperations },
  ),
  ignoredFlag("zk_connection_timeout", "int", "10000", "Timeout in milliseconds for connecting to ZooKeeper", {
    instead: "connections are retried, also to other servers, until the session expires (--zk_session_timeout)",
  }),
  ignoredFlag("zk_compression", "toggle", "true", "Compress large values in ZooKeeper", { instead: alwaysCompressed }),
  ignoredFlag("zk_compression_threshold", "int", "65536", "Size in bytes above which values in ZooKeeper are compressed", {
    instead: alwaysCompressed,
  }),
  ignoredFlag("zk_max_node_size", "int", "1024000", "Maximum size in bytes of a ZooKeeper node", {
    instead: "values larger than 800,000 bytes are split across several nodes",
  }),
  ignoredFlag("zk_max_concurrency", "int", "32", "Maximum number of concurrent ZooKeeper operations", {
    instead: "pending changes are written in one commit, and up to 500 reads run concurrently",
  }),
  ignoredFlag("task_reservation_timeout", "int", "20000", "Timeout in milliseconds for the confirmation of a reservation", {
    instead: "resources are reserved and the task is launched in one operation",
  }),
  ignoredFlag("mesos_offer_constraints", "toggle", "false", "Let Mesos filter offers by the constraints of apps", {
    instead: allOffers,
  }),
  ignoredFlag(
    "min_mesos_offer_constraints_update_interval",
    "int",
    "1000",
    "Minimum interval in milliseconds between updates of the offer constraints",
    { instead: allOffers },
  ),
  ignoredFlag("offer_matching_timeout", "int", "3000", "Timeout in milliseconds for matching one offer", {
    instead: "each offer is matched immediately against the whole launch queue, in batches",
  }),
  ignoredFlag("max_parallel_offers", "int", undefined, "Maximum number of offers matched concurrently", {
    hidden: true,
    instead: sequentialOffers,
  }),
  ignoredFlag("max_queued_offers", "int", "1024", "Maximum number of queued offers", { hidden: true, instead: sequentialOffers }),
  ignoredFlag("killsPerBatch", "int", "100", "Number of task kills per batch", { hidden: true, instead: continuousKills }),
  ignoredFlag("killBatchDuration", "int", "10000", "Interval in milliseconds between batches of task kills", {
    hidden: true,
    instead: continuousKills,
  }),
  ignoredFlag(
    "mesos_heartbeat_interval",
    "int",
    "15000",
    "Expected interval in milliseconds between heartbeats from the master",
    { hidden: true, instead: "the master announces its heartbeat interval" },
  ),
  ignoredFlag("graceful_shutdown_timeout", "int", "45000", "Timeout in milliseconds for a graceful shutdown", {
    instead: "Marathon exits as soon as its pending changes are stored",
  }),
  ignoredFlag("on_elected_prepare_timeout", "int", "180000", "Timeout in milliseconds for a new leader to load its state", {
    instead: "a new leader loads its state without a time limit",
  }),
  ignoredFlag("leader_election_backend", "string", "curator", "Leader election library", {
    hidden: true,
    instead: "leader election always uses ZooKeeper nodes",
  }),
  ignoredFlag("leader_proxy_max_open_connections", "int", "64", "Maximum number of open connections to the leader", {
    instead: "each proxied request uses its own connection to the leader",
  }),
  ignoredFlag("internal_store_backend", "string", "zk", "Storage backend: zk or mem", {
    instead: "state is stored in ZooKeeper if --zk is set, and otherwise in --data_dir",
  }),
  ignoredFlag("store_cache", "toggle", "true", "Cache the stored state in memory", { instead: inMemory }),
  ignoredFlag("group_versions_cache_size", "int", "1000", "Number of group versions cached in memory", { instead: inMemory }),
  ignoredFlag("internal_version_caching", "toggle", "true", "Cache versions in memory", { instead: inMemory }),
  ignoredFlag("storage_compaction_interval", "int", "30", "Interval in seconds at which old versions are deleted", {
    instead: noCompaction,
  }),
  ignoredFlag("storage_compaction_scan_batch_size", "int", "32", "Number of IDs scanned per compaction batch", {
    instead: noCompaction,
  }),
  ignoredFlag("max_actor_startup_time", "int", "10000", "Timeout in milliseconds for the start of internal actors", {
    hidden: true,
    instead: noInternalRequests,
  }),
  ignoredFlag(
    "deployment_manager_request_timeout",
    "int",
    "1000",
    "Timeout in milliseconds for internal requests to the deployment manager",
    { hidden: true, instead: noInternalRequests },
  ),
  ignoredFlag(
    "group_manager_request_timeout",
    "int",
    "10000",
    "Timeout in milliseconds for internal requests to the group manager",
    { hidden: true, instead: noInternalRequests },
  ),
  ignoredFlag(
    "launch_queue_request_timeout",
    "int",
    "3000",
    "Timeout in milliseconds for internal requests to the launch queue",
    { hidden: true, instead: noInternalRequests },
  ),
  ignoredFlag(
    "task_tracker_request_timeout",
    "int",
    "10000",
    "Timeout in milliseconds for internal requests to the task tracker",
    { hidden: true, instead: noInternalRequests },
  ),
  ignoredFlag("task_update_request_timeout", "int", "10000", "Timeout in milliseconds for internal task updates", {
    hidden: true,
    instead: noInternalRequests,
  }),
  ignoredFlag(
    "task_operation_notification_timeout",
    "int",
    "30000",
    "Timeout in milliseconds for internal notifications of task operations",
    { hidden: true, instead: noInternalRequests },
  ),
  ignoredFlag(
    "task_launch_notification_timeout",
    "int",
    "3000",
    "Timeout in milliseconds for internal notifications of task launches (Marathon 0.15)",
    { hidden: true, instead: noInternalRequests },
  ),
  ignoredFlag("scheduler_actions_execution_context_size", "int", undefined, "Number of threads for scheduler actions", {
    hidden: true,
    instead: singleThreaded,
  }),
  ignoredFlag("app_info_module_execution_context_size", "int", undefined, "Number of threads for the app info module", {
    hidden: true,
    instead: singleThreaded,
  }),
  ignoredFlag("default_info_service_execution_context_size", "int", undefined, "Number of threads for the info service", {
    hidden: true,
    instead: singleThreaded,
  }),
  ignoredFlag("group_manager_execution_context_size", "int", undefined, "Number of threads for the group manager", {
    hidden: true,
    instead: singleThreaded,
  }),
  ignoredFlag("storage_execution_context_size", "int", undefined, "Number of threads for storage", { instead: singleThreaded }),
  ignoredFlag("max_queued_root_group_updates", "int", "500", "Maximum number of queued group updates", {
    hidden: true,
    instead: "up to 1,000 changes are queued while a slow change is processed, and additional changes get status 503",
  }),
  ignoredFlag("instance_tracker_num_parallel_updates", "int", "16", "Number of instances saved concurrently", {
    hidden: true,
    instead: oneCommit,
  }),
  ignoredFlag("instance_tracker_update_queue_size", "int", "4096", "Maximum number of queued instance updates", {
    hidden: true,
    instead: oneCommit,
  }),
  ignoredFlag("instance_tracker_num_parallel_loads", "int", "16", "Number of instances loaded concurrently", {
    hidden: true,
    instead: "all state is loaded in one pass",
  }),
  ignoredFlag("max_parallel_status_updates", "int", "20", "Maximum number of status updates processed concurrently", {
    hidden: true,
    instead: "status updates are processed in the order in which they arrive",
  }),
  ignoredFlag("max_queued_status_updates", "int", "10000", "Maximum number of queued status updates", {
    hidden: true,
    instead: "no update is lost, because Mesos resends unacknowledged updates",
  }),
  ignoredFlag("logstash", "string", undefined, "Logstash address to send logs to, as tcp://host:port", {
    instead: noLogShipping,
  }),
  ignoredFlag("sentry", "string", undefined, "Sentry URL to send errors to", { instead: noLogShipping }),
  ignoredFlag("sentry_tags", "string", undefined, "Tags for Sentry, as name:value,name:value", { instead: noLogShipping }),
  ignoredFlag("metrics", "toggle", "false", "Enable legacy metrics", { instead: metricsAlwaysOn }),
  ignoredFlag("enable_metrics", "bool", undefined, "Enable metrics (Marathon 0.15)", { hidden: true, instead: metricsAlwaysOn }),
  ignoredFlag("metrics_name_prefix", "string", "marathon", "Prefix of metric names", {
    instead: 'metric names always start with "marathon"',
  }),
  ignoredFlag(
    "metrics_histogram_reservoir_highest_trackable_value",
    "int",
    "3600000000000",
    "Highest value that a histogram tracks",
    { instead: noHistograms },
  ),
  ignoredFlag("metrics_histogram_reservoir_significant_digits", "int", "3", "Number of significant digits in histograms", {
    instead: noHistograms,
  }),
  ignoredFlag("metrics_histogram_reservoir_reset_periodically", "toggle", "true", "Reset histograms periodically", {
    instead: noHistograms,
  }),
  ignoredFlag(
    "metrics_histogram_reservoir_resetting_interval_ms",
    "int",
    "5000",
    "Interval in milliseconds at which histograms are reset",
    { instead: noHistograms },
  ),
  ignoredFlag("metrics_histogram_reservoir_resetting_chunks", "int", "0", "Number of chunks in which histograms are reset", {
    instead: noHistograms,
  }),
  ignoredFlag("metrics_statsd", "toggle", "false", "Send metrics to StatsD", { instead: noMetricsPush }),
  ignoredFlag("metrics_statsd_host", "string", undefined, "StatsD host", { instead: noMetricsPush }),
  ignoredFlag("metrics_statsd_port", "int", undefined, "StatsD port", { instead: noMetricsPush }),
  ignoredFlag(
    "metrics_statsd_transmission_interval_ms",
    "int",
    "10000",
    "Interval in milliseconds at which metrics are sent to StatsD",
    { instead: noMetricsPush },
  ),
  ignoredFlag("metrics_datadog", "toggle", "false", "Send metrics to Datadog", { instead: noMetricsPush }),
  ignoredFlag("metrics_datadog_protocol", "string", "udp", "Protocol for sending metrics to Datadog: udp or api", {
    instead: noMetricsPush,
  }),
  ignoredFlag("metrics_datadog_host", "string", undefined, "Host of the Datadog agent", { instead: noMetricsPush }),
  ignoredFlag("metrics_datadog_port", "int", undefined, "Port of the Datadog agent", { instead: noMetricsPush }),
  ignoredFlag("metrics_datadog_api_key", "string", undefined, "Datadog API key", { instead: noMetricsPush }),
  ignoredFlag(
    "metrics_datadog_transmission_interval_ms",
    "int",
    "10000",
    "Interval in milliseconds at which metrics are sent to Datadog",
    { instead: noMetricsPush },
  ),
  ignoredFlag(
    "reporter_graphite",
    "string",
    undefined,
    "Graphite address to send metrics to, as tcp://host:port (Marathon 0.15)",
    { hidden: true, instead: noMetricsPush },
  ),
  ignoredFlag("reporter_datadog", "string", undefined, "Datadog address to send metrics to, as udp://host:port (Marathon 0.15)", {
    hidden: true,
    instead: noMetricsPush,
  }),
  ignoredFlag("tracing", "toggle", "false", "Log internal calls (Marathon 0.15)", { hidden: true, instead: noTracing }),
  ignoredFlag("enable_tracing", "bool", undefined, "Log internal calls (Marathon 0.15)", { hidden: true, instead: noTracing }),
  ignoredFlag("marathon_store_timeout", "int", undefined, "Timeout in milliseconds for a storage operation (Marathon 0.15)", {
    hidden: true,
    instead: "Marathon waits without a time limit until a change is stored, and then responds",
  }),
  ignoredFlag("revive_offers_for_new_apps", "toggle", "true", "Revive offers when an app is created (Marathon 0.15)", {
    hidden: true,
    instead: alwaysRevived,
  }),
  ignoredFlag(
    "revive_offers_repetitions",
    "int",
    "3",
    "Number of times that a request to revive offers is repeated (Marathon 0.15)",
    { hidden: true, instead: alwaysRevived },
  ),
  ignoredFlag(
    "save_tasks_to_launch_timeout",
    "int",
    "3000",
    "Timeout in milliseconds for storing tasks before they are launched (Marathon 0.15)",
    { hidden: true, instead: "Marathon waits without a time limit until a task is stored, and then launches it" },
  ),
  ignoredFlag("max_tasks_per_offer_cycle", "int", "1000", "Maximum number of tasks launched per offer cycle (Marathon 0.15)", {
    hidden: true,
    instead: "--launch_tokens limits the number of tasks that start concurrently",
  }),
] as const;
