/** What `mesolite up` may be told; everything has a default. Goes to other threads: plain data only. */
export interface UpOptions {
  /** Everything that the cluster remembers and writes: stores, sandboxes, logs. */
  readonly dir: string;
  readonly masterPort: number;
  /** Of the first agent; the next ones have the next ports. */
  readonly agentPort: number;
  readonly marathonPort: number;
  /** How many agents share this machine's resources. */
  readonly agents: number;
  readonly dockerSocket: string;
  /** Flags of the daemons, as on their own command lines: `--offer_timeout=5secs`. */
  readonly flags: readonly string[];
}

export const defaultUpOptions: UpOptions = {
  dir: "var",
  masterPort: 5050,
  agentPort: 5051,
  marathonPort: 8080,
  agents: 1,
  dockerSocket: "/var/run/docker.sock",
  flags: [],
};

/** More agents than loopback addresses and ports would make sense for on one machine. */
export const maxUpAgents = 64;

export const masterIp = "127.0.0.1";

/** Loopback addresses: a second agent gets one of its own, so that it has a host name of its own. */
export const agentIp = (index: number): string => `127.0.0.${index + 1}`;

/** The parts of a cluster that end and come back on their own. All agents are one: 64 heaps would cost a GB. */
export type PartName = "agents" | "master" | "marathon";

/** The arguments of each part's daemon. */
export type PartFlags = Readonly<Record<PartName, readonly string[]>>;

/** What a part's thread is given. */
export interface PartData {
  readonly part: PartName;
  readonly options: UpOptions;
  readonly flags: readonly string[];
}

/** What a part tells once it runs. */
export interface PartReady {
  readonly urls: readonly string[];
  /** For the screen: what does not work here, or has no effect. */
  readonly notes: readonly string[];
}
