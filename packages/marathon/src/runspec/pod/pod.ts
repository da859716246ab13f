import type { Endpoint, Infer, PodContainer, podFields } from "@mesolite/api";

/**
 * A pod in the format of Marathon's REST API: containers that are launched together on one agent, share a network and volumes,
 * and terminate together. Defaults are filled in, and the ID is absolute.
 */
export interface Pod extends Infer<typeof podFields> {
  /** See `App.defaultUser`. */
  readonly defaultUser?: string | undefined;
}

/** An endpoint of a pod, with the container that it belongs to. */
export interface PodPort {
  readonly container: PodContainer;
  readonly endpoint: Endpoint;
}

export function endpointsOf({ containers }: Pick<Pod, "containers">): readonly PodPort[] {
  return containers.flatMap((container) => container.endpoints.map((endpoint) => ({ container, endpoint })));
}

/** Whether any of the containers mounts the pod's volume for writing. */
export function isWrittenBy(containers: readonly PodContainer[], volume: string): boolean {
  return containers.some(({ volumeMounts }) => volumeMounts.some(({ name, readOnly }) => name === volume && !readOnly));
}

/** The app that represents a pod: see `podAsApp`. */
interface PodInstances {
  readonly pod?: Pod;
  readonly instances: number;
  readonly version: string;
}

/**
 * Converts the app that represents a pod back to a pod. The app's instance count and version take precedence, because they may
 * have changed.
 */
export function podOf({ pod, instances, version }: PodInstances): Pod | undefined {
  return pod && { ...pod, version, scaling: { kind: "fixed", instances } };
}
