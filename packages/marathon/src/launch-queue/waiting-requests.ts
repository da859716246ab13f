import type { Request } from "@mesolite/wire";
import { instanceAmounts, maxPerAgent } from "../matching/agent-capacity.ts";
import { unreserved } from "../matching/offer-pool.ts";
import { isScheduled } from "../model/instance.ts";
import { isShortage } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { replacementIdOf } from "../state/move-state.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { launchedFrom, nextSpec } from "../versions/canaries.ts";
import { type AgentSearch, maxAgentIds } from "./eligible-agents.ts";
import { isUnblocked, launchSpecs, queuedApps } from "./launchable-apps.ts";

/** The master keeps this many requests of a framework. */
const maxRequests = 100;

/** The waiting instances of one app or pod, or of the runs of one job. */
export interface Demand {
  readonly name: string;
  readonly spec: App;
  count: number;
  readonly isGang?: boolean;
  readonly agentIds: readonly string[] | undefined;
}

/** Returns the instances that wait only for free resources, in queue order. */
export function demandsOf(turn: Turn, search: AgentSearch): readonly Demand[] {
  const { state } = turn;
  const demands = new Map<string, Demand>();
  for (const demand of vacancyDemands(turn)) if (demands.size < maxRequests) demands.set(demand.name, demand);
  for (const id of queuedApps(turn)) {
    if (demands.size >= maxRequests || search.isExhausted) break;
    const app = specOf(state, id);
    const job = state.jobs.runs.get(id)?.run.job;
    const [name, isGang] = [job?.id ?? id, job?.gang === true];
    for (const spec of app ? launchSpecs(turn, app) : []) {
      const count = canUseUnreserved(spec) ? waitingCount(turn, spec) : 0;
      if (count === 0) continue;
      // The master identifies a request by its name. Another gang, or tasks of another size, wait for the earlier ones to start.
      const earlier = demands.get(name);
      if (earlier) {
        if (!isGang && !earlier.isGang && search.shapeOf(earlier.spec) === search.shapeOf(spec)) earlier.count += count;
        continue;
      }
      const agentIds = search.agentIdsOf(spec);
      if (agentIds?.length === 0 || (isGang && !search.hasRoomFor(spec, count))) continue;
      demands.set(name, { name, spec, count, isGang, agentIds });
    }
  }
  return [...demands.values()];
}

/** Counts the launchable instances of a definition, without those that wait for the agent of their persistent volumes. */
function waitingCount({ state }: Turn, spec: App): number {
  const { launchable = 0, specs } = state.queue.get(spec.id) ?? {};
  // The master must not save up resources or preempt tasks for a move.
  const replacement = state.instances.get(replacementIdOf(state.moves, spec.id) ?? "");
  if (replacement && isScheduled(replacement)) return Math.max(0, launchable - 1);
  if (!specs && !isResident(spec)) return launchable;
  return Math.min(launchable, state.instances.unboundOf(spec.id).filter(launchedFrom(state, spec)).length);
}

/** The master saves up only unreserved resources. */
export function canUseUnreserved(app: App): boolean {
  return isResident(app) || (app.acceptedResourceRoles?.includes(unreserved) ?? true);
}

/** Yields the demands of `onEveryAgent` apps, for the agents that match but have no instance. */
function* vacancyDemands(turn: Turn): Generator<Demand> {
  for (const [name, { open, full }] of turn.state.coverage) {
    const app = open.size + full.size > 0 ? turn.state.root.apps.get(name) : undefined;
    const spec = app && nextSpec(turn.state, app);
    if (!spec || !canUseUnreserved(spec) || !isUnblocked(turn, spec)) continue;
    const short = [...full].flatMap(([agentId, { mismatches }]) => (mismatches.every(isShortage) ? agentId : []));
    const agentIds = [...open.keys(), ...short].slice(0, maxAgentIds);
    if (agentIds.length > 0) yield { name, spec, count: agentIds.length, agentIds };
  }
}

/** Returns undefined for a task that needs no scalar resources. */
export function requestOf({ name, spec, count, isGang, agentIds }: Demand): Request | undefined {
  const allocation_info = { role: spec.role };
  const amounts = Object.entries(instanceAmounts(spec));
  if (amounts.length === 0) return undefined;
  const limit = maxPerAgent(spec);
  return {
    name,
    count,
    gang: isGang || undefined,
    resources: amounts.map(([name, value]) => ({ name, type: "SCALAR", scalar: { value }, allocation_info })),
    agent_ids: agentIds?.map((value) => ({ value })),
    max_per_agent: limit < 2 ** 32 ? limit : undefined,
  };
}
