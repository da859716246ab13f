import { constraintOperators } from "@mesolite/api";
import { compilePattern } from "@mesolite/base/pattern";
import { violation, type Violation } from "./failure.ts";

/**
 * Matches Java's character class unions and intersections (`[a-c[x-z]]`, `[a-z&&[^b]]`), which RE2 would silently interpret
 * differently.
 */
const setWithinSet = /(?<!\\)\[[^\]]*(?:&&|(?<!\\)\[)/;

export function validateConstraints(constraints: readonly (readonly string[])[]): readonly Violation[] {
  return constraints.flatMap((constraint, i) => {
    const message = problemOf(constraint);
    return message === undefined ? [] : [violation(`/constraints(${i})`, message)];
  });
}

function problemOf([field, operator, value]: readonly string[]): string | undefined {
  if (!field || !operator) return "Missing field and operator";
  switch (operator) {
    case "UNIQUE":
      return value === undefined ? undefined : "UNIQUE must not have a value";
    case "CLUSTER":
      return undefined;
    case "GROUP_BY":
      return value === undefined || /^\d+$/.test(value) ? undefined : "GROUP_BY takes a whole number, or no value";
    case "MAX_PER":
      return value !== undefined && /^\d+$/.test(value) ? undefined : "MAX_PER needs a whole number";
    case "LIKE":
    case "UNLIKE":
      return likeProblem(operator, value);
    case "IS":
      return value === undefined ? "IS needs a value" : undefined;
    default:
      return `unknown operator ${operator}, expected one of ${constraintOperators.join(", ")}`;
  }
}

function likeProblem(operator: string, value: string | undefined): string | undefined {
  if (!value) return `${operator} needs a regular expression`;
  if (setWithinSet.test(value)) return `'${value}' has a nested character class, which is not supported`;
  const pattern = compilePattern(value);
  return pattern.ok ? undefined : `'${value}' ${pattern.error}`;
}
