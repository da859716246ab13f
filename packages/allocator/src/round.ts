import { addResources, isShared, type Resources } from "@mesolite/resources";
import { take } from "./accounts.ts";
import type { OfferedPart } from "./agent-table.ts";
import { evaluationsPerAgent, candidatesOf, hasGrown, isExhausted, requeueAgents, type Selection } from "./candidates.ts";
import { Closing } from "./closing.ts";
import { consider, type Evaluation, makeEvaluation, type QuotaState } from "./consider.ts";
import { noteGrowth, noteQuotaChange, type Pool } from "./pool.ts";
import { PREFETCH_AGENTS, prefetchAgents } from "./prefetch-agents.ts";
import { isUnsatisfied, missingOf, requiredBesideHolds } from "./guarantees.ts";
import { hasBit } from "./refusals.ts";
import { quotaOwnerOf, type RoleNode } from "./role-tree.ts";
import { ShareOrder } from "./share-order.ts";
import type { ShareTable } from "./share-table.ts";
import { hasScalars, joinAllocated, makeSplit } from "./split.ts";

/** An offer to make. `resources` carry the allocation role. */
export interface Allocation {
  readonly frameworkId: string;
  readonly role: string;
  readonly agentId: string;
  readonly resources: Resources;
}

/** Determines the order in which agents are allocated. Called once per stage; may reorder `rows` in place. */
export type ArrangeAgents = (rows: number[], idOf: (row: number) => string, stage: 1 | 2) => void;

export interface RoundRequest extends Selection {
  readonly nowMs: number;
  readonly arrange: ArrangeAgents;
}

interface Round {
  readonly pool: Pool;
  readonly nowMs: number;
  readonly version: number;
  readonly quota: QuotaState;
  readonly unsatisfied: Set<RoleNode>;
  /** The rows of the roles with an unsatisfied guarantee, lowest share first. */
  readonly needy: ShareOrder;
  readonly evaluation: Evaluation;
  readonly allocations: Allocation[];
  /** For each agent, the indexes in `allocations` of its first-stage allocations. The second stage may add resources to them. */
  readonly early: Map<number, number[]>;
  readonly closing: Closing;
  /** The clients that declined all free resources of the current agent; see {@link Refusals}. */
  refused: Uint32Array | undefined;
  agent: number;
  /** The number of evaluations performed in the current stage. It is limited by `maxEvaluations`. */
  evaluations: number;
  readonly maxEvaluations: number;
  /** The value of `Pool.version` when the current agent was last evaluated. */
  knownUpTo: number;
  /** The sum of the results of `prefetchAgents`, stored only so that the compiler keeps its reads. */
  prefetched: number;
}

/**
 * Runs one round of hierarchical DRF over the agents that changed since their last evaluation. The first stage satisfies role
 * guarantees. The second stage allocates the remaining resources, lowest share first. It respects quota limits and keeps enough
 * resources free for unsatisfied guarantees. An agent that no client wanted is not evaluated again until a change affects it.
 */
export function runRound(pool: Pool, request: RoundRequest): Allocation[] {
  const idOf = (row: number): string => pool.agents.ids[row] as string;
  const candidates = candidatesOf(pool, request, (rows) => request.arrange(rows, idOf, 1));
  if (candidates.length === 0) return [];
  const round = startRound(pool, request.nowMs, request.maxEvaluations);
  for (const agent of candidates) prepare(pool, agent);
  if (round.unsatisfied.size > 0) visitAgents(round, candidates);
  round.quota.stage = "everything";
  request.arrange(candidates, idOf, 2);
  visitAgents(round, candidates);
  round.closing.reopenAll();
  for (const agent of candidates) settle(round, agent);
  // This round may have satisfied some guarantees, in which case fewer resources must stay free for them. Agents whose resources
  // were withheld for that purpose may then have more to offer in the next round.
  const required = round.allocations.length > 0 ? requiredBesideHolds(pool) : round.quota.required;
  if (round.quota.required.some((millis, r) => (required[r] ?? 0) < millis)) noteQuotaChange(pool);
  return round.allocations;
}

/**
 * Visits agents until `maxEvaluations` is reached. Agents that were not visited are removed from `agents` and queued for the next
 * slice.
 */
function visitAgents(round: Round, agents: number[]): void {
  round.evaluations = 0;
  for (let i = 0; i < agents.length; i++) {
    if (round.quota.stage === "guarantees" && round.unsatisfied.size === 0) return;
    if (round.evaluations >= round.maxEvaluations) return requeueAgents(round.pool, agents.splice(i));
    if (i % PREFETCH_AGENTS === 0) round.prefetched += prefetchAgents(round.pool, agents, i);
    round.evaluations += evaluationsPerAgent;
    visitAgent(round, agents[i] as number);
  }
}

