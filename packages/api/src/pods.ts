/** The runtime state of pods. */
import { timestamp, unreachableStrategy } from "./definition-parts.ts";
import { restartsSchema, rolloutSchema } from "./history.ts";
import { containerResources, podDefinitionSchema } from "./pod-definition.ts";
import { agentAttribute } from "./queue.ts";
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";
import { conditionSchema, localVolume, taskState } from "./tasks.ts";

const statusSince = timestamp("The time of the last status change.");
const lastUpdated = timestamp("The time at which this information was last updated.");
const lastChanged = timestamp("The time at which this information last changed.");

const termination = object(
  { exitCode: integer("The exit status, if it is known.").optional(), message: string("The message of the last status update.") },
  "How a container terminated.",
).named("ContainerTermination");

const containerCondition = object({
  name: string("The name of the condition, which is always `healthy`."),
  value: string('Whether the container is healthy, as the string "true" or "false".'),
  reason: string(
    "Whether Mesos has reported the container's health yet: `health-reported-by-mesos` or `health-unreported-by-mesos`.",
  ),
  lastChanged,
  lastUpdated,
});

const containerStatus = object(
  {
    name: string("The name of the container."),
    status: taskState,
    statusSince,
    message: string("The message of the last status update.").optional(),
    conditions: array(
      containerCondition,
      "The health status of the container. Reported only if the container has started and has a health check.",
    ),
    containerId: string("The ID of the container's task."),
    endpoints: array(
      object({
        name: string("The name of the endpoint."),
        allocatedHostPort: integer("The port on the agent.").optional(),
        healthy: boolean("Whether the container is healthy. Present only if the health check uses this endpoint.").optional(),
      }),
      "The ports of the container.",
    ),
    resources: containerResources.describe("The resources of the container.").optional(),
    termination: termination.optional(),
    lastUpdated,
    lastChanged,
  },
  "The state of one container of a pod instance.",
).named("ContainerStatus");

const instanceStatus = object(
  {
    id: string("The instance ID."),
    status: enumOf(
      ["PENDING", "STAGING", "STABLE", "DEGRADED", "TERMINAL"],
      "The status of the instance. `DEGRADED` means that the instance is unhealthy or unreachable.",
    ),
    statusSince,
    message: string("Why the instance is degraded.").optional(),
    unconfirmedSince: timestamp(
      "Present only while the instance's agent is missing. The other fields then show the last known state. Mesolite only.",
    ).optional(),
    agentHostname: string("The host name of the agent.").optional(),
    agentId: string("The ID of the agent.").optional(),
    agentRegion: string("The region of the agent.").optional(),
    agentZone: string("The zone of the agent.").optional(),
    resources: containerResources.describe("The resources of all containers and the executor.").optional(),
    networks: array(
      object({ name: string("The name of the network.").optional(), addresses: array(string(), "The IP addresses.") }),
      "The networks of the instance.",
    ).optional(),
    containers: array(containerStatus, "The containers."),
    specReference: string("The URL path of the pod version that the instance runs."),
    localVolumes: array(localVolume, "The persistent volumes of the instance.").optional(),
    lastUpdated,
    lastChanged,
    role: string("The Mesos role of the instance's resources."),
  },
  "The state of one instance of a pod.",
).named("PodInstanceStatus");

const terminatedInstance = object({
  instanceID: string("The instance ID.").optional(),
  startedAt: timestamp("The start time.").optional(),
  terminatedAt: timestamp("The time of the failure."),
  message: string("The message of the last status update."),
  containers: array(
    object({ containerId: string("The ID of the container's task."), lastKnownState: taskState, termination }),
    "The container that failed.",
  ),
});

export const podStatusSchema = object(
  {
    id: string("The ID of the pod."),
    spec: podDefinitionSchema,
    status: enumOf(
      ["STABLE", "DEGRADED"],
      "The status of the pod. It is `STABLE` if the pod has the requested number of stable instances.",
    ),
    statusSince,
    instances: array(instanceStatus, "The instances."),
    terminationHistory: array(terminatedInstance, "The most recent failure, if any."),
    restarts: restartsSchema.optional(),
    rollout: rolloutSchema.optional(),
    lastUpdated,
    lastChanged,
  },
  "A pod with the state of its instances.",
).named("PodStatus");

export const podInstanceSchema = object(
  {
    instanceId: string("The instance ID."),
    state: object(
      {
        condition: conditionSchema,
        since: statusSince,
        activeSince: timestamp("The start time.").optional(),
        healthy: boolean("The result of the health checks, if any.").optional(),
        goal: string("The target state: `Running`, `Stopped` or `Decommissioned`."),
      },
      "The state of the instance before it was killed.",
    ),
    agentInfo: object(
      {
        agentId: string("The ID of the agent."),
        host: string("The host name of the agent."),
        region: string("The region of the agent.").optional(),
        zone: string("The zone of the agent.").optional(),
        attributes: array(agentAttribute, "The attributes of the agent."),
      },
      "The agent that runs the instance.",
    ).optional(),
    runSpecVersion: string("The pod version that the instance runs."),
    unreachableStrategy,
  },
  "A pod instance that is being killed.",
).named("PodInstance");

export const instanceIdsSchema = array(string(), "The IDs of the instances to kill.").named("InstanceIds");

export type ContainerTermination = Infer<typeof termination>;
export type ContainerStatus = Infer<typeof containerStatus>;
export type PodInstanceStatus = Infer<typeof instanceStatus>;
export type PodStatus = Infer<typeof podStatusSchema>;
export type PodInstance = Infer<typeof podInstanceSchema>;
