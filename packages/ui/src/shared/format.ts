import { numberText } from "./language.ts";
import { messages } from "./messages.ts";

/** "1.5 GiB" for a number of MiB. */
export function mib(value: number): string {
  if (value >= 1024 ** 2) return `${trim(Number((value / 1024 ** 2).toPrecision(3)))} TiB`;
  return value >= 1024 ? `${trim(value / 1024)} GiB` : `${trim(value)} MiB`;
}

/** At most two decimals, none when they are zero. */
export function trim(value: number): string {
  return numberText(value);
}

/** "3 min ago" for a moment in milliseconds since the epoch. */
export function ago(atMs: number, nowMs: number): string {
  return messages.ago(span(nowMs - atMs));
}

/** "3 min" for milliseconds. */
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
