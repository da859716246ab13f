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
  switch (operator) {
    case "UNIQUE":
      return !placed.includes(found);
    case "CLUSTER":
      return value ? found === value : placed.every((other) => other === found);
    case "GROUP_BY":
      return fitsGroupBy(found, Number(value ?? 0), placed);
    case "MAX_PER":
      return placed.filter((other) => other === found).length < Number(value);
    case "LIKE":
      return patternOf(value ?? "")?.matches(found) === true;
    case "UNLIKE":
      return patternOf(value ?? "")?.matches(found) === false;
    case "IS":
      return sameValue(value ?? "", found);
    default:
      return false;
  }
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
