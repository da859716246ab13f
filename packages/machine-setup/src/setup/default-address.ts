import { createSocket } from "node:dgram";
import { once } from "node:events";
import { BlockList, isIPv4 } from "node:net";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { StartError } from "@mesolite/runtime";
import { isLoopback } from "@mesolite/member-server/parts";

/** An address that is reserved for documentation, so only the default route leads to it. */
const unroutedAddress = "203.0.113.1";

/**
 * Returns the address that other machines most likely use to reach this one.
 * @param peer the address of a master, when joining
 * @throws StartError if there is no obvious choice
 */
export async function defaultAddress(peer = unroutedAddress): Promise<string> {
  const routed = await sourceAddressFor(peer);
  if (routed !== undefined) return routed;
  const addresses = ownAddresses().map(({ address }) => address);
  if (addresses.length === 1 && addresses[0] !== undefined) return addresses[0];
  throw new StartError(
    addresses.length === 0
      ? "This machine has no IPv4 network address. For a cluster on this host only, add --ip 127.0.0.1"
      : `This machine has several addresses: ${addresses.join(", ")}. Choose the one that other machines reach with --ip`,
  );
}

/** If an address is public, returns the only private address of the host's other network cards. VPNs and bridges do not count. */
export function privateAddressBeside(routed: string, interfaces = networkInterfaces()): string | undefined {
  const isPrivate = (address: string): boolean => /^(10|172\.(1[6-9]|2\d|3[01])|192\.168)\./.test(address);
  const found = Object.entries(interfaces)
    .filter(([name, entries]) => /^(eth|en|bond|vlan)[^:]*$/.test(name) && !entries?.some(({ address }) => address === routed))
    .flatMap(([, entries = []]) => entries.map(({ address }) => address).filter(isPrivate));
  return found.length === 1 && !isPrivate(routed) ? found[0] : undefined;
}

/** Returns this host's address in the subnet of one of the given addresses, if it has exactly one. */
export function addressInNetworkOf(ips: readonly string[]): string | undefined {
  const found = ownAddresses().filter(({ address, cidr }) => {
    const subnet = new BlockList();
    subnet.addSubnet(address, Number(cidr?.split("/")[1] ?? 32));
    return ips.some((ip) => subnet.check(ip));
  });
  return found.length === 1 ? found[0]?.address : undefined;
}

/** @param peers addresses of the cluster @throws StartError if a machine of that cluster cannot have the address */
export function checkAddress(ip: string, peers: readonly string[]): void {
  const firstByte = Number.parseInt(ip, 10);
  if (!isIPv4(ip) || firstByte === 0 || (firstByte >= 224 && firstByte < 240))
    throw new StartError(`--ip ${ip}: expected an IPv4 address of this machine, such as 10.0.0.5`);
  if (isLoopback(ip) && peers.length > 0 && !peers.some(isLoopback))
    throw new StartError(`--ip ${ip} is a loopback address, which the cluster's other machines cannot reach`);
}

function ownAddresses(): NetworkInterfaceInfo[] {
  return Object.entries(networkInterfaces())
    .flatMap(([name, entries = []]) => (/^(docker|br-|virbr|mesolite)/.test(name) ? [] : entries))
    .filter(({ internal, family }) => !internal && family === "IPv4");
}

/** Connecting a UDP socket only looks up the route, and sends nothing. */
async function sourceAddressFor(peer: string): Promise<string | undefined> {
  const socket = createSocket("udp4");
  try {
    socket.connect(9, peer);
    await once(socket, "connect");
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
