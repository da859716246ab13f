/** Validation shared by the rules and the policies of an ACL file. */
import { nearestNames } from "@mesolite/base";

/** Accepts `/`, `/eng/web`, `/eng/%`, `/%`, `/eng/pr-%` and `/eng/_blobs/%`. */
export function appProblem(path: string): string | undefined {
  if (path === "/" || /^(\/[a-z0-9.-]+)*((\/_blobs)?\/%|\/[a-z0-9.-]+%?)$/.test(path)) return undefined;
  return `"${path}" is not a valid app or group ID: expected an ID such as /eng/web, or /eng/% for everything under /eng`;
}

export function isStringArray(values: unknown): values is readonly string[] {
  return Array.isArray(values) && values.every((value) => typeof value === "string");
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function unknownMemberIn(value: Readonly<Record<string, unknown>>, known: readonly string[]): string | undefined {
  const unknown = Object.keys(value).find((name) => !known.includes(name));
  return unknown === undefined ? undefined : `unknown field "${unknown}"${suggestionFor(unknown, known)}`;
}

/** Returns `: did you mean x or y?` if there are similar names, or otherwise lists the valid names if there are few. */
export function suggestionFor(name: string, known: readonly string[]): string {
  const near = nearestNames(name, known);
  if (near.length > 0) return `: did you mean ${near.join(" or ")}?`;
  return known.length > 10 ? "" : `: expected one of ${known.join(", ")}`;
}
