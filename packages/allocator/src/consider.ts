import {
  hasRefinedReservations,
  isAllocatableTo,
  isDivisible,
  isReserved,
  isReservedForApp,
  isRevocable,
  isShared,
  resourcesHaveQuantities,
  subtractResources,
  toMillis,
  topLevelRole,
  withScalarMillis,
  type Resource,
  type Resources,
} from "@mesolite/resources";
import type { AgentTraits } from "./agent-table.ts";
import type { MinAllocatable } from "./client-table.ts";
import type { FrameworkSpec, FrameworkTraits } from "./framework.ts";
import { limitLeftOf, missingOf } from "./guarantees.ts";
import type { OfferFilter } from "./offer-filters.ts";
import type { AllocatorOptions } from "./options.ts";
import type { Hold } from "./pool.ts";
import { quotaOwnerOf, type RoleNode } from "./role-tree.ts";
import { isQuotaScalar } from "./split.ts";

/**
 * Why an agent's resources are or are not offered to a framework in a role. Allocation rounds and `explain` both use `consider`
 * to compute this result.
 */
export type Verdict =
  | "offer"
  | "constraint" // The framework's offer constraints exclude the agent.
  | "nothingFree" // None of the free resources are allocatable to the role.
  | "tooSmall" // The free resources are below the minimum allocatable amounts.
  | "gpus" // The agent has GPUs and the framework does not declare GPU_RESOURCES.
  | "region" // The agent is in a remote region and the framework is not REGION_AWARE.
  | "incapable" // The free resources are shared, revocable or refined, and the framework lacks that capability.
  | "guarantee" // The agent has nothing that counts toward the role's guarantee (first allocation stage only).
  | "quotaLimit" // The role's quota limit leaves too little to offer.
  | "headroom" // The resources are withheld for unsatisfied guarantees of other roles.
  | "multiRole" // The framework is MULTI_ROLE and the agent is too old to support that.
  | "hierarchicalRole" // The role is hierarchical and the agent is too old to support that.
  | "filtered"; // The framework has declined these resources.

/** Reusable scratch space for one evaluation: the resources to offer, and what restricted them. */
export interface Evaluation {
  /** Plain scalars to offer, by resource. */
  want: Float64Array;
  /** Other resources to offer. */
  extras: Resources;
  /** Set if quota reduced the offer. The agent must then be evaluated again when quota or consumption changes. */
  clippedBy: "quotaLimit" | "headroom" | undefined;
  filter: OfferFilter | undefined;
}

/** The state that an evaluation reads: either the pool or a hypothetical variant of it (see `smallestChanges`). */
export interface PoolView {
  readonly options: Pick<AllocatorOptions, "filterGpuResources" | "region">;
  readonly names: { readonly names: readonly string[] };
  readonly headroom: readonly number[];
  readonly agents: {
    readonly ids: readonly (string | undefined)[];
    readonly free: { readonly columns: readonly ArrayLike<number>[] };
    readonly extras: readonly Resources[];
    readonly hasGpus: readonly boolean[];
    readonly traits: readonly AgentTraits[];
    readonly offeredShared: readonly (Resources | undefined)[];
  };
  readonly clients: {
    readonly node: readonly QuotaHolder[];
    readonly framework: readonly { readonly spec: FrameworkSpec }[];
    readonly minAllocatable: readonly MinAllocatable[];
  };
  readonly holds?: ReadonlyMap<number, Hold> | undefined;
  readonly heldQuota?: ReadonlyMap<string, readonly number[]> | undefined;
  readonly filters: {
    blocking(client: number, agent: number, want: Float64Array, extras: Resources): OfferFilter | undefined;
  };
}

/** The fields of a role that an evaluation reads. */
export type QuotaHolder = Readonly<
  Pick<RoleNode, "path" | "reserved" | "spent" | "limit" | "guarantee" | "isPreemptible"> & Partial<Pick<RoleNode, "parent">>
>;

/**
 * The current stage of an allocation round, and the resources that must stay free for unsatisfied quota guarantees (in
 * thousandths, by resource).
 */
export interface QuotaState {
  stage: "guarantees" | "everything";
  readonly required: number[];
}

export function makeEvaluation(pool: PoolView): Evaluation {
  return { want: new Float64Array(pool.names.names.length), extras: [], clippedBy: undefined, filter: undefined };
}

