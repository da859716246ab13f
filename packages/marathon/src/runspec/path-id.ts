import { invalidIdError } from "@mesolite/api/errors";
import { err, ok, type Result } from "@mesolite/base";

/** A path segment is either dot-separated labels of lowercase letters, digits and inner hyphens, or `.` or `..`. */
const label = "([a-z0-9]|[a-z0-9][a-z0-9\\-]*[a-z0-9])";
const segmentPattern = `^((${label}\\.)*${label}|(\\.|\\.\\.)$)$`;
const segment = new RegExp(segmentPattern);
/** An ID that ends with one of these segments would be shadowed by a REST route. */
const reservedLast = new Set(["restart", "tasks", "versions", ".", ".."]);

/** Resolves an ID against the absolute ID `base`, including `.` and `..` segments. This never fails, so validate the ID first. */
export function absoluteId(id: string, base = "/"): string {
  const parts = id.startsWith("/") ? [] : segmentsOf(base);
  for (const part of segmentsOf(id)) {
    if (part === "..") parts.pop();
    else if (part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`;
}

export function segmentsOf(id: string): string[] {
  return id.split("/").filter((part) => part !== "");
}

/** Checks every segment of an app's or group's id (absolute or relative). */
export function checkId(id: string): Result<string> {
  const parts = segmentsOf(id);
  if (parts.length > maxIdLevels) return err(`must not have more than ${maxIdLevels} levels`);
  return parts.every((part) => segment.test(part)) ? ok(id) : err(invalidIdError);
}

/** Checks an app's ID like {@link checkId}, and also rejects the root and IDs whose last segment is reserved. */
export function checkAppId(id: string): Result<string> {
  const last = segmentsOf(id).at(-1);
  if (last === undefined) return err("must not be root");
  if (reservedLast.has(last)) return err(`must not end with any of [${[...reservedLast].join(", ")}]`);
  return checkId(id);
}

/** "/a/b" -> "/a"; "/a" -> "/". The root is its own parent. */
export function parentId(id: string): string {
  return `/${segmentsOf(id).slice(0, -1).join("/")}`;
}

/** No app has a deeper ID, because of its length. */
const maxIdLevels = 100;

/**
 * All groups above an id, nearest last: "/a/b/c" -> ["/", "/a", "/a/b"]. The list is incomplete for an ID that is too deep to be
 * valid, because it would take quadratic time.
 */
export function ancestorsOf(id: string): string[] {
  const parts = segmentsOf(id).slice(0, maxIdLevels);
  return parts.map((_, i) => `/${parts.slice(0, i).join("/")}`);
}

/** True when `id` is `group` itself or lies below it. */
export function isWithin(id: string, group: string): boolean {
  return group === "/" || id === group || id.startsWith(`${group}/`);
}

/** "/a/b" -> "a_b", the prefix of task IDs. */
export function underscoredId(id: string): string {
  return segmentsOf(id).join("_");
}

/** "/a/b" -> "b.a": TaskInfo.name and DiscoveryInfo.name. */
export function hostnameOf(id: string): string {
  return segmentsOf(id).reverse().join(".");
}

/** Whether this is the ID of the app that represents a job run. See `runSpecId`. */
export function isRunSpecId(id: string): boolean {
  return /[A-Z]/.test(id);
}
