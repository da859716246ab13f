/** Chooses the range of the cluster network, and divides it into subnets. */
import { maxUsedRanges } from "@mesolite/api";
import { assert, formatIpv4, type Ipv4Range, isPrivateRange, parseRange, privateSpaces, rangesOverlap } from "@mesolite/base";
import { machineLimits } from "../machines.ts";

/** Enough for the machines of a cluster, and for a pause before the subnet of a removed one is reused. */
const maxSlots = 2_048;
const sharedSpace = rangeOf("100.64.0.0/10");

/**
 * A machine has no route for what it reaches through its gateway, so the blocks with common defaults come last: 10.88 of Podman,
 * 10.128 and above of Google Cloud, and 10.0 of most other clouds. Docker's pools take 172.17 to 172.31, and 192.168.
 */
const candidateBlocks = [
  ...["10.32", "10.96", "10.192", "10.160", "10.224", "100.64", "10.64", "10.128", "10.0"].map((start) => `${start}.0.0/11`),
  "172.16.0.0/16",
].map(rangeOf);

export const expectedNetworkRange = "a private IPv4 range from /8 to /22, such as 10.96.0.0/11";

export function parseNetworkRange(text: string): Ipv4Range | undefined {
  const range = parseRange(text);
  return range && isPrivateRange(range) && range.size >= 1_024 ? range : undefined;
}

/** Returns the largest free range from /11 to /16 that has a subnet for each machine. */
export function chooseNetworkRange(usedRanges: readonly string[], machines: number): string | undefined {
  // A VPN such as Tailscale has routes for single peers, but drops all other packets from the shared address space.
  const used = parsed(usedRanges).map((range) => (rangesOverlap(range, sharedSpace) ? sharedSpace : range));
  for (let size = 2 ** 21; size >= 2 ** 16; size /= 2)
    for (const block of candidateBlocks)
      for (let first = block.first; first + size <= block.first + block.size; first += size) {
        const range = rangeAround(first, size);
        if (slotCount(range.text) >= machines && !used.some((one) => rangesOverlap(one, range))) return range.text;
      }
  return undefined;
}

export function firstOverlap(range: string, usedRanges: readonly string[]): string | undefined {
  const own = rangeOf(range);
  return parsed(usedRanges).find((one) => rangesOverlap(one, own))?.text;
}

/** Whether a route can conflict with a range. One that is wider than /8 is part of a default route, as VPNs install them. */
export function isPrivateRoute(route: Ipv4Range): boolean {
  return route.size <= 2 ** 24 && privateSpaces.some((space) => rangesOverlap(space, route));
}

/** Widens private ranges until they are few enough for a request. */
export function summarizeRanges(ranges: readonly Ipv4Range[]): string[] {
  for (let minSize = 1; ; minSize *= 4) {
    const texts = new Set<string>();
    const fits = ranges.every(
      ({ first, size }) => texts.add(rangeAround(first, Math.max(size, minSize)).text).size <= maxUsedRanges,
    );
    if (fits) return [...texts];
  }
}

/** Returns the range of `size` addresses that contains an address. */
export function rangeAround(address: number, size: number): Ipv4Range {
  const first = address - (address % size);
  return { text: `${formatIpv4(first)}/${Math.clz32(size - 1)}`, first, size };
}

export function slotCount(range: string): number {
  const whole = rangeOf(range);
  return Math.min(maxSlots, whole.size / subnetSize(whole));
}

export function maxMachinesIn(range: string): number {
  return Math.min(slotCount(range), machineLimits.machines);
}

export function subnetAt(range: string, slot: number): string {
  const whole = rangeOf(range);
  return rangeAround(whole.first + slot * subnetSize(whole), subnetSize(whole)).text;
}

export function capacityText(range: string): string {
  // The first three addresses of a subnet and its last one are reserved.
  return `The range ${range} has room for ${maxMachinesIn(range)} machines with ${subnetSize(rangeOf(range)) - 4} containers each`;
}

function subnetSize({ size }: Ipv4Range): number {
  return Math.min(1_024, Math.max(256, size / maxSlots));
}

function parsed(texts: readonly string[]): Ipv4Range[] {
  return [...new Set(texts)].flatMap((text) => parseRange(text) ?? []);
}

function rangeOf(text: string): Ipv4Range {
  const range = parseRange(text);
  assert(range !== undefined, "the range was validated");
  return range;
}