/**
 * Evaluates one agent for one client (a framework in one role). If the result is "offer", `evaluation` holds the resources to
 * offer.
 */
export function consider(pool: PoolView, quota: QuotaState, agent: number, client: number, evaluation: Evaluation): Verdict {
  const { agents, clients } = pool;
  const node = clients.node[client] as QuotaHolder;
  const { spec } = clients.framework[client]!;
  evaluation.clippedBy = undefined;
  evaluation.filter = undefined;
  if (spec.exclusion !== undefined && spec.exclusion.excludes(node.path, agents.ids[agent] as string)) return "constraint";
  const free = loadFree(pool, agent, evaluation);
  if (pool.holds !== undefined) withhold(pool.holds.get(agent), quota, node, evaluation);
  const simple = isSimple(evaluation.extras);
  if (!simple) evaluation.extras = eligible(pool, agent, evaluation.extras, node.path);
  if (!free && evaluation.extras.length === 0) return "nothingFree";
  if (!isAllocatable(pool, client, evaluation)) return "tooSmall";
  const traits = agents.traits[agent] as AgentTraits;
  if (pool.options.filterGpuResources && agents.hasGpus[agent] === true && !spec.traits.gpuResources) return "gpus";
  if (!spec.traits.regionAware && isRemote(pool, traits)) return "region";
  if (!simple) evaluation.extras = capable(evaluation.extras, spec.traits);
  if (!clip(pool, quota, node, evaluation)) return "guarantee";
  const mayBeReduced = !simple || evaluation.clippedBy !== undefined;
  if (mayBeReduced && !isAllocatable(pool, client, evaluation)) return evaluation.clippedBy ?? "incapable";
  if (spec.traits.multiRole && !traits.multiRole) return "multiRole";
  if (!traits.hierarchicalRole && node.path.includes("/")) return "hierarchicalRole";
  evaluation.filter = pool.filters.blocking(client, agent, evaluation.want, evaluation.extras);
  return evaluation.filter === undefined ? "offer" : "filtered";
}

export function isRemote(pool: PoolView, traits: AgentTraits): boolean {
  return traits.region !== undefined && traits.region !== pool.options.region;
}

/** Copies the agent's free resources into `evaluation`. Returns false if no plain scalar is free. */
function loadFree(pool: PoolView, agent: number, evaluation: Evaluation): boolean {
  const { want } = evaluation;
  const columns = pool.agents.free.columns;
  let any = false;
  for (let r = 0; r < want.length; r++) {
    const millis = columns[r] === undefined ? 0 : columns[r]![agent]!;
    want[r] = millis > 0 ? millis : 0;
    if (millis > 0) any = true;
  }
  evaluation.extras = pool.agents.extras[agent] as Resources;
  return any;
}

/** Removes the held resources from `evaluation`. */
function withhold(hold: Hold | undefined, quota: QuotaState, node: QuotaHolder, { want }: Evaluation): void {
  if (hold === undefined) return;
  if (quota.stage === "guarantees" && !hold.isGuaranteed) {
    const owner = topLevelRole(node.path);
    if (topLevelRole(hold.role) !== owner && hold.excluded?.includes(owner) !== true) return;
  }
  for (let r = 0; r < want.length; r++) want[r] = Math.max(0, (want[r] as number) - (hold.amounts[r] ?? 0));
}

/** Whether `extras` contains only unreserved ranges and sets, such as ports. These may be offered to any client. */
function isSimple(extras: Resources): boolean {
  for (const extra of extras) {
    if (extra.type === "SCALAR" || isReserved(extra) || isRevocable(extra) || isShared(extra)) return false;
  }
  return true;
}

function eligible(pool: PoolView, agent: number, extras: Resources, role: string): Resources {
  const shared = pool.agents.offeredShared[agent];
  const allowed = extras.filter((extra) => isAllocatableTo(extra, role));
  return shared === undefined ? allowed : subtractResources(allowed, shared);
}

function capable(extras: Resources, traits: FrameworkTraits): Resources {
  return extras.filter(
    (extra) =>
      (traits.teamFrameworkId === undefined || !isReservedForApp(extra, traits.teamFrameworkId)) &&
      (traits.sharedResources || !isShared(extra)) &&
      (traits.revocableResources || !isRevocable(extra)) &&
      (traits.reservationRefinement || !hasRefinedReservations(extra)),
  );
}

