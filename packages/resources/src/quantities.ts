import type { Resources } from "./types.ts";
import { fromMillis, toMillis } from "./scalar.ts";

/** Positive scalar amounts by resource name, in thousandths. Reservations and all other metadata are dropped. */
export type Quantities = ReadonlyMap<string, number>;

/** Limits by resource name, in thousandths. An absent name is unlimited; 0 is a real limit. */
export type Limits = ReadonlyMap<string, number>;

/** The scalars of a list summed by name. */
export function quantitiesOf(resources: Resources): Quantities {
  const result = new Map<string, number>();
  for (const r of resources) {
    if (r.type !== "SCALAR") continue;
    const millis = toMillis(r.scalar?.value ?? 0);
    if (millis > 0) result.set(r.name, (result.get(r.name) ?? 0) + millis);
  }
  return result;
}

/** Converts numbers in natural units, such as `{cpus: 0.5, mem: 64}`, to quantities. Values that are not positive are omitted. */
export function quantitiesFromNumbers(numbers: Readonly<Record<string, number>>): Quantities {
  return new Map(
    Object.entries(numbers)
      .map(([k, v]): [string, number] => [k, toMillis(v)])
      .filter(([, v]) => v > 0),
  );
}

/** Converts numbers in natural units to limits. Zeros are kept. */
export function limitsFromNumbers(numbers: Readonly<Record<string, number>>): Limits {
  return new Map(Object.entries(numbers).map(([k, v]) => [k, toMillis(v)]));
}

/** Converts thousandths to natural units. */
export function quantitiesToNumbers(quantities: ReadonlyMap<string, number>): Record<string, number> {
  return Object.fromEntries([...quantities].map(([k, v]) => [k, fromMillis(v)]));
}

export function addQuantities(left: Quantities, right: Quantities): Quantities {
  const result = new Map(left);
  for (const [name, millis] of right) result.set(name, (result.get(name) ?? 0) + millis);
  return result;
}

/** Whether `left` has at least as much of everything in `right`. */
export function quantitiesContain(left: Quantities, right: Quantities): boolean {
  return [...right].every(([name, millis]) => (left.get(name) ?? 0) >= millis);
}

/** Whether nothing in `quantities` exceeds its limit. */
export function withinLimits(quantities: Quantities, limits: Limits): boolean {
  return [...limits].every(([name, millis]) => (quantities.get(name) ?? 0) <= millis);
}

/** Returns whether a list has at least these quantities. Ranges and sets count as their number of elements. */
export function resourcesHaveQuantities(resources: Resources, wanted: Quantities): boolean {
  return [...wanted].every(([name, millis]) => amountOf(resources, name) >= millis);
}

function amountOf(resources: Resources, name: string): number {
  let millis = 0;
  for (const r of resources) {
    if (r.name !== name) continue;
    if (r.type === "SCALAR") millis += toMillis(r.scalar?.value ?? 0);
    else if (r.type === "SET") millis += 1000 * (r.set?.item ?? []).length;
    else for (const range of r.ranges?.range ?? []) millis += 1000 * (range.end - range.begin + 1);
  }
  return millis;
}