function startRound(pool: Pool, nowMs: number, maxEvaluations = Number.POSITIVE_INFINITY): Round {
  const required = requiredBesideHolds(pool);
  const unsatisfied = new Set([...pool.roles.withGuarantee].filter(isUnsatisfied));
  return {
    pool,
    nowMs,
    version: ++pool.version,
    quota: { stage: "guarantees", required },
    unsatisfied,
    needy: unsatisfiedOrder(pool, unsatisfied),
    evaluation: makeEvaluation(pool),
    allocations: [],
    early: new Map(),
    closing: new Closing(pool),
    refused: undefined,
    agent: 0,
    evaluations: 0,
    maxEvaluations,
    knownUpTo: 0,
    prefetched: 0,
  };
}

function unsatisfiedOrder({ roles }: Pool, unsatisfied: ReadonlySet<RoleNode>): ShareOrder {
  const order = new ShareOrder(roles.table);
  for (const node of unsatisfied) order.insert(node.row);
  return order;
}

function prepare(pool: Pool, agent: number): void {
  // If the agent may have more to offer than before, discard its earlier results so that it is evaluated for all clients.
  // Otherwise the results stay valid, and the agent is evaluated only for newly eligible clients.
  if (hasGrown(pool, agent)) {
    pool.agents.heldBack[agent] = false;
    pool.agents.lookedAt[agent] = 0;
  }
}

function settle(round: Round, agent: number): void {
  const { agents } = round.pool;
  agents.lookedAt[agent] = round.version;
  agents.urgent[agent] = false;
  if (agents.offeredShared[agent] === undefined) return;
  // Evaluate the agent again in the next round, which can offer its shared volumes to another framework.
  agents.offeredShared[agent] = undefined;
  noteGrowth(round.pool, agent, false);
}

function visitAgent(round: Round, agent: number): void {
  round.agent = agent;
  round.knownUpTo = round.pool.agents.lookedAt[agent] as number;
  const { pool } = round;
  if (isExhausted(pool, agent) || pool.holds?.get(agent)?.isClosed === true) return;
  round.closing.reopenFor(agent);
  if (round.closing.any) pool.agents.heldBack[agent] = true;
  pool.pass++;
  round.refused = pool.filters.refusals.coveringFree(agent, pool.agents.free.columns, pool.agents.extras[agent] as Resources);
  if (round.quota.stage === "guarantees") visitUnsatisfiedRoles(round, round.needy);
  else visitRole(round, pool.roles.root);
}

/**
 * Runs the first stage for the current agent. Visits only roles with an unsatisfied guarantee, in the same order as `visitRole`,
 * so that thousands of satisfied roles add no cost.
 */
function visitUnsatisfiedRoles(round: Round, order: ShareOrder): void {
  const { roles, pass } = round.pool;
  const { table } = roles;
  settleOrder(round, order, table);
  for (let i = 0; i < order.length;) {
    const row = order.at(i);
    if (table.visited[row] === pass) {
      i++;
      continue;
    }
    table.visited[row] = pass;
    round.evaluations++;
    const before = table.count[row];
    const node = roles.nodeOfRow[row] as RoleNode;
    const done = node.children.size === 0 ? visitClients(round, node) : visitRole(round, node);
    if (table.count[row] !== before) {
      roles.markStale(node);
      if (round.unsatisfied.has(node)) order.moveRight(i);
      else order.remove(row);
    }
    if (done) return;
  }
}

/**
 * Visits a role's children, ordered by their shares at the start of the visit. An allocation moves a child's row further back in
 * the order, and the `visited` mark prevents a second visit to that row. Returns true when the agent has no resources left.
 */
function visitRole(round: Round, node: RoleNode): boolean {
  const { table, nodeOfRow } = round.pool.roles;
  const { pass } = round.pool;
  const { order } = node;
  settleOrder(round, order, table);
  for (let i = 0; i < order.length;) {
    const row = order.at(i);
    if (table.visited[row] === pass) {
      i++;
      continue;
    }
    table.visited[row] = pass;
    round.evaluations++;
    const before = table.count[row];
    const child = nodeOfRow[row] as RoleNode;
    const done = child.ownRow === row ? visitClients(round, child) : visitRole(round, child);
    // Check that the row is still in the order. It is removed when quota excludes its last client from the round; see `Closing`.
    if (table.count[row] !== before && i < order.length && order.at(i) === row) order.moveRight(i);
    if (done) return true;
  }
  return false;
}

/**
 * Sorts the order, or shuffles it if a random sorter is used. The shuffle is repeated for every agent, so it counts toward
 * `maxEvaluations`: shuffling about eight rows costs as much as one evaluation.
 */
function settleOrder(round: Round, order: ShareOrder, { random }: ShareTable): void {
  order.settle();
  if (random !== undefined) round.evaluations += order.length / 8;
}

