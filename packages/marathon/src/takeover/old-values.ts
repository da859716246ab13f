/** Converts values that occur in several of Apache Marathon's stored messages. */
import type { Label, marathonStorage, Parameter } from "@mesolite/wire";
import type { RawPortMapping } from "../runspec/app/app.ts";
import { msOfTimestamp } from "../runspec/timestamp.ts";

/**
 * Parses an Apache Marathon timestamp to milliseconds. Version names omit trailing zeros of the fraction (`…:09.25Z`, `…:09Z`).
 */
export function msOfOldTime(text: string): number | undefined {
  return /^\d{4}-\d\d-\d\dT/.test(text) ? msOfTimestamp(text) : undefined;
}

export function recordOf(pairs: readonly (Label | Parameter)[] | undefined): Record<string, string> {
  return Object.fromEntries((pairs ?? []).map(({ key, value = "" }) => [key, value]));
}

export function constraintOf({ field, operator, value }: marathonStorage.Constraint): string[] {
  return value === undefined ? [field, operator] : [field, operator, value];
}

export function protocolOf(text: string | undefined): RawPortMapping["protocol"] {
  if (text === "tcp,udp") return "udp,tcp";
  return text === "udp" || text === "udp,tcp" ? text : "tcp";
}
