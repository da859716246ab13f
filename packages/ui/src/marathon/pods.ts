import type { ContainerStatus, PodInstanceStatus, PodStatus } from "@mesolite/api";
import type { App, Instance } from "./app.ts";
import type { Deployment } from "./deployments.ts";

/** Converts a pod to the shape that the UI uses for apps. The counts refer to instances, but `tasks` lists the containers. */
export function podAsApp(pod: PodStatus, deployments: readonly Deployment[]): App {
  const { id, spec, instances } = pod;
  const count = (...states: readonly string[]): number => instances.filter(({ status }) => states.includes(status)).length;
  const sum = (name: "cpus" | "mem"): number => spec.containers.reduce((total, { resources }) => total + resources[name], 0);
  const degradedBy = (...values: readonly string[]): number => instances.filter((one) => isDegradedBy(one, values)).length;
  return {
    id,
    pod,
    instances: spec.scaling.instances,
    cpus: Math.round(sum("cpus") * 1000) / 1000,
    mem: sum("mem"),
    labels: spec.labels ?? {},
    constraints: (spec.scheduling?.placement?.constraints ?? []).map(({ fieldName, operator, value }) => [
      fieldName,
      operator,
      ...(value === undefined ? [] : [value]),
    ]),
    healthChecks: spec.containers.some(({ healthCheck }) => healthCheck) ? [{}] : [],
    ...(spec.scheduling?.upgrade && { upgradeStrategy: spec.scheduling.upgrade }),
    ...(spec.autoscale && { autoscale: spec.autoscale }),
    version: spec.version,
    versionInfo: { lastScalingAt: spec.version, lastConfigChangeAt: spec.version },
    tasksStaged: count("STAGING"),
    tasksRunning: count("STABLE") + degradedBy("false", "unknown"),
    tasksHealthy: 0,
    tasksUnhealthy: degradedBy("false"),
    tasksUnconfirmed: instances.filter(({ unconfirmedSince }) => unconfirmedSince !== undefined).length,
    restarts: pod.restarts,
    rollout: pod.rollout,
    tasks: instances.flatMap(tasksOf),
    deployments: deployments.filter(({ affectedApps }) => affectedApps.includes(id)),
  };
}

/**
 * Whether an instance is DEGRADED and has a running container whose health is one of `values`. The status alone says nothing
 * about health, because an instance is also DEGRADED while its agent is unreachable.
 */
function isDegradedBy({ status, containers }: PodInstanceStatus, values: readonly string[]): boolean {
  return status === "DEGRADED" && containers.some((one) => one.status === "TASK_RUNNING" && values.includes(healthOf(one) ?? ""));
}

/** Returns `true`, `false` or `unknown`, or undefined if the container has no health check. */
function healthOf({ conditions }: ContainerStatus): string | undefined {
  const health = conditions.find(({ name }) => name === "healthy");
  return health?.reason === "health-unreported-by-mesos" ? "unknown" : health?.value;
}

function tasksOf({
  id: instanceId,
  agentHostname = "",
  agentId,
  containers,
  localVolumes,
  unconfirmedSince,
}: PodInstanceStatus): Instance[] {
  return containers.map((container) => {
    const { name, status, statusSince, message, containerId, endpoints } = container;
    const health = healthOf(container);
    const isKnown = health === "true" || health === "false";
    return {
      id: containerId,
      container: { name, instanceId },
      host: agentHostname,
      ...(agentId !== undefined && { slaveId: agentId }),
      ...(localVolumes && { localVolumes }),
      ...(unconfirmedSince !== undefined && { unconfirmedSince }),
      state: status,
      startedAt: statusSince,
      ports: endpoints.flatMap(({ allocatedHostPort }) => allocatedHostPort ?? []),
      ...(health !== undefined && {
        healthCheckResults: isKnown ? [{ alive: health === "true", lastFailureCause: message }] : [],
      }),
      ...(message !== undefined && status !== "TASK_RUNNING" && { message }),
    };
  });
}
