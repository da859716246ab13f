import { allocationsByRole, type Resources } from "@mesolite/resources";
import { releaseResources } from "./accounts.ts";
import { dropUnneededClient } from "./framework-entries.ts";
import { noteGrowth, noteQuotaChange, type Pool } from "./pool.ts";

/** Resources returned to the allocator: declined, left unused, or freed by a terminated task. */
export interface Recovery {
  readonly frameworkId: string;
  readonly agentId: string;
  /** The resources, with the allocation roles under which they were held. */
  readonly resources: Resources;
  /**
   * Set when the framework declined the resources. That framework is not offered them again for `refuseSeconds` (default 5), and
   * other frameworks get them in the next periodic (batch) round. If unset, the resources are offered to any framework
   * immediately.
   */
  readonly filters?: { readonly refuseSeconds?: number };
}

/**
 * Recovers resources. Unknown agents and frameworks are ignored, because their resources were released when they were removed.
 */
export function recover(pool: Pool, recovery: Recovery, nowMs: number): void {
  const agent = pool.agents.rowOf(recovery.agentId);
  if (agent === undefined || recovery.resources.length === 0) return;
  const framework = pool.frameworks.get(recovery.frameworkId);
  if (framework === undefined) return;
  for (const [role, part] of rolesOf(recovery.resources)) {
    const client = framework.clients.get(role);
    if (client === undefined) continue;
    const refused = releaseResources(pool, agent, client, part, true);
    const durationMs = recovery.filters === undefined ? 0 : filterDurationMs(pool, recovery.filters.refuseSeconds);
    if (durationMs > 0) pool.filters.add({ client, agent, refused, sinceMs: nowMs, untilMs: nowMs + durationMs });
    dropUnneededClient(pool, framework, role);
  }
  noteGrowth(pool, agent, recovery.filters === undefined);
  noteQuotaChange(pool);
}

// Groups resources by allocation role. In the common case of a single role, the group is the original array and not a copy, because
// later code compares that array by identity.
function rolesOf(resources: Resources): Iterable<readonly [string, Resources]> {
  const first = resources[0]?.allocation_info?.role;
  if (first !== undefined && resources.every((r) => r.allocation_info?.role === first)) return [[first, resources]];
  return allocationsByRole(resources);
}

const DEFAULT_REFUSE_SECONDS = 5; // The default of Filters.refuse_seconds in Mesos.
const MAX_REFUSE_SECONDS = 365 * 24 * 3600;

/**
 * Negative or NaN values use the default, and 0 means no filter. Other values are clamped between one allocation interval and one
 * year.
 */
function filterDurationMs(pool: Pool, refuseSeconds: number = DEFAULT_REFUSE_SECONDS): number {
  const usable = refuseSeconds >= 0 ? refuseSeconds : DEFAULT_REFUSE_SECONDS;
  if (usable === 0) return 0;
  return Math.max(pool.options.allocationIntervalMs, Math.min(usable, MAX_REFUSE_SECONDS) * 1000);
}
