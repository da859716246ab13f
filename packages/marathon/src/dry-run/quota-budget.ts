import type { App } from "../runspec/app/app.ts";
import { scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { QuotaLack } from "../explain/causes.ts";
import type { Prospects } from "./available-capacity.ts";

/** What quota leaves a role, over all agents. Amounts of names that are absent are not limited. */
export interface Budget {
  readonly role: string;
  readonly quotaLimit: Record<string, number>;
  readonly headroom: Record<string, number>;
}

export function budgetOf({ role, limitLeft, headroomLeft }: Prospects): Budget {
  return { role, quotaLimit: { ...limitLeft }, headroom: { ...headroomLeft } };
}

/** @param tasks how many more there are; negative: some have ended */
export function spend({ quotaLimit, headroom }: Budget, app: App, tasks: number): void {
  for (const left of [quotaLimit, headroom])
    for (const name of scalarNames) if (left[name] !== undefined) left[name] -= tasks * wantedAmount(app, name);
}

/** What keeps one more task from being launched wherever there is room. */
export function lackOf(budget: Budget, app: App): QuotaLack | undefined {
  for (const kind of ["quotaLimit", "headroom"] as const) {
    // Thousandths count: a rest of arithmetic lacks nothing.
    const lacking = scalarNames
      .map((name) => [name, Math.round((wantedAmount(app, name) - (budget[kind][name] ?? Infinity)) * 1000) / 1000] as const)
      .filter(([, amount]) => amount > 0);
    if (lacking.length > 0) return { kind, role: budget.role, lacking: Object.fromEntries(lacking) };
  }
  return undefined;
}
