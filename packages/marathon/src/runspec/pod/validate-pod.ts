import type { Endpoint, PodContainer, PodVolume } from "@mesolite/api";
import type { App } from "../app/app.ts";
import { validateAutoscale } from "../app/autoscale-settings.ts";
import { type ValidationRules, validateIds, validateLimits, validateRoles } from "../app/validate-app.ts";
import { validateBackup, validateNamedUser, validateNamedVolume } from "../app/validate-named.ts";
import { validateNetworks } from "../app/validate-networks.ts";
import { hasRepeats } from "../app/validate-raw.ts";
import { validateLocalVolume, validateResident } from "../app/validate-resident.ts";
import { isLocalVolume } from "../app/resident.ts";
import { nested, violation, type Violation } from "../failure.ts";
import { validateLinuxInfo } from "../linux-info.ts";
import { validateConstraints } from "../validate-constraints.ts";
import { validatePodSecrets } from "../secret-uses.ts";
import { validateService } from "../service/validate-service.ts";
import { endpointsOf, type Pod } from "./pod.ts";
import { transportsOf } from "./transports.ts";

/**
 * Checks all rules that apply to a single pod.
 * @param app the app that represents the pod
 */
export function validatePod(app: App, pod: Pod, rules: ValidationRules): readonly Violation[] {
  const shared = [
    ...validateIds(app),
    ...validateConstraints(app.constraints),
    ...validateNetworks(app, rules),
    ...validateRoles(app, rules),
    ...validateResident(app),
    ...validateNamedUser(app),
    ...validateLimits(app, rules),
    ...validateAutoscale(app),
  ];
  return [
    ...withPodPaths(shared),
    ...validateNames(pod),
    ...pod.containers.flatMap((container, i) => nested(`/containers(${i})`, validateContainer(pod, container))),
    ...validateVolumes(app, pod),
    ...validatePodSecrets(pod),
    ...validateService(app),
    ...validatePodLinuxInfo(pod),
    ...(pod.legacySharedCgroups
      ? [violation("/legacySharedCgroups", "is not supported: each container has its own limits")]
      : []),
    ...(rules.enableFeatures.includes(isolation) ? [] : validateForMesoliteAgents(pod, rules)),
  ];
}

/** App fields that have a different path in a pod. */
const podPaths: readonly (readonly [string, string])[] = [
  ["/constraints", "/scheduling/placement/constraints"],
  ["/acceptedResourceRoles", "/scheduling/placement/acceptedResourceRoles"],
  ["/unreachableStrategy", "/scheduling/unreachableStrategy"],
  ["/upgradeStrategy", "/scheduling/upgrade"],
  ["/instances", "/scaling/instances"],
  ["/container/volumes", "/volumes"],
];

/** Translates the paths of violations from app fields to pod fields. */
export function withPodPaths(violations: readonly Violation[]): readonly Violation[] {
  return violations.map(({ path, errors }) => {
    const place = podPaths.find(([ofApps]) => path.startsWith(ofApps));
    return { path: place ? place[1] + path.slice(place[0].length) : path, errors };
  });
}

function validateNames(pod: Pod): Violation[] {
  const endpoints = endpointsOf(pod).map(({ endpoint }) => endpoint);
  const hostPorts = endpoints
    .filter(({ hostPort }) => hostPort)
    .flatMap((one) => transportsOf(one).map((p) => `${one.hostPort}/${p}`));
  const rules: readonly (readonly [readonly unknown[], string, string])[] = [
    [pod.containers.map(({ name }) => name), "/containers", "two containers have the same name"],
    [endpoints.map(({ name }) => name), "/containers", "two endpoints have the same name"],
    [hostPorts, "/containers", "two endpoints have the same hostPort"],
    [pod.volumes.map(({ name }) => name), "/volumes", "two volumes have the same name"],
  ];
  return rules.filter(([items]) => hasRepeats(items)).map(([, path, message]) => violation(path, message));
}

function validateContainer(pod: Pod, container: PodContainer): Violation[] {
  const { exec, image, resources, resourceLimits = {}, volumeMounts, endpoints, healthCheck, check, linuxInfo } = container;
  const found: Violation[] = [];
  if (!exec && !image) found.push(violation("/exec", "is required if the container has no image"));
  if (exec) found.push(...validateCommand(exec.command, "/exec/command"));
  if (linuxInfo) found.push(...validateLinuxInfo(linuxInfo, "/linuxInfo"));
  for (const name of ["cpus", "mem"] as const) {
    const limit = resourceLimits[name];
    if (typeof limit === "number" && limit < resources[name])
      found.push(violation(`/resourceLimits/${name}`, `must not be less than resources.${name} (${resources[name]})`));
  }
  volumeMounts.forEach(({ name }, i) => {
    if (pod.volumes.every((volume) => volume.name !== name))
      found.push(violation(`/volumeMounts(${i})/name`, `the pod has no volume named ${name}`));
  });
  const isOnHost = pod.networks.every(({ mode }) => mode === "host");
  endpoints.forEach((endpoint, i) => found.push(...nested(`/endpoints(${i})`, validateEndpoint(pod, endpoint, isOnHost))));
  if (healthCheck) found.push(...nested("/healthCheck", validateCheck(healthCheck, endpoints)));
  if (check) found.push(...nested("/check", validateCheck(check, endpoints)));
  return found;
}

