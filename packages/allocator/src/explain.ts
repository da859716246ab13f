import { fromMillis, isAllocatableTo, type Resources } from "@mesolite/resources";
import { freeSplit } from "./accounts.ts";
import { queuePositionOf, type QueuePosition } from "./queue-position.ts";
import { consider, type Evaluation, makeEvaluation, type QuotaState, type Verdict, type PoolView } from "./consider.ts";
import type { Framework } from "./framework.ts";
import type { Pool } from "./pool.ts";
import { quotaOwnerOf, type RoleNode } from "./role-tree.ts";
import { isUnsatisfied, requiredBesideHolds } from "./guarantees.ts";
import { type OfferChange, smallestChanges } from "./smallest-changes.ts";
import { joinAllocated } from "./split.ts";

/**
 * The default number of agents to list in an explanation. The number is small because listing is expensive: for each agent, the
 * allocator searches for the changes that would allow an offer.
 */
const defaultAgentLimit = 25;

/** Why a framework gets no offers in a role, regardless of the agent. Times are epoch milliseconds. */
export type RoleReason =
  | { readonly kind: "notSubscribed" }
  | { readonly kind: "inactive"; readonly sinceMs: number }
  | { readonly kind: "suppressed"; readonly sinceMs: number };

/** A client that holds resources on an agent. */
export interface Holder {
  readonly frameworkId: string;
  readonly role: string;
  readonly resources: Resources;
  readonly sinceMs: number;
}

/**
 * Explains why the rest of the agent's resources are unavailable: they are either held by frameworks, or free but reserved for
 * other roles.
 */
export interface UnavailableResources {
  readonly holders: readonly Holder[];
  readonly reservedFor: readonly string[];
}

/** Resource amounts by name, each in the resource's own unit. */
type Amounts = Readonly<Record<string, number>>;

/** Why an agent is not offered to a framework in a role, or "wouldBeOffered" if nothing blocks the offer. */
export type AgentReason =
  | { readonly kind: "agentInactive" }
  | { readonly kind: "constraint" }
  | ({ readonly kind: "nothingFree" } & UnavailableResources)
  /** `free` is the part of the agent's free resources that is allocatable to the role. */
  | ({ readonly kind: "tooSmall"; readonly free: Resources; readonly least: readonly Amounts[] } & UnavailableResources)
  | { readonly kind: "gpus" }
  | { readonly kind: "region"; readonly agentRegion: string; readonly masterRegion: string | undefined }
  | { readonly kind: "incapable" }
  | { readonly kind: "quotaLimit"; readonly role: string; readonly limit: Amounts; readonly consumed: Amounts }
  | { readonly kind: "headroom"; readonly required: Amounts }
  /** A hold withholds the resources that would otherwise be offered. */
  | { readonly kind: "held" }
  | { readonly kind: "multiRole" }
  | { readonly kind: "hierarchicalRole" }
  | { readonly kind: "filtered"; readonly sinceMs: number; readonly untilMs: number }
  /**
   * `ahead` is the number of other clients that would be offered the agent before this client, because they have a lower share or
   * an unsatisfied guarantee. `first` is the first of those clients.
   */
  | ({ readonly kind: "wouldBeOffered"; readonly resources: Resources } & QueuePosition);

export interface AgentExplanation {
  readonly agentId: string;
  readonly reason: AgentReason;
  /**
   * The smallest set of changes after which the agent would be offered to the framework. Empty if the reason is "wouldBeOffered".
   */
  readonly changes: readonly OfferChange[];
}

export interface RoleExplanation {
  readonly role: string;
  /** Set when no agent can be offered at all, in which case `agents` is empty. */
  readonly reason: RoleReason | undefined;
  /**
   * `share` is the framework's dominant share within the role, and `roleShare` is the role's dominant share. Each is divided by
   * its weight.
   */
  readonly share: number;
  readonly roleShare: number;
  /** The number of agents for each reason. */
  readonly counts: Readonly<Partial<Record<AgentReason["kind"], number>>>;
  /**
   * Explanations for the requested agent or, if none was requested, for up to `limit` agents. The agents are grouped by reason
   * and picked round-robin from the groups, so that rare reasons are included.
   */
  readonly agents: readonly AgentExplanation[];
}

export interface ExplainRequest {
  readonly frameworkId: string;
  readonly role?: string;
  readonly agentId?: string;
  /** The maximum number of agents to list individually. All agents are still counted. Default 25. */
  readonly limit?: number;
}

/** The context for explaining one framework in one role at one point in time. */
interface ExplainContext {
  readonly pool: Pool;
  readonly nowMs: number;
  /** A view of the pool that ignores expired filters. */
  readonly world: PoolView;
  readonly quota: QuotaState;
  readonly client: number;
  readonly node: RoleNode;
  readonly evaluation: Evaluation;
}

