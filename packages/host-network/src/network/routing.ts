/**
 * The devices, addresses and routes of the cluster network. They stop all traffic when the nftables tables are missing:
 *
 * - Only packets that the filter has marked use the real routes. Other forwarded packets are discarded.
 * - A local process needs a route before the filter sees its packet. That route leads to the sink, and the mark reroutes it.
 * - The reverse path check uses the mark too, and so discards unmarked packets from the bridge and the link.
 * - The bridge floods nothing between its ports, so containers cannot find each other's MAC addresses. The machine responds to
 *   their ARP requests and routes between them. Isolated ports would break virtual IPs, because br_netfilter bridges a packet
 *   whose translated destination is on the same bridge.
 */
import { readFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { err, ok, parseRange, rangesOverlap, type Result } from "@mesolite/base";
import { packetMarks } from "../rule-set.ts";
import { runTool } from "../run-tool.ts";
import type { NetworkLayout } from "./network-layout.ts";

/** An unassigned routing protocol number. The routes of virtual IPs have 77. */
const protocol = "proto 78";
/** Any other route to the same destination takes precedence. */
const lastResort = `${protocol} metric 4096`;

/** The output of `ip`, with one device, address, route or rule on each line. */
type Listing = readonly string[];

async function readListing(): Promise<Result<Listing>> {
  const commands = "address show\nroute show table all\nrule show\nlink show\n";
  const listed = await runTool("ip", ["-4", "-o", "-N", "-batch", "-"], [commands]);
  return listed.ok ? ok(listed.value.split("\n").map((line) => `${line.replaceAll(/\s+/g, " ")} `)) : listed;
}

function has(listing: Listing, ...parts: string[]): boolean {
  return listing.some((line) => parts.every((part) => line.includes(part)));
}

function hasDevice(listing: Listing, name: string, ...parts: string[]): boolean {
  return has(listing, `: ${name}: <`, ...parts) || has(listing, `: ${name}@`, ...parts);
}

function routeTables({ range }: NetworkLayout): { readonly marked: number; readonly unmarked: number } {
  return { marked: range.first + 1, unmarked: range.first + 2 };
}

/** The rules come before those of VPN clients. The one that discards is added first. */
function policyRules(layout: NetworkLayout): readonly { readonly listed: string; readonly text: string }[] {
  const { marked, unmarked } = routeTables(layout);
  const rule = (priority: number, action: string) => ({
    listed: `${priority}: from all to ${layout.range.text} `,
    // systemd-networkd deletes the rules of other programs, unless they have this protocol.
    text: `priority ${priority} to ${layout.range.text} ${action} protocol kernel`,
  });
  return [
    rule(79, "blackhole"),
    rule(78, `iif lo lookup ${unmarked}`),
    rule(77, `fwmark ${packetMarks.filtered}/${packetMarks.filtered} lookup ${marked}`),
  ];
}

function missingCommands(layout: NetworkLayout, listing: Listing): string[] {
  const { network, range, subnet, gateway, daemon, bridgeMac, sink } = layout;
  const { bridge, link, mtu } = network;
  const { marked, unmarked } = routeTables(layout);
  const commands = policyRules(layout).flatMap(({ listed, text }) => (has(listing, listed) ? [] : `rule add ${text}`));
  for (const device of [bridge, sink]) if (!hasDevice(listing, device)) commands.push(`link add ${device} type bridge`);
  if (!hasDevice(listing, bridge, ",UP", ` mtu ${mtu} `, bridgeMac)) {
    // Without flooding, a container whose MAC address has expired is unreachable until the next ARP broadcast. This is 23 days.
    commands.push(`link set ${bridge} type bridge mcast_snooping 0 ageing_time 200000000`);
    commands.push(`link set ${bridge} address ${bridgeMac} mtu ${mtu} up`);
  }
  if (!hasDevice(listing, sink, ",UP", ` mtu ${mtu} `)) commands.push(`link set ${sink} arp off mtu ${mtu} up`);
  for (const address of [gateway, daemon].map((one) => subnet.text.replace(/^[\d.]+/, one)))
    if (!has(listing, `: ${bridge} inet ${address} `)) commands.push(`address replace ${address} dev ${bridge}`);
  // The route in the main table shows Docker and administrators that the range is in use.
  for (const route of [`${range.text} ${lastResort}`, `${range.text} table ${marked} ${lastResort}`])
    if (!has(listing, route)) commands.push(`route replace unreachable ${route}`);
  const routes = [`${subnet.text} dev ${bridge} table ${marked}`, `${range.text} dev ${sink} table ${unmarked}`];
  if (link !== undefined && range.size > subnet.size && hasDevice(listing, link, ",UP"))
    routes.push(`${range.text} dev ${link} table ${marked}`);
  for (const route of routes) if (!has(listing, route)) commands.push(`route replace ${route} ${protocol} src ${gateway}`);
  return commands;
}

/** Returns a route that the range would hide completely. */
function findConflict({ network, range }: NetworkLayout, listing: Listing): string | undefined {
  for (const line of listing) {
    const [, address, length = "/32"] = /^(?:\w+ )?(\d+\.[\d.]+)(\/\d+)? /.exec(line) ?? [];
    const destination = address === undefined ? undefined : parseRange(address + length);
    if (!destination || destination.size > range.size || !rangesOverlap(destination, range)) continue;
    if (![protocol, `dev ${network.bridge}`, `dev ${network.link}`].some((own) => line.includes(` ${own} `)))
      return destination.text;
  }
  return undefined;
}

/** Adds whatever is missing. @returns the bridge, its ports and the link, as `INDEX: NAME` */
export async function ensureRouting(layout: NetworkLayout): Promise<Result<readonly string[]>> {
  const listing = await readListing();
  if (!listing.ok) return listing;
  const conflict = hasDevice(listing.value, layout.sink) ? undefined : findConflict(layout, listing.value);
  if (conflict !== undefined)
    return err(`the range ${layout.range.text} overlaps this machine's route to ${conflict}: change network.range`);
  const commands = missingCommands(layout, listing.value);
  const changed = await runBatch("ip", commands);
  if (!changed.ok) return changed;
  const configured = await writeSettings(layout);
  if (!configured.ok) return configured;
  const current = commands.length > 0 ? await readListing() : listing;
  return current.ok ? ok(ownDevices(layout, current.value)) : current;
}

function ownDevices({ network: { bridge, link } }: NetworkLayout, listing: Listing): string[] {
  return listing.flatMap((line) => {
    const [device = "", name = ""] = /^\d+: ([^@: ]+)(?=[@:])/.exec(line) ?? [];
    return name === bridge || name === link || line.includes(` master ${bridge} `) ? device : [];
  });
}

/** Forwarding is enabled for each device. Docker enables it for the machine, and restricts it only if it was off before. */
export async function writeSettings({ network: { bridge, link }, sink }: NetworkLayout): Promise<Result<void>> {
  const enabled = [
    ...(link === undefined ? [bridge] : [bridge, link]).flatMap((device) =>
      ["src_valid_mark", "rp_filter", "forwarding"].map((name) => `ipv4/conf/${device}/${name}`),
    ),
    `ipv4/conf/${bridge}/proxy_arp_pvlan`,
    ...[bridge, sink].map((device) => `ipv6/conf/${device}/disable_ipv6`),
  ];
  for (const name of [...enabled, `ipv4/neigh/${bridge}/proxy_delay`, `ipv4/conf/${bridge}/send_redirects`]) {
    const [path, value] = [`/proc/sys/net/${name}`, enabled.includes(name) ? "1" : "0"];
    try {
      if (readFileSync(path, "utf8").trim() !== value) await writeFile(path, value);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT") return err(message); // The link may not exist yet, and the kernel may have no IPv6.
    }
  }
  return ok(undefined);
}

/**
 * Discards unmarked packets that routing cannot stop: those of a socket that is bound to a device, and those to the machine itself
 * if its reverse path check is loose.
 */
export function requireMarks({ network }: NetworkLayout, devices: readonly string[]): Promise<Result<void>> {
  // Classic BPF: load the mark, test the bit, and continue with the next filter or drop the packet.
  const filter = (mark: string): string =>
    `priority 1 handle 1 bpf da bytecode "4,32 0 0 4294963220,69 0 1 ${Number(mark)},6 0 0 4294967295,6 0 0 2"`;
  const commands = devices.flatMap((device) => [
    `qdisc replace dev ${device} clsact`,
    `filter replace dev ${device} egress protocol ip ${filter(packetMarks.filtered)}`,
    ...(device === network.bridge ? [`filter replace dev ${device} ingress ${filter(packetMarks.verified)}`] : []),
  ]);
  return runBatch("tc", commands);
}

/** Turns flooding off, and lets each container reach itself through a virtual IP. */
export async function configurePorts({ network, portGroup }: NetworkLayout, ports: readonly string[]): Promise<Result<void>> {
  const commands: string[] = [];
  for (const name of ports) {
    // iproute2 has `bcast_flood` only since 5.18, whereas /sys may belong to another network namespace.
    const broadcast = await writeFile(`/sys/class/net/${network.bridge}/brif/${name}/broadcast_flood`, "0").then(
      () => "",
      () => "bcast_flood off",
    );
    commands.push(`link set dev ${name} group ${portGroup} type bridge_slave flood off mcast_flood off hairpin on ${broadcast}`);
  }
  return runBatch("ip", commands);
}

export async function removeRouting(layout: NetworkLayout, keepsBridge = false): Promise<Result<void>> {
  const listing = await readListing();
  if (!listing.ok) return listing;
  const { network, range, sink } = layout;
  const { marked } = routeTables(layout);
  const mainRoute = `${range.text} ${lastResort}`;
  return runBatch("ip", [
    ...(keepsBridge ? [sink] : [network.bridge, sink]).flatMap((device) =>
      hasDevice(listing.value, device) ? `link delete ${device}` : [],
    ),
    ...policyRules(layout).flatMap(({ listed, text }) => (has(listing.value, listed) ? `rule delete ${text}` : [])),
    ...(has(listing.value, mainRoute) ? [`route delete unreachable ${mainRoute}`] : []),
    ...(has(listing.value, ` table ${marked} `) ? [`route flush table ${marked}`] : []),
  ]);
}

async function runBatch(tool: "ip" | "tc", commands: readonly string[]): Promise<Result<void>> {
  if (commands.length === 0) return ok(undefined);
  const changed = await runTool(tool, ["-force", "-batch", "-"], [`${commands.join("\n")}\n`]);
  return changed.ok ? ok(undefined) : changed;
}

/** Returns the indexes of the devices that are up, without starting a process. Each is in the multicast group of all hosts. */
export async function readActiveDevices(): Promise<string> {
  const groups = await readFile("/proc/net/igmp", "utf8").catch(() => "");
  return groups.match(/^\d+/gm)?.join() ?? "";
}

export async function hasPorts({ network }: NetworkLayout): Promise<boolean> {
  const listed = await runTool("ip", ["-o", "link", "show", "master", network.bridge]);
  return listed.ok && listed.value.trim() !== "";
}
