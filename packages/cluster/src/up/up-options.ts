import { type ServiceName, serviceNamed, services } from "../services.ts";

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
  /** The optional services that are not started. */
  readonly disabled: readonly ServiceName[];
  /** The services whose port the user has chosen. Such a port is never replaced by another. */
  readonly explicitPorts: readonly ServiceName[];
  /** The cluster's directory remembers both network options. */
  readonly networkIsolation?: "on" | "off" | undefined;
  readonly networkRange?: string | undefined;
  /** Flags for the daemons, as on their own command lines: `--offer_timeout=5secs`. */
  readonly flags: readonly string[];
}

export const defaultUpOptions: UpOptions = {
  ...(Object.fromEntries(services.map(({ name, up }) => [`${name}Port`, up.defaultPort])) as UpPorts),
  dir: "var",
  agents: 1,
  disabled: [],
  explicitPorts: [],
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

/**
 * Returns the address of every daemon in the cluster whose port cannot change. Only the agent has more than one instance.
 */
export function fixedAddresses(options: UpOptions): readonly (Address & { readonly service: ServiceName })[] {
  const fixed = services.filter(
    ({ name, up }) => !up.optional || (options.explicitPorts.includes(name) && !options.disabled.includes(name)),
  );
  return fixed.flatMap(({ name }) =>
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

/** Port numbers by the name of the flag that sets them. */
export type Ports = Readonly<Record<string, number>>;

/** The data of the thread that all optional services share. A thread for each would cost about 15 MB and delay the start. */
export interface OptionalData {
  readonly service: "optional";
  readonly options: UpOptions;
  readonly members: readonly OptionalMember[];
}

export interface OptionalMember extends Omit<ComponentData, "options"> {
  /** Whether the user has configured the service. `up` fails if such a service does not start, and otherwise runs without it. */
  readonly isConfigured: boolean;
}

/** The settings of the optional services that become known only after their thread has been created. */
export interface OptionalContext {
  /** Marathon's URL, which depends on Marathon's flags. */
  readonly marathon?: string | undefined;
  /** Further settings, as environment variables. */
  readonly env?: { readonly [Name in ServiceName]?: Readonly<Record<string, string>> | undefined };
  /** The result of the first start. A restart runs the same services on the same ports. */
  readonly first?: OptionalReady | undefined;
}

/** A service that did not start has no `ports`. */
export type OptionalReady = { readonly [Name in ServiceName]?: ComponentReady };

/** What a component reports when it has started. */
export interface ComponentReady {
  readonly urls: readonly string[];
  /** The ports that an optional service has chosen. */
  readonly ports?: Ports;
  /** Warnings for the terminal, about features that are unavailable and flags that have no effect. */
  readonly notes: readonly string[];
}

/** Names the thread of the optional services in messages, such as `mesolite-dns or mesolite-proxy`. */
export function optionalThreadName(members: readonly OptionalMember[]): string {
  return members.map(({ service }) => serviceNamed(service).programs[0]).join(" or ");
}

export function notStarted(service: ServiceName, error: Error): ComponentReady {
  return { urls: [], notes: [`${serviceNamed(service).title} did not start: ${error.message}`] };
}
