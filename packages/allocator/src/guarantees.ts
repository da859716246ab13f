import type { Pool } from "./pool.ts";
import { quotaOwnerOf, type RoleNode } from "./role-tree.ts";

type GuaranteeHolder = Readonly<Pick<RoleNode, "guarantee" | "reserved" | "spent"> & Partial<Pick<RoleNode, "parent">>>;

/**
 * Returns the resources that must stay free: the sum of all unsatisfied guarantees, minus what preemption can reclaim. Empty if
 * nothing has to stay free.
 */
export function requiredHeadroom(pool: Pool): number[] {
  const required: number[] = [];
  for (const node of pool.roles.withGuarantee) {
    for (let r = 0; r < node.guarantee.length; r++) {
      while (required.length <= r) required.push(0);
      required[r]! += missingOf(node, r);
    }
  }
  for (const role of new Set(pool.options.preemptibleRoles)) {
    const node = pool.roles.get(role);
    if (node === undefined || node.parent?.isPreemptible === true) continue;
    for (let r = 0; r < required.length; r++) required[r] = Math.max(0, required[r]! - reclaimableOf(node, r));
  }
  return required.some((millis) => millis > 0) ? required : [];
}

/** Returns how much of an unreserved resource the role holds beyond its own guarantee. */
function reclaimableOf(node: GuaranteeHolder, r: number): number {
  return Math.max(0, (node.spent[r] ?? 0) - Math.max(0, (node.guarantee[r] ?? 0) - (node.reserved[r] ?? 0)));
}

/**
 * Like `requiredHeadroom`, but adds the resources that holds have collected. Those are free, but they cannot cover both a
 * guarantee and the task that they are held for.
 */
export function requiredBesideHolds(pool: Pool): number[] {
  const required = requiredHeadroom(pool);
  if (required.length === 0) return required;
  for (const [agent, { amounts, isGuaranteed }] of pool.holds ?? []) {
    if (isGuaranteed) continue;
    for (let r = 0; r < required.length; r++)
      if (required[r]! > 0) required[r]! += Math.min(amounts[r] ?? 0, Math.max(0, pool.agents.free.columns[r]?.[agent] ?? 0));
  }
  return required;
}

/** Returns the unsatisfied part of the top-level role's guarantee for one resource. */
export function missingOf(node: GuaranteeHolder, r: number): number {
  const { guarantee, reserved, spent } = quotaOwnerOf(node);
  return Math.max(0, (guarantee[r] ?? 0) - (reserved[r] ?? 0) - (spent[r] ?? 0));
}

/** Returns how far the top-level role is below its limit for one resource. Negative if the role exceeds the limit. */
export function limitLeftOf(node: GuaranteeHolder & Pick<RoleNode, "limit">, r: number): number {
  const { limit, reserved, spent } = quotaOwnerOf(node);
  return (limit[r] ?? Infinity) - (reserved[r] ?? 0) - (spent[r] ?? 0);
}

export function isUnsatisfied(node: GuaranteeHolder): boolean {
  const owner = quotaOwnerOf(node);
  for (let r = 0; r < owner.guarantee.length; r++) if (missingOf(owner, r) > 0) return true;
  return false;
}
