import type { PodContainer } from "@mesolite/api";
import { fromMillis, toMillis } from "@mesolite/resources";
import type {
  CheckInfo,
  ContainerInfo,
  ExecutorInfo,
  HealthCheck as WireHealthCheck,
  Offer,
  Offer_Operation,
  Resource,
  TaskInfo,
  Volume,
} from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { Task } from "../model/instance.ts";
import { reachableHost } from "../model/reachable-host.ts";
import { underPolicy } from "../permissions/app-policies.ts";
import { accessOfPod } from "../permissions/host-access.ts";
import { isHostNetworking } from "../runspec/app/normalise-networks.ts";
import { wireLinuxInfo } from "../runspec/linux-info.ts";
import { hostnameOf } from "../runspec/path-id.ts";
import { podAsApp } from "../runspec/pod/pod-as-app.ts";
import { endpointsOf, type Pod } from "../runspec/pod/pod.ts";
import { transportsOf } from "../runspec/pod/transports.ts";
import { artifactUrl } from "./artifact-url.ts";
import { secretOf, secretVolume } from "./container-info.ts";
import { wireEnvironment } from "./environment.ts";
import type { Match } from "./match-offer.ts";
import { networkInfos, type PortsOn } from "./network-infos.ts";
import { type PodPlacement, podEnvironment } from "./pod-environment.ts";
import { wireLabels } from "./task-info.ts";
import { copyImageLabels, namedMount } from "./volume-mounts.ts";

/**
 * Builds the LAUNCH_GROUP operation for a pod instance. Each container is a task, and the Mesos default executor holds the
 * network and volumes for all of them.
 */
export function launchGroup(
  pod: Pod,
  task: Task,
  offer: Offer,
  match: Match,
  config: MarathonConfig,
  frameworkId: string,
  enforceGroupRole?: boolean,
): Offer_Operation {
  const place: PodPlacement = {
    executorId: task.id,
    host: reachableHost(offer.hostname, offer.attributes),
    hostPorts: match.hostPorts,
    enforceGroupRole,
  };
  const isVolume = ({ disk }: Resource): boolean => disk?.persistence !== undefined;
  const left = match.resources.filter((resource) => !isVolume(resource)).map(shareOf);
  let accesses: ReturnType<typeof accessOfPod> | undefined;
  const tasks = pod.containers.flatMap((container, i): TaskInfo[] => {
    const own = task.containers?.[i]?.task;
    if (!own) return [];
    const info = containerTask(pod, container, own, offer, place, takeFor(container, own.hostPorts, left), config);
    return [underPolicy(config, pod, info, () => (accesses ??= accessOfPod(pod)))];
  });
  const executor: ExecutorInfo = {
    type: "DEFAULT",
    executor_id: { value: task.id },
    framework_id: { value: frameworkId },
    resources: [...match.executorResources, ...match.resources.filter(isVolume)],
    container: networkContainer(pod, match.hostPorts, config),
    labels: wireLabels(pod.labels),
  };
  return { type: "LAUNCH_GROUP", launch_group: { executor, task_group: { tasks } } };
}

export function mapGroupTasks(operation: Offer_Operation, change: (task: TaskInfo) => TaskInfo): Offer_Operation {
  const group = operation.launch_group;
  return group
    ? { ...operation, launch_group: { ...group, task_group: { tasks: group.task_group.tasks?.map(change) } } }
    : operation;
}

/** A matched resource and the amount that is not yet assigned to a container. */
interface Share {
  readonly resource: Resource;
  leftMilli: number;
}

function shareOf(resource: Resource): Share {
  return { resource, leftMilli: toMillis(resource.scalar?.value ?? 0) };
}