function visitClients(round: Round, node: RoleNode): boolean {
  const { pool, quota } = round;
  if (quota.stage === "guarantees" && !round.unsatisfied.has(quotaOwnerOf(node))) return false;
  const { clients } = pool;
  const order = node.clients;
  settleOrder(round, order, clients);
  const { refused } = round;
  for (let i = 0; i < order.length;) {
    const client = order.at(i);
    if (clients.visited[client] === pool.pass || isSettled(round, client)) {
      i++;
      continue;
    }
    clients.visited[client] = pool.pass;
    round.evaluations++;
    if (refused !== undefined && hasBit(refused, client)) {
      i++;
      continue;
    }
    const verdict = consider(pool, quota, round.agent, client, round.evaluation);
    if (verdict === "offer") {
      noteClipped(round);
      offer(round, client, node);
      order.moveRight(i);
      if (isExhausted(pool, round.agent)) return true;
      if (quota.stage === "guarantees" && !round.unsatisfied.has(quotaOwnerOf(node))) return false;
    } else if (verdict === "nothingFree") return isExhausted(pool, round.agent);
    else if (!noteClipped(round) || !round.closing.tryClose(quota, client)) i++;
  }
  return false;
}

/** Whether the client can be skipped, because neither it nor the agent has changed since the agent was last evaluated. */
function isSettled(round: Round, client: number): boolean {
  return (round.pool.clients.widenedAt[client] as number) <= round.knownUpTo;
}

/** If quota reduced the offer, marks the agent so that it is evaluated again after the next change of quota or consumption. */
function noteClipped(round: Round): boolean {
  if (round.quota.stage === "guarantees" || round.evaluation.clippedBy === undefined) return false;
  round.pool.agents.heldBack[round.agent] = true;
  return true;
}

function offer(round: Round, client: number, node: RoleNode): void {
  const { pool, evaluation, agent } = round;
  const { split, resources } = partOf(pool, agent, evaluation, node);
  noteShared(pool, agent, evaluation.extras);
  if (round.quota.stage === "guarantees") noteGuarantee(round, node, split.quota);
  take(pool, agent, client, resources, split, round.nowMs);
  if (round.unsatisfied.size > 0 && !isUnsatisfied(node)) round.unsatisfied.delete(quotaOwnerOf(node));
  record(round, client, node, resources);
}

/**
 * Builds the offer's resources. If they are the same as in the agent's last offer, that offer's objects are reused. This is common,
 * because declined resources often go to the next framework unchanged.
 */
function partOf(pool: Pool, agent: number, evaluation: Evaluation, node: RoleNode): OfferedPart {
  const last = pool.agents.lastOffered[agent];
  if (
    last !== undefined &&
    last.role === node &&
    last.split.extras === evaluation.extras &&
    sameAmounts(last.split.plain, evaluation.want)
  ) {
    return last;
  }
  const split = makeSplit([...evaluation.want], evaluation.extras, pool.names);
  const resources = joinAllocated(split.plain, split.extras, pool.names, node.allocation);
  return (pool.agents.lastOffered[agent] = { role: node, split, resources });
}

function sameAmounts(plain: readonly number[], want: Float64Array): boolean {
  for (let r = 0; r < want.length; r++) if ((plain[r] ?? 0) !== want[r]) return false;
  return true;
}

function noteShared(pool: Pool, agent: number, extras: Resources): void {
  if (pool.agents.hasShared[agent] !== true || !hasScalars(extras)) return;
  const shared = extras.filter(isShared);
  if (shared.length > 0) pool.agents.offeredShared[agent] = addResources(pool.agents.offeredShared[agent] ?? [], shared);
}

/** Subtracts resources that were allocated toward a role's guarantee from the amount that must stay free for guarantees. */
function noteGuarantee(round: Round, node: RoleNode, given: readonly number[]): void {
  const { required } = round.quota;
  for (let r = 0; r < required.length; r++) {
    required[r] = Math.max(0, (required[r] as number) - Math.min(given[r] ?? 0, missingOf(node, r)));
  }
}

function record(round: Round, client: number, node: RoleNode, resources: Resources): void {
  const { pool, agent, allocations, early } = round;
  const frameworkId = pool.clients.path[client] as string;
  const earlier = early.size === 0 ? undefined : early.get(agent);
  const same = earlier?.find((i) => allocations[i]!.frameworkId === frameworkId && allocations[i]!.role === node.path);
  if (same !== undefined) {
    const first = allocations[same] as Allocation;
    allocations[same] = { ...first, resources: addResources(first.resources, resources) };
    return;
  }
  allocations.push({ frameworkId, role: node.path, agentId: pool.agents.ids[agent] as string, resources });
  if (round.quota.stage !== "guarantees") return;
  if (earlier === undefined) early.set(agent, [allocations.length - 1]);
  else earlier.push(allocations.length - 1);
}
