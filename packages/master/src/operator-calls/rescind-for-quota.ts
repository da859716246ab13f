import {
  isReserved,
  isRevocable,
  type Limits,
  limitsFromNumbers,
  type Quantities,
  quantitiesContain,
  quantitiesFromNumbers,
  toMillis,
  topLevelRole,
  withinLimits,
} from "@mesolite/resources";
import type { quota, Value_Scalar } from "@mesolite/wire";
import { rescindOffers } from "../offers/recover-offers.ts";
import type { OfferRecord } from "../state/offer.ts";
import type { Turn } from "../turn.ts";

export function guaranteesOf({ guarantees = {} }: quota.QuotaConfig): Quantities {
  return quantitiesFromNumbers(plain(guarantees));
}

export function limitsOf({ limits = {} }: quota.QuotaConfig): Limits {
  return limitsFromNumbers(plain(limits));
}

function plain(scalars: Readonly<Record<string, Value_Scalar>>): Record<string, number> {
  return Object.fromEntries(Object.entries(scalars).map(([name, { value }]) => [name, value]));
}

/**
 * Rescinds only as many offers as the new quotas require. First, each role's own offers are rescinded until the role is within its
 * limits. Then, if the role's guarantee is not yet satisfied, offers to other roles are rescinded until they cover the difference.
 * Resources that are already free do not count toward the difference, because other roles may be offered them in the meantime.
 */
export function rescindForQuota(turn: Turn, configs: readonly quota.QuotaConfig[]): void {
  const offers = [...turn.state.offers.values()].filter((offer) => !offer.accepted);
  const own = byTopLevelRole(offers);
  const taken = new Set<OfferRecord>();
  for (const config of configs) {
    const held = new Map(turn.allocator.chargedTo(config.role));
    for (const offer of own.get(config.role) ?? []) if (taken.has(offer)) count(held, offer, -1);
    const limits = limitsOf(config);
    for (const offer of own.get(config.role) ?? []) {
      if (withinLimits(held, limits)) break;
      if (taken.has(offer)) continue;
      taken.add(offer);
      count(held, offer, -1);
    }
    const guarantees = guaranteesOf(config);
    for (const offer of offers) {
      if (quantitiesContain(held, guarantees)) break;
      if (taken.has(offer) || topLevelRole(offer.role) === config.role) continue;
      taken.add(offer);
      count(held, offer, 1);
    }
  }
  rescindOffers(turn, [...taken]);
}

/** Returns a role's quota consumption, excluding resources that are only offered. */
export function consumedBy({ state, allocator }: Turn, role: string): Quantities {
  const consumed = new Map(allocator.chargedTo(role));
  for (const offer of state.offers.values()) {
    if (!offer.accepted && topLevelRole(offer.role) === role) count(consumed, offer, -1);
  }
  return new Map([...consumed].filter(([, millis]) => millis > 0));
}

/** Groups offers by top-level role. Only top-level roles have a quota, which also covers their sub-roles. */
function byTopLevelRole(offers: readonly OfferRecord[]): ReadonlyMap<string, readonly OfferRecord[]> {
  const found = new Map<string, OfferRecord[]>();
  for (const offer of offers) {
    const role = topLevelRole(offer.role);
    const known = found.get(role);
    if (known) known.push(offer);
    else found.set(role, [offer]);
  }
  return found;
}

/**
 * Adds or subtracts the part of an offer that counts against quota. Reserved resources are skipped, because they always count
 * against quota, even when they are not offered.
 */
function count(into: Map<string, number>, { resources }: OfferRecord, factor: 1 | -1): void {
  for (const resource of resources) {
    if (resource.type !== "SCALAR" || isReserved(resource) || isRevocable(resource)) continue;
    const millis = toMillis(resource.scalar?.value ?? 0);
    into.set(resource.name, (into.get(resource.name) ?? 0) + factor * millis);
  }
}
