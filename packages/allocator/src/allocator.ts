import type { Random } from "@mesolite/base";
import type { Quantities, Resources } from "@mesolite/resources";
import * as agents from "./agent-entries.ts";
import type { Selection } from "./candidates.ts";
import { explain, type ExplainRequest, type RoleExplanation } from "./explain.ts";
import * as frameworks from "./framework-entries.ts";
import type { FrameworkSpec } from "./framework.ts";
import { type HoldSpec, mayUseAgent, offerHeld, setHold } from "./holds.ts";
import { type AllocatorOptions, DEFAULT_ALLOCATOR_OPTIONS } from "./options.ts";
import { makePool, noteGrowth, noteQuotaChange, type Pool } from "./pool.ts";
import { availableCapacity, type CapacityRequest, type AvailableCapacity } from "./available-capacity.ts";
import { recover, type Recovery } from "./recovery.ts";
import { accumulate } from "./resource-index.ts";
import {
  allocatedTo,
  allocationsOf,
  type ClientAllocation,
  type RoleAccount,
  roleAccount,
  sharedTotals,
} from "./role-account.ts";
import type { Quota } from "./role-tree.ts";
import { type Allocation, type RoundRequest, runRound } from "./round.ts";

export interface AllocateRequest extends Selection {
  readonly nowMs: number;
  /** The source of randomness for the random sorters, and for shuffling the agents once per allocation stage. */
  readonly random: Random;
}

/**
 * Decides which resources are offered to which framework. Implements hierarchical Dominant Resource Fairness with weights, quota,
 * reservations and filters, modeled on Mesos's HierarchicalDRF allocator. The allocator is synchronous and has no clock or random
 * source; the caller decides when an allocation round runs.
 *  A "client" is a framework in one of its roles. With random sorters, the clients are shuffled again for every agent.
 *  There are two deliberate differences from Mesos. First, a round evaluates only the agents that are affected by a change.
 * Second, a role's limit and guarantee apply to the offers of its sub-roles, whereas Mesos only counts what sub-roles consume.
 *  Two rules are the same as in Mesos: only top-level roles have a quota, and shared volumes count once per framework and agent.
 */
export class Allocator {
  private readonly pool: Pool;
  private paused = false;

  constructor(options: Partial<AllocatorOptions> = {}) {
    this.pool = makePool({ ...DEFAULT_ALLOCATOR_OPTIONS, ...options });
  }

  /** Adds an agent together with the resources in use on it. */
  addAgent(spec: agents.AgentSpec, nowMs: number): void {
    agents.addAgent(this.pool, spec, nowMs);
  }

  updateAgent(agentId: string, change: agents.AgentChange): void {
    agents.updateAgent(this.pool, agentId, change);
  }

  /** Applies a framework's operation to the resources it holds on an agent. */
  convert(agentId: string, change: agents.HeldConversion, nowMs: number): void {
    agents.convertHeld(this.pool, agentId, change, nowMs);
  }

  /** Releases all resources held on the agent. Later `recover` calls for it are ignored. */
  removeAgent(agentId: string): void {
    agents.removeAgent(this.pool, agentId);
  }

  /** Inactive agents are not offered, but their holdings are kept. */
  setAgentActive(agentId: string, active: boolean): void {
    agents.setAgentActive(this.pool, agentId, active);
  }

  addFramework(frameworkId: string, spec: FrameworkSpec, active: boolean, nowMs: number): void {
    frameworks.addFramework(this.pool, frameworkId, spec, active, nowMs);
  }

  updateFramework(frameworkId: string, spec: FrameworkSpec, nowMs: number): void {
    frameworks.updateFramework(this.pool, frameworkId, spec, nowMs);
  }

  /** Frees everything that the framework holds. */
  removeFramework(frameworkId: string): void {
    frameworks.removeFramework(this.pool, frameworkId);
  }

  /** Frees the framework's resources on one agent. A large framework is released agent by agent before it is removed. */
  releaseHoldings(frameworkId: string, agentId: string): void {
    frameworks.releaseHoldings(this.pool, frameworkId, agentId);
  }

  setFrameworkActive(frameworkId: string, active: boolean, nowMs: number): void {
    frameworks.setFrameworkActive(this.pool, frameworkId, active, nowMs);
  }

  /** Stops offers to the framework for the given roles. An empty list means all of the framework's roles. */
  suppress(frameworkId: string, roles: readonly string[], nowMs: number): void {
    frameworks.suppress(this.pool, frameworkId, roles, nowMs);
  }

  /** Resumes offers to the framework for the given roles. An empty list means all of the framework's roles. */
  revive(frameworkId: string, roles: readonly string[]): void {
    frameworks.revive(this.pool, frameworkId, roles);
  }

  recover(recovery: Recovery, nowMs: number): void {
    recover(this.pool, recovery, nowMs);
  }

  /** Sets role weights, which must be positive. Other roles keep their weights, and outstanding offers are not rescinded. */
  updateWeights(weights: ReadonlyMap<string, number>): void {
    for (const [role, weight] of weights) this.pool.roles.setWeight(role, weight);
  }

  /** Replaces the option `preemptibleRoles`. */
  setPreemptibleRoles(preemptibleRoles: readonly string[]): void {
    this.pool.options = { ...this.pool.options, preemptibleRoles };
    this.pool.roles.setPreemptible(preemptibleRoles);
    noteQuotaChange(this.pool);
  }

  /** Sets a role's quota. A quota without guarantees and limits removes the role's quota. */
  updateQuota(role: string, quota: Quota): void {
    this.pool.roles.setQuota(role, quota);
    noteQuotaChange(this.pool);
  }