/**
 * Explains why a framework gets no further offers. The result is computed on demand by the same function that a round uses, and
 * is never stored. Returns undefined for an unknown framework. The cost is O(agents x requested roles).
 */
export function explain(pool: Pool, request: ExplainRequest, nowMs: number): readonly RoleExplanation[] | undefined {
  const framework = pool.frameworks.get(request.frameworkId);
  if (framework === undefined) return undefined;
  const roles = request.role === undefined ? framework.spec.roles : [request.role];
  return roles.map((role) => explainRole(pool, nowMs, framework, role, request));
}

function explainRole(pool: Pool, nowMs: number, framework: Framework, role: string, request: ExplainRequest): RoleExplanation {
  const client = framework.clients.get(role);
  const reason = roleReason(framework, role);
  const head = { role, reason, ...sharesOf(pool, client) };
  if (client === undefined || reason !== undefined) return { ...head, counts: {}, agents: [] };
  const context = contextOf(pool, nowMs, client);
  const verdictOf = isUnsatisfied(context.node) ? firstVerdict : agentVerdict;
  const limit = request.limit ?? defaultAgentLimit;
  const counts: Partial<Record<AgentReason["kind"], number>> = {};
  const rows = new Map<AgentReason["kind"], number[]>();
  const [from, to] = rowsOf(pool, request.agentId);
  for (let row = from; row < to; row++) {
    if (pool.agents.ids[row] === undefined) continue;
    const kind = reasonKind(context, row, verdictOf);
    const count = (counts[kind] = (counts[kind] ?? 0) + 1);
    if (count === 1) rows.set(kind, [row]);
    else if (count <= limit) rows.get(kind)!.push(row);
  }
  const agents = interleave([...rows.values()], limit).map((row) =>
    explainAgent(context, row, reasonKind(context, row, verdictOf)),
  );
  return { ...head, counts, agents };
}

function contextOf(pool: Pool, nowMs: number, client: number): ExplainContext {
  const { options, names, headroom, agents, clients, holds, filters } = pool;
  const blocking: PoolView["filters"]["blocking"] = (requester, agent, want, extras) =>
    filters.lastBlocking(requester, agent, want, extras, nowMs);
  const world: PoolView = { options, names, headroom, agents, clients, holds, filters: { blocking } };
  const quota: QuotaState = { stage: "everything", required: requiredBesideHolds(pool) };
  return { pool, nowMs, world, quota, client, node: clients.node[client] as RoleNode, evaluation: makeEvaluation(pool) };
}

/** A hold is the reason only if the agent would be offered without it. */
function reasonKind(context: ExplainContext, row: number, verdictOf: typeof agentVerdict): AgentReason["kind"] {
  const hold = context.pool.holds?.get(row);
  if (hold === undefined) return kindOf(verdictOf(context, row));
  if (!hold.isClosed && verdictOf(context, row) === "offer") return "wouldBeOffered";
  const verdict = verdictOf({ ...context, world: { ...context.world, holds: undefined } }, row);
  return verdict === "offer" ? "held" : kindOf(verdict);
}

function kindOf(verdict: Verdict | "agentInactive"): AgentReason["kind"] {
  return verdict === "offer" || verdict === "guarantee" ? "wouldBeOffered" : verdict;
}

/** Interleaves the lists round-robin, up to `limit` elements. */
function interleave(lists: readonly (readonly number[])[], limit: number): number[] {
  const rows: number[] = [];
  for (let i = 0; rows.length < limit && lists.some((list) => list.length > i); i++) {
    for (const list of lists) if (i < list.length && rows.length < limit) rows.push(list[i] as number);
  }
  return rows;
}

/** Must be called right after the agent is evaluated, because it reads the result from `context.evaluation`. */
function explainAgent(context: ExplainContext, row: number, kind: AgentReason["kind"]): AgentExplanation {
  const { pool, nowMs, quota, client } = context;
  const reason = detail(context, row, kind);
  const changes = kind === "wouldBeOffered" ? [] : smallestChanges(pool, nowMs, quota, row, client);
  return { agentId: pool.agents.ids[row] as string, reason, changes };
}

function roleReason(framework: Framework, role: string): RoleReason | undefined {
  if (!framework.spec.roles.includes(role)) return { kind: "notSubscribed" };
  if (!framework.active) return { kind: "inactive", sinceMs: framework.activeSinceMs };
  const sinceMs = framework.suppressed.get(role);
  return sinceMs === undefined ? undefined : { kind: "suppressed", sinceMs };
}

