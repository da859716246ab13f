import {
  bindOptions,
  confinedLabel,
  type ContainerSpec,
  containerUserLabel,
  type ContainerVolume,
  type DockerPortMapping,
  type DockerSpec,
  err,
  listsCapability,
  noNewPrivilegesLabel,
  ok,
  type Result,
  withheldCapabilities,
} from "@mesolite/base";
import { rangesTotal } from "@mesolite/resources";
import type { ContainerInfo, ContainerInfo_DockerInfo, NetworkInfo_PortMapping, TaskInfo, Volume } from "@mesolite/wire";
import { linuxParameters } from "./linux-settings.ts";
import type { Launchable } from "../state/task-run.ts";
import { encryptedSecret } from "./secrets.ts";

/** The context for resolving the source of a volume. */
interface ParentContext {
  /** The parent's sandbox, in which the tasks of a group share directories. */
  readonly sharedDir: string | undefined;
  readonly around: ContainerSpec | undefined;
  /** The task's own persistent volumes. */
  readonly persistent?: readonly ContainerVolume[];
}

/**
 * Builds the Docker part of a container spec, with the rules that Apache Mesos uses for `docker run`. On failure, returns a
 * message for the task's status update.
 */
export function dockerSpec(
  task: Launchable & Pick<TaskInfo, "labels" | "kill_policy">,
  container: ContainerInfo,
  outer: ParentContext,
): Result<DockerSpec> {
  const docker = container.docker;
  if (!docker) return err("The container is of type DOCKER but has no docker section");
  const shared = outer.around?.docker;
  const network = shared?.network ?? docker.network ?? "HOST";
  if (network === "HOST" && container.hostname !== undefined) {
    return err("A container on the HOST network cannot set a hostname: remove hostname, or use another network");
  }
  const userNetwork = shared?.userNetwork ?? container.network_infos?.[0]?.name;
  if (network === "USER" && userNetwork === undefined) return err("The USER network requires network_infos with a name");
  const mappings = portMappings(task, docker, network);
  if (!mappings.ok) return mappings;
  const volumes = containerVolumes(container.volumes ?? [], { ...outer, driver: docker.volume_driver });
  if (!volumes.ok) return volumes;
  const linux = linuxParameters(container);
  if (!linux.ok) return linux;
  const config = container.mesos?.image?.docker?.config; // Registry credentials are read from `mesos.image` even for a Docker container, because ContainerInfo has no other field for them.
  const grace = task.kill_policy?.grace_period;
  return ok({
    image: docker.image,
    network,
    userNetwork: network === "USER" ? userNetwork : undefined,
    portMappings: mappings.value,
    privileged: docker.privileged ?? false,
    forcePullImage: docker.force_pull_image ?? false,
    // The task's own parameters come after those derived from `linux_info`, so they take precedence.
    ...withSecurity(task, [...linux.value, ...(docker.parameters ?? [])]),
    ...(grace && { stopTimeoutSeconds: Math.max(0, Math.ceil(grace.nanoseconds / 1e9)) }),
    hostname: container.hostname,
    volumes: volumes.value,
    pullConfig: config && encryptedSecret(config),
  });
}

/** Adds the decisions of a policy to the task's own parameters, which that policy has allowed. */
function withSecurity(
  { labels }: Pick<TaskInfo, "labels">,
  own: DockerSpec["parameters"],
): Pick<DockerSpec, "parameters" | "limitsRawSockets"> {
  const all = labels?.labels ?? [];
  const isLimited = all.some(({ key, value }) => key === noNewPrivilegesLabel && value === "true");
  const isConfined = all.some(({ key, value }) => key === confinedLabel && value === undefined);
  const user = isConfined ? all.find(({ key }) => key === containerUserLabel) : undefined;
  if (!user) return { parameters: isLimited ? [...own, { key: "security-opt", value: "no-new-privileges" }] : own };
  // The task could have chosen root, so a setuid program gives it nothing more.
  const isWithheld = (name: string): boolean => !listsCapability(own, "cap-add", name);
  const dropped = withheldCapabilities.filter(isWithheld).map((value) => ({ key: "cap-drop", value }));
  return {
    parameters: [...own, { key: "user", value: user.value ?? "" }, ...dropped],
    ...(isWithheld("NET_RAW") && { limitsRawSockets: true }),
  };
}

function portMappings(task: Launchable, docker: ContainerInfo_DockerInfo, network: string): Result<readonly DockerPortMapping[]> {
  const wanted = docker.port_mappings ?? [];
  if (wanted.length === 0) return ok([]);
  if (network === "HOST" || network === "NONE") return err(`Port mappings require a BRIDGE or USER network, not ${network}`);
  return checkedPortMappings(task, wanted);
}

export function checkedPortMappings(
  task: Launchable,
  wanted: readonly NetworkInfo_PortMapping[],
): Result<readonly DockerPortMapping[]> {
  const ports = rangesTotal(task.resources ?? [], "ports");
  const mappings: DockerPortMapping[] = [];
  for (const mapping of wanted) {
    if (!ports.some((range) => range.begin <= mapping.host_port && mapping.host_port <= range.end)) {
      return err(`Host port ${mapping.host_port} of a port mapping is not among the task's ports`);
    }
    const protocol = (mapping.protocol ?? "tcp").toLowerCase();
    if (protocol !== "tcp" && protocol !== "udp")
      return err(`The protocol of a port mapping must be tcp or udp, not '${mapping.protocol}'`);
    mappings.push({ hostPort: mapping.host_port, containerPort: mapping.container_port, protocol });
  }
  return ok(mappings);
}

