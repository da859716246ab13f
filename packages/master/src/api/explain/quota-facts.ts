import { isPlainScalar, isWithinRoles, type Quantities, quantitiesToNumbers, toMillis, topLevelRole } from "@mesolite/resources";
import { type Need, only, positive } from "./free-capacity.ts";
import type { FactData, Findings, RemedyData, SharingQuery } from "./sharing-query.ts";

const maxGuarantees = 3;

function seesQuota({ context: { viewer } }: SharingQuery, role: string): boolean {
  return viewer.may("view_roles", role) && viewer.may("get_quotas", role);
}

/** Returns the part of a role's guarantee that it does not use. Empty if the caller may not view the quota. */
export function unmetGuarantee(query: SharingQuery, role: string): Quantities {
  const { guarantees } = query.shares.account(role);
  if (!seesQuota(query, role)) return new Map();
  return positive([...guarantees].map(([name, millis]) => [name, millis - query.used.consumed(role, name)]));
}

/** Describes the quota that applies to the role that is explained. */
export function ownQuotaFacts(query: SharingQuery): FactData[] {
  const { used } = query;
  const role = topLevelRole(query.role);
  const { guarantees, limits } = used.account(role);
  if (guarantees.size + limits.size === 0 || !seesQuota(query, role)) return [];
  const names = new Set([...guarantees.keys(), ...limits.keys()]);
  return [
    {
      kind: "quota",
      role,
      guarantees: quantitiesToNumbers(guarantees),
      limits: quantitiesToNumbers(limits),
      consumed: quantitiesToNumbers(new Map([...names].map((name) => [name, used.consumed(role, name)]))),
      missing: quantitiesToNumbers(unmetGuarantee(query, role)),
    },
  ];
}

export function idleGuaranteeFact({ context }: SharingQuery, role: string, amounts: Quantities): FactData {
  const isLent = context.state.flags.preemptibleRoles.length > 0;
  return { kind: "idleGuarantee", role, amounts: quantitiesToNumbers(amounts), isLent };
}

/** Returns by how much the tasks would exceed the role's limit. */
export function limitRemedies(query: SharingQuery, need: Need): RemedyData[] {
  const { amounts, tasks } = need;
  const role = topLevelRole(need.role);
  const { limits } = query.used.account(role);
  const excess = positive(
    [...amounts].map(([name, millis]) => [
      name,
      query.used.consumed(role, name) + tasks * millis - (limits.get(name) ?? Infinity),
    ]),
  );
  return excess.size > 0 && seesQuota(query, role) ? [{ kind: "raiseLimit", role, amounts: quantitiesToNumbers(excess) }] : [];
}

/** Names the unused guarantees of other roles, if they keep the free resources from the tasks. */
export function headroomFindings(query: SharingQuery, need: Need): Findings {
  const lacking = lackingHeadroom(query, need);
  const facts: FactData[] = [];
  const remedies: RemedyData[] = [];
  if (lacking.size === 0) return { facts, remedies };
  const idle = [...query.context.state.quotas.keys()]
    .filter((role) => role !== topLevelRole(need.role))
    .map((role) => ({ role, amounts: only([...lacking.keys()], unmetGuarantee(query, role)) }))
    .filter(({ amounts }) => amounts.size > 0)
    .map((one) => ({ ...one, size: query.shares.dominant((name) => one.amounts.get(name) ?? 0) }))
    .sort((a, b) => b.size - a.size)
    .slice(0, maxGuarantees);
  for (const { role, amounts } of idle) facts.push(idleGuaranteeFact(query, role, amounts));
  const [largest] = idle;
  if (!largest) return { facts, remedies };
  const lowered = new Map([...largest.amounts].map(([name, millis]) => [name, Math.min(millis, lacking.get(name) ?? 0)]));
  remedies.push({ kind: "lowerGuarantees", role: largest.role, amounts: quantitiesToNumbers(lowered) });
  if (!isWithinRoles(need.role, query.context.state.flags.preemptibleRoles))
    remedies.push({ kind: "enableLending", role: need.role });
  return { facts, remedies };
}

/** The allocator counts offers as consumed. They are added back here, because most of them return unused. */
function lackingHeadroom({ context, shares }: SharingQuery, { role, amounts, tasks }: Need): Quantities {
  const headroom = new Map(shares.account(role).headroom());
  if (headroom.size === 0) return new Map();
  for (const { resources } of context.state.offers.values())
    for (const resource of resources) {
      const left = headroom.get(resource.name);
      if (left !== undefined && isPlainScalar(resource))
        headroom.set(resource.name, left + toMillis(resource.scalar?.value ?? 0));
    }
  return positive([...amounts].map(([name, millis]) => [name, tasks * millis - (headroom.get(name) ?? Infinity)]));
}
