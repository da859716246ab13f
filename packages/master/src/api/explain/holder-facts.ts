import {
  addQuantities,
  isWithinRoles,
  type Quantities,
  quantitiesOf,
  quantitiesToNumbers,
  topLevelRole,
} from "@mesolite/resources";
import { isOverdue } from "../../sharing/survey.ts";
import { type FreeCapacity, only, positive } from "./free-capacity.ts";
import type { FactData, SharingQuery } from "./sharing-query.ts";
import { visibleNames, visibleRole } from "./visible-names.ts";

const maxHolders = 5;
const maxReservations = 3;

/** A framework's allocation of the scarce resources in one role. */
export interface Holding {
  readonly frameworkId: string;
  readonly role: string;
  readonly amounts: Quantities;
  /** The part of `amounts` that the framework keeps in overdue offers. */
  readonly offered: Quantities;
}

/** Returns the holders of the scarce resources, largest first. Offers that should return soon do not count. */
export function holdingsOf({ context, shares }: SharingQuery, scarce: readonly string[]): readonly Holding[] {
  const { state, allocator, nowMs } = context;
  const [recent, overdue] = [new Map<string, Quantities>(), new Map<string, Quantities>()];
  for (const offer of state.offers.values()) {
    const resources = offer.resources.filter(({ name }) => scarce.includes(name));
    if (resources.length === 0) continue;
    const [sums, key] = [isOverdue(offer, nowMs) ? overdue : recent, `${offer.role} ${offer.frameworkId}`];
    sums.set(key, addQuantities(sums.get(key) ?? new Map(), quantitiesOf(resources)));
  }
  const holdings = allocator.allocations(scarce).flatMap(({ frameworkId, role, amounts: all }) => {
    const key = `${role} ${frameworkId}`;
    const amounts = positive([...all].map(([name, millis]) => [name, millis - (recent.get(key)?.get(name) ?? 0)]));
    const size = shares.dominant((name) => amounts.get(name) ?? 0);
    return amounts.size === 0 ? [] : { frameworkId, role, amounts, offered: overdue.get(key) ?? new Map(), size };
  });
  return holdings.sort((a, b) => b.size - a.size);
}

export function holderFacts(query: SharingQuery, holdings: readonly Holding[], { reserved, scarce }: FreeCapacity): FactData[] {
  const { context } = query;
  const facts = holdings.slice(0, maxHolders).map((holding): FactData => {
    const names = visibleNames(context, holding);
    const isVisible = names.role === holding.role;
    return {
      kind: "holder",
      ...names,
      amounts: quantitiesToNumbers(holding.amounts),
      offered: quantitiesToNumbers(holding.offered),
      isPreemptible: isVisible && isWithinRoles(holding.role, context.state.flags.preemptibleRoles),
      isGuaranteed: isVisible && isWithinGuarantee(query, holding),
    };
  });
  const rest = holdings.slice(maxHolders);
  const restAmounts = rest.reduce((sum: Quantities, { amounts }) => addQuantities(sum, amounts), new Map());
  if (rest.length > 0) facts.push({ kind: "otherHolders", frameworks: rest.length, amounts: quantitiesToNumbers(restAmounts) });
  const reservations = [...reserved].flatMap(([role, all]): FactData[] => {
    const amounts = only(scarce, all);
    if (amounts.size === 0) return [];
    return [{ kind: "reserved", role: visibleRole(context.viewer, role), amounts: quantitiesToNumbers(amounts) }];
  });
  return [...facts, ...reservations.slice(0, maxReservations)];
}

/** Only top-level roles have a quota. Returns false if the caller may not view that quota. */
export function isWithinGuarantee({ context, shares }: SharingQuery, { role, amounts }: Holding): boolean {
  const top = topLevelRole(role);
  return context.viewer.may("get_quotas", top) && shares.entitlement(top, [...amounts.keys()]) === "guarantee";
}
