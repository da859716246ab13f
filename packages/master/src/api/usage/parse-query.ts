import { err, ok, oneLine, parseTimeMs, type Result } from "@mesolite/base";
import { validateRole } from "@mesolite/resources";
import { dayMs, hourMs } from "../../usage/buckets.ts";

export interface ParsedUsageQuery {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly role: string | undefined;
  readonly isByFramework: boolean;
  readonly limit: number;
  readonly stepMs: number | undefined;
}

/** Parses the query of GET /usage. The error names the invalid parameter. */
export function parseUsageQuery(query: ReadonlyMap<string, string>, nowMs: number): Result<ParsedUsageQuery> {
  const invalid = (name: string, expected: string): Result<never> =>
    err(`Invalid '${name}' value "${oneLine(query.get(name) ?? "", 100)}": expected ${expected}`);
  const aTime = "a duration such as 12h or 7d, a date such as 2026-12-01, or a time such as 2026-12-01T08:00Z";
  const untilMs = parseTimeMs(query.get("until") ?? "now", nowMs);
  if (untilMs === undefined) return invalid("until", aTime);
  const since = query.get("since");
  const sinceMs = since === undefined ? Math.max(0, Math.min(untilMs, nowMs) - 7 * dayMs) : parseTimeMs(since, nowMs);
  if (sinceMs === undefined) return invalid("since", aTime);
  if (sinceMs >= nowMs) return invalid("since", `a time in the past; the master's time is ${new Date(nowMs).toISOString()}`);
  if (sinceMs >= untilMs) return invalid("until", `a time after the start of the period, ${new Date(sinceMs).toISOString()}`);
  const [role, groupBy = "role", limit, step] = ["role", "group_by", "limit", "step"].map((name) => query.get(name));
  if (role !== undefined && validateRole(role) !== undefined) return invalid("role", "a role name, such as eng or eng/batch");
  if (groupBy !== "role" && groupBy !== "framework") return invalid("group_by", "role or framework");
  if (limit !== undefined && !/^\d{1,9}$/.test(limit)) return invalid("limit", "a number of frameworks");
  if (step !== undefined && step !== "hour" && step !== "day") return invalid("step", "hour or day");
  const stepMs = step && (step === "hour" ? hourMs : dayMs);
  return ok({ sinceMs, untilMs, role, isByFramework: groupBy === "framework", limit: Number(limit ?? Infinity), stepMs });
}
