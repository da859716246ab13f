import type { ConnectionStep, ServiceEndpoint } from "@mesolite/api";
import type { ConnectAttempt, Listener, MachineNetwork, NetworkMachine, Resolution, Result } from "@mesolite/base";
import type { Destination } from "./destination.ts";

type Unrendered<Step> = Step extends unknown ? Omit<Step, "step" | "text" | "fix"> : never;
export type Finding = Unrendered<ConnectionStep>;
export type Untested = Omit<Extract<Finding, { code: "untested" }>, "code" | "status">;
export type Probed<T> = Result<T, Untested>;

/** The definition of one side of a connection. */
export interface Party {
  readonly id: string;
  /** The networks that a new task joins. */
  readonly definedNetworks: readonly string[];
  readonly withdrawn: readonly { readonly id: string; readonly reason: string }[];
  readonly isScaledToZero: boolean;
}

/** A running task that an agent can examine. */
export interface ProbedTask {
  readonly agentId: string;
  readonly host: string;
  readonly taskId: string;
}

export interface Source extends Party {
  readonly group: string;
  readonly isJob: boolean;
  readonly task: ProbedTask | undefined;
  /** The task's address on the cluster network. */
  readonly address: string | undefined;
  /** The networks of the task, or without one, of the definition. */
  readonly networks: readonly string[];
  readonly isInternal: boolean;
  /** The agent connects as root, which isolation lets through to ports that such a task cannot reach. */
  readonly isUnprivilegedOnHost: boolean;
}

/** An instance that the connection may lead to. */
export interface Backend extends ProbedTask {
  readonly networks: readonly string[];
  /** Absent if the instance is reached at the address of its agent. */
  readonly address: string | undefined;
  readonly port: number;
  /** Differs from `port` if that is a mapped host port. */
  readonly listenPort: number;
  /** Set if `address` is on the cluster network. */
  readonly machine: NetworkMachine | undefined;
}

export interface ServiceTarget extends Party {
  readonly kind: "service";
  readonly dnsName: string;
  readonly isInternal: boolean;
  readonly states: Readonly<Partial<Record<ServiceEndpoint["state"], number>>>;
  readonly backends: readonly Backend[];
  /** Set if the target lacks an address for all ports, and the port is not among these. */
  readonly onlyPorts: readonly string[] | undefined;
}

export type Target =
  | ServiceTarget
  /** A name or an address in the cluster, of which the caller may not learn whether it exists. */
  | { readonly kind: "hidden"; readonly isIsolated: boolean }
  | { readonly kind: "other"; readonly suggestions: readonly string[]; readonly sharedNetworks: readonly string[] };

export interface BackendFacts extends Backend {
  /** The direct connection, which bypasses the virtual IP. */
  readonly attempt: ConnectAttempt | undefined;
  /** Set if the packet filter of either machine denies the direct connection. */
  readonly denial: { readonly host: string; readonly reason: string } | undefined;
  readonly listeners: Probed<readonly Listener[]>;
}

/** Everything that is known about the connection from one instance of the source. */
export interface ConnectionFacts {
  readonly network: Pick<MachineNetwork, "isolation" | "machines"> | undefined;
  readonly destination: Destination;
  readonly source: Source;
  readonly target: Target;
  readonly resolution: Probed<Resolution>;
  /** The connection to the first resolved address. The value is undefined if there is no address. */
  readonly attempt: Probed<ConnectAttempt | undefined>;
  readonly backends: readonly BackendFacts[];
}

export function addressesIn(resolution: Probed<Resolution>): readonly string[] {
  return resolution.ok && resolution.value.kind === "found" ? resolution.value.addresses : [];
}
