import type { PodContainer } from "@mesolite/api";
import { fromMillis, toMillis } from "@mesolite/resources";
import type { App, HealthCheck, VersionInfo } from "../app/app.ts";
import { isWrittenBy, type Pod } from "./pod.ts";
import { hasPersistentVolumes } from "./read-pod.ts";

/**
 * Represents a pod as an app with the combined resources of its containers. The code that places, counts, replaces and explains
 * instances works with this app. The pod itself is used only in messages to Mesos and in the pod API.
 */
export function podAsApp(pod: Pod, versionInfo: VersionInfo): App {
  const { id, containers, labels, networks, role, version, executorResources, volumes } = pod;
  const { backoff, upgrade, placement, killSelection, unreachableStrategy } = pod.scheduling;
  const isResident = hasPersistentVolumes(volumes);
  const stored = [...dataVolumes(pod), ...namedVolumes(pod)];
  const roles = placement.acceptedResourceRoles;
  return {
    id,
    instances: pod.scaling.instances,
    autoscale: pod.autoscale,
    ...sumOf(containers),
    backoffSeconds: backoff.backoff,
    backoffFactor: backoff.backoffFactor,
    maxLaunchDelaySeconds: backoff.maxLaunchDelay,
    executorResources,
    env: {},
    executor: "",
    constraints: placement.constraints.map(({ fieldName, operator, value }) => [
      fieldName,
      operator,
      ...(value === undefined ? [] : [value]),
    ]),
    spread: placement.spread,
    fetch: [],
    requirePorts: false,
    expose: pod.expose,
    drainSeconds: pod.drainSeconds,
    container: stored.length > 0 ? { type: "MESOS", volumes: stored } : undefined,
    healthChecks: containers.flatMap(({ healthCheck }) => (healthCheck ? [asHealthCheck(healthCheck)] : [])),
    readinessChecks: [],
    dependencies: [],
    upgradeStrategy: upgrade,
    labels,
    acceptedResourceRoles: roles.length > 0 ? roles : isResident ? ["*"] : undefined,
    networks,
    secrets: {},
    unreachableStrategy,
    killSelection,
    residency: isResident ? { relaunchEscalationTimeoutSeconds: 3600, taskLostBehavior: "WAIT_FOREVER" } : undefined,
    role,
    version,
    versionInfo,
    pod,
  };
}

/** Returns the combined resources of the containers, excluding the executor. */
export function sumOf(containers: readonly PodContainer[]): Pick<App, "cpus" | "mem" | "disk" | "gpus"> {
  const sum = (name: "cpus" | "mem" | "disk" | "gpus"): number =>
    fromMillis(containers.reduce((total, { resources }) => total + toMillis(resources[name]), 0));
  return { cpus: sum("cpus"), mem: sum("mem"), disk: sum("disk"), gpus: sum("gpus") };
}

/** Each persistent volume appears under its name in the instance's sandbox. The containers mount it from there. */
function dataVolumes({ volumes }: Pod): NonNullable<App["container"]>["volumes"] {
  return volumes.flatMap(({ name, persistent }) => {
    if (!persistent) return [];
    const { type = "root", constraints = [], ...rest } = persistent;
    return [{ containerPath: name, mode: "RW" as const, persistent: { type, constraints, ...rest } }];
  });
}

function namedVolumes({ volumes, containers }: Pod): NonNullable<App["container"]>["volumes"] {
  return volumes.flatMap(({ name, named }) =>
    named ? { containerPath: name, mode: isWrittenBy(containers, name) ? "RW" : "RO", named } : [],
  );
}

/**
 * Converts a container's health check to an app health check. Marathon only needs to know that a check exists, because the
 * executor runs it.
 */
function asHealthCheck(check: NonNullable<PodContainer["healthCheck"]>): HealthCheck {
  const { gracePeriodSeconds, intervalSeconds, timeoutSeconds, delaySeconds, maxConsecutiveFailures } = check;
  const protocol = check.exec ? "COMMAND" : check.tcp ? "MESOS_TCP" : "MESOS_HTTP";
  const timing = { gracePeriodSeconds, intervalSeconds, timeoutSeconds, delaySeconds, maxConsecutiveFailures };
  return { protocol, ipProtocol: "IPv4", ...timing };
}
