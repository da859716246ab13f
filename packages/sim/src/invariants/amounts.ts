import { coalesce, formatRanges, type Range, type Resources } from "@mesolite/resources";

export const scalars = ["cpus", "mem", "disk", "gpus"] as const;
type Scalar = (typeof scalars)[number];
/** Scalar amounts in thousandths. */
export type Amounts = Readonly<Record<Scalar, number>>;

/** Revocable resources are not counted; see `checkRevocableOffers`. All copies of a shared volume count as one. */
export function amounts(resources: Resources): Amounts {
  const sums = { cpus: 0, mem: 0, disk: 0, gpus: 0 };
  let sharedIds: Set<string | undefined> | undefined;
  for (const { name, scalar, revocable, shared, disk } of resources) {
    if (!scalar || revocable) continue;
    if (shared) {
      if (sharedIds?.has(disk?.persistence?.id)) continue;
      (sharedIds ??= new Set()).add(disk?.persistence?.id);
    }
    // This runs after almost every event, and `sums[name]` is much slower than these comparisons.
    if (name === "cpus") sums.cpus += thousandths(scalar.value);
    else if (name === "mem") sums.mem += thousandths(scalar.value);
    else if (name === "disk") sums.disk += thousandths(scalar.value);
    else if (name === "gpus") sums.gpus += thousandths(scalar.value);
  }
  return sums;
}

export function thousandths(value: number): number {
  return Math.round(value * 1000);
}

/** Returns the port ranges of all entries, without merging duplicates. */
export function portsOf(resources: Resources): readonly Range[] {
  const all: Range[] = [];
  for (const resource of resources)
    if (resource.name === "ports") for (const range of resource.ranges?.range ?? []) all.push(range);
  return all;
}

/** Formats ports without duplicates: `[31000-31009, 31500-31500]`. */
export function portsText(ports: readonly Range[]): string {
  return formatRanges(coalesce(ports));
}

/** Returns whether two lists contain the same ports, ignoring order and duplicates. */
export function isSamePorts(one: readonly Range[], other: readonly Range[]): boolean {
  return isSameRanges(one, other) || isSameRanges(coalesce(one), coalesce(other));
}

function isSameRanges(one: readonly Range[], other: readonly Range[]): boolean {
  return one.length === other.length && one.every(({ begin, end }, i) => begin === other[i]?.begin && end === other[i].end);
}

/** Returns the first port that occurs twice. */
export function sharedPort(ports: readonly Range[]): number | undefined {
  const sorted = [...ports].sort((a, b) => a.begin - b.begin);
  return sorted.find(({ begin }, i) => begin <= (sorted[i - 1]?.end ?? -1))?.begin;
}
