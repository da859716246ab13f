import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type ContainerCheck, serviceDomain } from "@mesolite/api";
import { isLoopback } from "@mesolite/base";
import packet from "dns-packet";
import { type LocalSubnet, outageText } from "@mesolite/host-network/network";
import { readLocalAddresses, resolverAddress, type VirtualIps } from "@mesolite/host-network/vips";
import type { NetworkManager } from "../network/network-manager.ts";
import type { TaskResolver } from "../task-resolver.ts";
import { DnsListeners } from "../transport/dns-listeners.ts";
import type { VipFlags } from "../vips/vip-flags.ts";
import { firewallCommands, readRuleset } from "./firewall-rules.ts";
import { type Bridge, type Destination, type ProbeContainer, withProbeContainer } from "./probe-container.ts";

export interface ContainerCheckerParts {
  readonly flags: VipFlags;
  readonly vips: VirtualIps;
  readonly network: NetworkManager;
  readonly resolver: TaskResolver | undefined;
  readonly ownAddresses: () => readonly string[];
}

/** A range of the host ports that the agent gives to tasks. */
export interface PortRange {
  readonly begin: number;
  readonly end: number;
}

const dockerBridge = "docker0";
/** Not a valid name, so that no service, container or network has it. */
const vipKey = "(container check)";
/** The ports of the temporary virtual IP. Connections to the first pass the input chain, and those to the second the forward chain. */
const vipPorts = { host: 1, container: 2 };
const protocols = ["udp", "tcp"] as const;
/** Limits the load that callers can cause. */
const minPauseMs = 1_000;
const freePortAttempts = 50;

/** Tests the DNS server and virtual IPs from the position of a container, on Docker's bridge and on the cluster network. */
export class ContainerChecker {
  readonly #parts: ContainerCheckerParts;
  #running: Promise<ContainerCheck> | undefined;
  #nextStartMs = 0;

  constructor(parts: ContainerCheckerParts) {
    this.#parts = parts;
  }

