import type { Amounts } from "@mesolite/api";
import { fromMillis, quantitiesOf, toMillis, topLevelRole } from "@mesolite/resources";
import type { Offer, Request, Resource } from "@mesolite/wire";
import { instanceAmounts, maxPerAgent } from "../matching/agent-capacity.ts";
import { unreserved } from "../matching/offer-pool.ts";
import { counts, type Instance, isScheduled } from "../model/instance.ts";
import { isShortage, type Mismatch } from "../model/mismatch.ts";
import { holderOf } from "../model/reservation.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident, reservedMiB } from "../runspec/app/resident.ts";
import { replacementIdOf } from "../state/move-state.ts";
import { specOf } from "../state/spec-of.ts";
import type { Turn } from "../turn.ts";
import { launchedFrom, nextSpec } from "../versions/canaries.ts";
import { type AgentSearch, maxAgentIds } from "./eligible-agents.ts";
import { isUnblocked, launchSpecs, queuedApps } from "./launchable-apps.ts";

/** The master keeps this many requests of a framework, and beyond those the first of each role, up to `maxRoles`. */
const maxRequests = 100;
const maxRoles = 1_000;

/** The waiting instances of one app or pod, or of the runs of one job. */
export interface Demand {
  readonly name: string;
  readonly spec: App;
  count: number;
  readonly isGang?: boolean;
  readonly agentIds: readonly string[] | undefined;
  readonly isJob?: boolean;
  /** The number of instances that will be stopped once these run. */
  readonly replaces?: number;
  /** For an instance with a reservation, what it needs in addition. */
  readonly growth?: Amounts;
  /** The root disk for the named volumes that the first launch creates. */
  readonly volumesMiB?: number;
}

/** Returns the instances that wait only for free resources. The roles take turns, and each role's demands are in queue order. */
export function demandsOf(turn: Turn, search: AgentSearch): readonly Demand[] {
  const { state } = turn;
  const demands = new Map<string, Demand>();
  const roles = new Set<string>();
  const add = (key: string, demand: Demand): void => {
    demands.set(key, demand);
    roles.add(demand.spec.role);
  };
  const queued = queuedApps(turn).flatMap((id) => specOf(state, id) ?? []);
  for (const item of takingTurns([...growthDemands(turn), ...vacancyDemands(turn), ...queued.map((spec) => ({ spec }))])) {
    if (demands.size >= maxRoles || search.isExhausted) break;
    if (demands.size >= maxRequests && roles.has(item.spec.role)) continue;
    if ("name" in item) {
      add(`${item.name} ${demands.size}`, item);
      continue;
    }
    const { id } = item.spec;
    const job = state.jobs.runs.get(id)?.run.job;
    const [name, isGang] = [job?.id ?? id, job?.gang === true];
    for (const spec of launchSpecs(turn, item.spec)) {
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
      const volumesMiB = search.volumes
        .newVolumes(spec)
        .reduce((sum, one) => sum + (one.type === "root" ? reservedMiB(one) : 0), 0);
      add(name, {
        name,
        spec,
        count,
        isGang,
        agentIds,
        volumesMiB,
        isJob: job !== undefined,
        replaces: surplusOf(turn, item.spec),
      });
    }
  }
  return [...demands.values()];
}

/** Interleaves the items of the top-level roles, so that a backlog in one role does not keep the others from being reported. */
function takingTurns(items: readonly (Demand | Pick<Demand, "spec">)[]): readonly (Demand | Pick<Demand, "spec">)[] {
  const lengths = new Map<string, number>();
  const rounds: (typeof items)[number][][] = [];
  for (const item of items) {
    const team = topLevelRole(item.spec.role);
    const round = lengths.get(team) ?? 0;
    lengths.set(team, round + 1);
    (rounds[round] ??= []).push(item);
  }
  return rounds.flat();
}

/** An app has more instances than it should while a deployment or a drain starts replacements first. */
function surplusOf({ state: { instances } }: Turn, app: App): number {
  return !app.sidecar && instances.countOf(app.id) > app.instances
    ? Math.max(0, instances.countWhere(app.id, counts) - app.instances)
    : 0;
}

/** Records what an instance lacks, after the offer with its reservation has not matched. */
export function noteGrowth(
  { state: { requests } }: Turn,
  spec: App,
  { id }: Instance,
  offer: Offer,
  mismatches: readonly Mismatch[],
): void {
  const own = (offer.resources ?? []).filter((resource) => holderOf(resource)?.instanceId === id && !resource.disk?.source);
  const reserved = quantitiesOf(own);
  const lacking = Object.entries(instanceAmounts(spec))
    .map(([name, amount]) => [name, fromMillis(toMillis(amount) - (reserved.get(name) ?? 0))] as const)
    .filter(([, amount]) => amount > 0);
  if (mismatches.every((one) => isShortage(one) && one.reason !== "InsufficientPorts"))
    requests.growth.set(id, { version: spec.versionInfo.lastConfigChangeAt, amounts: Object.fromEntries(lacking) });
  else requests.growth.delete(id);
  requests.isStale = true;
}

/** Yields the demands of instances that have outgrown their reservations, and forgets those that no longer wait. */
function* growthDemands(turn: Turn): Generator<Demand> {
  const { requests, instances, root, evacuations } = turn.state;
  for (const [id, { version, amounts }] of requests.growth) {
    const instance = instances.get(id);
    const app = instance?.reservation && isScheduled(instance) ? root.apps.get(instance.appId) : undefined;
    const spec = app && launchSpecs(turn, app).find(({ versionInfo }) => versionInfo.lastConfigChangeAt === version);
    const agentId = instance?.agent?.agentId;
    if (!spec || agentId === undefined || !isUnblocked(turn, spec) || evacuations.has(agentId)) requests.growth.delete(id);
    else yield { name: spec.id, spec, count: 1, agentIds: [agentId], growth: amounts };
  }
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
export function requestOf({
  name,
  spec,
  count,
  isGang,
  agentIds,
  isJob,
  replaces,
  growth,
  volumesMiB,
}: Demand): Request | undefined {
  const allocation_info = { role: spec.role };
  const own = growth ?? instanceAmounts(spec);
  // New volumes are needed only once. The other instances are requested when the first has chosen the agent.
  const tasks = volumesMiB && !isGang ? 1 : count;
  const amounts = Object.entries(volumesMiB ? { ...own, disk: (own["disk"] ?? 0) + Math.ceil(volumesMiB / tasks) } : own);
  if (amounts.length === 0) return undefined;
  const limit = maxPerAgent(spec);
  const resources = amounts.map(([name, value]): Resource => ({ name, type: "SCALAR", scalar: { value }, allocation_info }));
  const range = growth ? [] : portsOf(spec).flatMap(({ hostPort }) => (hostPort ? { begin: hostPort, end: hostPort } : []));
  if (range.length > 0) resources.push({ name: "ports", type: "RANGES", ranges: { range }, allocation_info });
  const ids = agentIds?.map((value) => ({ value }));
  return {
    name,
    count: tasks,
    gang: isGang || undefined,
    resources,
    // Unlike `agent_ids`, `agent_id` tells the master that entries with the same name are separate requests.
    ...(growth ? { agent_id: ids?.[0] } : { agent_ids: ids }),
    long_running: !isJob || undefined,
    replaces: replaces || undefined,
    version: isJob ? spec.id : spec.versionInfo.lastConfigChangeAt,
    max_per_agent: limit < 2 ** 32 ? limit : undefined,
  };
}
