import { type ServiceName, services } from "../services.ts";

/**
 * One port per service, such as `masterPort`. `agentPort` is the port of the first agent, and each further agent uses the next
 * higher port number.
 */
export type UpPorts = Readonly<Record<`${ServiceName}Port`, number>>;

/** The options of `mesolite up`. They are sent to other threads, so they must be plain data. */
export interface UpOptions extends UpPorts {
  /** The directory for all stores, sandboxes and logs. */
  readonly dir: string;
  /** How many agents share this machine's resources. */
  readonly agents: number;
  readonly dockerSocket: string;
  /** Flags for the daemons, as on their own command lines: `--offer_timeout=5secs`. */
  readonly flags: readonly string[];
}

export const defaultUpOptions: UpOptions = {
  ...(Object.fromEntries(services.map(({ name, up }) => [`${name}Port`, up.defaultPort])) as UpPorts),
  dir: "var",
  agents: 1,
  dockerSocket: "/var/run/docker.sock",
  flags: [],
};

/** The maximum number of agents. Each agent needs a loopback address and a port. */
export const maxUpAgents = 64;

/** Returns the option of `up` that sets a service's port. */
export const portOptionOf = (service: ServiceName): string => `--${service}-port`;

export interface Address {
  readonly ip: string;
  readonly port: number;
}

/** Returns where an instance of a service listens. Each agent has its own loopback address, so that it has its own host name. */
export function addressOf(options: UpOptions, service: ServiceName, index = 0): Address {
  return { ip: `127.0.0.${index + 1}`, port: options[`${service}Port`] + index };
}

/** Returns the address of every daemon in the cluster. Only the agent has more than one instance. */
export function allAddresses(options: UpOptions): readonly (Address & { readonly service: ServiceName })[] {
  return services.flatMap(({ name }) =>
    Array.from({ length: name === "agent" ? options.agents : 1 }, (_, index) => ({
      service: name,
      ...addressOf(options, name, index),
    })),
  );
}

/** The command-line arguments of each service. */
export type ServiceFlags = Readonly<Record<ServiceName, readonly string[]>>;

/**
 * The data that is passed to a component's thread. A component runs one service. All agents share one thread, because 64 separate
 * heaps would use 1 GB.
 */
export interface ComponentData {
  readonly service: ServiceName;
  readonly options: UpOptions;
  readonly flags: readonly string[];
}

/** What a component reports when it has started. */
export interface ComponentReady {
  readonly urls: readonly string[];
  /** Warnings for the terminal, about features that are unavailable and flags that have no effect. */
  readonly notes: readonly string[];
}
