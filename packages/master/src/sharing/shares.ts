import type { Allocator, RoleAccount } from "@mesolite/allocator";
import {
  isPlainScalar,
  isStrictSubrole,
  type Limits,
  type Quantities,
  quantitiesOf,
  roleAncestors,
  toMillis,
  topLevelRole,
} from "@mesolite/resources";
import { isTerminal } from "@mesolite/wire";
import { findTask } from "../accounting/tasks.ts";
import type { MasterState } from "../state/master-state.ts";
import { type Entitlement, heldTasks } from "../state/sharing.ts";

/** The read-only part of the allocator that decisions about holds and preemption use. */
export type AllocatorFigures = Pick<
  Allocator,
  "roleAccount" | "sharedTotals" | "allocatedTo" | "freeAmount" | "freeExtrasOn" | "mayUseAgent"
>;

/** The read-only input of decisions about holds and preemption. */
export interface ClusterView {
  readonly state: MasterState;
  readonly allocator: AllocatorFigures;
  readonly nowMs: number;
}

/** A role's own frameworks compete with its sub-roles as one more sub-role, whose path has this suffix. */
const own = "/.";

/** Differences to the allocator's figures in thousandths, by role and then by resource name. */
type Corrections = Map<string, Map<string, number>>;

/** The part of `Shares` that is computed once and then shared by all forks. */
interface Baseline {
  readonly allocator: AllocatorFigures;
  readonly totals: Quantities;
  readonly accounts: Map<string, RoleAccount>;
  /** The offered scalars, as negative amounts. `offeredQuota` has only those that count toward quota. */
  readonly offered: Corrections;
  readonly offeredQuota: Corrections;
}

/**
 * The roles' shares and quota consumption as they will be once all holds have completed. Unlike the allocator's figures, they
 * exclude outstanding offers. On a full cluster, the memory and disk that no task needs are offered to one framework after another,
 * and would dominate its share.
 */
export class Shares {
  readonly #base: Baseline;
  readonly #parent: Shares | undefined;
  readonly #planned: Corrections = new Map();

  private constructor(base: Baseline, parent?: Shares) {
    this.#base = base;
    this.#parent = parent;
  }

  static of({ state, allocator }: ClusterView): Shares {
    const [offered, offeredQuota]: [Corrections, Corrections] = [new Map(), new Map()];
    const [all, plain]: [Corrections, Corrections] = [new Map(), new Map()];
    for (const { role, resources } of state.offers.values()) {
      for (const resource of resources) {
        if (resource.scalar === undefined) continue;
        addTo(all, role, resource.name, toMillis(resource.scalar.value));
        if (isPlainScalar(resource)) addTo(plain, role, resource.name, toMillis(resource.scalar.value));
      }
    }
    for (const [role, amounts] of all) correct(offered, role, amounts, -1);
    for (const [role, amounts] of plain) correct(offeredQuota, role, amounts, -1);
    const shares = new Shares({ allocator, totals: allocator.sharedTotals, accounts: new Map(), offered, offeredQuota });
    for (const hold of state.sharing.holds) {
      shares.add(hold.request.role, hold.request.amounts, heldTasks(hold));
      for (const { frameworkId, taskId, role, amounts } of hold.victims) {
        const task = findTask(state, frameworkId, taskId);
        if (task && !isTerminal(task.state)) shares.add(role, amounts, -1);
      }
    }
    return shares;
  }

