import type { UsageHours, UsageReport } from "@mesolite/api";

export type Amount = keyof UsageHours;

/** The number of roles that get their own colour. */
const maxRoles = 4;

export interface Bar {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** One value for each of the chart's roles. */
  readonly values: readonly number[];
  readonly total: number;
}

/** Returns the stacked bars of a report. The last role is undefined if it stands for all remaining roles. */
export function barsOf({ series = [] }: UsageReport, amount: Amount): { roles: (string | undefined)[]; bars: Bar[] } {
  const totals = new Map<string | undefined, number>();
  for (const row of series.flatMap(({ roles }) => roles))
    if (row[amount] > 0) totals.set(row.role, (totals.get(row.role) ?? 0) + row[amount]);
  const largest = [...totals].filter(([role]) => role !== undefined).sort(([, left], [, right]) => right - left);
  const roles = largest.slice(0, maxRoles).map(([role]) => role);
  if (roles.length < totals.size) roles.push(undefined);
  const bars = series.map(({ sinceMs, untilMs, roles: rows }) => {
    const shownAs = (role: string | undefined): string | undefined => (roles.includes(role) ? role : undefined);
    const values = roles.map((role) => rows.reduce((sum, row) => (shownAs(row.role) === role ? sum + row[amount] : sum), 0));
    return { sinceMs, untilMs, values, total: values.reduce((sum, value) => sum + value, 0) };
  });
  return { roles, bars };
}

/** Returns a round number that is at least `value`, for the top of the axis. */
export function axisTop(value: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 0.02)));
  return power * ([1, 2, 4, 6, 8].find((digit) => digit * power >= Math.max(value, 0.02)) ?? 10);
}
