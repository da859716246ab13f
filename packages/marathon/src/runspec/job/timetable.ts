/**
 * When a schedule is due, by the clocks of its time zone. On the days when those change, a fixed time behaves as crontab's does: one in the hour
 * that is missing comes as soon as that is over, one in the hour that comes twice is due once. `*` and steps follow the time that passes.
 */
import { type NextTime, readCron } from "./read-cron.ts";

export interface Timetable {
  /** Minute, hour, day of the month, month, weekday and, if wanted, year; or a name such as `@daily`. */
  readonly cron: string;
  /** Of the IANA database, such as `Europe/Berlin`. */
  readonly timezone: string;
}

/** The longest useful ones are lists of minutes and hours. */
const longestCron = 200;

/** Zones, and timetables, that are remembered. */
const mostKnown = 1_000;

/** Without what the library takes for a single date, and for either of two days. */
const fields = /^(?:[\w*?,/#-]+\s+){4,5}[\w*?,/#-]+$/;
const nicknames = /^@(?:hourly|daily|midnight|weekly|monthly|yearly|annually)$/i;

/** @returns what is wrong with a schedule's time, by field; nothing when it will be due some day */
export function timetableProblem(timetable: Timetable, nowMs: number): { readonly cron?: string; readonly timezone?: string } {
  const { cron, timezone } = timetable;
  if (!isTimezone(timezone))
    return { timezone: `"${timezone.slice(0, 60)}" is not a valid time zone: expected a name such as Europe/Berlin or UTC` };
  if (cron.length > longestCron || !(fields.test(cron.trim()) || nicknames.test(cron.trim())))
    return {
      cron: "expected five fields: minute, hour, day of month, month and day of week; for example, 0 3 * * 1-5 is 03:00 from Monday to Friday",
    };
  const year = cron.trim().split(/\s+/)[5];
  if (year !== undefined && !/\d{4}|^[*/]/.test(year))
    return { cron: "the sixth field is the year, and seconds are not supported; for example, 0 2 * * * is 02:00 every day" };
  try {
    return nextAfter(timetable, nowMs) === undefined ? { cron: "is never due: it matches no date in the future" } : {};
  } catch (error) {
    return { cron: error instanceof Error ? error.message.replace(/^CronPattern: /, "") : String(error) };
  }
}

/** To find one takes a millisecond. There are some 600 names. */
const timezones = new Set<string>();

function isTimezone(name: string): boolean {
  if (timezones.has(name)) return true;
  try {
    Intl.DateTimeFormat("en", { timeZone: name });
  } catch {
    return false;
  }
  if (timezones.size < mostKnown) timezones.add(name);
  return true;
}

interface Known {
  readonly patterns: readonly NextTime[];
  /** The last two answers: jobs with the same timetable ask what was due, and what is next. */
  gaps: readonly Gap[];
}

/** Nothing is due between the two. */
interface Gap {
  readonly afterMs: number;
  readonly nextMs: number | undefined;
}

/** To read a timetable takes 0.3 ms, and thousands of jobs may have the same one. */
const known = new Map<string, Known>();
/** The patterns in `known`. Each takes about 80 KB, and an expression with `L-n` has up to five. */
let knownPatterns = 0;

/** The first time after a moment at which a schedule is due; undefined when that never comes. @throws for a timetable that has a problem */
export function nextAfter(timetable: Timetable, afterMs: number): number | undefined {
  const entry = knownOf(timetable);
  const gap = entry.gaps.find((one) => afterMs >= one.afterMs && afterMs < (one.nextMs ?? Infinity));
  if (gap) return gap.nextMs;
  const times = entry.patterns.flatMap((next) => next(afterMs) ?? []);
  const nextMs = times.length > 0 ? Math.min(...times) : undefined;
  entry.gaps = [{ afterMs, nextMs }, ...entry.gaps.slice(0, 1)];
  return nextMs;
}

function knownOf({ cron, timezone }: Timetable): Known {
  const key = `${timezone} ${cron}`;
  const found = known.get(key);
  if (found) return found;
  if (knownPatterns >= mostKnown) {
    known.clear();
    knownPatterns = 0;
  }
  const entry: Known = { patterns: readCron(cron.trim(), timezone), gaps: [] };
  knownPatterns += Math.max(1, entry.patterns.length);
  known.set(key, entry);
  return entry;
}
