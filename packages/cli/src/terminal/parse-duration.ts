import { parseDurationMs, type Result } from "@mesolite/base";

/** The short units that users type and that the commands print. Daemon flags accept only the long units. */
const short: Readonly<Record<string, string>> = { s: "secs", m: "mins", min: "mins", h: "hrs", d: "days", w: "weeks" };

/** Parses a duration such as `30s`, `5 min` or `10mins` into milliseconds. */
export function typedDurationMs(text: string): Result<number> {
  return parseDurationMs(text.replace(/(?<=\d\s*)(s|m|min|h|d|w)\s*$/, (unit) => short[unit.trim()] ?? unit));
}
