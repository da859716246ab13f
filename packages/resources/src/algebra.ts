import type { Range, Resource, Resources } from "./types.ts";
import { isAddable, isSubtractable, resourceEqual } from "./identity.ts";
import { addRanges, rangesContain, subtractRanges } from "./ranges.ts";
import { fromMillis, toMillis } from "./scalar.ts";
import { addSets, setContains, subtractSets } from "./sets.ts";

// Arithmetic on resource lists. The left operand must be normalized, and the right operand can be any list. These functions, the
// parsers and `normalize` all return normalized lists.

/** Merges entries of the same kind and drops empty entries. */
export function normalize(resources: Resources): Resources {
  return resources.length === 0 ? resources : addResources([], resources);
}

/** `left` + `right`. */
export function addResources(left: Resources, right: Resources): Resources {
  if (right.length === 0) return left;
  const result = [...left];
  if (right.length > maxUnindexedLength) addMany(result, right);
  else for (const resource of right) addTo(result, resource);
  return result;
}

/**
 * The maximum list length for which resources are added by comparing every pair of entries. Longer lists, as on agents with many
 * reservations or volumes, are added with the help of an index.
 */
const maxUnindexedLength = 16;

function addMany(result: Resource[], more: Resources): void {
  const indexes = new Map<string, number[]>();
  for (const [i, resource] of result.entries()) addToIndex(indexes, resource, i);
  for (const resource of more) {
    if (isEmptyResource(resource)) continue;
    const index = indexes.get(keyOf(resource))?.find((i) => isAddable(result[i] as Resource, resource));
    if (index === undefined) addToIndex(indexes, resource, result.push(resource) - 1);
    else result[index] = addAmount(result[index] as Resource, resource);
  }
}

function addToIndex(indexes: Map<string, number[]>, resource: Resource, index: number): void {
  const key = keyOf(resource);
  const known = indexes.get(key);
  if (known) known.push(index);
  else indexes.set(key, [index]);
}

/** Returns an index key that is equal for resources of the same kind and usually differs between kinds. */
function keyOf({ name, reservations, disk }: Resource): string {
  return `${name} ${reservations?.at(-1)?.role} ${disk?.persistence?.id}`;
}

/** The sum of any number of lists. */
export function sumResources(lists: Iterable<Resources>): Resources {
  const result: Resource[] = [];
  /** For each entry of `result`, the later resources of its kind. */
  const addends: (Resource[] | undefined)[] = [];
  for (const list of lists) {
    for (const resource of list) {
      if (isEmptyResource(resource)) continue;
      const index = result.findIndex((first) => isAddable(first, resource));
      if (index < 0) result.push(resource);
      else (addends[index] ??= []).push(resource);
    }
  }
  // The copy also saves memory. An array that has grown keeps 16 spare slots, and there is one such array per task.
  return result.map((first, index) => addAmounts(first, addends[index]));
}

/** Adds resources of one kind without intermediate sums, which would copy a list of ports once for each task. */
function addAmounts(first: Resource, others: Resources | undefined): Resource {
  if (!others) return first;
  if (first.type === "SCALAR") {
    const millis = others.reduce((sum, { scalar }) => sum + toMillis(scalar?.value ?? 0), toMillis(first.scalar?.value ?? 0));
    return withScalarMillis(first, millis);
  }
  if (first.type !== "RANGES") return others.reduce(addAmount, first);
  const more: Range[] = [];
  for (const { ranges } of others) for (const range of ranges?.range ?? []) more.push(range);
  return { ...first, ranges: { range: addRanges(first.ranges?.range ?? [], more) } };
}

function addTo(result: Resource[], resource: Resource): void {
  if (isEmptyResource(resource)) return;
  for (let i = 0; i < result.length; i++) {
    const other = result[i] as Resource;
    if (isAddable(other, resource)) {
      result[i] = addAmount(other, resource);
      return;
    }
  }
  result.push(resource);
}

/** Returns `left` - `right`. Resources that are not in `left` are ignored, and an entry that would become negative is removed. */
export function subtractResources(left: Resources, right: Resources): Resources {
  if (right.length === 0 || left.length === 0) return left;
  const result = [...left];
  for (const resource of right) subtractFrom(result, resource);
  return result;
}

