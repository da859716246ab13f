/** The flags of `marathon`. Names and defaults are those of Marathon 1.11 and 0.15. This module must not load daemon code. */
import { daemons } from "@mesolite/base/daemons";
import type { FlagMeaning } from "@mesolite/base/flags";
import { marathonCoreFlags } from "@mesolite/marathon/core-flags";
import { coreFlagTable, flag, type Flags, inRange, oneOf } from "@mesolite/runtime";
import {
  auditLogFlag,
  clusterNetworkFlag,
  tokenFlags,
  trustedClientsFlag,
  zkDigestsFlag,
  zookeeperFlags,
} from "@mesolite/service/common-flags";
import { ignoredFlags } from "./ignored-flags.ts";

function matching(pattern: RegExp, expected: string): FlagMeaning<string, string> {
  return { expected, convert: (text) => (pattern.test(text) ? text : undefined) };
}

export const marathonFlags = [
  auditLogFlag,
  ...tokenFlags,
  trustedClientsFlag,
  ...zookeeperFlags,
  zkDigestsFlag,
  clusterNetworkFlag,
  flag("help", "bool", undefined, "Print this help and exit"),
  flag("version", "bool", undefined, "Print the version and exit"),
  flag("logging_level", "string", undefined, "Minimum severity to log: error, warn, info or debug"),

  // Mesos
  flag(
    "master",
    "string",
    undefined,
    "Mesos master to register with: host:port, http://host:port, zk://host1:2181/mesos, or the file:// URL of a file that contains one of these. Changes to the ZooKeeper servers in the file apply without a restart",
    {
      required: true,
    },
  ),
  flag("framework_name", "string", "marathon", "Framework name under which Marathon registers with Mesos"),
  flag("mesos_role", "string", "*", "Mesos role whose resources Marathon uses"),
  flag("mesos_user", "string", undefined, "User that tasks run as. The default is the user that runs Marathon"),
  flag(
    "failover_timeout",
    "int",
    "604800",
    "Time in seconds for which Mesos keeps Marathon's tasks running after Marathon has disconnected",
  ),
  flag("checkpoint", "toggle", "true", "Enable checkpointing, so that tasks survive a restart of their agent"),
  flag("webui_url", "string", undefined, "URL of Marathon's web UI. The master's web UI links to this URL"),
  flag("mesos_leader_ui_url", "string", undefined, "URL of the master's web UI, used for links to sandboxes"),
  flag(
    "mesos_authentication",
    "toggle",
    "false",
    "Authenticate with the master. Specifying a secret also enables authentication",
  ),
  flag(
    "mesos_authentication_principal",
    "string",
    undefined,
    "Principal for authenticating with the master and for reserving resources",
  ),
  flag("mesos_authentication_secret_file", "path", undefined, "File with the secret for authenticating with the master"),
  flag("mesos_authentication_secret", "string", undefined, "Secret for authenticating with the master"),
  flag(
    "mesos_heartbeat_failure_threshold",
    "int",
    "5",
    "Number of missed heartbeats after which Marathon closes its connection to the master",
    { hidden: true, meaning: inRange(1, Infinity, "1 or more") },
  ),

  // HTTP server
  flag("hostname", "string", undefined, "Host name that this Marathon instance advertises. The default is the name of the host"),
  flag("http_address", "string", undefined, "IP address to listen on for HTTP. The default is all interfaces"),
  flag("http_port", "int", String(daemons.marathon.ports.http_port.default), "Port to listen on for HTTP"),
  flag("disable_http", "bool", undefined, "Disable plain HTTP. Requires --ssl_keystore_path"),
  flag("https_address", "string", undefined, "IP address to listen on for HTTPS. The default is all interfaces"),
  flag(
    "https_port",
    "int",
    String(daemons.marathon.ports.https_port.default),
    "Port to listen on for HTTPS. Requires --ssl_keystore_path",
  ),
  flag("ssl_keystore_path", "path", undefined, "PEM or PKCS12 file with the certificate and private key. Enables HTTPS", {
    extraEnv: "MESOSPHERE_KEYSTORE_PATH",
  }),
  flag("ssl_keystore_password", "string", undefined, "Password of the file in --ssl_keystore_path", {
    extraEnv: "MESOSPHERE_KEYSTORE_PASS",
  }),
  flag("http_compression", "toggle", "true", "Compress responses with gzip for clients that accept it"),
  flag(
    "http_max_concurrent_requests",
    "int",
    undefined,
    "Maximum number of concurrent HTTP requests. Additional requests get status 503",
  ),
  flag(
    "access_control_allow_origin",
    "string",
    undefined,
    "Comma-separated list of origins that may call the API from a browser (CORS), or * for all",
  ),
  flag("metrics_prometheus", "toggle", "true", "Serve metrics in Prometheus format at /metrics/prometheus"),
  flag(
    "artifact_store",
    "address",
    undefined,
    "Directory for artifacts uploaded to /v2/artifacts, as file:///DIRECTORY. Uploads are disabled if this flag is not set",
  ),
  flag("artifact_store_size", "bytes", undefined, "Maximum size of all artifacts, such as 50GB"),
  flag(
    "artifact_team_size",
    "bytes",
    undefined,
    "Maximum size of the artifacts of one team, which is a top-level group with an app policy",
  ),
  flag(
    "artifact_gc_delay",
    "duration",
    "1hrs",
    "Time after which stored images and project files that no kept version uses are removed",
  ),
  flag(
    "artifact_peers",
    "list",
    undefined,
    "URLs of all Marathon instances, separated by commas. Each keeps a copy of every artifact. Requires --secret_key_file, and --marathon on the agents. With a file:// URL, the list is read from that file and reloaded when it changes",
  ),
  flag(
    "cluster_api",
    "address",
    undefined,
    "URL of this machine's member daemon, to which requests for /v2/cluster are forwarded. mesolite init and join set this flag",
  ),

  // Security
  flag(
    "http_credentials",
    "string",
    undefined,
    "Credential for HTTP basic authentication, as user:password. Enables authentication",
    { extraEnv: "MESOSPHERE_HTTP_CREDENTIALS" },
  ),
  flag(
    "http_credentials_file",
    "path",
    undefined,
    "File with the accepted credentials. The format is JSON, or one line of the form NAME PASSWORD for each user. Enables authentication",
  ),
  flag("http_realm", "string", "Mesosphere", "Realm for HTTP basic authentication"),
  flag("acls", "content", undefined, "Access control lists (ACLs) for authorization, as JSON or the path of a JSON file"),
  flag(
    "proxy_principals",
    "string",
    "proxy",
    "Comma-separated principals that may fetch the private keys of certificates. With --acls, fetch_certificate_keys applies instead",
  ),
  flag(
    "secret_key_file",
    "path",
    undefined,
    "File with the 32-byte key that encrypts secrets, or with several keys in JSON. It is reloaded when it changes. All Marathon instances that share a ZooKeeper path need the same key",
  ),

  // Certificates for the proxies
  flag(
    "acme_directory",
    "string",
    undefined,
    "ACME directory to order certificates from: letsencrypt, letsencrypt-staging or a URL. Setting it accepts the CA's terms of service",
  ),
  flag(
    "web_host",
    "string",
    undefined,
    "Public host name of the web UI, for which Marathon orders a certificate. The proxies need the same --web_host",
  ),
  flag("acme_email", "string", undefined, "Contact address of the ACME account"),
  flag(
    "acme_ca_file",
    "path",
    undefined,
    "PEM file with the CA certificates to trust for --acme_directory. Default: the machine's",
  ),
  flag(
    "acme_dns_provider",
    "string",
    undefined,
    "DNS provider of lego for wildcard certificates, such as route53, or exec for a hook. Requires the program lego and --acme_dns_domains",
  ),
  flag(
    "acme_dns_domains",
    "list",
    undefined,
    "Comma-separated domains for which Marathon may order wildcard certificates. Each includes its subdomains",
  ),
  flag(
    "acme_dns_environment",
    "content",
    undefined,
    "Credentials and settings of the DNS provider as NAME=VALUE lines, or the path of a file with them",
  ),
  flag(
    "acme_dns_options",
    "string",
    undefined,
    "DNS options for lego, separated by spaces, such as --dns.resolvers=192.0.2.1:53",
  ),

  // Storage and high availability
  flag(
    "data_dir",
    "path",
    "marathon-data",
    "Directory of the embedded store, which is used when Marathon runs without ZooKeeper",
  ),
  flag(
    "zk",
    "string",
    "zk://localhost:2181/marathon",
    "ZooKeeper URL for state and leader election, or a file:// URL of a file that contains it. Changes to the ZooKeeper servers in the file apply without a restart. By default, Marathon uses the path /marathon on the ZooKeeper servers of --master. If --master is not a zk:// URL either, Marathon uses the embedded store in --data_dir",
  ),
  flag("zk_session_timeout", "int", "10000", "ZooKeeper session timeout in milliseconds"),
  ...coreFlagTable(marathonCoreFlags),
  flag(
    "ha",
    "toggle",
    "true",
    "Run in high availability mode with leader election. When Marathon uses ZooKeeper, it elects a leader even if this flag is disabled",
  ),
  flag(
    "backup_location",
    "address",
    undefined,
    "Backup file, as file:///DIRECTORY/FILE. If the Marathon build has changed, the new leader first saves the state to this file. DELETE /v2/leader saves and restores backups in the same directory",
  ),
  flag(
    "leader_proxy_connection_timeout",
    "int",
    "5000",
    "Timeout in milliseconds for connecting to the leader when proxying a request",
  ),
  flag("leader_proxy_read_timeout", "int", "10000", "Timeout in milliseconds for the leader's response to a proxied request"),
  flag(
    "leader_proxy_ssl_ignore_hostname",
    "bool",
    undefined,
    "Do not verify the host name in the leader's certificate when proxying requests",
  ),

  // Apps
  flag("executor", "string", "//cmd", "Default executor for apps that do not specify one"),
  flag("local_port_min", "int", "10000", "Lowest port that is assigned to apps as a service port"),
  flag("local_port_max", "int", "20000", "Highest port that is assigned to apps as a service port"),
  flag(
    "env_vars_prefix",
    "string",
    undefined,
    "Prefix for the names of the environment variables that Marathon generates for tasks. Variables that start with MARATHON_ or MESOS_ are not prefixed",
  ),
  flag(
    "accepted_resource_roles_default_behavior",
    "string",
    "any",
    "Resources that an app accepts if it does not specify acceptedResourceRoles",
    { meaning: oneOf("any", "unreserved", "reserved") },
  ),
  flag(
    "default_accepted_resource_roles",
    "list",
    undefined,
    "Resource roles that apps accept by default. Deprecated: use --accepted_resource_roles_default_behavior",
    { hidden: true },
  ),
  flag(
    "new_group_enforce_role",
    "string",
    "off",
    "Default value of enforceRole for new top-level groups. With top, apps must use the role of their group. With off, this is not required",
    { meaning: oneOf("off", "top") },
  ),
  flag("max_apps", "int", undefined, "Maximum number of apps"),
  flag(
    "enable_features",
    "list",
    undefined,
    "Comma-separated list of optional features to enable: vips, task_killing, external_volumes, secrets, gpu_resources",
  ),
  flag(
    "gpu_scheduling_behavior",
    "string",
    "restricted",
    "Which apps may run on agents with GPUs: only apps that request GPUs (restricted), or all apps (unrestricted)",
    { meaning: oneOf("restricted", "unrestricted") },
  ),
  flag(
    "mesos_bridge_name",
    "string",
    "mesos-bridge",
    "Name of the network for bridge-mode containers of the mesos containerizer",
  ),
  flag(
    "default_network_name",
    "string",
    undefined,
    "Default network for apps that use the container network mode without specifying a network name",
  ),
  flag("max_running_deployments", "int", "100", "Maximum number of concurrent deployments"),
  flag(
    "max_concurrent_marathon_health_checks",
    "int",
    "256",
    "Maximum number of health checks that Marathon itself runs concurrently",
  ),

  // Offers and tasks
  flag("maintenance_mode", "toggle", "true", "Decline offers from agents that are in a maintenance window"),
  flag(
    "draining_seconds",
    "int",
    "0",
    "Marathon starts to decline an agent's offers this many seconds before the agent's maintenance window",
  ),
  flag(
    "decline_offer_duration",
    "int",
    "120000",
    "How long Mesos waits before it offers declined resources again, in milliseconds",
  ),
  flag("min_revive_offers_interval", "int", "5000", "Minimum interval in milliseconds between requests to revive offers"),
  flag("spread_instances", "toggle", "true", "Spread the instances of apps and pods over agents, unless they set `spread`"),
  flag("suppress_offers", "toggle", "true", "Suppress offers while there is nothing to launch"),
  flag("max_instances_per_offer", "int", "5", "Maximum number of instances launched from one offer", {
    alias: ["max_tasks_per_offer"],
  }),
  flag(
    "launch_tokens",
    "int",
    "100",
    "Number of launch tokens per --launch_token_refresh_interval. The tokens limit the launch rate. Each launch takes one token, which is returned when the task starts successfully",
  ),
  flag("launch_token_refresh_interval", "int", "30000", "Interval in milliseconds at which the launch tokens are refreshed"),
  flag(
    "task_launch_confirm_timeout",
    "int",
    "300000",
    "How long to wait for Mesos to confirm a task launch, in milliseconds. After this time, Marathon launches the task again",
  ),
  flag(
    "task_launch_timeout",
    "int",
    "300000",
    "How long to wait for a launched task to start running or to report download progress, in milliseconds. After this time, Marathon kills the task",
  ),
  flag("kill_chunk_size", "int", "100", "Maximum number of concurrent task kills", { hidden: true }),
  flag("kill_retry_timeout", "int", "30000", "Time in milliseconds after which a task kill is retried", { hidden: true }),
  flag("reconciliation_initial_delay", "int", "15000", "Delay in milliseconds before the first task reconciliation"),
  flag("reconciliation_interval", "int", "600000", "Interval in milliseconds between task reconciliations"),
  flag(
    "scale_apps_initial_delay",
    "int",
    "15000",
    "Delay in milliseconds before Marathon first verifies that each app has its requested number of instances",
  ),
  flag(
    "scale_apps_interval",
    "int",
    "300000",
    "Interval in milliseconds at which Marathon verifies that each app has its requested number of instances",
  ),
  flag("task_lost_expunge_initial_delay", "int", "300000", "Delay in milliseconds before lost tasks are first expunged"),
  flag("task_lost_expunge_interval", "int", "30000", "Interval in milliseconds at which lost tasks are expunged"),

  // Events
  flag(
    "event_stream_max_outstanding_messages",
    "int",
    "1024",
    "Maximum number of events buffered for an event stream client. A client that falls further behind is disconnected",
  ),
  flag(
    "event_subscriber",
    "string",
    undefined,
    "Enables webhooks: events are posted to registered callback URLs and to --http_endpoints",
    { hidden: true, meaning: oneOf("http_callback") },
  ),
  flag(
    "http_endpoints",
    "list",
    undefined,
    "Comma-separated list of URLs to which events are posted. Requires --event_subscriber",
    { hidden: true },
  ),
  flag(
    "http_event_callback_slow_consumer_timeout",
    "int",
    "10000",
    "Time in milliseconds within which a callback URL must respond. Event delivery to slower URLs is paused",
    { hidden: true },
  ),

  // Access to --backup_repository
  flag("backup_passphrase", "string", undefined, "Passphrase of the backup repository. By default, one is generated"),
  flag(
    "backup_recovery_passphrase",
    "string",
    undefined,
    "The cluster's recovery passphrase, which also opens the backup repository, and earlier ones on further lines. A file is reloaded when it changes. Set by mesolite init and join",
  ),
  flag(
    "backup_rebuilds",
    "string",
    undefined,
    "file://PATH of the cluster's rebuilds, which is reloaded when it changes. No backup is deleted while the last one is unconfirmed. Set by mesolite init and join",
  ),
  flag("backup_s3_access_key", "string", undefined, "Access key ID for an S3 backup repository"),
  flag("backup_s3_secret_key", "string", undefined, "Secret access key for an S3 backup repository"),
  flag("backup_s3_region", "string", undefined, "Region of an S3 backup repository, if the server requires one"),
  flag("backup_rest_user", "string", undefined, "User name for a REST backup repository"),
  flag("backup_rest_password", "string", undefined, "Password for a REST backup repository"),
  flag(
    "backup_prune_repository",
    "string",
    undefined,
    "Another address of the backup repository, at which Marathon may delete. Agents do not get the --backup_prune_* values",
  ),
  flag("backup_prune_rest_user", "string", undefined, "User name with which Marathon deletes from a REST backup repository"),
  flag("backup_prune_rest_password", "string", undefined, "Password of --backup_prune_rest_user"),
  flag(
    "backup_prune_s3_access_key",
    "string",
    undefined,
    "Access key ID with which Marathon deletes from an S3 backup repository",
  ),
  flag("backup_prune_s3_secret_key", "string", undefined, "Secret access key of --backup_prune_s3_access_key"),
  flag(
    "backup_check_schedule",
    "string",
    "0 5 * * *",
    "When a part of the backup repository is read and verified: a cron expression in UTC, or off",
  ),
  flag("backup_check_parts", "int", "30", "Number of checks that together read the whole backup repository", {
    meaning: inRange(1, 256, "between 1 and 256"),
  }),
  flag("backup_ca_certificate", "content", undefined, "Certificate of the private CA of an S3 or REST backup repository", {
    meaning: matching(/-----BEGIN CERTIFICATE-----/, "a PEM certificate"),
  }),
  flag(
    "backup_ssh_key",
    "content",
    undefined,
    "Private key, without a passphrase, for an SFTP backup repository. By default, each daemon uses the SSH keys of its user",
  ),
  flag(
    "backup_ssh_host_key",
    "content",
    undefined,
    "Public host key of an SFTP backup repository. By default, each daemon uses the known hosts of its user",
    {
      meaning: matching(/\S AAAA/, "a public key, as ssh-keyscan prints it"),
    },
  ),

  ...ignoredFlags,
] as const;

export type MarathonServerFlags = Flags<typeof marathonFlags>;
