import { assert, must } from "@mesolite/base";
import type { Quantities } from "@mesolite/resources";
import { releaseResources, holdingOf } from "./accounts.ts";
import type { MinAllocatable } from "./client-table.ts";
import type { Framework, FrameworkSpec } from "./framework.ts";
import { noteGrowth, noteQuotaChange, noteWidened, type Pool } from "./pool.ts";

// Adds, updates and removes frameworks. A client is a framework in one role; see ClientTable.

export function addFramework(pool: Pool, id: string, spec: FrameworkSpec, active: boolean, nowMs: number): void {
  assert(!pool.frameworks.has(id), `framework ${id} was already added to the allocator`);
  const suppressed = new Map(spec.suppressedRoles.map((role) => [role, nowMs]));
  const framework: Framework = { id, active, activeSinceMs: nowMs, spec, suppressed, clients: new Map() };
  pool.frameworks.set(id, framework);
  for (const role of spec.roles) clientOf(pool, framework, role);
  refreshClients(pool, framework);
}

/** Returns the row of a framework in a role, creating it if needed. */
export function clientOf(pool: Pool, framework: Framework, role: string): number {
  const known = framework.clients.get(role);
  if (known !== undefined) return known;
  const node = pool.roles.obtain(role);
  const client = pool.clients.addClient(framework, node);
  node.members.add(client);
  framework.clients.set(role, client);
  return client;
}

/** Removes a framework's row for a role, unless the framework is subscribed to the role or still holds resources in it. */
export function dropUnneededClient(pool: Pool, framework: Framework, role: string): void {
  const client = framework.clients.get(role);
  if (client === undefined || framework.spec.roles.includes(role) || pool.clients.agents[client]! > 0) return;
  removeClient(pool, framework, role, client);
}

function removeClient(pool: Pool, framework: Framework, role: string, client: number): void {
  enlist(pool, client, false);
  pool.filters.clearClient(client);
  framework.clients.delete(role);
  const node = pool.clients.node[client]!;
  pool.clients.remove(client);
  node.members.delete(client);
  pool.roles.release(node);
}

/** Frees the framework's resources on one agent. Does nothing if the agent has been removed. */
export function releaseHoldings(pool: Pool, id: string, agentId: string): void {
  const framework = must(pool.frameworks.get(id), `framework ${id} in the allocator`);
  const agent = pool.agents.rowOf(agentId);
  if (agent === undefined) return;
  for (const client of framework.clients.values()) {
    const holding = holdingOf(pool, agent, client);
    if (holding !== undefined) releaseResources(pool, agent, client, holding.resources, true);
  }
  noteGrowth(pool, agent, true);
  noteQuotaChange(pool);
}

export function removeFramework(pool: Pool, id: string): void {
  const framework = must(pool.frameworks.get(id), `framework ${id} in the allocator`);
  for (const [role, client] of framework.clients) {
    for (let agent = 0; pool.clients.agents[client]! > 0; agent++) {
      const holding = holdingOf(pool, agent, client);
      if (holding === undefined) continue;
      releaseResources(pool, agent, client, holding.resources, true);
      noteGrowth(pool, agent, true);
    }
    removeClient(pool, framework, role, client);
  }
  pool.frameworks.delete(id);
  noteQuotaChange(pool);
}

export function updateFramework(pool: Pool, id: string, spec: FrameworkSpec, nowMs: number): void {
  const framework = must(pool.frameworks.get(id), `framework ${id} in the allocator`);
  const before = framework.spec;
  framework.spec = spec;
  for (const role of spec.roles) clientOf(pool, framework, role);
  const roles = new Set(spec.roles);
  for (const role of before.roles) {
    if (roles.has(role)) continue;
    const client = framework.clients.get(role);
    if (client !== undefined) pool.filters.clearClient(client);
  }
  const wanted = new Set(spec.suppressedRoles);
  for (const role of spec.roles) {
    if (wanted.has(role)) framework.suppressed.set(role, framework.suppressed.get(role) ?? nowMs);
    else if (framework.suppressed.delete(role)) clearFilters(pool, framework, role);
  }
  for (const role of [...framework.suppressed.keys()]) if (!wanted.has(role)) framework.suppressed.delete(role);
  refreshClients(pool, framework);
  for (const role of before.roles) if (!roles.has(role)) dropUnneededClient(pool, framework, role);
  // After a change of capabilities, constraints or minimum amounts, the framework may be eligible for more resources.
  for (const client of framework.clients.values()) if (pool.clients.enlisted[client] === true) noteWidened(pool, client);
}

