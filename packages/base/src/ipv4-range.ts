/** IPv4 addresses as unsigned 32-bit numbers, and ranges in CIDR notation. */

export interface Ipv4Range {
  /** The range in CIDR notation. */
  readonly text: string;
  readonly first: number;
  readonly size: number;
}

const octet = String.raw`(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)`;
const addressPattern = new RegExp(`^${octet}\\.${octet}\\.${octet}\\.${octet}$`);

/** Accepts only the canonical form, so that an accepted text is safe to put into an nftables script. */
export function parseIpv4(text: string): number | undefined {
  return addressPattern
    .exec(text)
    ?.slice(1)
    .reduce((value, part) => value * 256 + Number(part), 0);
}

export function formatIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join(".");
}

/** Returns undefined unless the address is the first one of the range. */
export function parseRange(text: string): Ipv4Range | undefined {
  const [, address = "", prefixLength] = /^([\d.]+)\/(3[0-2]|[12]?\d)$/.exec(text) ?? [];
  const first = parseIpv4(address);
  const size = 2 ** (32 - Number(prefixLength));
  return first === undefined || first % size !== 0 ? undefined : { text, first, size };
}

export function rangeContains({ first, size }: Ipv4Range, address: string): boolean {
  const value = parseIpv4(address);
  return value !== undefined && value >= first && value < first + size;
}

export function rangesOverlap(a: Ipv4Range, b: Ipv4Range): boolean {
  return a.first < b.first + b.size && b.first < a.first + a.size;
}

export function isLoopback(address: string): boolean {
  return address.startsWith("127.");
}

/** The blocks of RFC 1918 and RFC 6598. */
export const privateSpaces: readonly Ipv4Range[] = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"].flatMap(
  (text) => parseRange(text) ?? [],
);

export function isPrivateRange(range: Ipv4Range): boolean {
  return privateSpaces.some((block) => rangesOverlap(block, range) && range.size <= block.size);
}