  /** Concurrent calls share one test. Never rejects. */
  check(taskPorts: PortRange): Promise<ContainerCheck> {
    return (this.#running ??= sleep(Math.max(0, this.#nextStartMs - performance.now()))
      .then(() => this.#run(taskPorts))
      .catch((error: Error) => result("skipped", error.message))
      .finally(() => {
        this.#running = undefined;
        this.#nextStartMs = performance.now() + minPauseMs;
      }));
  }

  async stop(): Promise<void> {
    await this.#running;
  }

  async #run(taskPorts: PortRange): Promise<ContainerCheck> {
    const { network, resolver } = this.#parts;
    if (!resolver) return result("skipped", "the resolver for tasks is disabled");
    if (process.getuid?.() !== 0) return result("skipped", "the DNS server does not run as root");
    const { problem } = resolver;
    if (problem !== undefined) return result("failed", `Containers cannot resolve cluster names: ${problem}`);
    if (network.problem !== undefined) return result("failed", outageText(network.problem));
    const local = await readLocalAddresses();
    if (!local.ok) return result("skipped", local.error);
    const found = [...local.value].find(([, { device }]) => device === dockerBridge);
    if (!found) return result("skipped", `the bridge ${dockerBridge} does not exist`);
    const bridge = { address: found[0], ...found[1] };
    const host = this.#parts.ownAddresses().find((address) => local.value.has(address) && !isLoopback(address)) ?? bridge.address;
    const first = await this.#probe(bridge, host, taskPorts);
    return network.subnet ? combined(first, await this.#probeNetwork(network.subnet, host, taskPorts)) : first;
  }

  async #probeNetwork(subnet: LocalSubnet, host: string, taskPorts: PortRange): Promise<ContainerCheck> {
    const { layout } = subnet;
    try {
      subnet.requestFullRepair();
      await this.#parts.network.refresh();
      const lease = await subnet.lease(vipKey, {
        owner: vipKey,
        endpointId: vipKey,
        networks: [vipKey],
        isInternal: false,
        mappedPorts: [],
      });
      if (!lease.ok) return result("failed", lease.error.message);
      const prefixLength = 32 - Math.log2(layout.subnet.size);
      return await this.#probe(
        { device: layout.network.bridge, address: layout.gateway, prefixLength, lease: lease.value },
        host,
        taskPorts,
      );
    } finally {
      await subnet.release(vipKey);
    }
  }

  async #probe(bridge: Bridge, host: string, taskPorts: PortRange): Promise<ContainerCheck> {
    const { flags, vips, network } = this.#parts;
    const listeners = new DnsListeners();
    try {
      return await withProbeContainer(bridge, async (container) => {
        if (bridge.lease) await network.subnet?.started();
        const dns = protocols.map((protocol) => ({ protocol, host: resolverAddress(flags.vip_range), port: 53 }));
        const vip =
          vips.mode === "nftables" ? await this.#addVip(container, host, await listenIn(taskPorts, host, listeners)) : [];
        const query = packet.encode({ type: "query", questions: [{ name: serviceDomain, type: "SOA" }] });
        const silent = await container.findSilent([...dns, ...vip], query);
        return silent.length > 0 ? explain(silent, bridge, container, taskPorts) : this.#withoutBlockedTraffic();
      });
    } finally {
      await listeners.close();
      if (vips.addressOf(vipKey) !== undefined) await vips.set(vipKey, undefined);
    }
  }

  #withoutBlockedTraffic(): ContainerCheck {
    const { flags, vips } = this.#parts;
    if (vips.mode === "nftables") return result("passed", "Containers reach DNS and virtual IPs");
    if (flags.vip_mode !== "auto")
      return result("skipped", `DNS works, but --vip_mode=${flags.vip_mode} gives containers no virtual IPs`);
    const remedy = "Install the package nftables, and restart the DNS server. Its log has the details";
    return result("failed", `Containers cannot reach virtual IPs, because the DNS server cannot use nftables. ${remedy}`);
  }

  async #addVip(container: ProbeContainer, host: string, hostPort: number): Promise<Destination[]> {
    const { vips } = this.#parts;
    const backendsAt = (address: string, port: number) => [{ endpointId: vipKey, address, port, weight: 1, agentAddress: host }];
    const ports = [
      ...protocols.map((protocol) => ({ protocol, port: vipPorts.host, backends: backendsAt(host, hostPort) })),
      { protocol: "tcp" as const, port: vipPorts.container, backends: backendsAt(container.address, container.port) },
    ];
    await vips.set(vipKey, { ports });
    const address = vips.addressOf(vipKey);
    if (address === undefined) throw new Error("--vip_range has no free address");
    return ports.map(({ protocol, port }) => ({ protocol, host: address, port }));
  }
}

/** Stands in for a task on the host network. @returns the port */
async function listenIn({ begin, end }: PortRange, address: string, listeners: DnsListeners): Promise<number> {
  for (let attempt = 0; attempt < freePortAttempts; attempt++) {
    const listener = await listeners.add(address, randomInt(begin, end + 1), () => Buffer.from("ok")).catch(() => undefined);
    if (listener) return listener.port;
  }
  throw new Error(`no port from ${begin} to ${end} is free`);
}

async function explain(
  silent: readonly Destination[],
  { device }: Bridge,
  { subnet }: ProbeContainer,
  { begin, end }: PortRange,
): Promise<ContainerCheck> {
  const isBlocked = (port: number): boolean => silent.some((destination) => destination.port === port);
  const taskPorts = begin === end ? `${begin}` : `${begin}-${end}`;
  const inputPorts = [...(isBlocked(53) ? ["53"] : []), ...(isBlocked(vipPorts.host) ? [taskPorts] : [])];
  const blocked = { bridge: device, subnet, inputPorts, isForwardingBlocked: isBlocked(vipPorts.container) };
  const failures = [
    ...(isBlocked(53) ? ["resolve names"] : []),
    ...(silent.some(({ port }) => port !== 53) ? ["reach virtual IPs"] : []),
  ];
  return {
    outcome: "failed",
    text: `Containers cannot ${failures.join(" or ")}, because the firewall blocks traffic from the bridge ${device}`,
    commands: firewallCommands(await readRuleset(), blocked),
  };
}

function combined(first: ContainerCheck, second: ContainerCheck): ContainerCheck {
  if (second.outcome !== "failed" || second.text === first.text) return first;
  if (first.outcome !== "failed") return second;
  return { outcome: "failed", text: `${first.text}. ${second.text}`, commands: [...first.commands, ...second.commands] };
}

function result(outcome: ContainerCheck["outcome"], text: string): ContainerCheck {
  return { outcome, text, commands: [] };
}
