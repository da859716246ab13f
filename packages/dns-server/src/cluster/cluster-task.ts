/** Reduces a Mesos task to what its DNS records and virtual IPs need. The result is stored as JSON in the cluster cache. */
import { isIP, isIPv4 } from "node:net";
import { labelledNetworkId, maxNetworksPerContainer, networkIdOf, parseIpv4 } from "@mesolite/base";
import type { TaskNetwork } from "@mesolite/host-network/network";
import type { Protocol } from "@mesolite/host-network/vips";
import { sharedJson, sharedText } from "@mesolite/service/discovery";
import {
  type ContainerInfo,
  isTerminal,
  type Label,
  type Port,
  type Task,
  type TaskState,
  type TaskStatus,
} from "@mesolite/wire";

export const ipSources = ["netinfo", "mesos", "docker", "host"] as const;
export type IpSource = (typeof ipSources)[number];

export interface DiscoveryPort {
  readonly number: number;
  readonly name?: string | undefined;
  readonly protocol?: string | undefined;
}

/** A VIP label, and the port of the task that it leads to. */
export interface TaskVip {
  /** A name such as `/shop/db`, or an IPv4 address. */
  readonly target: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly hostPort?: number | undefined;
  readonly containerPort?: number | undefined;
}

export interface ClusterTask {
  readonly id: string;
  readonly frameworkId: string;
  readonly agentId: string;
  readonly name: string;
  readonly isRunning: boolean;
  /** False if a health check has failed or has not passed yet. */
  readonly isHealthy: boolean;
  /** Present only if the `DiscoveryInfo` has a name. */
  readonly discovery?: { readonly name: string; readonly ports: readonly DiscoveryPort[] } | undefined;
  /** The `ports` resource. */
  readonly portRanges: readonly (readonly [first: number, last: number])[];
  readonly hasHostPort: boolean;
  readonly addresses: { readonly [Source in Exclude<IpSource, "host">]?: readonly string[] };
  readonly vips?: readonly TaskVip[] | undefined;
  readonly network?: TaskNetwork | undefined;
}

interface PortMapping {
  readonly host_port: number;
  readonly container_port: number;
}

/** These limits bound the memory that one task can take in every DNS server. */
const maxNameChars = 1_024;
const maxPortEntries = 256;
const maxAddresses = 16;

const addressLabels = { mesos: "MesosContainerizer.NetworkSettings.IPAddress", docker: "Docker.NetworkSettings.IPAddress" };

/** Whether a task in this state can still be reached. */
export function isLive(state: TaskState): boolean {
  return !isTerminal(state) && state !== "TASK_UNREACHABLE" && state !== "TASK_UNKNOWN";
}

export function clusterTaskOf(task: Task): ClusterTask {
  const { discovery, container } = task;
  const portRanges = portRangesOf(task);
  const ports = (discovery?.ports?.ports ?? []).filter(({ number }) => isPort(number)).slice(0, maxPortEntries);
  const mappings = container ? portMappingsOf(container) : [];
  const vips: TaskVip[] = [];
  for (const port of ports) if (port.labels) vips.push(...vipsOfPort(port, mappings, portRanges).slice(0, maxPortEntries));
  for (const label of task.labels?.labels ?? []) {
    const vip = vipOfTaskLabel(label, mappings, portRanges);
    if (vip) vips.push(vip);
  }
  const initial: ClusterTask = {
    id: task.task_id.value,
    frameworkId: task.framework_id.value,
    agentId: task.agent_id.value,
    name: shortened(task.name),
    isRunning: task.state === "TASK_RUNNING",
    isHealthy: task.health_check === undefined,
    discovery: discovery?.name
      ? {
          name: shortened(discovery.name),
          ports: ports.map(({ number, name, protocol }) => ({
            number,
            name: name && shortened(name),
            protocol: protocol && shortened(protocol),
          })),
        }
      : undefined,
    portRanges,
    hasHostPort: portRanges.length > 0 || mappings.some(({ host_port }) => host_port > 0),
    addresses: {},
    vips: vips.length > 0 ? vips.slice(0, maxPortEntries) : undefined,
    network: undefined, // The spread in `withStatus` is several times slower if it adds a property.
  };
  return (task.statuses ?? []).reduce((current, status) => withStatus(current, status, task.state), initial);
}

/** Returns an equal task that shares its repeated parts with other tasks. */
export function withSharedParts(task: ClusterTask): ClusterTask {
  const { discovery } = task;
  return {
    id: task.id,
    frameworkId: sharedText(task.frameworkId),
    agentId: sharedText(task.agentId),
    name: sharedText(task.name),
    isRunning: task.isRunning,
    isHealthy: task.isHealthy,
    discovery: discovery && { name: sharedText(discovery.name), ports: sharedJson(discovery.ports) },
    portRanges: sharedJson(task.portRanges),
    hasHostPort: task.hasHostPort,
    addresses: sharedJson(task.addresses),
    vips: task.vips,
    network: task.network,
  };
}

function portRangesOf({ resources = [] }: Task): ClusterTask["portRanges"] {
  const portRanges: (readonly [number, number])[] = [];
  for (const { name, ranges } of resources)
    if (name === "ports")
      for (const { begin, end } of ranges?.range ?? []) if (isPort(begin) && isPort(end)) portRanges.push([begin, end]);
  return portRanges.slice(0, maxPortEntries);
}

