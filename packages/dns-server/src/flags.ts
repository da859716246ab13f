import { daemons } from "@mesolite/base/daemons";
import { flag, type Flags, inRange, positiveDuration } from "@mesolite/runtime";
import {
  clusterNetworkFlag,
  loggingFlags,
  marathonClientFlags,
  trustedClientsFlag,
  zookeeperFlags,
} from "@mesolite/service/common-flags";
import { vipFlags } from "./vips/vip-flags.ts";

const [, marathonCredentialFlag] = marathonClientFlags;
const port = { meaning: inRange(0, 65_535, "a port from 0 to 65535") };

export const dnsFlags = [
  // Sources of records
  flag(
    "master",
    "string",
    undefined,
    "Masters to follow: host1:5050,host2:5050, zk://host1:2181/mesos, or the file:// URL of a file that contains one of these. Changes to the ZooKeeper servers in the file apply without a restart. Required unless --config names the masters",
  ),
  flag("credential", "path", undefined, "File with the principal and secret for the master's HTTP API"),
  flag(
    "marathon",
    "list",
    undefined,
    "URLs of all Marathon instances, separated by commas. With a file:// URL, the list is read from that file and reloaded when it changes. Without this flag, there are no names below mesolite.internal",
  ),
  marathonCredentialFlag,
  flag("zk_session_timeout", "duration", "10secs", "ZooKeeper session timeout"),
  ...zookeeperFlags,
  flag(
    "work_dir",
    "path",
    undefined,
    "Directory for the last known records, which are served after a restart while the masters or Marathon are down",
  ),
  flag("config", "path", undefined, "The config.json file of mesos-dns. Flags override its values"),

  // Listeners
  flag("ip", "list", "127.0.0.1", "IP addresses to serve DNS on. 0.0.0.0 means every IPv4 address of this machine"),
  flag("port", "int", String(daemons.dns.ports.port.default), "Port to serve DNS on, over UDP and TCP", port),
  flag("http_ip", "string", "127.0.0.1", "IP address of the HTTP API, which has no authentication"),
  flag("http_port", "int", String(daemons.dns.ports.http_port.default), "Port of the HTTP API, /health and /metrics", port),
  trustedClientsFlag,
  flag(
    "private_listings",
    "bool",
    "false",
    "Serve /v1/enumerate and /v1/axfr on a loopback address only to root and to the server's own user",
  ),

  // Records
  flag("domain", "string", "mesos", "Domain of the mesos-dns records"),
  flag("ttl", "int", "60", "TTL of the mesos-dns records, in seconds", { meaning: inRange(0, 2 ** 31 - 1, "0 or more seconds") }),

  // Forwarding
  flag("forward", "bool", "true", "Forward queries for other domains. The resolver for tasks always does"),
  flag(
    "resolvers",
    "list",
    undefined,
    "Resolvers for other domains, as IP or IP:PORT. The default is the name servers in --resolv_conf",
  ),
  flag("resolv_conf", "path", "/etc/resolv.conf", "File that lists this machine's resolvers. Changes apply without a restart"),
  flag("forward_timeout", "duration", "2secs", "Time to wait for one resolver before also trying the next", {
    meaning: positiveDuration,
  }),
  flag(
    "max_cache_ttl",
    "duration",
    "5mins",
    "Longest time for which a response of another resolver is cached. 0secs disables the cache",
  ),
  flag(
    "forward_clients",
    "list",
    undefined,
    "Additional clients whose queries are forwarded, as CIDR ranges. This machine, its containers and the cluster's machines are always allowed",
  ),

  ...vipFlags,
  clusterNetworkFlag,
  ...loggingFlags,
] as const;

export type DnsFlags = Flags<typeof dnsFlags>;
