import { seesEverything } from "@mesolite/http-api";
import type { Master } from "@mesolite/master";
import {
  addQuantities,
  addResources,
  containsResources,
  formatResources,
  isReserved,
  isSameVolume,
  isShared,
  nonRevocable,
  type Quantities,
  quantitiesOf,
  resourcesEqual,
  subtractResources,
  sumResources,
  unallocate,
} from "@mesolite/resources";
import { isTerminal, type Resource } from "@mesolite/wire";
import type { UsageAmounts } from "../../src/state/usage.ts";
import { addResourceMillis, type Holder } from "../../src/usage/meters.ts";
import { noAmounts, rowKey } from "../../src/usage/rows.ts";
import { roleUsages } from "../../src/views/roles.ts";

/** Throws unless every resource of every agent is exactly one of free, offered or used, and the allocator agrees. */
export function checkAccounting({ state, allocator }: Master): void {
  const used = new Map<string, Resource[][]>();
  for (const [, { active }] of state.tasks) {
    for (const task of active.values()) {
      if (!state.agents.has(task.agentId)) throw new Error(`active task ${task.id} on unknown agent ${task.agentId}`);
      if (!isTerminal(task.state)) push(used, task.agentId, task.resources);
    }
  }
  for (const [agentId, byFramework] of state.executors) {
    for (const byId of byFramework.values()) for (const executor of byId.values()) push(used, agentId, executor.resources);
  }
  const offered = new Map<string, Resource[][]>();
  for (const offer of state.offers.values()) push(offered, offer.agentId, offer.resources);
  for (const agent of state.agents.values()) {
    same(`used on ${agent.id}`, agent.used, sumResources(used.get(agent.id) ?? []));
    same(`offered on ${agent.id}`, agent.offered, sumResources(offered.get(agent.id) ?? []));
    const taken = unallocate(addResources(agent.used, agent.offered)).filter(isFirstCopy);
    // An estimate of revocable resources may fall below what tasks use. None of them may be offered then.
    if (!containsResources(agent.total, agent.offered.some(({ revocable }) => revocable) ? taken : nonRevocable(taken)))
      throw new Error(`${agent.id}: ${formatResources(taken)} taken of ${formatResources(agent.total)}`);
    const free = quantitiesOf(subtractResources(agent.total, taken).filter(isPlain));
    sameQuantities(`free scalars of ${agent.id}`, allocator.freeOn(agent.id) ?? new Map(), free);
  }
  checkRoles(state, allocator);
  if (state.usage.isEnabled) checkMeters(state);
}

/** Checks that the usage meters hold exactly the resources of the executors and the non-terminal tasks. */
function checkMeters({ tasks, executors, usage }: Master["state"]): void {
  const missing = new Map<string, UsageAmounts>([...usage.meters].map(([key, { heldMillis }]) => [key, [...heldMillis]]));
  const subtract = ({ role, frameworkId, resources }: Holder): void => {
    const key = rowKey(role, frameworkId);
    const rest = missing.get(key) ?? noAmounts();
    addResourceMillis(rest, resources, -1);
    missing.set(key, rest);
  };
  for (const { active } of tasks.values()) for (const task of active.values()) if (!isTerminal(task.state)) subtract(task);
  for (const byFramework of executors.values()) for (const byId of byFramework.values()) byId.forEach(subtract);
  for (const [key, rest] of missing) if (rest.some(Boolean)) throw new Error(`usage meter ${key} is off by ${rest.join(", ")}`);
}

/** Checks that each role's quota charge in the allocator equals its reservations, tasks, executors and offers. */
function checkRoles(state: Master["state"], allocator: Master["allocator"]): void {
  const usages = roleUsages(state, seesEverything);
  let next = usages.next();
  while (next.done !== true) next = usages.next();
  for (const { name, consumed } of next.value) {
    const offers = [...state.offers.values()].filter(({ role }) => role === name || role.startsWith(`${name}/`));
    const offered = offers.flatMap(({ resources }) => nonRevocable(resources).filter((resource) => !isReserved(resource)));
    sameQuantities(`charge of role ${name}`, allocator.chargedTo(name), addQuantities(consumed, quantitiesOf(offered)));
  }
  const kept = [...state.agents.values()].flatMap(({ total }) => nonRevocable(total));
  sameQuantities("capacity", allocator.capacity, quantitiesOf(kept));
}

/** A shared volume counts once, regardless of how many tasks or offers have it. */
function isFirstCopy(one: Resource, i: number, all: readonly Resource[]): boolean {
  return !isShared(one) || all.findIndex((other) => isSameVolume(one, other)) === i;
}

/** Whether the allocator treats the resource as plain: unreserved, non-revocable and not a volume. */
function isPlain(resource: Resource): boolean {
  const { reservations, revocable, disk, provider_id } = resource;
  return [reservations, revocable, disk, provider_id].every((special) => special === undefined);
}

function push(map: Map<string, Resource[][]>, key: string, resources: readonly Resource[]): void {
  map.set(key, [...(map.get(key) ?? []), [...resources]]);
}

function same(what: string, actual: readonly Resource[], expected: readonly Resource[]): void {
  if (!resourcesEqual(actual, expected))
    throw new Error(`${what}: ${formatResources(actual)} instead of ${formatResources(expected)}`);
}

function sameQuantities(what: string, actual: Quantities, expected: Quantities): void {
  if (agreesWith(actual, expected) && agreesWith(expected, actual)) return;
  const text = (q: Quantities): string => JSON.stringify([...q].filter(([, millis]) => millis !== 0).sort());
  throw new Error(`allocator's ${what}: ${text(actual)} instead of ${text(expected)}`);
}

/** Whether `other` has each amount of `one`. A missing amount counts as zero. */
function agreesWith(one: Quantities, other: Quantities): boolean {
  for (const [name, millis] of one) if (millis !== (other.get(name) ?? 0)) return false;
  return true;
}