function portMappingsOf({ docker, network_infos = [] }: ContainerInfo): readonly PortMapping[] {
  return [...(docker?.port_mappings ?? []), ...network_infos.flatMap(({ port_mappings }) => port_mappings ?? [])].slice(
    0,
    maxPortEntries,
  );
}

/**
 * Applies a status update. The previous addresses and health stay in effect if the status has none.
 * @param state the task's latest state, which can be ahead of `status`
 */
export function withStatus(task: ClusterTask, status: TaskStatus, state: TaskState): ClusterTask {
  const addresses = { ...task.addresses };
  const netinfo: string[] = [];
  for (const { ip_addresses = [] } of status.container_status?.network_infos ?? [])
    for (const { ip_address = "" } of ip_addresses) if (isAddress(ip_address)) netinfo.push(ip_address);
  if (netinfo.length > 0) addresses.netinfo = [...new Set(netinfo)].slice(0, maxAddresses);
  for (const { key, value = "" } of status.labels?.labels ?? [])
    for (const source of ["mesos", "docker"] as const)
      if (key === addressLabels[source] && isAddress(value)) addresses[source] = [value];
  const network = taskNetworkOf(status) ?? task.network;
  return { ...task, isRunning: state === "TASK_RUNNING", isHealthy: status.healthy ?? task.isHealthy, addresses, network };
}

/** Only the agent can set the label that this function reads. */
function taskNetworkOf({ container_status }: TaskStatus): TaskNetwork | undefined {
  const entries = (container_status?.network_infos ?? []).flatMap(({ labels, ip_addresses }) => {
    const id = labelledNetworkId({ labels });
    const address = ip_addresses?.[0]?.ip_address ?? "";
    return id !== undefined && networkIdOf(id, "/") === id && parseIpv4(address) !== undefined ? { id, address } : [];
  });
  const address = entries[0]?.address;
  if (address === undefined) return undefined;
  const ids = new Set(entries.filter((entry) => entry.address === address).map(({ id }) => id));
  return { address, ids: sharedJson([...ids].slice(0, maxNetworksPerContainer)) };
}

/** Returns the addresses from the first source that has any. */
export function taskAddresses(task: ClusterTask, agentAddress: string, sources: readonly IpSource[]): readonly string[] {
  for (const source of sources) {
    const addresses = source === "host" ? [agentAddress] : task.addresses[source];
    if (addresses) return addresses;
  }
  return [];
}

/** Whether the text is an IP address that a DNS record can hold, which excludes IPv6 addresses with a zone. */
export function isAddress(text: string): boolean {
  return isIP(text) !== 0 && !text.includes("%");
}

function shortened(text: string): string {
  // The round trip copies the characters. A slice alone would keep the long string in memory.
  return text.length > maxNameChars ? Buffer.from(text.slice(0, maxNameChars)).toString() : text;
}

function isPort(number: number): boolean {
  return number >= 1 && number <= 65_535;
}

function vipsOfPort(port: Port, mappings: readonly PortMapping[], ranges: ClusterTask["portRanges"]): TaskVip[] {
  const { number, protocol = "tcp" } = port;
  const labels = port.labels?.labels ?? [];
  const scope = labels.find(({ key }) => key === "network-scope")?.value;
  const isOnHost = scope === undefined ? ranges.some(([first, last]) => number >= first && number <= last) : scope === "host";
  const backend = isOnHost
    ? hostBackend(number, mappings)
    : {
        hostPort: mappings.find(({ container_port }) => container_port === number)?.host_port || undefined,
        containerPort: number,
      };
  return labels.flatMap(({ key, value = "" }) => {
    const vip = /^(VIP|vip)/.test(key) ? parseVip(protocol.toLowerCase(), value) : undefined;
    return vip ? [{ ...vip, ...backend }] : [];
  });
}

/** Reads a label such as `vip_port0=tcp://db:5432`. The number in the key is an index into the `ports` resource. */
function vipOfTaskLabel(label: Label, mappings: readonly PortMapping[], ranges: ClusterTask["portRanges"]): TaskVip | undefined {
  const indexText = /^vip_port(\d+)$/i.exec(label.key)?.[1];
  if (indexText === undefined) return undefined;
  const [protocol = "", value = ""] = (label.value ?? "").split("://");
  const vip = parseVip(protocol, value);
  let index = Number(indexText);
  for (const [first, last] of ranges) {
    if (first + index <= last) return vip && { ...vip, ...hostBackend(first + index, mappings) };
    index -= last - first + 1;
  }
  return undefined;
}

function hostBackend(hostPort: number, mappings: readonly PortMapping[]): Pick<TaskVip, "hostPort" | "containerPort"> {
  return { hostPort, containerPort: mappings.find(({ host_port }) => host_port === hostPort)?.container_port };
}

function parseVip(protocol: string, value: string): Pick<TaskVip, "target" | "protocol" | "port"> | undefined {
  const [, target, port] = /^([\w./-]{1,200}):(\d{1,5})$/.exec(value) ?? [];
  if (target === undefined || !isPort(Number(port)) || (protocol !== "tcp" && protocol !== "udp")) return undefined;
  return /^[\d.]+$/.test(target) && !isIPv4(target) ? undefined : { target, protocol, port: Number(port) };
}
