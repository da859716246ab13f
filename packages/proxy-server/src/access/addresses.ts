/** The addresses of clients. */
import { isIP, SocketAddress } from "node:net";
import { unmapped } from "@mesolite/net/address-ranges";

/** Returns the one spelling of an address that a load balancer has reported, possibly with a port. */
export function canonicalAddress(text: string): string | undefined {
  const address = text.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, "$1$2");
  const version = address.includes("%") ? 0 : isIP(address);
  // The copy does not keep the whole header in memory.
  return version === 0 ? undefined : unmapped(new SocketAddress({ address, family: version === 4 ? "ipv4" : "ipv6" }).address);
}

/** Returns what limits count as one client: an IPv4 address, or the /64 network from which an IPv6 host may choose freely. */
export function networkOf(address: string): string {
  if (!address.includes(":")) return address;
  const [head = [], tail = []] = address.split("::").map((half) => (half === "" ? [] : half.split(":")));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => "0");
  return [...head, ...zeros, ...tail].slice(0, 4).join(":");
}