  /** Returns the shares as they are now, without the effects of holds. */
  withoutHolds(): Shares {
    return new Shares(this.#base);
  }

  /** Returns a copy on which changes can be tried. */
  fork(): Shares {
    return new Shares(this.#base, this);
  }

  /** Adds `factor` times the amounts to the role and its ancestors. */
  add(role: string, amounts: Quantities, factor: number): void {
    correct(this.#planned, role, amounts, factor);
  }

  account(role: string): RoleAccount {
    const { accounts, allocator } = this.#base;
    let account = accounts.get(role);
    if (!account) accounts.set(role, (account = allocator.roleAccount(role)));
    return account;
  }

  /** The guarantees that cover the role, which are those of its top-level role. */
  guarantees(role: string): Quantities {
    return this.account(topLevelRole(role)).guarantees;
  }

  /** How much the guarantee that covers the role lacks. The result is negative if the guarantee is exceeded. */
  unmet(role: string, name: string): number {
    return (this.guarantees(role).get(name) ?? 0) - this.consumed(topLevelRole(role), name);
  }

  /** The weighted dominant share of a role, or of a result of `rivalOf`. */
  share(role: string): number {
    const { allocated, weight } = role.endsWith(own)
      ? { allocated: this.account(role.slice(0, -own.length)).ownAllocated, weight: 1 }
      : this.account(role);
    const offered = this.#base.offered.get(role);
    return (
      this.dominant((name) => (allocated.get(name) ?? 0) + (offered?.get(name) ?? 0) + this.#plannedFor(role, name)) / weight
    );
  }

  /** Returns the largest fraction of the cluster's total among the amounts. */
  dominant(amountOf: (name: string) => number): number {
    let share = 0;
    for (const [name, total] of this.#base.totals) share = Math.max(share, amountOf(name) / total);
    return share;
  }

  consumed(role: string, name: string): number {
    const offered = this.#base.offeredQuota.get(role)?.get(name) ?? 0;
    return (this.account(role).consumed.get(name) ?? 0) + offered + this.#plannedFor(role, name);
  }

  /** By how much each resource exceeds the quota limit that applies to the role. */
  overLimit(role: string, names: readonly string[]): readonly number[] {
    const team = topLevelRole(role);
    const { limits } = this.account(team);
    return names.map((name) => Math.max(0, Math.round(this.consumed(team, name)) - (limits.get(name) ?? Infinity)));
  }

  /**
   * Whether what is planned for the role leaves enough for the guarantees of other roles.
   * @param headroom the result of `RoleAccount.headroom`
   */
  isWithinHeadroom(role: string, names: readonly string[], headroom: Limits): boolean {
    const team = topLevelRole(role);
    const offered = this.#base.offeredQuota.get(team);
    return names.every((name) => this.#plannedFor(team, name) + (offered?.get(name) ?? 0) <= (headroom.get(name) ?? Infinity));
  }

  /** Returns "guarantee" if the role has a guarantee for one of the resources, and exceeds it for none of them. */
  entitlement(role: string, names: readonly string[]): Entitlement {
    const guarantees = this.guarantees(role);
    const guaranteed = names.filter((name) => guarantees.has(name));
    const isWithin = guaranteed.length > 0 && guaranteed.every((name) => this.unmet(role, name) >= 0);
    return isWithin ? "guarantee" : "fairShare";
  }

  /**
   * Compares two roles as hierarchical DRF does: by the shares of their ancestors that are siblings.
   * @returns a positive number if `role` has the larger share, and 0 if the shares are equal
   */
  compare(role: string, other: string): number {
    const difference = this.share(rivalOf(role, other)) - this.share(rivalOf(other, role));
    return Math.abs(difference) < 1e-9 ? 0 : difference;
  }

  #plannedFor(role: string, name: string): number {
    return (this.#planned.get(role)?.get(name) ?? 0) + (this.#parent ? this.#parent.#plannedFor(role, name) : 0);
  }
}

/** Returns the part of the role tree that contains `role` and competes with `other`. */
export function rivalOf(role: string, other: string): string {
  return separateAncestors(role, other).at(-1) ?? role + own;
}

/** Identifies a preemption between two roles, in a way that another sub-role does not change. */
export function rivalsKey(beneficiary: string, victim: string): string {
  return `${rivalOf(beneficiary, victim)} ${rivalOf(victim, beneficiary)}`;
}

/** Whether the roles have the same top-level role, and therefore one quota. */
export function isSameTeam(role: string, other: string): boolean {
  return topLevelRole(role) === topLevelRole(other);
}

/** Returns `role` and its ancestors, nearest first, except those that are `other` or an ancestor of `other`. */
function separateAncestors(role: string, other: string): readonly string[] {
  return [role, ...roleAncestors(role)].filter((path) => path !== other && !isStrictSubrole(other, path));
}

/** Returns the scalars that a framework's tasks and executors hold in a role. */
export function usedBy({ state, allocator }: ClusterView, frameworkId: string, role: string): Quantities {
  const used = new Map(allocator.allocatedTo(frameworkId, role));
  for (const id of state.offersByFramework.get(frameworkId) ?? []) {
    const offer = state.offers.get(id);
    if (offer?.role !== role) continue;
    for (const [name, millis] of quantitiesOf(offer.resources)) used.set(name, (used.get(name) ?? 0) - millis);
  }
  return used;
}

function correct(corrections: Corrections, role: string, amounts: Quantities, factor: number): void {
  for (const path of [role + own, role, ...roleAncestors(role)])
    for (const [name, millis] of amounts) addTo(corrections, path, name, factor * millis);
}

function addTo(corrections: Corrections, role: string, name: string, millis: number): void {
  let amounts = corrections.get(role);
  if (!amounts) corrections.set(role, (amounts = new Map()));
  amounts.set(name, (amounts.get(name) ?? 0) + millis);
}