/** Takes one container's share of the instance's resources, which may span several reservations. */
function takeFor({ resources }: PodContainer, ports: readonly number[], left: readonly Share[]): Resource[] {
  const taken: Resource[] = [];
  for (const name of ["cpus", "mem", "disk", "gpus"] as const) {
    let wanted = toMillis(resources[name]);
    for (const share of left) {
      const part = share.resource.name === name ? Math.min(wanted, share.leftMilli) : 0;
      if (part <= 0) continue;
      share.leftMilli -= part;
      wanted -= part;
      taken.push({ ...share.resource, scalar: { value: fromMillis(part) } });
    }
  }
  for (const { resource } of left) {
    if (resource.name !== "ports") continue;
    const isHere = (port: number): boolean => !!resource.ranges?.range?.some(({ begin, end }) => begin <= port && port <= end);
    const range = ports.filter(isHere).map((port) => ({ begin: port, end: port }));
    if (range.length > 0) taken.push({ ...resource, ranges: { range } });
  }
  return taken;
}

function containerTask(
  pod: Pod,
  container: PodContainer,
  { id }: Task,
  offer: Offer,
  place: PodPlacement,
  resources: readonly Resource[],
  config: MarathonConfig,
): TaskInfo {
  const portOf = (name: string): number => portInContainer(pod, name, place);
  const graceSeconds = container.lifecycle?.killGracePeriodSeconds;
  const limits = Object.entries(container.resourceLimits ?? {});
  return {
    name: container.name,
    task_id: { value: id },
    agent_id: offer.agent_id,
    resources,
    command: commandOf(pod, container, podEnvironment(pod, container, id, place, config.envVarsPrefix), config),
    container: containerInfo(pod, container),
    health_check: container.healthCheck && {
      ...probeOf(container.healthCheck, portOf),
      grace_period_seconds: container.healthCheck.gracePeriodSeconds,
      consecutive_failures: container.healthCheck.maxConsecutiveFailures,
    },
    check: container.check && generalCheck(container.check, portOf),
    kill_policy: graceSeconds === undefined ? undefined : { grace_period: { nanoseconds: graceSeconds * 1e9 } },
    labels: wireLabels({ ...container.labels, ...copyImageLabels(pod.id, pod.volumes) }),
    limits:
      limits.length === 0
        ? undefined
        : Object.fromEntries(limits.map(([name, limit]) => [name, { value: limit === "unlimited" ? Infinity : limit }])),
    discovery: {
      visibility: "FRAMEWORK",
      name: hostnameOf(pod.id),
      ports: {
        ports: container.endpoints.flatMap(({ name, protocol, labels }) =>
          protocol.map((each) => ({ number: portOf(name), name, protocol: each, labels: wireLabels(labels) })),
        ),
      },
    },
  };
}

/** Returns an endpoint's port as seen from inside the pod. */
function portInContainer(pod: Pod, name: string, { hostPorts }: PodPlacement): number {
  const index = endpointsOf(pod).findIndex(({ endpoint }) => endpoint.name === name);
  return endpointsOf(pod)[index]?.endpoint.containerPort ?? hostPorts[index] ?? 0;
}

/**
 * `argv` replaces the image's entry point. If `overrideEntrypoint` is false, `argv` is passed to the entry point as arguments
 * instead.
 */
function commandOf(
  pod: Pod,
  container: PodContainer,
  environment: Readonly<Record<string, string>>,
  config: MarathonConfig,
): TaskInfo["command"] {
  const { shell, argv } = container.exec?.command ?? {};
  const isForEntrypoint = container.exec?.overrideEntrypoint === false;
  return {
    environment: wireEnvironment(environment, { ...pod.environment, ...container.environment }, pod.secrets),
    uris: container.artifacts.map(({ uri, extract = true, executable = false, cache = false, destPath }) => ({
      value: artifactUrl(uri, config),
      extract,
      executable,
      cache,
      output_file: destPath,
    })),
    user: container.user ?? pod.user,
    shell: shell !== undefined,
    value: shell ?? (isForEntrypoint ? undefined : argv?.[0]),
    arguments: argv,
  };
}

