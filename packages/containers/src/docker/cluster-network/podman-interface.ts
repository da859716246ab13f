/**
 * Podman rejects a network whose subnet the machine already uses. But it can prepare a container without running its command, so
 * the container gets the network `none`, and the agent adds the interface and the port mappings.
 */
import { type AddressLease, err, type MachineNetwork, parseIpv4, type Result } from "@mesolite/base";
import { addInterface, type PortMapping } from "@mesolite/host-network";
import type { HeldLeases } from "../../cluster-network/held-leases.ts";
import { inspect } from "../docker-recovery.ts";
import type { Engine } from "../engine.ts";
import type { ContainerBody } from "../run-options.ts";

/** Takes the network out of the create request, and maps the container's ports. */
export async function prepareForPodman(
  { HostConfig }: ContainerBody,
  lease: AddressLease,
  leases: HeldLeases,
): Promise<Result<unknown>> {
  const mappings: PortMapping[] = [];
  for (const [target, bindings] of Object.entries(HostConfig.PortBindings))
    for (const { HostIp, HostPort } of bindings) {
      const [port, protocol = "tcp"] = target.split("/");
      if (!/^[1-9]\d*$/.test(HostPort) || (HostIp && parseIpv4(HostIp) === undefined))
        return err(`with Podman, the mapping of port ${target} on the cluster network requires a single IPv4 host port`);
      const hostAddress = HostIp === "0.0.0.0" ? undefined : HostIp;
      mappings.push({ hostAddress, hostPort: Number(HostPort), containerPort: Number(port), protocol });
    }
  Object.assign(HostConfig, { NetworkMode: "none", PortBindings: {}, Dns: undefined, DnsSearch: undefined });
  return leases.mapPorts(lease, mappings);
}

/** The interface disappears with the container's network namespace. @throws EngineError */
export async function addPodmanInterface(
  engine: Engine,
  engineId: string,
  { machine, lease }: { readonly machine: MachineNetwork; readonly lease: AddressLease },
): Promise<Result<unknown>> {
  await engine.call({ method: "POST", path: `/libpod/containers/${engineId}/init` });
  const pid = (await inspect(engine, engineId))?.State.Pid;
  if (!pid) return err("Podman has not created the container's network namespace");
  return addInterface(machine, lease, `/proc/${pid}/ns/net`);
}
