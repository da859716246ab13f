/**
 * Lets the cluster network through the firewalls of Docker, ufw and firewalld. A packet must pass every table, so these rules grant
 * nothing that the network's own table denies. From outside the cluster, they admit only mapped ports, as Docker does.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { err, linkEchoAddress, type MachineNetwork, ok, oneLine, type Result } from "@mesolite/base";
import { runTool, toolEnv } from "../run-tool.ts";

type Devices = Pick<MachineNetwork, "bridge" | "link">;

/** Adds the rules that are missing, as they are after a reload of the firewall or a restart of Docker. */
export async function openHostFirewall(network: MachineNetwork, resolverAddress: string): Promise<Result<void>> {
  const changed = await changeIptables((listing) => iptablesChanges(listing, network, resolverAddress));
  return changed.ok ? trustInFirewalld(network, true) : changed;
}

export async function closeHostFirewall(network: Devices): Promise<Result<void>> {
  const changed = await changeIptables((listing) => ownRules(listing, network).map(asDeletion));
  return changed.ok ? trustInFirewalld(network, false) : changed;
}

/** Returns the arguments of the iptables commands that complete the rules in `listing`, the output of `iptables -S`. */
export function iptablesChanges(listing: string, network: MachineNetwork, resolverAddress: string): string[] {
  const { bridge, link, apiPorts = [] } = network;
  const responses = "-m conntrack --ctstate RELATED,ESTABLISHED";
  // Docker keeps its own chains at the top of FORWARD. Podman and Docker's nftables backend have no DOCKER-USER.
  const first = `-I ${/^-N DOCKER-USER$/m.test(listing) ? "DOCKER-USER" : "FORWARD"}`;
  const forwarding = [
    `${first} -i ${bridge} -o ${bridge}`,
    ...(link === undefined ? [] : [`${first} -i ${link}`, `${first} -o ${link}`]),
    `${first} -i docker0 -o ${bridge}`,
    `${first} -i ${bridge} -o docker0 ${responses}`,
    // Traffic with the outside comes last, so that the administrator's rules for containers still apply.
    `-A FORWARD -i ${bridge}`,
    `-A FORWARD -o ${bridge} ${responses},DNAT`,
  ];
  const own = network.machines.find(({ subnet }) => subnet === network.subnet);
  const echo = own && linkEchoAddress(own);
  const input = [
    ...["tcp", "udp"].flatMap((protocol) => [
      `-I INPUT -d ${resolverAddress}/32 -i ${bridge} -p ${protocol} -m ${protocol} --dport 53`,
      `-I INPUT -i ${bridge} -p ${protocol} -m ${protocol} --dport 31000:32000`,
    ]),
    ...apiPorts.map((port) => `-I INPUT -i ${bridge} -p tcp -m tcp --dport ${port}`),
    `-I INPUT -i ${bridge} -m conntrack --ctstate DNAT`,
    ...(link === undefined ? [] : [`-I INPUT -i ${link} -p icmp`]),
    ...(link && echo ? [`-I INPUT -d ${echo.address}/32 -i ${link} -p udp -m udp --dport ${echo.port}`] : []),
  ];
  // This chain sees the device that a packet had before it was rerouted, so the rule matches the address.
  const output = [`-I OUTPUT -d ${network.range}`];
  const filters = (chain: string): boolean => new RegExp(`^(-P ${chain} DROP|-A ${chain} (?!.*mesolite_))`, "m").test(listing);
  const wanted = Object.entries({ FORWARD: forwarding, INPUT: input, OUTPUT: output })
    .flatMap(([chain, rules]) => (filters(chain) ? rules : []))
    .map((rule) => `${rule} ${suffixOf(network)}`);
  const present = ownRules(listing, network);
  const isIn = (rules: readonly string[], rule: string): boolean => rules.map(asDeletion).includes(asDeletion(rule));
  return [...wanted.filter((rule) => !isIn(present, rule)), ...present.filter((rule) => !isIn(wanted, rule)).map(asDeletion)];
}

function suffixOf({ bridge }: Devices): string {
  return `-m comment --comment mesolite_network_${bridge} -j ACCEPT`;
}

function ownRules(listing: string, network: Devices): string[] {
  return listing.split("\n").filter((line) => line.endsWith(suffixOf(network)));
}

function asDeletion(rule: string): string {
  return rule.replace(/^-[AI]/, "-D");
}

async function changeIptables(changesOf: (listing: string) => readonly string[]): Promise<Result<void>> {
  const listed = await runTool("iptables", ["-w", "-S"]);
  if (!listed.ok) return ok(undefined); // This machine has no iptables.
  for (const change of changesOf(listed.value)) {
    const changed = await runTool("iptables", ["-w", ...change.split(" ")]);
    if (!changed.ok) return changed;
  }
  return ok(undefined);
}

/** `firewall-cmd` takes a third of a second, and the permanent setting survives reloads, so each link is set once. */
const nextFirewalldAttemptMs = new Map<string, number>();
const firewalldRetryMs = 60_000;
const firewalldNotRunning = 252;
const firewalldInvalidZone = 112;

/** Docker adds the bridge to its zone only with the first container, and fails with ZONE_CONFLICT if it is in another. */
async function trustInFirewalld({ bridge, link }: Devices, isTrusted: boolean): Promise<Result<void>> {
  if (link === undefined || !existsSync("/run/firewalld")) return ok(undefined);
  if (isTrusted && performance.now() < (nextFirewalldAttemptMs.get(link) ?? 0)) return ok(undefined);
  nextFirewalldAttemptMs.set(link, performance.now() + firewalldRetryMs);
  const action = isTrusted ? "--change-interface" : "--remove-interface";
  try {
    for (const [zone, device] of Object.entries({ trusted: link, docker: bridge })) {
      const args = [`--zone=${zone}`, `${action}=${device}`];
      for (const scope of [["--permanent"], []])
        await promisify(execFile)("firewall-cmd", [...scope, ...args], { env: toolEnv, timeout: 30_000 });
    }
  } catch (error) {
    const { code, message } = error as { code?: unknown; message: string };
    if (code === firewalldNotRunning || code === "ENOENT") return ok(undefined);
    if (isTrusted && code !== firewalldInvalidZone) return err(oneLine(message, 300));
  }
  nextFirewalldAttemptMs.set(link, isTrusted ? Infinity : 0);
  return ok(undefined);
}
