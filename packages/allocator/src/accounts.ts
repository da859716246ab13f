import { assert } from "@mesolite/base";
import {
  addResources,
  containsResources,
  isShared,
  resourcesEqual,
  subtractResources,
  sumResources,
  unallocate,
  type Resources,
} from "@mesolite/resources";
import type { Holding } from "./agent-table.ts";
import type { Pool } from "./pool.ts";
import { accumulate } from "./resource-index.ts";
import { makeSplit, type Split, splitOf } from "./split.ts";

// Resource accounting. Every change to free resources, holdings, shares and headroom goes through this module.

const NO_EXTRAS: Resources = [];

/**
 * Allocates part of an agent's resources to a client (a framework in one role). `split` is `resources` without the allocation
 * role.
 */
export function take(pool: Pool, agent: number, client: number, resources: Resources, split: Split, nowMs: number): void {
  takeFree(pool, agent, split);
  hold(pool, agent, client, resources, split, nowMs);
}

function takeFree(pool: Pool, agent: number, split: Split): void {
  const { agents } = pool;
  agents.free.add(agent, split.plain, -1);
  const extras = agents.extras[agent] as Resources;
  if (extras === split.extras && agents.hasShared[agent] !== true) agents.extras[agent] = NO_EXTRAS;
  else if (split.extras.length > 0) {
    // Shared volumes stay free, because they can be allocated to any number of frameworks.
    agents.extras[agent] = subtractResources(
      extras,
      split.extras.filter((r) => !isShared(r)),
    );
  }
  accumulate(pool.headroom, split.quota, -1);
}

/** Records that a client holds resources that have already been removed from the free pool. */
export function hold(pool: Pool, agent: number, client: number, resources: Resources, split: Split, nowMs: number): void {
  const holdings = pool.agents.holdings[agent] as Holding[];
  const at = indexOf(holdings, client);
  if (at < 0) {
    holdings.push({ client, resources, split, sinceMs: nowMs });
    pool.clients.agents[client]! += 1;
  } else holdings[at] = growHolding(pool, holdings[at] as Holding, resources);
  pool.clients.charge(client, split.all);
  pool.roles.charge(pool.clients.node[client]!, split.all, split.quota);
}

function growHolding(pool: Pool, before: Holding, more: Resources): Holding {
  const resources = addResources(before.resources, more);
  return { ...before, resources, split: splitOf(unallocate(resources), pool.names) };
}

/** Returns the client's holding on the agent, or undefined if it has none. */
export function holdingOf(pool: Pool, agent: number, client: number): Holding | undefined {
  const holdings = pool.agents.holdings[agent] as Holding[];
  return holdings[indexOf(holdings, client)];
}

function indexOf(holdings: readonly Holding[], client: number): number {
  for (let i = 0; i < holdings.length; i++) if (holdings[i]!.client === client) return i;
  return -1;
}

/**
 * Releases resources that a client (a framework in one role) holds, and returns them in the allocator's `Split` format. If `free`
 * is set, the resources become available for new offers.
 */
export function releaseResources(pool: Pool, agent: number, client: number, resources: Resources, free: boolean): Split {
  const holding = holdingOf(pool, agent, client);
  assert(holding !== undefined, `client ${client} releases resources on agent ${pool.agents.ids[agent]}, but holds none there`);
  const whole = resourcesEqual(holding.resources, resources);
  const returned = whole ? resources : heldOf(pool, agent, client, holding, resources);
  const split = whole ? holding.split : splitOf(unallocate(returned), pool.names);
  if (whole) dropHolding(pool, agent, client);
  else shrinkHolding(pool, agent, client, holding, returned);
  pool.clients.discharge(client, split.all);
  const node = pool.clients.node[client]!;
  pool.roles.discharge(node, split.all, split.quota);
  node.clients.markStale();
  if (free) makeFree(pool, agent, split);
  return split;
}

/**
 * Returns the part of `resources` that the client actually holds. This can be less than `resources`, because a port is held only
 * once even if two of the client's tasks use it. That can happen if two different leading masters each launched a task on the same
 * port, and a later leader learns of both tasks.
 */
