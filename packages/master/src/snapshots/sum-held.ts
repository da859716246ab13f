import { addResources, fromMillis, type Resource, type Resources, sumResources, toMillis } from "@mesolite/resources";

/** The number of tasks between two yields. Adding the port of a task takes up to several microseconds. */
const listsPerSlice = 250;

/**
 * A fast `sumResources` for many tasks, which yields between slices. Most resources are plain scalars identified by role and
 * name, and are summed as numbers (about 10 ms for 100,000 tasks). Only the rest goes through the resource algebra.
 */
export function* sumHeld(lists: Iterable<Resources>): Generator<void, Resources, undefined> {
  const plain = new Map<string | undefined, Map<string, number>>();
  let others: Resources = [];
  const pending: Resource[] = [];
  let count = 0;
  for (const list of lists) {
    for (const resource of list) {
      if (isPlain(resource)) addPlain(plain, resource);
      else pending.push(resource);
    }
    if (++count % listsPerSlice !== 0) continue;
    others = addResources(others, sumResources([pending.splice(0)]));
    yield;
  }
  const sums: Resource[] = [];
  for (const [role, amounts] of plain) {
    const allocation_info = role === undefined ? undefined : { role };
    for (const [name, millis] of amounts)
      sums.push({ name, type: "SCALAR", scalar: { value: fromMillis(millis) }, allocation_info });
  }
  return sumResources([sums, others, pending]);
}

function isPlain(resource: Resource): boolean {
  const { scalar, reservations, disk, revocable, shared, provider_id, reservation, role } = resource;
  if (scalar === undefined || (reservations !== undefined && reservations.length > 0)) return false;
  return (disk ?? revocable ?? shared ?? provider_id ?? reservation ?? role) === undefined;
}

function addPlain(plain: Map<string | undefined, Map<string, number>>, resource: Resource): void {
  const role = resource.allocation_info?.role;
  const amounts = plain.get(role) ?? new Map<string, number>();
  if (amounts.size === 0) plain.set(role, amounts);
  amounts.set(resource.name, (amounts.get(resource.name) ?? 0) + toMillis(resource.scalar?.value ?? 0));
}
