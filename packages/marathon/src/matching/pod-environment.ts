import type { PodContainer } from "@mesolite/api";
import { endpointsOf, type Pod } from "../runspec/pod/pod.ts";
import { decimal, labelVariables } from "./environment.ts";

/** Where an instance of a pod runs. */
export interface PodPlacement {
  readonly executorId: string;
  readonly host: string;
  /** In the order of the pod's endpoints. An entry is undefined if the endpoint is not mapped to the host. */
  readonly hostPorts: readonly (number | undefined)[];
  readonly enforceGroupRole: boolean | undefined;
}

/**
 * Returns the environment variables of a pod container. The container's variables override the pod's, and both override the
 * variables that Marathon adds. `prefix` is prepended only to HOST and the endpoint variables.
 */
export function podEnvironment(
  pod: Pod,
  container: PodContainer,
  taskId: string,
  place: PodPlacement,
  prefix = "",
): Readonly<Record<string, string>> {
  const { cpus, mem, disk, gpus } = container.resources;
  const placed = { HOST: place.host, ...endpointVariables(pod, place) };
  const own = Object.entries({ ...pod.environment, ...container.environment });
  return {
    MESOS_TASK_ID: taskId,
    MESOS_EXECUTOR_ID: place.executorId,
    MARATHON_APP_ID: pod.id,
    MARATHON_APP_VERSION: pod.version,
    MARATHON_CONTAINER_ID: container.name,
    MARATHON_CONTAINER_RESOURCE_CPUS: decimal(cpus),
    MARATHON_CONTAINER_RESOURCE_MEM: decimal(mem),
    MARATHON_CONTAINER_RESOURCE_DISK: decimal(disk),
    MARATHON_CONTAINER_RESOURCE_GPUS: String(gpus),
    ...(place.enforceGroupRole === undefined
      ? {}
      : { MARATHON_APP_ENFORCE_GROUP_ROLE: place.enforceGroupRole ? "TRUE" : "FALSE" }),
    ...labelVariables({ ...pod.labels, ...container.labels }),
    ...Object.fromEntries(Object.entries(placed).map(([name, value]) => [prefix + name, value])),
    ...Object.fromEntries(own.filter((entry): entry is [string, string] => typeof entry[1] === "string")),
  };
}

/** Every container gets variables for all endpoints of the pod, because the containers share a network. */
function endpointVariables(pod: Pod, { hostPorts }: PodPlacement): Record<string, string> {
  const variables: Record<string, string> = {};
  endpointsOf(pod).forEach(({ endpoint: { name, containerPort } }, i) => {
    const suffix = name.toUpperCase().replace(/[^A-Z0-9_]+/g, "_");
    const hostPort = hostPorts[i];
    variables[`ENDPOINT_${suffix}`] = String(containerPort ?? hostPort ?? 0);
    if (hostPort !== undefined) variables[`EP_HOST_${suffix}`] = String(hostPort);
    if (containerPort !== undefined) variables[`EP_CONTAINER_${suffix}`] = String(containerPort);
  });
  return variables;
}
