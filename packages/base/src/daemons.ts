/**
 * The daemons of a cluster, in the order in which a machine starts them, and their ports. The flags, the `defineService` rows and
 * `mesolite init` read this table. It is not part of those rows, because `membership` and the member daemon cannot import a server.
 */
export const daemons = {
  master: { runsOn: "masters", ports: { port: { default: 5050 } } },
  marathon: { runsOn: "masters", ports: { http_port: { default: 8080 }, https_port: { default: 8443 } } },
  dns: { runsOn: "all", ports: { port: { default: 53, up: 8053 }, http_port: { default: 8123 } } },
  proxy: {
    runsOn: "all",
    ports: {
      port: { default: 80, up: 8000 },
      https_port: { default: 443, up: 8444 },
      // A developer may run Prometheus, which also uses 9090.
      admin_port: { default: 9090, up: 8404 },
    },
  },
  agent: { runsOn: "all", ports: { port: { default: 5051 } } },
} as const satisfies Record<string, DaemonRow>;

interface DaemonRow {
  readonly runsOn: "masters" | "all";
  /** By the name of the flag. `up` is the port in `mesolite up`, which needs no root and shares its machine. */
  readonly ports: Readonly<Record<string, { readonly default: number; readonly up?: number }>>;
}

export const daemonNames = Object.keys(daemons) as readonly (keyof typeof daemons)[];

/**
 * The user and group ID of each daemon that gives up root on a machine from `init` or `join`. No task can request these IDs, because
 * the agent and Docker accept none above 2^31 - 1. They need no account, and are the same on every machine.
 */
export const daemonUids = { proxy: 2_200_000_001, zookeeper: 2_200_000_002 } as const;
