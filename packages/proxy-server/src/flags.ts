/** The flags of `mesolite proxy`. This module must not load daemon code. */
import { daemons } from "@mesolite/base/daemons";
import { flag, type Flags, inRange, notNegative, portNumbers } from "@mesolite/runtime";
import { clusterNetworkFlag, loggingFlags, marathonClientFlags, trustedClientsFlag } from "@mesolite/service/common-flags";

const port = { meaning: inRange(0, 65_535, "0 to 65535") };
const count = { meaning: inRange(1, Infinity, "1 or more") };
/** Node.js cannot set a timer for more than 24 days. */
const timeout = { meaning: inRange(1, 14 * 86_400_000, "1ms to 14days") };

export const proxyFlags = [
  ...loggingFlags,
  ...marathonClientFlags,
  clusterNetworkFlag,

  flag("group", "list", "external", "Proxy groups whose routes this proxy serves, separated by commas. * serves all groups"),
  flag(
    "work_dir",
    "path",
    undefined,
    "Directory for the access log and for the last routes, which the proxy serves if it restarts while Marathon is down",
  ),
  flag(
    "web_host",
    "string",
    undefined,
    "Public host name of the web UI. Its HTTPS connections go to Marathon, which has the certificate",
    {
      meaning: {
        expected: "a lowercase host name, such as mesolite.example.com",
        convert: (text: string) => (/^([a-z\d][a-z\d-]{0,62}\.){1,10}[a-z][a-z\d-]{1,62}$/.test(text) ? text : undefined),
      },
    },
  ),
  flag("hostname", "string", undefined, "Host name that the proxy reports to Marathon. Default: --ip, or the machine's name"),

  flag("ip", "string", "0.0.0.0", "IP address to listen on for HTTP, HTTPS and the dedicated ports of services"),
  flag(
    "ipv6",
    "bool",
    "false",
    "Also serve HTTP and HTTPS on :: if --ip is 0.0.0.0, or on ::1 if it is 127.0.0.1. mesolite init enables it in a new cluster",
  ),
  flag("port", "int", String(daemons.proxy.ports.port.default), "HTTP port", port),
  flag("https", "bool", "true", "Listen for HTTPS"),
  flag("https_port", "int", String(daemons.proxy.ports.https_port.default), "HTTPS port", port),
  flag(
    "default_certificate",
    "path",
    undefined,
    "PEM file with the certificate chain for hosts that have no certificate. Without it, their TLS handshakes fail",
  ),
  flag("default_key", "path", undefined, "PEM file with the key of --default_certificate. Default: the same file"),
  flag("admin_ip", "string", "127.0.0.1", "IP address of the admin port, which requires no authentication"),
  flag(
    "admin_port",
    "int",
    String(daemons.proxy.ports.admin_port.default),
    "Port for health checks, metrics and the list of routes",
    port,
  ),
  { ...trustedClientsFlag, help: "Public IP addresses or CIDR ranges that may use the admin port, separated by commas" },
  flag(
    "private_listings",
    "bool",
    "false",
    "On a loopback address, serve only the health checks of the admin port to users other than root and the proxy's own",
  ),
  flag(
    "daemon_ports",
    "list",
    undefined,
    "Ports of this machine's daemons, which the proxy never opens for a service. Set by mesolite init, join and up",
    { meaning: portNumbers },
  ),
  flag(
    "daemon_addresses",
    "list",
    undefined,
    "ADDRESS:PORT of each of the --daemon_ports that services may use on other addresses. Set by mesolite init and join",
  ),
  flag(
    "trusted_proxies",
    "list",
    undefined,
    "Addresses or CIDR ranges of load balancers in front of this proxy. Only their X-Forwarded-* headers are kept",
  ),
  flag(
    "proxy_protocol",
    "list",
    undefined,
    "Addresses or CIDR ranges of TCP load balancers that start each connection with a PROXY protocol header, version 1 or 2",
  ),

  flag("access_log", "bool", "true", "Write one JSON line for each request, TCP connection and UDP session"),
  flag("access_log_file", "path", undefined, "File for the access log. Default: access.log in --work_dir"),
  flag("max_route_metrics", "int", "1000", "Maximum number of routes with their own Prometheus series", { meaning: notNegative }),

  flag("header_timeout", "duration", "15secs", "Time limit for a TLS handshake, and for the headers of a request", timeout),
  flag("keep_alive_timeout", "duration", "75secs", "Time after which an idle HTTP connection of a client is closed", timeout),
  flag("connect_timeout", "duration", "2secs", "Time limit for connecting to an instance, before another one is tried", timeout),
  flag("instance_timeout", "duration", "3secs", "Time that a request waits if its service has no usable instance", timeout),
  flag("stall_timeout", "duration", "60secs", "Time after which a request fails if neither side has sent any data", timeout),
  flag(
    "tunnel_timeout",
    "duration",
    "1hrs",
    "Time after which an idle TCP connection, WebSocket or event stream is closed",
    timeout,
  ),
  flag(
    "traefik_drain_delay",
    "duration",
    "5secs",
    "Time that a draining instance keeps running after each Traefik has fetched the routes without it",
    timeout,
  ),
  flag("udp_timeout", "duration", "2mins", "Time after which an idle UDP session is closed", timeout),
  flag(
    "max_udp_sessions",
    "int",
    "4000",
    "Maximum number of UDP sessions. A new one then replaces the oldest of the busiest port",
    count,
  ),
  flag("max_connections", "int", "10000", "Maximum number of client connections, and of requests in flight", count),
  flag(
    "max_connections_per_client",
    "int",
    "2000",
    "Maximum number of connections, and of requests in flight, from one IP address that is not in --trusted_proxies",
    count,
  ),
] as const;

export type ProxyFlags = Flags<typeof proxyFlags>;
