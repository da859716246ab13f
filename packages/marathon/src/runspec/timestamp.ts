import { err, ok, type Result } from "@mesolite/base";

/** Marathon's timestamps: ISO-8601, milliseconds, UTC, as in "2026-01-31T08:05:09.250Z". */
export function timestampOf(ms: number): string {
  return new Date(ms).toISOString();
}

/** Returns milliseconds since the epoch, or undefined if the text is not a valid date. */
export function msOfTimestamp(text: string): number | undefined {
  const ms = Date.parse(text);
  return Number.isNaN(ms) ? undefined : ms;
}

const dateTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/;

/** Parses a version from a client and returns its canonical form. The error message matches Marathon's. */
export function readVersion(text: string): Result<string> {
  const ms = dateTime.test(text) ? msOfTimestamp(text) : undefined;
  return ms === undefined
    ? err(`Invalid timestamp provided '${text}'. Expecting ISO-8601 datetime string.`)
    : ok(timestampOf(ms));
}
