import { coalesce, formatRanges, type Range, type Resources } from "@mesolite/resources";

export const scalars = ["cpus", "mem", "disk", "gpus"] as const;
type Scalar = (typeof scalars)[number];
/** Scalar amounts in thousandths. */
export type Amounts = Readonly<Record<Scalar, number>>;

/** Revocable resources are not counted; see `checkRevocableOffers`. */
export function amounts(resources: Resources): Amounts {
  const sums = { cpus: 0, mem: 0, disk: 0, gpus: 0 };
  for (const { name, scalar, revocable } of resources)
    if (scalar && !revocable && isScalar(name)) sums[name] += thousandths(scalar.value);
  return sums;
}

function isScalar(name: string): name is Scalar {
  return name in scalarNames;
}

const scalarNames: Readonly<Record<string, true>> = Object.fromEntries(scalars.map((name) => [name, true]));

export function thousandths(value: number): number {
  return Math.round(value * 1000);
}

/** Returns the port ranges of all entries, without merging duplicates. */
export function portsOf(resources: Resources): readonly Range[] {
  const all: Range[] = [];
  for (const { name, ranges } of resources) if (name === "ports" && ranges?.range) all.push(...ranges.range);
  return all;
}

/** Formats ports without duplicates: `[31000-31009, 31500-31500]`. */
export function portsText(ports: readonly Range[]): string {
  return formatRanges(coalesce(ports));
}

/** Returns the first port that occurs twice. */
export function sharedPort(ports: readonly Range[]): number | undefined {
  const sorted = [...ports].sort((a, b) => a.begin - b.begin);
  return sorted.find(({ begin }, i) => begin <= (sorted[i - 1]?.end ?? -1))?.begin;
}
