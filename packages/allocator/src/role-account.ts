import type { Limits, Quantities } from "@mesolite/resources";
import { quotaHolderOf } from "./available-capacity.ts";
import { type QuotaHolder, surplus } from "./consider.ts";
import { limitLeftOf, missingOf, requiredHeadroom } from "./guarantees.ts";
import type { Pool } from "./pool.ts";
import { accumulate } from "./resource-index.ts";

// Read-only figures from which the master decides what to hold and whom to preempt. All amounts are in thousandths.

/** The resources and entitlements of a role, including its sub-roles. */
export interface RoleAccount {
  readonly weight: number;
  /** All scalars that are offered or allocated to the role. Its share is computed from these. */
  readonly allocated: Quantities;
  /** The part of `allocated` that is not in a sub-role. */
  readonly ownAllocated: Quantities;
  readonly hasSubroles: boolean;
  /** The role's quota consumption, including offers. */
  readonly consumed: Quantities;
  readonly guarantees: Quantities;
  readonly limits: Limits;
  /** How much more the role may use without taking what must stay free for other roles. Unrestricted resources are omitted. */
  readonly headroom: () => Limits;
}

export function roleAccount(pool: Pool, role: string): RoleAccount {
  const { names, roles } = pool;
  const node = roles.get(role);
  const consumed = [...(node?.reserved ?? [])];
  accumulate(consumed, node?.spent ?? []);
  return {
    weight: roles.weightOf(role),
    allocated: names.quantitiesOf(node === undefined ? [] : roles.table.allocated.row(node.row)),
    ownAllocated: names.quantitiesOf(node === undefined ? [] : roles.table.allocated.row(node.ownRow)),
    hasSubroles: node !== undefined && node.children.size > 0,
    consumed: names.quantitiesOf(consumed),
    guarantees: node?.quota?.guarantees ?? new Map(),
    limits: node?.quota?.limits ?? new Map(),
    headroom: () => {
      const amounts = headroomOf(pool, quotaHolderOf(pool, role));
      return new Map(names.names.flatMap((name, r) => (amounts[r]! < Infinity ? [[name, amounts[r]!] as const] : [])));
    },
  };
}

function headroomOf(pool: Pool, node: QuotaHolder): number[] {
  const required = requiredHeadroom(pool);
  return pool.names.names.map((_, r) => {
    const missing = missingOf(node, r);
    return (required[r] ?? 0) > missing ? missing + surplus(pool, { stage: "everything", required }, node, r) : Infinity;
  });
}

/** Returns how much more of each resource the role may be allocated, under both its limit and the guarantees of other roles. */
export function allowanceOf(pool: Pool, node: QuotaHolder): number[] {
  return headroomOf(pool, node).map((millis, r) => Math.max(0, Math.min(millis, limitLeftOf(node, r))));
}

export function allocatedTo(pool: Pool, frameworkId: string, role: string): Quantities {
  const client = pool.frameworks.get(frameworkId)?.clients.get(role);
  return pool.names.quantitiesOf(client === undefined ? [] : pool.clients.allocated.row(client));
}

/** The resources that are offered or allocated to a framework in one role. */
export interface ClientAllocation {
  readonly frameworkId: string;
  readonly role: string;
  readonly amounts: Quantities;
}

export function allocationsOf(pool: Pool, names: readonly string[]): ClientAllocation[] {
  const allocations: ClientAllocation[] = [];
  for (const [frameworkId, { clients }] of pool.frameworks)
    for (const [role, client] of clients) {
      const amountOf = (name: string): number => pool.clients.allocated.columns[pool.names.find(name)]?.[client] ?? 0;
      const held = names.filter((name) => amountOf(name) > 0);
      if (held.length > 0) allocations.push({ frameworkId, role, amounts: new Map(held.map((name) => [name, amountOf(name)])) });
    }
  return allocations;
}

export function sharedTotals({ names, totals }: Pool): Quantities {
  return names.quantitiesOf(totals.millis.map((millis, r) => (totals.excluded[r] === true ? 0 : millis)));
}
