import { Cron, CronPattern } from "croner";
import { plainCronFields } from "./cron-syntax.ts";

/** Returns the first matching time after `afterMs`, or undefined if there is none. */
export type NextTime = (afterMs: number) => number | undefined;

/**
 * Months grouped by their number of days. The cron library does not support `L-n` (n days before the last day of the month), but
 * within each group `L-n` is a fixed day.
 */
const monthGroups: readonly { readonly days: number; readonly months: readonly number[] }[] = [
  { days: 31, months: [1, 3, 5, 7, 8, 10, 12] },
  { days: 30, months: [4, 6, 9, 11] },
  { days: 29, months: [2] },
  { days: 28, months: [2] },
];

/**
 * The maximum number of years to search for a February with a given number of days (28 or 29). Leap years are at most 8 years
 * apart. A search can therefore reach this limit only if the expression's year field excludes the suitable years.
 */
const maxFebruaries = 16;

const beforeLastDay = /^L-(\d+)$/i;

/**
 * Parses a cron expression into patterns. The expression is due whenever any of the patterns is due.
 * @throws Error for an invalid expression
 */
export function readCron(cron: string, timezone: string): readonly NextTime[] {
  const fields = plainCronFields(cron);
  const items = fields[2]?.split(",") ?? [];
  const offsets = items.flatMap((item) => beforeLastDay.exec(item)?.[1] ?? []).map(Number);
  if (offsets.length === 0) return [patternOf(fields, timezone)];
  const otherDays = items.filter((item) => !beforeLastDay.test(item));
  const patterns = otherDays.length > 0 ? [patternOf(fields.with(2, otherDays.join()), timezone)] : [];
  const allowedMonths = new CronPattern(`* * * ${fields[3]} *`).month;
  for (const { days, months } of monthGroups) {
    const dayField = offsets.flatMap((offset) => (offset < days ? days - offset : [])).join();
    const monthField = months.filter((month) => allowedMonths[month - 1]).join();
    if (dayField === "" || monthField === "") continue;
    const next = patternOf(fields.with(2, dayField).with(3, monthField), timezone);
    patterns.push(days < 30 ? inFebruariesOf(days, next) : next);
  }
  return patterns;
}

/**
 * The cron library has no side effects here: it sets no timer because it gets no callback, and it reads no clock because it gets
 * a start time.
 */
function patternOf(fields: readonly string[], timezone: string): NextTime {
  const isNickname = fields.length === 1;
  const options = { timezone, domAndDow: true, fixedTimeRule: "no-wildcard", mode: isNickname ? "5-part" : "7-part" } as const;
  const cron = new Cron((isNickname ? fields : ["0", ...fields]).join(" "), options);
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime();
}

/** Restricts a pattern for February to the years in which February has this many days. */
function inFebruariesOf(days: number, next: NextTime): NextTime {
  return (afterMs) => {
    let atMs = next(afterMs);
    for (let tries = 0; atMs !== undefined && tries < maxFebruaries; tries++) {
      const year = new Date(atMs).getUTCFullYear();
      if (new Date(Date.UTC(year, 2, 0)).getUTCDate() === days) return atMs;
      atMs = next(Date.UTC(year, 3));
    }
    return undefined;
  };
}
