import type { Resource, Resources } from "./types.ts";
import * as is from "./predicates.ts";
import { addRanges, type Ranges } from "./ranges.ts";
import { fromMillis, toMillis } from "./scalar.ts";

// Filters for resource lists. None of them modifies an entry.

/** All reserved entries, or those whose innermost reservation is for `role`. */
export function reserved(resources: Resources, role?: string): Resources {
  return resources.filter((r) => (role === undefined ? is.isReserved(r) : is.isReservedTo(r, role)));
}

/** Reserved entries by the role of the innermost reservation. */
export function reservationsByRole(resources: Resources): ReadonlyMap<string, Resources> {
  return groupBy(resources, is.reservationRole);
}

/** Groups entries by the role that they are allocated to. Unallocated entries are omitted. */
export function allocationsByRole(resources: Resources): ReadonlyMap<string, Resources> {
  return groupBy(resources, (r) => r.allocation_info?.role);
}

function groupBy(resources: Resources, keyOf: (resource: Resource) => string | undefined): Map<string, Resource[]> {
  const groups = new Map<string, Resource[]>();
  for (const resource of resources) {
    const key = keyOf(resource);
    if (key === undefined) continue;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [resource]);
    else group.push(resource);
  }
  return groups;
}

export function revocable(resources: Resources): Resources {
  return resources.filter(is.isRevocable);
}

export function nonRevocable(resources: Resources): Resources {
  return resources.filter((r) => !is.isRevocable(r));
}

/** Returns the sum of all scalars with this name, regardless of reservation or revocability, or undefined if there are none. */
export function scalarTotal(resources: Resources, name: string): number | undefined {
  let millis: number | undefined;
  for (const r of resources) {
    if (r.name === name && r.type === "SCALAR") millis = (millis ?? 0) + toMillis(r.scalar?.value ?? 0);
  }
  return millis === undefined ? undefined : fromMillis(millis);
}

/** Returns the union of all range resources with this name, such as `ports`. */
export function rangesTotal(resources: Resources, name: string): Ranges {
  return resources
    .filter((r) => r.name === name && r.type === "RANGES")
    .reduce<Ranges>((sum, r) => addRanges(sum, r.ranges?.range ?? []), []);
}
