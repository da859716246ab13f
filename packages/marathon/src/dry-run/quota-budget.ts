import type { App } from "../runspec/app/app.ts";
import { scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { QuotaLack } from "../explain/causes.ts";
import type { AvailableCapacity } from "./available-capacity.ts";

/** The remaining cluster-wide quota of a role. Resources that are absent are unlimited. */
export interface Budget {
  readonly role: string;
  readonly quotaLimit: Record<string, number>;
  readonly headroom: Record<string, number>;
}

export function budgetOf({ role, limitLeft, headroomLeft }: AvailableCapacity): Budget {
  return { role, quotaLimit: { ...limitLeft }, headroom: { ...headroomLeft } };
}

/** @param tasks the number of added tasks; negative for tasks that were stopped */
export function spend({ quotaLimit, headroom }: Budget, app: App, tasks: number): void {
  for (const left of [quotaLimit, headroom])
    for (const name of scalarNames) if (left[name] !== undefined) left[name] -= tasks * wantedAmount(app, name);
}

/** Returns the quota shortfall that prevents launching one more task on any agent. */
export function quotaShortfall(budget: Budget, app: App): QuotaLack | undefined {
  for (const kind of ["quotaLimit", "headroom"] as const) {
    // Round to thousandths, so that floating-point errors do not count as a shortfall.
    const lacking = scalarNames
      .map((name) => [name, Math.round((wantedAmount(app, name) - (budget[kind][name] ?? Infinity)) * 1000) / 1000] as const)
      .filter(([, amount]) => amount > 0);
    if (lacking.length > 0) return { kind, role: budget.role, lacking: Object.fromEntries(lacking) };
  }
  return undefined;
}

/** Charges what an instance needs beyond its reservation, unless that exceeds the role's limit. */
export function spendAmounts(
  { role, quotaLimit }: Budget,
  amounts: readonly { readonly name: string; readonly amount: number }[],
): QuotaLack | undefined {
  const lacking = amounts
    .map(({ name, amount }) => [name, Math.round((amount - (quotaLimit[name] ?? Infinity)) * 1000) / 1000] as const)
    .filter(([, amount]) => amount > 0);
  if (lacking.length > 0) return { kind: "quotaLimit", role, lacking: Object.fromEntries(lacking) };
  for (const { name, amount } of amounts) if (quotaLimit[name] !== undefined) quotaLimit[name] -= amount;
  return undefined;
}
