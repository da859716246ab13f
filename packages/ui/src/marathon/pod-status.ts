/** The parts of a pod's status that the pages show. */
export interface PodStatus {
  readonly id: string;
  readonly spec: PodDefinition;
  readonly instances: readonly PodInstance[];
}

export interface PodDefinition {
  readonly version: string;
  readonly containers: readonly PodContainer[];
  readonly scaling: { readonly instances: number };
  readonly labels?: Readonly<Record<string, string>>;
  readonly volumes?: readonly { readonly name: string; readonly persistent?: { readonly size: number } }[];
  readonly scheduling?: {
    readonly upgrade?: { readonly minimumHealthCapacity: number; readonly maximumOverCapacity: number };
    readonly placement?: { readonly constraints?: readonly PodConstraint[] };
  };
}

export interface PodConstraint {
  readonly fieldName: string;
  readonly operator: string;
  readonly value?: string;
}

export interface PodContainer {
  readonly name: string;
  readonly exec?: { readonly command: { readonly shell?: string; readonly argv?: readonly string[] } };
  readonly image?: { readonly id: string };
  readonly resources: { readonly cpus: number; readonly mem: number };
  readonly endpoints?: readonly { readonly name: string; readonly containerPort?: number }[];
  readonly healthCheck?: {
    readonly http?: { readonly path?: string };
    readonly tcp?: unknown;
    readonly exec?: { readonly command: { readonly shell?: string } };
    readonly intervalSeconds: number;
  };
}

export interface PodInstance {
  readonly id: string;
  readonly status: "PENDING" | "STAGING" | "STABLE" | "DEGRADED" | "TERMINAL";
  readonly agentHostname?: string;
  readonly agentId?: string;
  readonly containers: readonly ContainerStatus[];
  readonly localVolumes?: readonly { readonly containerPath: string }[];
}

export interface ContainerStatus {
  readonly name: string;
  readonly status: string;
  readonly statusSince: string;
  readonly message?: string;
  /** The id of its task. */
  readonly containerId: string;
  readonly conditions: readonly { readonly name: string; readonly value: string; readonly reason?: string }[];
  readonly endpoints: readonly { readonly name: string; readonly allocatedHostPort?: number }[];
}
