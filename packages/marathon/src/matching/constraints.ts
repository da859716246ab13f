import { patternOf } from "@mesolite/base/pattern";
import { formatScalar } from "@mesolite/resources";
import { constraintValue, type Place } from "./constraint-value.ts";

/**
 * The values of a constraint's field on the agents of the placed instances. There is one entry for each placed instance of the same
 * configuration.
 */
export type Placed = readonly (string | undefined)[];

/**
 * Whether an agent satisfies a constraint.
 * @param constraint a validated [field, operator, value?] tuple
 * @param placed the field's values for the other instances
 */
export function meetsConstraint(constraint: readonly string[], place: Place, placed: Placed): boolean {
  const [field = "", operator = "", value] = constraint;
  const found = constraintValue(place, field);
  // An agent without the attribute satisfies only UNLIKE.
  if (found === undefined) return operator === "UNLIKE";
  const names = (): string[] => namesOf(place, field, found);
  switch (operator) {
    case "UNIQUE":
      return !placed.includes(found);
    case "CLUSTER":
      return value ? names().includes(value) : placed.every((other) => other === found);
    case "GROUP_BY":
      return fitsGroupBy(found, Number(value ?? 0), placed);
    case "MAX_PER":
      return placed.filter((other) => other === found).length < Number(value);
    case "LIKE":
      return names().some((name) => patternOf(value ?? "")?.matches(name) === true);
    case "UNLIKE":
      return names().every((name) => patternOf(value ?? "")?.matches(name) === false);
    case "IS":
      return names().some((name) => sameValue(value ?? "", name));
    default:
      return false;
  }
}

/** Whether the result of a constraint can depend on the placed instances. Listing them for each launch takes quadratic time. */
export function dependsOnPlaced([, operator]: readonly string[]): boolean {
  return operator !== "LIKE" && operator !== "UNLIKE" && operator !== "IS";
}

/** In a cluster from `mesolite init`, a host name is an IP address, and users know the machine by its name. */
function namesOf(place: Place, field: string, found: string): string[] {
  const isAddress = (field === "hostname" || field === "@hostname") && /^[\d.]+$|:/.test(found);
  const machine = isAddress ? constraintValue(place, "machine") : undefined;
  return machine === undefined ? [found] : [found, machine];
}

/**
 * Evaluates GROUP_BY with the same algorithm as all Marathon releases. A new group is always allowed. An existing group may grow
 * if it is among the smallest and there are at least `wantedGroups` groups.
 */
function fitsGroupBy(found: string, wantedGroups: number, placed: Placed): boolean {
  const sizes = new Map<string, number>();
  for (const value of placed) if (value !== undefined) sizes.set(value, (sizes.get(value) ?? 0) + 1);
  const mine = sizes.get(found);
  if (mine === undefined) return true;
  return sizes.size >= wantedGroups && mine === Math.min(...sizes.values());
}

/** Scalars are compared as numbers, so "2" equals "2.0". */
function sameValue(wanted: string, found: string): boolean {
  if (wanted === found) return true;
  const number = Number(wanted);
  return wanted.trim() !== "" && !Number.isNaN(number) && formatScalar(number) === found;
}