function sharesOf(pool: Pool, client: number | undefined): { readonly share: number; readonly roleShare: number } {
  if (client === undefined) return { share: 0, roleShare: 0 };
  const { row } = pool.clients.node[client]!;
  pool.clients.refresh(client);
  pool.roles.table.refresh(row);
  return { share: pool.clients.share[client]!, roleShare: pool.roles.table.share[row]! };
}

/** Returns the half-open range of rows to evaluate. */
function rowsOf({ agents }: Pool, agentId: string | undefined): readonly [number, number] {
  if (agentId === undefined) return [0, agents.rows];
  const row = agents.rowOf(agentId);
  return row === undefined ? [0, 0] : [row, row + 1];
}

function agentVerdict({ pool, world, quota, client, evaluation }: ExplainContext, row: number): Verdict | "agentInactive" {
  return pool.agents.active[row] === true ? consider(world, quota, row, client, evaluation) : "agentInactive";
}

/**
 * Evaluates the agent as an allocation round would, starting with the stage that satisfies quota guarantees. That stage cannot be
 * skipped: only in that stage may a role use the resources that are kept free for guarantees.
 */
function firstVerdict(context: ExplainContext, row: number): Verdict | "agentInactive" {
  const verdict = agentVerdict({ ...context, quota: { ...context.quota, stage: "guarantees" } }, row);
  return verdict === "offer" || verdict === "agentInactive" ? verdict : agentVerdict(context, row);
}

function detail(context: ExplainContext, row: number, kind: AgentReason["kind"]): AgentReason {
  const { pool, quota, client, node, evaluation } = context;
  switch (kind) {
    case "nothingFree":
      return { kind, ...unavailableResources(context, row) };
    case "tooSmall":
      return {
        kind,
        free: evaluatedResources(context),
        least: minAllocatableOf(pool, client),
        ...unavailableResources(context, row),
      };
    case "region":
      return { kind, agentRegion: pool.agents.traits[row]!.region ?? "", masterRegion: pool.options.region };
    case "quotaLimit": {
      const owner = quotaOwnerOf(node);
      return { kind, role: owner.path, limit: limitOf(pool, owner), consumed: numbersOf(pool, consumedOf(owner)) };
    }
    case "headroom":
      return { kind, required: numbersOf(pool, quota.required) };
    case "filtered":
      return { kind, sinceMs: evaluation.filter?.sinceMs ?? 0, untilMs: evaluation.filter?.untilMs ?? 0 };
    case "wouldBeOffered":
      return { kind, resources: evaluatedResources(context), ...queuePositionOf(pool, context.world, quota, row, client) };
    default:
      return { kind };
  }
}

/** Returns the resources that could be offered to the role according to the last evaluation. */
function evaluatedResources({ pool, evaluation, node }: ExplainContext): Resources {
  return joinAllocated([...evaluation.want], evaluation.extras, pool.names, node.allocation);
}

function unavailableResources({ pool, node }: ExplainContext, row: number): UnavailableResources {
  return { holders: holdersOf(pool, row), reservedFor: reservedForOthers(pool, row, node.path) };
}

function holdersOf(pool: Pool, row: number): Holder[] {
  return pool.agents.holdings[row]!.map(({ client, resources, sinceMs }) => ({
    frameworkId: pool.clients.path[client] as string,
    role: pool.clients.node[client]!.path,
    resources,
    sinceMs,
  }));
}

/** Returns the roles for which the agent has free reserved resources that `role` cannot use. */
function reservedForOthers(pool: Pool, row: number, role: string): string[] {
  const others = freeSplit(pool, row).extras.filter((extra) => !isAllocatableTo(extra, role));
  return [...new Set(others.map((extra) => extra.reservations?.at(-1)?.role).filter((other) => other !== undefined))];
}

function minAllocatableOf(pool: Pool, client: number): Amounts[] {
  return pool.clients.minAllocatable[client]!.map((alternative) =>
    Object.fromEntries(alternative.map(([, millis, name]) => [name, fromMillis(millis)])),
  );
}

function consumedOf(node: RoleNode): number[] {
  const length = Math.max(node.reserved.length, node.spent.length);
  return Array.from({ length }, (_, r) => (node.reserved[r] ?? 0) + (node.spent[r] ?? 0));
}

function numbersOf(pool: Pool, amounts: readonly number[]): Amounts {
  return Object.fromEntries([...pool.names.quantitiesOf(amounts)].map(([name, millis]) => [name, fromMillis(millis)]));
}

/** Returns the role's quota limits by resource name. Unlike `numbersOf`, it keeps limits of 0. */
function limitOf(pool: Pool, node: RoleNode): Amounts {
  const limits = node.limit.map((millis, r) => [pool.names.names[r] as string, fromMillis(millis)] as const);
  return Object.fromEntries(limits.filter(([, amount]) => Number.isFinite(amount)));
}