interface VolumeContext extends ParentContext {
  /** The deprecated `docker.volume_driver` field. If it is set, a relative `host_path` is the volume's name. */
  readonly driver?: string | undefined;
}

/** Converts volumes for either containerizer. */
export function containerVolumes(volumes: readonly Volume[], context: VolumeContext): Result<readonly ContainerVolume[]> {
  const result: ContainerVolume[] = [];
  for (const volume of volumes) {
    const one = containerVolume(volume, context);
    if (!one.ok) return one;
    const { bind_options: options = [], host_path, container_path } = volume;
    const allowed: readonly string[] = host_path?.startsWith("/") ? bindOptions : ["z"];
    const other = options.find((option) => !allowed.includes(option));
    if (other !== undefined)
      return err(`Volume ${container_path}: the bind option '${other}' is not one of ${allowed.join(", ")}`);
    result.push(options.length > 0 ? { ...one.value, bindOptions: options } : one.value);
  }
  return ok(result);
}

function containerVolume(
  volume: Volume,
  { driver: oldDriver, sharedDir, around, persistent = [] }: VolumeContext,
): Result<ContainerVolume> {
  const base = { containerPath: volume.container_path, readOnly: volume.mode === "RO" };
  const source = volume.source;
  if (source?.secret) {
    const file = volume.secret_file;
    const access = file && {
      secretFile: { mode: file.mode & 0o777, uid: file.uid, gid: file.gid, followsUser: file.follows_user === true },
    };
    return ok({ ...base, readOnly: true, secret: encryptedSecret(source.secret), ...access });
  }
  if (source?.type === "DOCKER_VOLUME" && source.docker_volume) {
    const { name, driver = oldDriver, driver_options } = source.docker_volume;
    const options = driver_options?.parameter?.map(({ key, value }) => [key, value] as const);
    return ok({ ...base, driver, volumeName: name, ...(options && { driverOptions: Object.fromEntries(options) }) });
  }
  if (source?.type === "SANDBOX_PATH" && source.sandbox_path?.type === "PARENT") {
    const { path } = source.sandbox_path;
    const subject = `Volume ${volume.container_path}`;
    if (sharedDir === undefined)
      return err(
        `${subject} refers to the parent container's sandbox, but only the tasks of a task group have a parent container`,
      );
    if (path === "" || path.startsWith("/") || path.split("/").includes(".."))
      return err(`${subject}: '${path}' must be inside the task group's sandbox: use a relative path without '..'`);
    return ok({ ...base, ...(persistentHostPath(path, around) ?? { hostPath: `${sharedDir}/${path}`, isShared: true }) });
  }
  if (source?.type === "SANDBOX_PATH" && source.sandbox_path?.type === "SELF")
    return mountOfPersistent(base, source.sandbox_path.path, [...persistent, ...(around?.volumes ?? [])]);
  const hostPath = volume.host_path ?? (source?.type === "HOST_PATH" ? source.host_path?.path : undefined);
  if (hostPath === undefined) {
    return err(
      `Volume ${volume.container_path} has no host path; volume sources of type ${source?.type ?? "image"} are not supported`,
    );
  }
  const absolute = hostPath.startsWith("/");
  if (!absolute && oldDriver !== undefined) return ok({ ...base, driver: oldDriver, volumeName: hostPath });
  if (!absolute && !volume.container_path.startsWith("/")) {
    return err(`Volume ${volume.container_path}: host path and container path cannot both be relative`);
  }
  if (hostPath.split("/").includes("..")) return err(`Volume ${volume.container_path}: the host path must not contain '..'`);
  return ok({ ...base, hostPath, ...(absolute && volume.must_exist && { mustExist: true }) });
}

/** Mounts a persistent volume, or a directory in it, at another path. */
function mountOfPersistent(mount: ContainerVolume, path: string, volumes: readonly ContainerVolume[]): Result<ContainerVolume> {
  const root = volumes.find(({ isPersistent, containerPath }) => isPersistent && `${path}/`.startsWith(`${containerPath}/`));
  if (root?.hostPath === undefined || path.split("/").includes(".."))
    return err(
      `Volume ${mount.containerPath}: the sandbox path '${path}' must be in a persistent volume, and must not contain '..'`,
    );
  const names = path
    .slice(root.containerPath.length)
    .split("/")
    .filter((name) => name !== "" && name !== ".");
  return ok({
    containerPath: mount.containerPath,
    readOnly: mount.readOnly || root.readOnly,
    hostPath: [root.hostPath, ...names].join("/"),
    persistentRoot: root.hostPath,
    otherUsers: root.otherUsers,
    ...(names.length > 0 && { subPath: names.join("/") }),
  });
}

/** If `path` is inside a persistent volume of the parent container, returns its location on the host. */
function persistentHostPath(
  path: string,
  around: ContainerSpec | undefined,
): Pick<ContainerVolume, "hostPath" | "persistentRoot" | "otherUsers"> | undefined {
  for (const { isPersistent, containerPath, hostPath, otherUsers } of around?.volumes ?? [])
    if (isPersistent && hostPath !== undefined && `${path}/`.startsWith(`${containerPath}/`))
      return { hostPath: hostPath + path.slice(containerPath.length), persistentRoot: hostPath, otherUsers };
  return undefined;
}
