/**
 * What isolators add to the launch of one container. Each isolator returns a part, the parts are merged, and the containerizer
 * applies the result: `process/apply-plan.ts` with cgroups and namespaces, `docker/apply-plan.ts` through the Engine API. If a
 * containerizer cannot apply a part, the launch fails.
 */
import { isAbsolute } from "node:path";
import {
  type ContainerResources,
  type DockerPortMapping,
  type Environment,
  err,
  type JoinedNetwork,
  ok,
  type ResolverSettings,
  type Result,
} from "@mesolite/base";

export interface LaunchPlan {
  /** Variables for the command, its checks and its sessions. As in Mesos, a task variable with the same name takes precedence. */
  readonly env: Environment;
  readonly mounts: readonly BindMount[];
  readonly devices: readonly Device[];
  /** The containerizer chooses the namespaces that are not listed. */
  readonly namespaces: Readonly<Partial<Record<NamespaceType, Namespace>>>;
  readonly limits: Limits;
  /**
   * The container's IP addresses. They are reported in its task status. A check that targets the container's loopback address
   * connects to one of these addresses instead.
   */
  readonly addresses: readonly string[];
  /** The cluster networks that a process container is on. */
  readonly joined?: readonly JoinedNetwork[];
  /** The host name in a process container's new UTS namespace. */
  readonly hostname?: string;
  /** The name servers of a Docker container. A task's own Docker parameters take precedence. */
  readonly dns?: ResolverSettings;
  /** Applies to a process container, which can otherwise open every device of the host. A Docker container has only `devices`. */
  readonly deviceAccess?: DeviceAccess;
  /** Devices that the Docker Engine itself adds to the container. */
  readonly deviceRequest?: DeviceRequest;
  /** The port mappings of a Docker container that listen on one address of the host, instead of all. */
  readonly portBinding?: { readonly address: string; readonly ports: readonly DockerPortMapping[] };
}

/** Whether a container may open a character device, by the path of the device's node on the host. */
export type DeviceAccess = Readonly<Record<string, boolean>>;

export interface DeviceRequest {
  readonly driver: "cdi" | "nvidia";
  readonly ids: readonly string[];
}

/** Both paths are absolute. A process container shares the host's root file system, so its `containerPath` must exist on the host. */
export interface Device {
  readonly hostPath: string;
  readonly containerPath: string;
}

export interface BindMount extends Device {
  readonly readOnly: boolean;
  /** Mounts with `nodev`, so that a device node cannot be opened. Process containers only. */
  readonly noDevices?: boolean;
}

export const namespaceTypes = ["network", "ipc", "uts"] as const;

export type NamespaceType = (typeof namespaceTypes)[number];

export type Namespace =
  | { readonly kind: "new" }
  /** `path` is a namespace file such as `/run/netns/NAME`. Only process containers can join one. */
  | { readonly kind: "join"; readonly path: string };

export interface Limits {
  /** `cpus` is the guaranteed share. Without `maxCpus`, the container may use all idle CPU time. */
  readonly cpu?: { readonly cpus: number; readonly maxCpus?: number | undefined };
  readonly memory?: Pick<ContainerResources, "memMiB" | "memLimitMiB">;
  /** The maximum number of processes and threads. */
  readonly pids?: number;
}

export const emptyPlan: LaunchPlan = { env: {}, mounts: [], devices: [], namespaces: {}, limits: {}, addresses: [] };

/**
 * Merges one isolator's partial plan into `plan`. Returns an error if the part contains a relative path, or a setting that an
 * earlier isolator has already set.
 */
export function extendPlan(plan: LaunchPlan, part: Partial<LaunchPlan>): Result<LaunchPlan> {
  const { env = {}, mounts = [], devices = [], namespaces = {}, limits = {}, addresses = [], dns = plan.dns } = part;
  const { deviceAccess = plan.deviceAccess, deviceRequest = plan.deviceRequest, portBinding = plan.portBinding } = part;
  const { joined = plan.joined, hostname = plan.hostname } = part;
  const paths = [...mounts, ...devices].flatMap(({ hostPath, containerPath }) => [hostPath, containerPath]);
  const relative = paths.find((path) => !isAbsolute(path));
  if (relative !== undefined) return err(`an isolator requested a mount or device with the relative path "${relative}"`);
  const taken = settingsOf(plan);
  const conflict = settingsOf(part).find((setting) => taken.includes(setting));
  if (conflict !== undefined) return err(`two isolators set ${conflict}; remove one of them from --isolation`);
  return ok({
    env: { ...plan.env, ...env },
    mounts: [...plan.mounts, ...mounts],
    devices: [...plan.devices, ...devices],
    namespaces: { ...plan.namespaces, ...namespaces },
    limits: { ...plan.limits, ...limits },
    addresses: [...plan.addresses, ...addresses],
    ...(joined && { joined }),
    ...(hostname && { hostname }),
    ...(dns && { dns }),
    ...(deviceAccess && { deviceAccess }),
    ...(deviceRequest && { deviceRequest }),
    ...(portBinding && { portBinding }),
  });
}

/** Lists the settings of a plan that only one isolator may set. */
function settingsOf({
  env = {},
  mounts = [],
  devices = [],
  namespaces = {},
  limits = {},
  dns,
  deviceAccess,
  deviceRequest,
  portBinding,
}: Partial<LaunchPlan>): readonly string[] {
  return [
    ...Object.keys(env).map((name) => `the environment variable ${name}`),
    ...[...mounts, ...devices].map(({ containerPath }) => `the mount point ${containerPath}`),
    ...Object.keys(namespaces).map((type) => `the ${type} namespace`),
    ...Object.keys(limits).map((name) => `the ${name} limit`),
    ...(dns ? ["the name servers"] : []),
    ...(deviceAccess ? ["the access to devices"] : []),
    ...(deviceRequest ? ["the device request"] : []),
    ...(portBinding ? ["the address of the host ports"] : []),
  ];
}
