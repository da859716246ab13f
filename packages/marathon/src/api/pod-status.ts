/** The runtime state of a pod, as returned by GET /v2/pods/{id}::status. States, conditions and messages match Marathon's. */
import type { ContainerStatus, ContainerTermination, PodContainer, PodInstanceStatus, PodStatus } from "@mesolite/api";
import { restartsOf } from "../history/restarts.ts";
import { isTerminal, taskStateOf } from "../model/condition.ts";
import { type ContainerRun, type Instance, isScheduled, type Task } from "../model/instance.ts";
import { instanceIdOfTask } from "../model/task-id.ts";
import { podToJson } from "../runspec/definition-json.ts";
import type { PodAsApp } from "../runspec/kinds.ts";
import { sumOf } from "../runspec/pod/pod-as-app.ts";
import { podOf, type Pod } from "../runspec/pod/pod.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState, TaskFailure } from "../state/marathon-state.ts";
import { definitionOf } from "../state/spec-of.ts";
import { rolloutOf } from "./app-info.ts";
import { localVolumes, unconfirmedSince } from "./task-json.ts";

type InstanceState = PodInstanceStatus["status"];

export function podStatus(state: MarathonState, app: PodAsApp, nowMs: number, embed: readonly string[] = []): PodStatus {
  const instances = state.instances.ofApp(app.id);
  const stable = instances.filter((instance) => stateOf(instance).state === "STABLE").length;
  const sinceMs = instances.reduce((last, instance) => Math.max(last, instance.sinceMs), 0) || Date.parse(app.version);
  const statusSince = timestampOf(sinceMs);
  return {
    id: app.id,
    spec: podToJson(podOf(app) ?? app.pod),
    status: stable >= app.instances ? "STABLE" : "DEGRADED",
    statusSince,
    instances: instances.map((instance) => instanceStatus(state, app, instance, nowMs)),
    terminationHistory: terminations(state.failures.get(app.id)),
    restarts: embed.includes("restarts") ? restartsOf(state, app, nowMs) : undefined,
    rollout: embed.includes("rollout") ? rolloutOf(state, app.id) : undefined,
    lastUpdated: timestampOf(nowMs),
    lastChanged: statusSince,
  };
}

function instanceStatus(state: MarathonState, app: PodAsApp, instance: Instance, nowMs: number): PodInstanceStatus {
  const { id, agent, task, runSpecVersion, sinceMs, role } = instance;
  const pod = definitionOf(state, instance)?.pod ?? app.pod;
  const { state: status, message } = stateOf(instance);
  const since = timestampOf(sinceMs);
  return {
    id,
    status,
    statusSince: since,
    message,
    unconfirmedSince: unconfirmedSince(state, instance),
    agentHostname: agent?.host,
    agentId: agent?.agentId,
    agentRegion: agent?.region,
    agentZone: agent?.zone,
    resources: task && resourcesOf(pod),
    networks: task && networksOf(pod, task),
    containers: (task?.containers ?? []).map((run) => containerStatus(pod, run, nowMs)),
    specReference: `/v2/pods${app.id}::versions/${runSpecVersion}`,
    localVolumes: instance.reservation && localVolumes(instance),
    lastUpdated: since,
    lastChanged: since,
    role,
  };
}

function stateOf(instance: Instance): { readonly state: InstanceState; readonly message?: string } {
  if (isScheduled(instance)) return { state: "PENDING" }; // A scheduled instance is pending, regardless of how its previous tasks terminated.
  switch (instance.condition) {
    case "Provisioned":
      return { state: "PENDING" };
    case "Staging":
    case "Starting":
      return { state: "STAGING" };
    case "Running":
      return instance.task?.containers?.some((run) => healthCondition(run)?.value === "false")
        ? { state: "DEGRADED", message: "at least one container is not healthy" }
        : { state: "STABLE" };
    case "Unreachable":
    case "UnreachableInactive":
      return { state: "DEGRADED", message: "pod instance has become unreachable" };
    default:
      return { state: "TERMINAL" };
  }
}

/** Returns the total resources of all containers and their executor. */
function resourcesOf({ containers, executorResources }: Pod): PodInstanceStatus["resources"] {
  const { cpus, mem, disk, gpus } = sumOf(containers);
  const rounded = (amount: number): number => Math.round(amount * 1000) / 1000;
  return {
    cpus: rounded(cpus + executorResources.cpus),
    mem: rounded(mem + executorResources.mem),
    disk: rounded(disk + executorResources.disk),
    gpus,
  };
}

function networksOf({ networks }: Pod, { ipAddresses }: Task): PodInstanceStatus["networks"] {
  const addresses = ipAddresses.map(({ ipAddress }) => ipAddress);
  return addresses.length === 0 ? [] : networks.map(({ name }) => ({ name, addresses }));
}

function containerStatus(pod: Pod, run: ContainerRun, nowMs: number): ContainerStatus {
  const { name, condition, sinceMs, task } = run;
  const container = pod.containers.find((one) => one.name === name);
  const since = timestampOf(sinceMs);
  const health = healthCondition(run);
  return {
    name,
    status: taskStateOf[condition],
    statusSince: since,
    message: task.message,
    conditions: health ? [{ ...health, lastChanged: since, lastUpdated: since }] : [],
    containerId: task.id,
    endpoints: container ? endpointStatuses(container, run) : [],
    resources: container?.resources,
    termination: isTerminal(condition) ? termination(task.message) : undefined,
    lastUpdated: timestampOf(nowMs),
    lastChanged: since,
  };
}

/**
 * Returns the health condition of a container. A container counts as unhealthy until its health check has passed. Returns
 * undefined for a container that has not started yet or has exited with status 0.
 */
function healthCondition({
  isChecked,
  condition,
  healthy,
}: ContainerRun): Record<"name" | "value" | "reason", string> | undefined {
  if (!isChecked || ["Provisioned", "Staging", "Starting", "Finished"].includes(condition)) return undefined;
  const reason = healthy === undefined ? "health-unreported-by-mesos" : "health-reported-by-mesos";
  return { name: "healthy", value: String(healthy === true), reason };
}

/** Health is known only for the endpoint that the health check uses. */
function endpointStatuses(
  { endpoints, healthCheck }: PodContainer,
  { task, healthy }: ContainerRun,
): ContainerStatus["endpoints"] {
  const checkedEndpoint = (healthCheck?.http ?? healthCheck?.tcp)?.endpoint;
  const hostPorts = [...task.hostPorts];
  return endpoints.map(({ name, hostPort }) => ({
    name,
    allocatedHostPort: hostPort === undefined ? undefined : hostPorts.shift(),
    healthy: name === checkedEndpoint ? healthy : undefined,
  }));
}

/** Executors report the exit status only in the message text: `Command exited with status 3`. */
function termination(message = ""): ContainerTermination {
  const code = /exited with status (\d+)/.exec(message)?.[1];
  return { exitCode: code === undefined ? undefined : Number(code), message };
}

/** Returns the termination history, which contains only the last failed container. */
function terminations(failure: TaskFailure | undefined): PodStatus["terminationHistory"] {
  if (!failure) return [];
  const { taskId, state, message, timestamp, startedAt } = failure;
  const containers = [{ containerId: taskId, lastKnownState: state, termination: termination(message) }];
  return [{ instanceID: instanceIdOfTask(taskId), startedAt, terminatedAt: timestamp, message, containers }];
}
