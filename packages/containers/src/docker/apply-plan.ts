/**
 * Applies a launch plan to the request that creates a Docker container. Also builds the request that updates a container's
 * limits.
 */
import { existsSync } from "node:fs";
import { err, ok, type ResolverSettings, type Result, searchDomainsOf } from "@mesolite/base";
import { cfsPeriodUs, cpuQuotaUs, cpuShares, memoryBytes } from "../cgroup/cgroup-limits.ts";
import type { LaunchPlan, Limits } from "../launch-plan.ts";
import type { ContainerBody } from "./run-options.ts";

/**
 * Adds the launch plan's settings to `body`. If the task's Docker parameters have already set a variable or a limit in `body`,
 * that value is kept. The plan's IP addresses are not applied here; the caller stores them.
 */
export function applyPlan(body: ContainerBody, plan: LaunchPlan): Result<void> {
  const problem = unsupportedPart(plan);
  if (problem !== undefined) return err(problem);
  const { HostConfig } = body;
  for (const [field, value] of Object.entries(limitFields(plan.limits))) HostConfig[field] ??= value;
  for (const [name, value] of Object.entries(plan.env))
    if (!body.Env.some((entry) => entry.startsWith(`${name}=`))) body.Env.push(`${name}=${value}`);
  for (const { hostPath: Source, containerPath: Target, readOnly: ReadOnly } of plan.mounts)
    (HostConfig.Mounts ??= []).push({ Type: "bind", Source, Target, ReadOnly });
  for (const { hostPath: PathOnHost, containerPath: PathInContainer } of plan.devices) {
    const others = (HostConfig["Devices"] as readonly unknown[] | undefined) ?? [];
    HostConfig["Devices"] = [...others, { PathOnHost, PathInContainer, CgroupPermissions: "rwm" }];
  }
  if (plan.deviceRequest) {
    const { driver: Driver, ids: DeviceIDs } = plan.deviceRequest;
    const others = (HostConfig["DeviceRequests"] as readonly unknown[] | undefined) ?? [];
    HostConfig["DeviceRequests"] = [...others, { Driver, DeviceIDs, ...(Driver === "nvidia" && { Capabilities: [["gpu"]] }) }];
  }
  // Only the host network mode must be changed. The other modes already give the container a separate network namespace.
  if (plan.namespaces.network && HostConfig.NetworkMode === "host") HostConfig.NetworkMode = "none";
  if (plan.namespaces.ipc) HostConfig["IpcMode"] = "private";
  if (plan.namespaces.uts) HostConfig["UTSMode"] = "";
  if (plan.dns) applyDns(body, plan.dns);
  if (plan.portBinding) bindPorts(body, plan.portBinding);
  return ok(undefined);
}

function bindPorts({ HostConfig }: ContainerBody, { address, ports }: NonNullable<LaunchPlan["portBinding"]>): void {
  for (const { hostPort, containerPort, protocol } of ports)
    for (const binding of HostConfig.PortBindings[`${containerPort}/${protocol}`] ?? [])
      if (binding.HostPort === String(hostPort)) binding.HostIp = address;
}

function applyDns({ HostConfig }: ContainerBody, { nameservers, search, options }: ResolverSettings): void {
  // The engine rejects name servers for a container that joins the network of another one.
  if (HostConfig["Dns"] !== undefined || HostConfig.NetworkMode.startsWith("container:")) return;
  // A container with its own network cannot reach the host's loopback and link-local addresses.
  const unreachable = HostConfig.NetworkMode === "host" ? /%/ : /^127\.|^::1$|%/;
  const fields = { Dns: nameservers.filter((address) => !unreachable.test(address)), DnsOptions: options };
  for (const [field, values] of Object.entries(fields)) if (values.length > 0) HostConfig[field] ??= values;
  if (search.length > 0)
    HostConfig["DnsSearch"] = searchDomainsOf((HostConfig["DnsSearch"] as string[] | undefined) ?? [], search);
}

function unsupportedPart({ mounts, devices, namespaces }: LaunchPlan): string | undefined {
  const missing = [...mounts, ...devices].find(({ hostPath }) => !existsSync(hostPath));
  if (missing) return `an isolator requires ${missing.hostPath}, which does not exist on the agent`;
  for (const [type, namespace] of Object.entries(namespaces))
    if (namespace.kind === "join")
      return `an isolator requires the ${type} namespace ${namespace.path}, but Docker cannot join a namespace by its path`;
  return undefined;
}

function limitFields({ cpu, memory, pids }: Limits): Record<string, number> {
  const quotaUs = cpuQuotaUs(cpu?.maxCpus);
  const maxMiB = memory?.memLimitMiB ?? memory?.memMiB ?? Infinity;
  return {
    ...(cpu && { CpuShares: cpuShares(cpu.cpus) }),
    ...(quotaUs !== undefined && { CpuPeriod: cfsPeriodUs, CpuQuota: quotaUs }),
    ...(maxMiB !== Infinity && { Memory: memoryBytes(maxMiB) }),
    ...(memory?.memLimitMiB !== undefined && { MemoryReservation: memoryBytes(memory.memMiB) }),
    ...(pids !== undefined && { PidsLimit: pids }),
  };
}

/**
 * Returns the body of `POST /containers/{id}/update`. In that request, 0 or a missing field means "unchanged", so a memory limit
 * cannot be removed.
 * @param current the container's `HostConfig`
 */
export function updateBody(
  limits: Limits,
  current: { readonly Memory?: number; readonly MemorySwap?: number; readonly CpuQuota?: number },
): Record<string, number> {
  const fields = limitFields(limits);
  const { Memory = 0, MemorySwap = 0, CpuQuota = 0 } = current;
  const swap = MemorySwap > 0 ? MemorySwap - Memory : undefined;
  return {
    ...fields,
    // The engine's swap limit covers memory plus swap. Adjust it so that the amount of swap stays the same.
    ...(fields["Memory"] !== undefined && swap !== undefined && { MemorySwap: fields["Memory"] + swap }),
    ...(limits.cpu && fields["CpuQuota"] === undefined && CpuQuota > 0 && { CpuQuota: -1 }),
  };
}
