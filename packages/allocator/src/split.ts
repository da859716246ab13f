import { fromMillis, isPlainScalar, isReserved, isRevocable, toMillis, type Resource, type Resources } from "@mesolite/resources";
import { accumulate, type Amounts, type ResourceIndex, setAmount } from "./resource-index.ts";

/**
 * The allocator's representation of resources, without allocation roles. Plain scalars (unreserved, non-revocable, no disk or
 * provider) are stored as numbers. Everything else (ports, sets, reservations, disks) keeps its original objects.
 */
export interface Split {
  readonly plain: Amounts;
  readonly extras: Resources;
  /** All scalars, plain or not. Shares are computed from these. */
  readonly all: Amounts;
  /** All unreserved, non-revocable scalars. Quota and headroom apply to these. */
  readonly quota: Amounts;
}

const NONE: Resources = [];

export const EMPTY_SPLIT: Split = { plain: [], extras: NONE, all: [], quota: [] };

/** Splits normalized resources that have no allocation role. */
export function splitOf(resources: Resources, names: ResourceIndex): Split {
  const plain: number[] = [];
  const extras: Resource[] = [];
  for (const resource of resources) {
    if (!isPlainScalar(resource)) extras.push(resource);
    else {
      const r = names.numberOf(resource.name);
      setAmount(plain, r, (plain[r] ?? 0) + toMillis(resource.scalar?.value ?? 0));
    }
  }
  return makeSplit(plain, extras.length === 0 ? NONE : extras, names);
}

export function makeSplit(plain: Amounts, extras: Resources, names: ResourceIndex): Split {
  if (!hasScalars(extras)) return { plain, extras, all: plain, quota: plain };
  return {
    plain,
    extras,
    all: withScalars(plain, extras, names),
    quota: withScalars(plain, extras.filter(isQuotaScalar), names),
  };
}

function withScalars(plain: Amounts, extras: Resources, names: ResourceIndex): Amounts {
  const sum = [...plain];
  accumulate(sum, extraScalars(extras, names));
  return sum;
}

/** Sums the scalar resources in `extras`. Copies of the same shared volume count once. */
export function extraScalars(extras: Resources, names: ResourceIndex): number[] {
  const sum: number[] = [];
  const volumes = new Set<string>();
  for (const resource of extras) {
    if (resource.type !== "SCALAR") continue;
    if (resource.shared !== undefined) {
      const id = resource.disk?.persistence?.id ?? "";
      if (volumes.has(id)) continue;
      volumes.add(id);
    }
    const r = names.numberOf(resource.name);
    setAmount(sum, r, (sum[r] ?? 0) + toMillis(resource.scalar?.value ?? 0));
  }
  return sum;
}

/** Returns all non-revocable scalars. */
export function nonRevocableScalars({ plain, extras, all }: Split, names: ResourceIndex): Amounts {
  return extras.some(isRevocable)
    ? withScalars(
        plain,
        extras.filter((resource) => !isRevocable(resource)),
        names,
      )
    : all;
}

export function hasScalars(extras: Resources): boolean {
  for (const resource of extras) if (resource.type === "SCALAR") return true;
  return false;
}

/** Whether the resource is an unreserved, non-revocable scalar, which counts against quota and can be reduced by limits. */
export function isQuotaScalar(resource: Resource): boolean {
  return resource.type === "SCALAR" && !isReserved(resource) && !isRevocable(resource);
}

/** Converts plain amounts and extras back to resource objects with the given allocation role. */
export function joinAllocated(plain: Amounts, extras: Resources, names: ResourceIndex, allocation: { role: string }): Resources {
  const result: Resource[] = [];
  for (let r = 0; r < plain.length; r++) {
    const millis = plain[r] as number;
    if (millis <= 0) continue;
    result.push({
      name: names.names[r] as string,
      type: "SCALAR",
      scalar: { value: fromMillis(millis) },
      allocation_info: allocation,
    });
  }
  for (const extra of extras) result.push({ ...extra, allocation_info: allocation });
  return result;
}
