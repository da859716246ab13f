/**
 * Assigns addresses to VIPs. The first address of the range belongs to the resolver, and the rest of the first sixteenth is
 * reserved for labels with a fixed address, so that such a label can never take the address of a named VIP.
 *
 * A name is hashed to its address, so machines agree unless two names collide. Disagreement is harmless, because each machine
 * resolves names and balances connections by itself.
 */
import { createHash } from "node:crypto";
import { err, formatIpv4, type Ipv4Range, ok, parseIpv4, rangeContains, type Result } from "@mesolite/base";

export function resolverAddress(range: Ipv4Range): string {
  return formatIpv4(range.first + 1);
}

interface Assignment {
  readonly address: string;
  readonly isFixed: boolean;
}

export class VipAddresses {
  readonly #range: Ipv4Range;
  readonly #allowedRanges: readonly Ipv4Range[];
  /** The addresses for names. The last address of the range is left out, because it looks like a broadcast address. */
  readonly #pool: { readonly first: number; readonly size: number };
  readonly #byKey = new Map<string, Assignment>();
  readonly #owners = new Map<string, string>();
  #namedCount = 0;

  /** @param allowedRanges the other ranges in which an address may be fixed */
  constructor(range: Ipv4Range, allowedRanges: readonly Ipv4Range[]) {
    this.#range = range;
    this.#allowedRanges = allowedRanges;
    const reserved = Math.max(4, range.size / 16);
    this.#pool = { first: range.first + reserved, size: range.size - reserved - 1 };
  }

  get(key: string): string | undefined {
    return this.#byKey.get(key)?.address;
  }

  /**
   * Returns the key's address, which stays the same until the key is released. After an error, the key has no address.
   * @param previous the address that the key had before a restart
   */
  assign(key: string, fixedAddress: string | undefined, previous?: string): Result<string> {
    const isFixed = fixedAddress !== undefined;
    const current = this.#byKey.get(key);
    if (current && (isFixed ? current.address === fixedAddress : !current.isFixed)) return ok(current.address);
    this.release(key);
    const address = isFixed ? this.#checkFixed(fixedAddress) : this.#allocate(key, previous);
    if (!address.ok) return address;
    this.#byKey.set(key, { address: address.value, isFixed });
    this.#owners.set(address.value, key);
    if (!isFixed) this.#namedCount++;
    return address;
  }

  release(key: string): void {
    const current = this.#byKey.get(key);
    if (!current) return;
    this.#byKey.delete(key);
    this.#owners.delete(current.address);
    if (!current.isFixed) this.#namedCount--;
  }

  #checkFixed(address: string): Result<string> {
    const value = parseIpv4(address);
    if (value === undefined) return err(`${JSON.stringify(address)} is not a valid IPv4 address`);
    const owner = this.#owners.get(address);
    if (owner !== undefined) return err(`the address ${address} belongs to ${owner}`);
    const [min, max] = [this.#range.first + 2, this.#pool.first - 1];
    const advice = `Use a name, or an address from ${formatIpv4(min)} to ${formatIpv4(max)}`;
    if (rangeContains(this.#range, address))
      return value >= min && value <= max ? ok(address) : err(`the address ${address} is reserved. ${advice}`);
    if (this.#allowedRanges.some((range) => rangeContains(range, address))) return ok(address);
    return err(
      `the address ${address} is outside --vip_range, so it could intercept traffic to a real host. ${advice}, or add ${address}/32 to --vip_allowed_ranges`,
    );
  }

  #allocate(key: string, previous: string | undefined): Result<string> {
    const { first, size } = this.#pool;
    if (this.#namedCount >= size)
      return err(`all ${size} addresses for names in --vip_range=${this.#range.text} are in use. Set a larger range`);
    const previousOffset = (parseIpv4(previous ?? "") ?? -1) - first;
    const start =
      previousOffset >= 0 && previousOffset < size ? previousOffset : createHash("sha256").update(key).digest().readUInt32BE(0);
    for (let offset = start; ; offset++) {
      const address = formatIpv4(first + (offset % size));
      if (!this.#owners.has(address)) return ok(address);
    }
  }
}
