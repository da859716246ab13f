import type { Turn } from "../turn.ts";
import { reviewIntervalMs, scheduleReview } from "./requests.ts";

/** Sets `flags.preemptibleRoles` to the roles of --preemptible_roles and of the preemptible app policies in the current ACLs. */
export function updatePreemptibleRoles(turn: Turn): void {
  const { state, allocator } = turn;
  const { flags, sharing } = state;
  const added = (flags.acls?.appPolicies ?? []).flatMap(({ role, preemptible }) => (preemptible && role ? [role] : []));
  if (added.length === 0 && !sharing.listedRoles) return;
  sharing.listedRoles ??= flags.preemptibleRoles;
  const preemptibleRoles = [...new Set([...sharing.listedRoles, ...added])];
  state.flags = { ...flags, preemptibleRoles };
  allocator.setPreemptibleRoles(preemptibleRoles);
  // Demand is assumed only for the sake of preemption.
  if (preemptibleRoles.length === 0)
    for (const [id, demand] of sharing.demands) if (!demand.isExplicit) sharing.demands.delete(id);
  scheduleReview(turn, reviewIntervalMs);
}
