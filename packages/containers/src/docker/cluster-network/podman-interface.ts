/**
 * Podman rejects a network whose subnet the machine already uses. But it can prepare a container without running its command, so
 * the container gets the network `none`, and the agent adds the interface and the port mappings.
 */
import { createHash } from "node:crypto";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { type AddressLease, err, type MachineNetwork, ok, parseIpv4, type Result } from "@mesolite/base";
import { run } from "../../isolators/network/tools.ts";
import { inspect } from "../docker-recovery.ts";
import type { Engine } from "../engine.ts";
import type { ContainerBody } from "../run-options.ts";

/** Takes the network out of the create request, and maps the container's ports. @param directory of the container's lease */
export async function prepareForPodman(
  { HostConfig }: ContainerBody,
  lease: AddressLease,
  directory: string,
): Promise<Result<unknown>> {
  const rules: string[] = [];
  for (const [target, bindings] of Object.entries(HostConfig.PortBindings))
    for (const { HostIp, HostPort } of bindings) {
      const [port, protocol] = target.split("/");
      if (!/^[1-9]\d*$/.test(HostPort) || (HostIp && parseIpv4(HostIp) === undefined))
        return err(`with Podman, the mapping of port ${target} on the cluster network requires a single IPv4 host port`);
      const host = HostIp && HostIp !== "0.0.0.0" ? `ip daddr ${HostIp}` : "fib daddr type local";
      rules.push(`ip daddr != 127.0.0.0/8 ${host} ${protocol} dport ${HostPort} dnat to ${lease.address}:${port}\n`);
    }
  Object.assign(HostConfig, { NetworkMode: "none", PortBindings: {}, Dns: undefined, DnsSearch: undefined });
  if (rules.length === 0) return ok(undefined);
  const chains = ["prerouting", "output"].map(
    (hook) => `chain ${hook} {\ntype nat hook ${hook} priority -100;\n${rules.join("")}}\n`,
  );
  writeFileSync(`${directory}/has-ports`, "");
  const mapped = await run("nft", [], `${deletion(lease.containerId)}${tableOf(lease.containerId)} {\n${chains.join("")}}\n`);
  return mapped.ok ? mapped : err(`cannot map the container's ports: ${mapped.error}`);
}

/** The interface disappears with the container's network namespace. @throws EngineError */
export async function addPodmanInterface(
  engine: Engine,
  engineId: string,
  { machine, lease, gateway }: { readonly machine: MachineNetwork; readonly lease: AddressLease; readonly gateway: string },
): Promise<Result<unknown>> {
  await engine.call({ method: "POST", path: `/libpod/containers/${engineId}/init` });
  const pid = (await inspect(engine, engineId))?.State.Pid;
  if (!pid) return err("Podman has not created the container's network namespace");
  const { bridge, mtu, subnet } = machine;
  const peer = `peer name eth0 address ${lease.macAddress} mtu ${mtu} netns ${pid}`;
  const added = await run(
    "ip",
    ["-batch", "-"],
    `link add veth${engineId.slice(0, 11)} mtu ${mtu} master ${bridge} up type veth ${peer}\n`,
  );
  const inside = `address add ${lease.address}/${subnet.split("/")[1]} dev eth0\nlink set eth0 up\nroute add default via ${gateway}\n`;
  const configured = added.ok ? await run("nsenter", [`--net=/proc/${pid}/ns/net`, "ip", "-batch", "-"], inside) : added;
  return configured.ok ? configured : err(`cannot connect the container to the bridge ${bridge}: ${configured.error}`);
}

/** Returns false if mappings remain. */
export async function unmapPodmanPorts(containerId: string, directory: string): Promise<boolean> {
  const marker = `${directory}/has-ports`;
  if (existsSync(marker) && !(await run("nft", [], deletion(containerId))).ok) return false;
  rmSync(marker, { force: true });
  return true;
}

function deletion(containerId: string): string {
  return `add ${tableOf(containerId)}\ndelete ${tableOf(containerId)}\n`;
}

function tableOf(containerId: string): string {
  return `table ip mesolite_mapped_${createHash("sha256").update(containerId).digest("hex").slice(0, 12)}`;
}
