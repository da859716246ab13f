import { BlockList, isIP } from "node:net";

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