/** Deactivation clears the framework's filters, as in Mesos. */
export function setFrameworkActive(pool: Pool, id: string, active: boolean, nowMs: number): void {
  const framework = must(pool.frameworks.get(id), `framework ${id} in the allocator`);
  if (framework.active === active) return;
  framework.active = active;
  framework.activeSinceMs = nowMs;
  if (!active) for (const role of framework.clients.keys()) clearFilters(pool, framework, role);
  refreshClients(pool, framework);
}

/** Stops offers for the given roles, or for all roles if the list is empty. */
export function suppress(pool: Pool, id: string, roles: readonly string[], nowMs: number): void {
  const framework = must(pool.frameworks.get(id), `framework ${id} in the allocator`);
  for (const role of roles.length === 0 ? framework.spec.roles : roles) {
    if (!framework.suppressed.has(role)) framework.suppressed.set(role, nowMs);
  }
  refreshClients(pool, framework);
}

/** Unsuppresses the given roles, or all roles if the list is empty, and clears their filters. */
export function revive(pool: Pool, id: string, roles: readonly string[]): void {
  const framework = must(pool.frameworks.get(id), `framework ${id} in the allocator`);
  for (const role of roles.length === 0 ? framework.spec.roles : roles) {
    framework.suppressed.delete(role);
    clearFilters(pool, framework, role);
  }
  refreshClients(pool, framework);
}

function clearFilters(pool: Pool, framework: Framework, role: string): void {
  const client = framework.clients.get(role);
  if (client === undefined) return;
  pool.filters.clearClient(client);
  if (pool.clients.enlisted[client] === true) noteWidened(pool, client);
}

/**
 * Updates the framework's clients (one per role) from its current state: their minimum allocatable resources, and whether they
 * take part in rounds.
 */
function refreshClients(pool: Pool, framework: Framework): void {
  const roles = new Set(framework.spec.roles); // Use a set for fast lookups, because a framework can have many roles.
  for (const [role, client] of framework.clients) {
    pool.clients.minAllocatable[client] = minAllocatableOf(pool, framework.spec, role);
    enlist(pool, client, framework.active && roles.has(role) && !framework.suppressed.has(role));
  }
}

function minAllocatableOf(pool: Pool, spec: FrameworkSpec, role: string): MinAllocatable {
  const own = spec.minAllocatable?.get(role);
  if (own !== undefined) return withColumns(pool, own);
  return (pool.defaultMinAllocatable ??= withColumns(pool, pool.options.minAllocatable));
}

function withColumns(pool: Pool, alternatives: readonly Quantities[]): MinAllocatable {
  return alternatives.map((quantities) =>
    [...quantities].map(([name, millis]) => [pool.names.find(name), millis, name] as const),
  );
}

/**
 * Maps the resource names in the frameworks' minimum allocatable resources to column numbers again. This is needed when an agent
 * introduces a new resource name, because a framework may already refer to that name.
 */
export function resolveNames(pool: Pool): void {
  if (pool.resolvedNames === pool.names.names.length) return;
  pool.resolvedNames = pool.names.names.length;
  for (const { spec, clients } of pool.frameworks.values()) {
    for (const [role, client] of clients) pool.clients.minAllocatable[client] = minAllocatableOf(pool, spec, role);
  }
}

function enlist(pool: Pool, client: number, wanted: boolean): void {
  if (pool.clients.enlisted[client] === wanted) return;
  pool.clients.enlisted[client] = wanted;
  const node = pool.clients.node[client]!;
  if (!wanted) return pool.roles.delist(node, client);
  pool.roles.enlist(node, client);
  noteWidened(pool, client);
}
