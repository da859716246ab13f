/** The addresses of clients, and lists of address ranges. */
import { BlockList, isIP, SocketAddress } from "node:net";

export class AddressRanges {
  /** The first entry that is not an address or a CIDR range. Such an entry matches nothing. */
  readonly invalid: string | undefined;
  readonly #ranges: BlockList | undefined;

  constructor(entries: readonly string[]) {
    for (const entry of entries) {
      const [, address = "", bits] = /^([^/]+)(?:\/(\d+))?$/.exec(entry) ?? [];
      const version = isIP(address);
      const maxBits = version === 4 ? 32 : 128;
      if (version === 0 || Number(bits ?? 0) > maxBits) this.invalid ??= entry;
      else (this.#ranges ??= new BlockList()).addSubnet(address, Number(bits ?? maxBits), version === 4 ? "ipv4" : "ipv6");
    }
  }

  has(address: string): boolean {
    return this.#ranges?.check(address, address.includes(":") ? "ipv6" : "ipv4") ?? false;
  }
}

/** A socket for both families reports IPv4 clients as mapped IPv6 addresses. */
export function unmapped(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, "");
}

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
