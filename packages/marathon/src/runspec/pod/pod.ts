import type { Endpoint, Infer, PodContainer, podFields } from "@mesolite/api";

/**
 * A pod as Marathon's REST API writes it: containers that are launched together on one agent, share its network and volumes, and end
 * together. Defaults are filled in, the id is absolute.
 */
export interface Pod extends Infer<typeof podFields> {}

/** One of the ports of all containers, in the order of the pod. */
export interface PodPort {
  readonly container: PodContainer;
  readonly endpoint: Endpoint;
}

export function endpointsOf({ containers }: Pick<Pod, "containers">): readonly PodPort[] {
  return containers.flatMap((container) => container.endpoints.map((endpoint) => ({ container, endpoint })));
}

/** The app that stands for a pod: see `podAsApp`. */
interface PodInstances {
  readonly pod?: Pod;
  readonly instances: number;
  readonly version: string;
}

/** What stands for a pod, as a pod again: its scale and version may have changed since. */
export function podOf({ pod, instances, version }: PodInstances): Pod | undefined {
  return pod && { ...pod, version, scaling: { kind: "fixed", instances } };
}