function subtractFrom(result: Resource[], resource: Resource): void {
  if (isEmptyResource(resource)) return;
  for (let i = 0; i < result.length; i++) {
    const other = result[i] as Resource;
    if (!isSubtractable(other, resource)) continue;
    const rest = other.shared === undefined ? subtractAmount(other, resource) : undefined;
    if (rest === undefined || isEmptyResource(rest)) result.splice(i, 1);
    else result[i] = rest;
    return;
  }
}

/** Returns whether all of `right` can be subtracted from `left`. */
export function containsResources(left: Resources, right: Resources): boolean {
  if (right.length === 1) return left.some((resource) => containsResource(resource, right[0] as Resource));
  const remaining = [...left];
  for (const [i, resource] of right.entries()) {
    if (isEmptyResource(resource)) continue;
    if (!remaining.some((candidate) => containsResource(candidate, resource))) return false;
    // The subtraction is the expensive part, and it matters only to later entries with the same name.
    if (right.findLastIndex(({ name }) => name === resource.name) > i) subtractFrom(remaining, resource);
  }
  return true;
}

/** Returns whether `left` is of the same kind as `right` and has at least the same amount. */
export function containsResource(left: Resource, right: Resource): boolean {
  if (!isSubtractable(left, right)) return false;
  switch (left.type) {
    case "SCALAR":
      return toMillis(right.scalar?.value ?? 0) <= toMillis(left.scalar?.value ?? 0);
    case "RANGES":
      return rangesContain(left.ranges?.range ?? [], right.ranges?.range ?? []);
    case "SET":
      return setContains(left.set?.item ?? [], right.set?.item ?? []);
    default:
      return false;
  }
}

/** Returns whether both lists contain the same resources, in any order. */
export function resourcesEqual(left: Resources, right: Resources): boolean {
  if (left === right) return true;
  if (left.length !== right.length) return false;
  const rest = [...right];
  for (const resource of left) {
    const i = rest.findIndex((other) => resourceEqual(resource, other));
    if (i < 0) return false;
    rest.splice(i, 1);
  }
  return true;
}

/** Returns whether a resource is empty: a scalar that rounds to 0 thousandths, no ranges, or no items. */
export function isEmptyResource(resource: Resource): boolean {
  switch (resource.type) {
    case "SCALAR":
      return toMillis(resource.scalar?.value ?? 0) === 0;
    case "RANGES":
      return (resource.ranges?.range ?? []).length === 0;
    case "SET":
      return (resource.set?.item ?? []).length === 0;
    default:
      return false;
  }
}

/** Returns a copy of a scalar resource with a different amount, given in thousandths. */
export function withScalarMillis(resource: Resource, millis: number): Resource {
  return { ...resource, scalar: { value: fromMillis(millis) } };
}

function addAmount(left: Resource, right: Resource): Resource {
  switch (left.type) {
    case "SCALAR":
      return withScalarMillis(left, toMillis(left.scalar?.value ?? 0) + toMillis(right.scalar?.value ?? 0));
    case "RANGES":
      return { ...left, ranges: { range: addRanges(left.ranges?.range ?? [], right.ranges?.range ?? []) } };
    case "SET":
      return { ...left, set: { item: addSets(left.set?.item ?? [], right.set?.item ?? []) } };
    default:
      return left;
  }
}

function subtractAmount(left: Resource, right: Resource): Resource | undefined {
  switch (left.type) {
    case "SCALAR": {
      const millis = toMillis(left.scalar?.value ?? 0) - toMillis(right.scalar?.value ?? 0);
      return millis > 0 ? withScalarMillis(left, millis) : undefined;
    }
    case "RANGES":
      return { ...left, ranges: { range: subtractRanges(left.ranges?.range ?? [], right.ranges?.range ?? []) } };
    case "SET":
      return { ...left, set: { item: subtractSets(left.set?.item ?? [], right.set?.item ?? []) } };
    default:
      return left;
  }
}
