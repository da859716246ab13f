import { err, ok, type Result } from "@mesolite/base";
import {
  containsResource,
  formatAmount,
  isEmptyResource,
  isReserved,
  isRevocable,
  normalize,
  type Resources,
  subtractResources,
  toPostRefinement,
  unallocate,
} from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";

/** A resource of which the offer has less than the task needs. Amounts are strings, such as `0.5` or `[8080-8080]`. */
export interface Shortfall {
  readonly name: string;
  readonly wanted: string;
  readonly offered: string;
}

export interface Taken {
  /** The offered resources that satisfy the request, with their reservations and allocation info. */
  readonly taken: Resources;
  readonly rest: Resources;
}

/**
 * Takes the resources that a task needs from an offer. A plain amount is taken from reserved resources first and then from
 * unreserved ones, but never from revocable resources or volumes. An entry with reservations, disk info or similar is taken only
 * from exactly matching resources.
 * @param offered normalized resources, such as the `rest` of an earlier call
 * @returns the taken and remaining resources, or all shortfalls if something is missing
 */
export function takeResources(offered: Resources, wanted: Resources): Result<Taken, readonly Shortfall[]> {
  let rest = offered;
  const taken: Resource[] = [];
  const shortfalls: Shortfall[] = [];
  for (const want of normalize(toPostRefinement(unallocate(wanted)))) {
    const parts = isPlain(want) ? takePlain(rest, want) : takeExact(rest, want);
    if (parts === undefined) shortfalls.push(shortfallOf(rest, want));
    else {
      taken.push(...parts);
      rest = subtractResources(rest, parts);
    }
  }
  return shortfalls.length > 0 ? err(shortfalls) : ok({ taken: normalize(taken), rest });
}

function isPlain(resource: Resource): boolean {
  return !isReserved(resource) && isPlainApartFromReservations(resource);
}

function isPlainApartFromReservations({ disk, revocable, shared, provider_id }: Resource): boolean {
  return disk === undefined && revocable === undefined && shared === undefined && provider_id === undefined;
}

/** Returns the offered entries that can satisfy a plain amount, reserved ones first. */
function sourcesOf(offered: Resources, want: Resource): Resources {
  const same = offered.filter(
    (entry) => entry.name === want.name && entry.type === want.type && isPlainApartFromReservations(entry),
  );
  return [...same.filter(isReserved), ...same.filter((entry) => !isReserved(entry))];
}

function takePlain(offered: Resources, want: Resource): readonly Resource[] | undefined {
  const parts: Resource[] = [];
  let missing = want;
  for (const source of sourcesOf(offered, want)) {
    const { reservations, allocation_info } = source;
    const bare: Resource = { ...source, reservations: undefined, allocation_info: undefined };
    if (containsResource(bare, missing)) return [...parts, { ...missing, reservations, allocation_info }]; // Usually the first offered entry covers the whole amount.
    const [left = missing] = subtractResources([missing], [bare]);
    // The amount taken from this entry is the difference between what was missing before and what is missing now.
    const [part] = subtractResources([missing], [left]);
    if (part !== undefined && !isEmptyResource(part)) parts.push({ ...part, reservations, allocation_info });
    missing = left;
  }
  return undefined;
}

function takeExact(offered: Resources, want: Resource): readonly Resource[] | undefined {
  const source = offered.find((entry) => containsResource({ ...entry, allocation_info: undefined }, want));
  return source && [{ ...want, allocation_info: source.allocation_info }];
}

function shortfallOf(offered: Resources, want: Resource): Shortfall {
  const isSameRevocable = (entry: Resource): boolean => isRevocable(want) && isRevocable(entry) && entry.name === want.name;
  const sources = isPlain(want) ? sourcesOf(offered, want) : offered.filter(isSameRevocable);
  const total = normalize(sources.map((entry) => ({ ...entry, reservations: undefined, allocation_info: undefined })))[0];
  return { name: want.name, wanted: formatAmount(want), offered: total === undefined ? "none" : formatAmount(total) };
}
