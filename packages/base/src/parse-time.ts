import { parseDurationMs } from "./duration.ts";

const shortUnits: ReadonlyMap<string, string> = new Map([
  ["s", "secs"],
  ["m", "mins"],
  ["min", "mins"],
  ["h", "hrs"],
  ["d", "days"],
  ["w", "weeks"],
]);

/** The sign of the offset may be a space, which is what an unescaped `+` in a query becomes. */
const timePattern = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?)(Z|[-+ ]\d\d:\d\d)?)?$/;

/**
 * Parses `now`, a duration before now, a date, or a date and a time. A time without an offset is in UTC. A time before 1970 becomes
 * 0. Returns undefined for invalid text.
 */
export function parseTimeMs(text: string, nowMs: number): number | undefined {
  if (text === "now") return nowMs;
  if (text.length > 40) return undefined;
  const duration = parseDurationMs(text.replace(/[a-z]+$/, (unit) => shortUnits.get(unit) ?? unit));
  if (duration.ok) return duration.value < 0 ? undefined : Math.max(0, Math.round(nowMs - duration.value));
  const [, date, time = "00:00", offset = "Z"] = timePattern.exec(text) ?? [];
  const timeMs = Date.parse(`${date}T${time}${offset.replace(" ", "+")}`);
  if (date === undefined || Number.isNaN(timeMs)) return undefined;
  // Date.parse accepts February 31 as a day in March.
  return new Date(Date.parse(date)).toISOString().startsWith(date) ? Math.max(0, timeMs) : undefined;
}