/** Whether the offer satisfies at least one alternative of the minimum allocatable resources. */
function isAllocatable(pool: PoolView, client: number, evaluation: Evaluation): boolean {
  if (evaluation.extras.length === 0 && isAllZero(evaluation.want)) return false;
  const alternatives = pool.clients.minAllocatable[client]!;
  if (alternatives.length === 0) return true;
  for (let i = 0; i < alternatives.length; i++) if (hasMinimum(evaluation, alternatives[i]!)) return true;
  return false;
}

/** Uses indexes, because iterators and array destructuring are measurably slower here. */
function hasMinimum({ want, extras }: Evaluation, minimum: MinAllocatable[number]): boolean {
  for (let i = 0; i < minimum.length; i++) {
    const entry = minimum[i]!;
    const missing = entry[0] < 0 ? entry[1] : entry[1] - (want[entry[0]] ?? 0);
    if (missing > 0 && !resourcesHaveQuantities(extras, new Map([[entry[2], missing]]))) return false;
  }
  return true;
}

function isAllZero(want: Float64Array): boolean {
  for (let r = 0; r < want.length; r++) if (want[r] !== 0) return false;
  return true;
}

/**
 * Reduces the unreserved, non-revocable scalars in `evaluation` to what quota allows. In the first allocation stage, which
 * satisfies guarantees, the function returns false if none of these scalars counts toward the role's guarantee.
 */
function clip(pool: PoolView, quota: QuotaState, node: QuotaHolder, evaluation: Evaluation): boolean {
  const owner = quotaOwnerOf(node);
  const limited = owner.limit.length > 0;
  if (quota.stage === "everything" && !limited && quota.required.length === 0) return true;
  const held = limited ? pool.heldQuota?.get(owner.path) : undefined;
  let useful = quota.stage === "everything";
  for (let r = 0; r < evaluation.want.length; r++) {
    const available = (evaluation.want[r] as number) + extraAmount(evaluation.extras, pool.names.names[r] as string);
    if (available === 0) continue;
    const missing = quota.stage === "guarantees" ? missingOf(owner, r) : 0;
    const limitLeft = Math.max(0, limitLeftOf(owner, r) - (held?.[r] ?? 0));
    const given = Math.min(available, missing, held === undefined ? missing : limitLeft);
    if (given > 0) useful = true;
    const byLimit = Math.max(0, limitLeft - given);
    const byHeadroom = surplus(pool, quota, node, r);
    const allowed = given + Math.min(available - given, byLimit, byHeadroom);
    if (allowed >= available) continue;
    evaluation.clippedBy = byLimit <= byHeadroom ? "quotaLimit" : "headroom";
    cut(evaluation, r, pool.names.names[r] as string, allowed);
  }
  return useful;
}

/**
 * Returns how much of a resource can be allocated beyond a role's own guarantee while leaving enough for other roles' guarantees.
 * A preemptible role may borrow those guarantees.
 */
export function surplus(pool: PoolView, quota: QuotaState, node: QuotaHolder, r: number): number {
  if (quota.required.length === 0 || node.isPreemptible === true) return Number.POSITIVE_INFINITY;
  return Math.max(0, (pool.headroom[r] ?? 0) - (quota.required[r] ?? 0));
}

export function extraAmount(extras: Resources, name: string): number {
  let millis = 0;
  for (const extra of extras) {
    if (extra.name === name && isQuotaScalar(extra)) millis += toMillis(extra.scalar?.value ?? 0);
  }
  return millis;
}

/**
 * Reduces the offered amount of a resource to `allowed`. The plain scalar amount is kept first. Special disks (such as MOUNT or
 * PATH) get whatever remains of `allowed`. An indivisible disk is either kept whole or dropped.
 */
function cut(evaluation: Evaluation, r: number, name: string, allowed: number): void {
  const plain = Math.min(evaluation.want[r] as number, allowed);
  evaluation.want[r] = plain;
  let left = allowed - plain;
  if (extraAmount(evaluation.extras, name) === 0) return;
  evaluation.extras = evaluation.extras.flatMap((extra): Resource[] => {
    if (extra.name !== name || !isQuotaScalar(extra)) return [extra];
    const millis = toMillis(extra.scalar?.value ?? 0);
    const part = millis <= left ? millis : extra.disk === undefined || isDivisible(extra.disk) ? left : 0;
    left -= part;
    return part === 0 ? [] : part === millis ? [extra] : [withScalarMillis(extra, part)];
  });
}