  /**
   * Stops making offers. The allocator still records changes while it is paused. For example, the master pauses it after a
   * failover until enough agents have reregistered.
   */
  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
  }

  get isPaused(): boolean {
    return this.paused;
  }

  /** Runs one allocation round. The returned resources now count as held by their frameworks. */
  allocate(request: AllocateRequest): readonly Allocation[] {
    const { random } = request;
    const { options, roles, clients } = this.pool;
    if (options.drawn?.roles) roles.table.random = random;
    if (options.drawn?.frameworks) clients.random = random;
    const allocations = this.allocateInOrder({ ...request, arrange: (rows) => void random.shuffle(rows) });
    roles.table.random = clients.random = undefined;
    return allocations;
  }

  /** Runs a round with a caller-defined agent order, for tests and comparisons. */
  allocateInOrder(request: RoundRequest): readonly Allocation[] {
    if (this.paused) return [];
    for (const filter of this.pool.filters.expire(request.nowMs)) noteGrowth(this.pool, filter.agent, false);
    return runRound(this.pool, request);
  }

  /** Sets or removes the hold on an agent. An agent has at most one hold. Unknown agents are ignored. */
  setHold(agentId: string, hold: HoldSpec | undefined): void {
    setHold(this.pool, agentId, hold);
  }

  /** See {@link offerHeld}. The returned resources now count as held by the framework. */
  offerHeld(frameworkId: string, role: string, needs: ReadonlyMap<string, Quantities>, nowMs: number): Allocation[] | undefined {
    return this.paused ? undefined : offerHeld(this.pool, frameworkId, role, needs, nowMs);
  }

  /** See {@link mayUseAgent}. */
  mayUseAgent(frameworkId: string, role: string, agentId: string): boolean {
    return mayUseAgent(this.pool, frameworkId, role, agentId);
  }

  /** Returns the free unreserved amount of a scalar on an agent, in thousandths. Held resources count as free. */
  freeAmount(agentId: string, name: string): number {
    const { agents: table, names } = this.pool;
    return Math.max(0, table.free.columns[names.find(name)]?.[table.rowOf(agentId) ?? -1] ?? 0);
  }

  roleAccount(role: string): RoleAccount {
    return roleAccount(this.pool, role);
  }

  /** Returns the scalars that are offered or allocated to a framework in a role. */
  allocatedTo(frameworkId: string, role: string): Quantities {
    return allocatedTo(this.pool, frameworkId, role);
  }

  /** Returns how much of the named scalars each framework is offered or allocated in each role. */
  allocations(names: readonly string[]): readonly ClientAllocation[] {
    return allocationsOf(this.pool, names);
  }

  /** The denominators of shares: the totals of all scalars that count in fair sharing. */
  get sharedTotals(): Quantities {
    return sharedTotals(this.pool);
  }

  /** Whether any change should be evaluated immediately instead of waiting for the next periodic (batch) round. */
  get hasUrgentWork(): boolean {
    return this.pool.urgent && !this.paused;
  }

  /** Whether a round was split into slices and has not finished yet. See `maxEvaluations`. */
  get isRoundInProgress(): boolean {
    return this.pool.rest !== undefined && !this.paused;
  }

  /**
   * See {@link explain}. This method must not change state. The master records its events for replay but does not record queries,
   * so a change made here would be missing from the replay.
   */
  explain(request: ExplainRequest, nowMs: number): readonly RoleExplanation[] | undefined {
    return explain(this.pool, request, nowMs);
  }

  /** See {@link availableCapacity}. Like `explain`, it must not change state. */
  availableCapacity(request: CapacityRequest): AvailableCapacity | undefined {
    return availableCapacity(this.pool, request);
  }

  /** The dominant share of a role (with its sub-roles), divided by its weight: `allocator/mesos/roles/<role>/shares/dominant`. */
  roleShare(role: string): number {
    const node = this.pool.roles.get(role);
    if (node === undefined) return 0;
    this.pool.roles.table.refresh(node.row);
    return this.pool.roles.table.share[node.row]!;
  }

  /**
   * Returns the role's quota consumption: reservations for the role and its sub-roles, plus the unreserved resources offered or
   * allocated to them.
   */
  chargedTo(role: string): Quantities {
    const { names, roles } = this.pool;
    const node = roles.get(role);
    if (node === undefined) return new Map();
    const sum = [...node.reserved];
    accumulate(sum, node.spent);
    return names.quantitiesOf(sum);
  }

  /** The total non-revocable scalars of all agents, whether free or not. */
  get capacity(): Quantities {
    return this.pool.names.quantitiesOf(this.pool.capacity);
  }

  /** Active offer filters of all frameworks in a role: `allocator/mesos/offer_filters/roles/<role>/active`. */
  activeFilters(role: string): number {
    let count = 0;
    for (const client of this.pool.roles.get(role)?.members ?? []) count += this.pool.filters.countOf(client);
    return count;
  }

  /** Returns an agent's free unreserved scalars in thousandths, or undefined for an unknown agent. Used by consistency checks. */
  freeOn(agentId: string): Quantities | undefined {
    const { agents: table, names } = this.pool;
    const row = table.rowOf(agentId);
    return row === undefined ? undefined : names.quantitiesOf(table.free.row(row));
  }

  /**
   * Returns an agent's other free resources (reserved scalars, ports, sets), or undefined for an unknown agent.
   */
  freeExtrasOn(agentId: string): Resources | undefined {
    const { agents: table } = this.pool;
    const row = table.rowOf(agentId);
    return row === undefined ? undefined : table.extras[row];
  }
}
