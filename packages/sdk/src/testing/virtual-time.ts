import { parseDurationMs } from "@mesolite/base";

/**
 * A virtual duration: milliseconds, or a string such as `"500ms"`, `"75s"`, `"5m"`, `"1h"`, `"7d"` or the Mesos form `"10mins"`.
 */
export type VirtualTime = number | string;

const shortUnits: Readonly<Record<string, string>> = { s: "secs", m: "mins", min: "mins", h: "hrs", d: "days" };

/** @throws TypeError if the value is not a duration, or is negative */
export function virtualMs(time: VirtualTime): number {
  const ms = typeof time === "number" ? time : textMs(time);
  if (!Number.isFinite(ms) || ms < 0) throw new TypeError(`expected a duration of at least 0 ms, got ${time}`);
  return Math.round(ms);
}

function textMs(text: string): number {
  const parsed = parseDurationMs(text.replace(/[a-z]+\s*$/, (unit) => shortUnits[unit.trim()] ?? unit));
  if (!parsed.ok) throw new TypeError(`expected milliseconds, or a string such as "75s", "5m" or "10mins", got "${text}"`);
  return parsed.value;
}
