import { parseDurationMs, type Result } from "@mesolite/base";

/** As people write them, and as these programs print them; the flags of daemons know only the long ones. */
const short: Readonly<Record<string, string>> = { s: "secs", m: "mins", min: "mins", h: "hrs", d: "days", w: "weeks" };

/** `30s`, `5 min`, `10mins` in milliseconds. */
export function typedDurationMs(text: string): Result<number> {
  return parseDurationMs(text.replace(/(?<=\d\s*)(s|m|min|h|d|w)\s*$/, (unit) => short[unit.trim()] ?? unit));
}