function validateCommand({ shell, argv }: { readonly shell?: unknown; readonly argv?: unknown }, path: string): Violation[] {
  return (shell === undefined) === (argv === undefined) ? [violation(path, "must have either shell or argv")] : [];
}

function validateEndpoint(pod: Pod, endpoint: Endpoint, isOnHost: boolean): Violation[] {
  const { containerPort, hostPort, protocol, networkNames = [] } = endpoint;
  const found: Violation[] = [];
  if (isOnHost && containerPort !== undefined)
    found.push(violation("/containerPort", "must not be set on the host network; use hostPort (0 for any port)"));
  if (isOnHost && hostPort === undefined) found.push(violation("/hostPort", "is required on the host network (0 for any port)"));
  if (!isOnHost && containerPort === undefined) found.push(violation("/containerPort", "is required on a container network"));
  if (hasRepeats(protocol)) found.push(violation("/protocol", "must not list a protocol more than once"));
  if (networkNames.some((name) => pod.networks.every((network) => network.name !== name)))
    found.push(violation("/networkNames", "each name must be the name of a network in 'networks'"));
  return found;
}

type Check = NonNullable<PodContainer["check"]>;

function validateCheck({ http, tcp, exec }: Check, endpoints: readonly Endpoint[]): Violation[] {
  const kinds = [http, tcp, exec].filter((kind) => kind !== undefined);
  if (kinds.length !== 1) return [violation("/", "must have exactly one of http, tcp, exec")];
  if (exec) return validateCommand(exec.command, "/exec/command");
  const wanted = (http ?? tcp)?.endpoint;
  if (endpoints.some(({ name }) => name === wanted)) return [];
  return [violation(`/${http ? "http" : "tcp"}/endpoint`, `the container has no endpoint named ${wanted}`)];
}

function validateVolumes(app: App, { volumes }: Pod): Violation[] {
  const local = (app.container?.volumes ?? []).filter(isLocalVolume);
  return volumes.flatMap((volume, i) => {
    const path = `/volumes(${i})`;
    const kinds = [volume.host, volume.persistent, volume.named, volume.secret].filter((kind) => kind !== undefined);
    if (kinds.length > 1) return [violation(path, "may have only one of host, persistent, named, secret")];
    if (volume.named) return validateNamedVolume(app, volume.named, path);
    const kept = volume.persistent && local.find(({ containerPath }) => containerPath === volume.name);
    return kept
      ? [...validateLocalVolume(kept, path), ...validateBackup(app, kept.persistent.backup, `${path}/persistent/backup`)]
      : validateHostPath(volume, path);
  });
}

function validateHostPath({ host }: PodVolume, path: string): Violation[] {
  const isPlain = host === undefined || (host.startsWith("/") && !host.split("/").includes(".."));
  return isPlain ? [] : [violation(`${path}/host`, "must be an absolute path on the agent, without '..'")];
}

function validatePodLinuxInfo({ linuxInfo }: Pod): Violation[] {
  if (!linuxInfo) return [];
  if (linuxInfo.seccomp)
    return [violation("/linuxInfo/seccomp", "must be set in the linuxInfo of each container, not for the whole pod")];
  return validateLinuxInfo(linuxInfo, "/linuxInfo");
}

/**
 * A value for `--enable_features`. By setting it, the operator declares that the agents run Apache Mesos with isolators for images
 * and networks.
 */
const isolation = "pod_isolation";

/**
 * Rejects pods that a Mesolite agent cannot start. Such an agent runs a container in Docker Engine if the container has an image,
 * and as a host process otherwise.
 */
function validateForMesoliteAgents(pod: Pod, { hasClusterNetwork }: ValidationRules): Violation[] {
  const { containers, networks, linuxInfo } = pod;
  const hasImages = containers.some(({ image }) => image);
  const found = hasImages ? [] : validateForProcesses(pod);
  if (linuxInfo?.ipcInfo?.mode === "PRIVATE")
    found.push(
      violation("/linuxInfo/ipcInfo/mode", "PRIVATE is supported only for individual containers, not for the whole pod"),
    );
  if (!hasImages) return found;
  containers.forEach(({ image }, i) => {
    if (!image)
      found.push(
        violation(
          `/containers(${i})/image`,
          "is required: if one container of a pod has an image, all of its containers must have one",
        ),
      );
  });
  if (networks.length > 1 && !hasClusterNetwork)
    found.push(violation("/networks", "must list only one network if the containers have images"));
  return found;
}

function validateForProcesses({ networks, containers }: Pod): Violation[] {
  const found: Violation[] = [];
  const needs = (what: string): string =>
    `${what}: containers without images run as plain processes on the agent. Give each container an image. If your agents run Apache Mesos, you can instead start Marathon with --enable_features ${isolation}`;
  networks.forEach(({ mode }, i) => {
    if (mode === "container/bridge")
      found.push(violation(`/networks(${i})/mode`, needs(`${mode} is not supported, only host and container`)));
  });
  containers.forEach(({ volumeMounts }, i) => {
    volumeMounts.forEach(({ mountPath, readOnly }, j) => {
      const mount = `/containers(${i})/volumeMounts(${j})`;
      if (readOnly) found.push(violation(`${mount}/readOnly`, needs("is not supported")));
      if (mountPath.startsWith("/") || mountPath.split("/").includes(".."))
        found.push(violation(`${mount}/mountPath`, needs("must be a path in the sandbox, such as data")));
    });
  });
  return found;
}
