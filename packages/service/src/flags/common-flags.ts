/** Flags that several daemons share. This module loads no daemon code, so that `--help` stays fast. */
import { AddressRanges } from "@mesolite/net/address-ranges";
import { flag, ignoredFlag } from "@mesolite/runtime";

/** The logging flags of the master and the agent, with `--help` and `--version`. */
export const loggingFlags = [
  flag("help", "bool", "false", "Print this help and exit"),
  flag("version", "bool", "false", "Print the version and exit"),
  flag("quiet", "bool", "false", "Do not log to the terminal. Log files in --log_dir are still written"),
  flag("logging_level", "string", "INFO", "Minimum severity to log: INFO, WARNING or ERROR"),
  flag(
    "log_dir",
    "path",
    undefined,
    "Directory for log files, which are named after the program, such as mesos-master.INFO and mesos-master.WARNING",
  ),
  flag(
    "external_log_file",
    "path",
    undefined,
    "Log file to show as this daemon's log. Use it if another program, such as a process supervisor, writes the daemon's output to a file",
  ),
  ignoredFlag("logbufsecs", "int", "0", "Maximum number of seconds to buffer log messages. Mesolite never buffers them"),
  ignoredFlag("initialize_driver_logging", "bool", "true", "Let scheduler and executor drivers initialize logging"),
] as const;

/** Specific to Mesolite. */
export const auditLogFlag = flag(
  "audit_log",
  "path",
  undefined,
  "Audit log file. One JSON line is appended for each HTTP request that changes state or is denied",
);

/** Specific to Mesolite. */
export const trustedClientsFlag = flag(
  "trusted_clients",
  "list",
  undefined,
  "Public IP addresses or CIDR ranges that may use what needs no authentication, separated by commas. Loopback and private addresses always may",
  {
    meaning: {
      expected: "IP addresses or CIDR ranges, such as 203.0.113.0/24,2001:db8::/32",
      convert: (ranges) => (new AddressRanges(ranges).invalid === undefined ? ranges : undefined),
    },
  },
);

/** Bearer tokens of users, specific to Mesolite. Executor tokens use the agent's `--jwt_secret_key`. */
export const tokenFlags = [
  flag(
    "http_token_keys",
    "path",
    undefined,
    "File with the keys that verify bearer tokens (JWT): a shared secret, PEM public keys or a JSON Web Key Set",
  ),
  flag("http_token_audience", "string", "mesolite", "Audience that a bearer token must list in its aud claim"),
] as const;

/** TLS and SASL for connections to ZooKeeper, specific to Mesolite. */
export const zookeeperFlags = [
  flag(
    "zk_ssl_ca_file",
    "path",
    undefined,
    "PEM file with the CA certificates that verify the ZooKeeper servers. Enables TLS to ZooKeeper",
  ),
  flag("zk_ssl_cert_file", "path", undefined, "PEM file with the client certificate for ZooKeeper. Enables TLS to ZooKeeper"),
  flag("zk_ssl_key_file", "path", undefined, "PEM file with the private key for --zk_ssl_cert_file"),
  flag(
    "zk_sasl_credential",
    "path",
    undefined,
    "File with the user name and password for ZooKeeper SASL authentication. The format is JSON, or one line of the form USER PASSWORD",
  ),
] as const;

export const zkDigestsFlag = flag(
  "zk_digests_file",
  "path",
  undefined,
  "File with ZooKeeper identities, one USER:PASSWORD per line, for changing the password without a restart. New nodes belong to the first one. The file may be empty, and is reloaded when it changes",
);

/** How a DNS server or a proxy connects to Marathon. */
export const marathonClientFlags = [
  flag(
    "marathon",
    "list",
    "http://127.0.0.1:8080",
    "URL of Marathon. For high availability, list the URLs of all Marathon instances, separated by commas. With a file:// URL, the list is read from that file and reloaded when it changes",
  ),
  flag(
    "marathon_credential",
    "path",
    undefined,
    "File with the credential for Marathon's API. The format is JSON, or one line of the form PRINCIPAL SECRET",
  ),
] as const;

export const clusterNetworkFlag = flag(
  "cluster_network",
  "path",
  undefined,
  "File that describes this machine's part of the cluster network. Set by mesolite init, join and up, and reloaded when it changes",
);
