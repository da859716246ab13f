import { numberText } from "./language.ts";
import { messages } from "./messages.ts";

/** Formats a number of MiB, for example as "1.5 GiB". */
export function mib(value: number): string {
  if (value >= 1024 ** 2) return `${trim(Number((value / 1024 ** 2).toPrecision(3)))} TiB`;
  return value >= 1024 ? `${trim(value / 1024)} GiB` : `${trim(value)} MiB`;
}

/** Formats a number with at most two decimals and no trailing zeros. */
export function trim(value: number): string {
  return numberText(value);
}

/** Formats a timestamp in milliseconds since the epoch, for example as "3 min ago". */
export function ago(atMs: number, nowMs: number): string {
  return messages.ago(span(nowMs - atMs));
}

/** Formats a duration in milliseconds, for example as "3 min". */
export function span(ms: number): string {
  const secs = Math.max(0, Math.round(ms / 1000));
  if (secs < 60) return messages.seconds(secs);
  if (secs < 3600) return messages.minutes(Math.round(secs / 60));
  if (secs < 86_400) return messages.hours(Math.round(secs / 3600));
  return messages.days(Math.round(secs / 86_400));
}

export function bytes(value: number): string {
  if (value < 1024) return `${value} B`;
  if (value < 1024 ** 2) return `${trim(value / 1024)} KiB`;
  return mib(value / 1024 ** 2);
}