function heldOf(pool: Pool, agent: number, client: number, holding: Holding, resources: Resources): Resources {
  if (containsResources(holding.resources, resources)) return resources;
  assert(
    containsResources(holding.resources, resources.filter(isScalar)),
    `client ${pool.clients.path[client]} releases resources on agent ${pool.agents.ids[agent]} that it does not hold`,
  );
  return subtractResources(resources, subtractResources(resources, holding.resources));
}

function isScalar({ type }: Resources[number]): boolean {
  return type === "SCALAR";
}

function shrinkHolding(pool: Pool, agent: number, client: number, holding: Holding, resources: Resources): void {
  const rest = subtractResources(holding.resources, resources);
  if (rest.length === 0) return dropHolding(pool, agent, client);
  const holdings = pool.agents.holdings[agent] as Holding[];
  const split = splitOf(unallocate(rest), pool.names);
  holdings[indexOf(holdings, client)] = { ...holding, resources: rest, split };
}

function dropHolding(pool: Pool, agent: number, client: number): void {
  const holdings = pool.agents.holdings[agent] as Holding[];
  holdings.splice(indexOf(holdings, client), 1);
  pool.clients.agents[client]! -= 1;
}

function makeFree(pool: Pool, agent: number, split: Split): void {
  const { agents } = pool;
  if (agents.hasShared[agent] === true || isOvercommitted(pool, agent)) return recomputeFree(pool, agent);
  agents.free.add(agent, split.plain);
  const extras = agents.extras[agent] as Resources;
  if (split.extras.length > 0)
    agents.extras[agent] = extras.length === 0 ? split.extras : restoreExtras(pool, agent, extras, split);
  accumulate(pool.headroom, split.quota);
}

// Adds released extras (ports, reservations and so on) back to the agent's free extras. If all extras are free again, this
// function returns the same array object that the agent's total uses, so that offer filters can compare arrays by identity.
function restoreExtras(pool: Pool, agent: number, extras: Resources, split: Split): Resources {
  const sum = addResources(extras, split.extras);
  const total = (pool.agents.totalSplits[agent] as Split).extras;
  return resourcesEqual(sum, total) ? total : sum;
}

/**
 * Whether clients hold more resources than the agent has. This happens when the agent's total shrinks or when two clients hold
 * the same port. On such an agent, released resources do not always become free.
 */
function isOvercommitted(pool: Pool, agent: number): boolean {
  return pool.overcommitted.has(agent);
}

/** Recomputes free = total - held from scratch. Used after the total changes and for agents with shared volumes. */
export function recomputeFree(pool: Pool, agent: number): void {
  const { agents, names } = pool;
  const before = freeSplit(pool, agent);
  const total = agents.totals[agent] as Resources;
  const holdings = (agents.holdings[agent] as Holding[]).map((h) => unallocate(h.resources));
  const held = sumResources(holdings);
  const exclusive = held.filter((r) => !isShared(r));
  const after = splitOf(subtractResources(total, exclusive), names);
  if (containsResources(total, exclusive) && !isHeldTwice(holdings)) pool.overcommitted.delete(agent);
  else pool.overcommitted.add(agent);
  agents.free.set(agent, after.plain);
  const whole = (agents.totalSplits[agent] as Split).extras;
  agents.extras[agent] = resourcesEqual(after.extras, whole) ? whole : after.extras;
  accumulate(pool.headroom, before.quota, -1);
  accumulate(pool.headroom, after.quota);
}

/** Whether two clients hold the same port, or the same item of a set. */
function isHeldTwice(holdings: readonly Resources[]): boolean {
  let held: Resources = [];
  return holdings.some((resources) => {
    const items = resources.filter((resource) => !isScalar(resource));
    const isNew = resourcesEqual(subtractResources(items, held), items);
    held = addResources(held, items);
    return !isNew;
  });
}

/** Returns the agent's currently free resources. */
export function freeSplit(pool: Pool, agent: number): Split {
  return makeSplit(pool.agents.free.row(agent), pool.agents.extras[agent] as Resources, pool.names);
}
