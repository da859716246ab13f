import type { FrameworkSpec } from "@mesolite/allocator";
import { parseRunPrincipal } from "@mesolite/base";
import { teamOf } from "@mesolite/http-api";
import { type Quantities, quantitiesFromNumbers } from "@mesolite/resources";
import type { FrameworkInfo, OfferFilters } from "@mesolite/wire";
import { ConstraintExclusion } from "../offers/constraints.ts";
import { publishFrameworkAdded, publishFrameworkUpdated } from "../outbox/operator-events.ts";
import { remainingGraceMs } from "../state/adoption.ts";
import { describeFramework, failoverTimeoutMs } from "../state/framework-info.ts";
import { type FrameworkRecord, newFrameworkMetrics } from "../state/framework.ts";
import { log, setTimer, type Turn } from "../turn.ts";

/** Stores a framework's record and notifies the allocator and operator API subscribers. */
export function putFramework(turn: Turn, framework: FrameworkRecord): void {
  const { state, allocator, nowMs } = turn;
  const before = state.frameworks.get(framework.id);
  const active = framework.phase === "active";
  state.frameworks.set(framework.id, framework);
  const run = parseRunPrincipal(framework.info.principal);
  if (run) (state.schedulerTasks ??= new Set()).add(run.taskId);
  if (before) publishFrameworkUpdated(turn, framework);
  else publishFrameworkAdded(turn, framework);
  if (!before) return allocator.addFramework(framework.id, specOf(turn, framework), active, nowMs);
  if (hasSpecChanged(before, framework)) allocator.updateFramework(framework.id, specOf(turn, framework), nowMs);
  allocator.setFrameworkActive(framework.id, active, nowMs);
}

function hasSpecChanged(before: FrameworkRecord, after: FrameworkRecord): boolean {
  return (
    before.info !== after.info ||
    before.suppressedRoles !== after.suppressedRoles ||
    before.offerConstraints !== after.offerConstraints
  );
}

function specOf({ state }: Turn, framework: FrameworkRecord): FrameworkSpec {
  const { capabilities, offerConstraints } = framework;
  const minAllocatable = minAllocatableOf(framework.info);
  return {
    roles: framework.roles,
    suppressedRoles: [...framework.suppressedRoles],
    traits: {
      multiRole: capabilities.has("MULTI_ROLE"),
      gpuResources: capabilities.has("GPU_RESOURCES"),
      regionAware: capabilities.has("REGION_AWARE"),
      sharedResources: capabilities.has("SHARED_RESOURCES"),
      revocableResources: capabilities.has("REVOCABLE_RESOURCES"),
      reservationRefinement: capabilities.has("RESERVATION_REFINEMENT"),
      ...(teamOf(framework.info) !== undefined && { teamFrameworkId: framework.id }),
    },
    ...(minAllocatable.size > 0 ? { minAllocatable } : {}),
    ...(offerConstraints ? { exclusion: new ConstraintExclusion(state.agents, offerConstraints) } : {}),
  };
}

function minAllocatableOf(info: FrameworkInfo): ReadonlyMap<string, readonly Quantities[]> {
  const filters = Object.entries(info.offer_filters ?? {});
  return new Map(
    filters.flatMap(([role, filter]) => {
      const alternatives = alternativesOf(filter);
      return alternatives ? [[role, alternatives] as const] : [];
    }),
  );
}

function alternativesOf({ min_allocatable_resources: minimum }: OfferFilters): readonly Quantities[] | undefined {
  return minimum?.quantities?.map(({ quantities = {} }) =>
    quantitiesFromNumbers(Object.fromEntries(Object.entries(quantities).map(([name, { value }]) => [name, value]))),
  );
}

/**
 * Rebuilds a framework's record from an agent's report, for a framework that was subscribed to a previous master. The framework
 * must resubscribe within its failover timeout or the agent reregistration timeout, whichever is longer. The scheduler gets this
 * extra time because it may find the new master later than the agents do.
 */
export function recoverFramework(turn: Turn, id: string, info: FrameworkInfo): FrameworkRecord {
  const framework: FrameworkRecord = {
    ...describeFramework(id, info, {}),
    id,
    phase: "recovered",
    connection: { kind: "none" },
    registeredAtMs: 0,
    metrics: newFrameworkMetrics(),
  };
  putFramework(turn, framework);
  const graceMs = remainingGraceMs(turn.state.adoption, turn.nowMs);
  const timeoutMs = Math.max(failoverTimeoutMs(info), turn.state.flags.agentReregisterTimeoutMs, graceMs);
  setTimer(turn, timeoutMs, { kind: "failoverTimedOut", frameworkId: id });
  log(turn, "info", `Framework ${id} (${info.name}) recovered from an agent's report`);
  return framework;
}