function containerInfo(pod: Pod, { image, volumeMounts, tty, linuxInfo }: PodContainer): ContainerInfo | undefined {
  if (!image && volumeMounts.length === 0 && !tty && !linuxInfo) return undefined;
  const volumes = volumeMounts.flatMap(({ name, mountPath, readOnly }): Volume[] => {
    const volume = pod.volumes.find((one) => one.name === name);
    if (!volume) return [];
    if (volume.secret !== undefined) return [secretVolume(mountPath, secretOf(pod.secrets, volume.secret))];
    const base = { container_path: mountPath, mode: readOnly ? ("RO" as const) : ("RW" as const) };
    if (volume.named) return [namedMount(pod.id, volume.named, base, true)];
    if (volume.host !== undefined) return [{ ...base, host_path: volume.host }];
    return [{ ...base, source: { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path: name } } }];
  });
  const config = image?.pullConfig && secretOf(pod.secrets, image.pullConfig.secret);
  const mesos = image && { image: { type: "DOCKER" as const, docker: { name: image.id, config }, cached: !image.forcePull } };
  return { type: "MESOS", mesos, volumes, linux_info: linuxInfo && wireLinuxInfo(linuxInfo), tty_info: tty ? {} : undefined };
}

/**
 * Returns the ContainerInfo for a pod's executor. It defines the networks and the shared memory for all containers of the pod.
 * Returns undefined if the pod uses the host's network and the host's shared memory.
 */
function networkContainer(pod: Pod, hostPorts: Match["hostPorts"], config: MarathonConfig): ContainerInfo | undefined {
  const linux_info = pod.linuxInfo && wireLinuxInfo(pod.linuxInfo);
  if (isHostNetworking(pod.networks)) return linux_info && { type: "MESOS", linux_info };
  const ports: PortsOn = (network) =>
    endpointsOf(pod).flatMap(({ endpoint }, i) => {
      const host_port = hostPorts[i];
      const isHere = network === undefined || endpoint.networkNames === undefined || endpoint.networkNames.includes(network);
      if (host_port === undefined || endpoint.containerPort === undefined || !isHere) return [];
      return transportsOf(endpoint).map((protocol) => ({ host_port, container_port: endpoint.containerPort ?? 0, protocol }));
    });
  const app = podAsApp(pod, { lastScalingAt: pod.version, lastConfigChangeAt: pod.version });
  return { type: "MESOS", linux_info, network_infos: networkInfos(app, ports, config) };
}

type Check = NonNullable<PodContainer["check"]>;

function timingOf({ delaySeconds, intervalSeconds, timeoutSeconds }: Check) {
  return { delay_seconds: delaySeconds, interval_seconds: intervalSeconds, timeout_seconds: timeoutSeconds };
}

function probeOf(check: Check, portOf: (endpoint: string) => number): WireHealthCheck {
  const { http, tcp } = check;
  if (http) {
    const scheme = http.scheme === "HTTPS" ? "https" : "http";
    return { ...timingOf(check), type: "HTTP", http: { scheme, port: portOf(http.endpoint), path: http.path ?? "/" } };
  }
  if (tcp) return { ...timingOf(check), type: "TCP", tcp: { port: portOf(tcp.endpoint) } };
  return { ...timingOf(check), type: "COMMAND", command: checkCommand(check) };
}

function generalCheck(check: Check, portOf: (endpoint: string) => number): CheckInfo {
  const { http, tcp } = check;
  if (http) return { ...timingOf(check), type: "HTTP", http: { port: portOf(http.endpoint), path: http.path ?? "/" } };
  if (tcp) return { ...timingOf(check), type: "TCP", tcp: { port: portOf(tcp.endpoint) } };
  return { ...timingOf(check), type: "COMMAND", command: { command: checkCommand(check) } };
}

function checkCommand({ exec }: Check): NonNullable<WireHealthCheck["command"]> {
  const { shell, argv } = exec?.command ?? {};
  return shell === undefined ? { shell: false, value: argv?.[0], arguments: argv } : { shell: true, value: shell };
}
