import { numberText } from "../../shared/language.ts";

export function hoursText(hours: number): string {
  return hours > 0 && hours < 0.005 ? `< ${numberText(0.01)}` : numberText(hours);
}

/** Formats a time in UTC, because the master sums usage by UTC days. */
export function utcText(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 16).replace("T", " ");
}

export function utcDate(timeMs: number): string {
  return utcText(timeMs).slice(0, 10);
}
