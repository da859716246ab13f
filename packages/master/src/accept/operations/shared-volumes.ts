import {
  containsResource,
  isSameVolume,
  isShared,
  type Conversion,
  type Resources,
  subtractResources,
} from "@mesolite/resources";
import type { AcceptedOffers } from "../../state/accept.ts";
import type { Turn } from "../../turn.ts";

// A shared volume is offered once, but every task in the ACCEPT may use it.

/** Returns the copies of shared volumes that are in `needed` but missing from the remaining offered resources. */
export function additionalCopies(
  { shared, remaining }: Pick<AcceptedOffers, "shared" | "remaining">,
  needed: Resources,
): Resources {
  if (shared.length === 0) return [];
  const missing = subtractResources(needed.filter(isShared), remaining);
  return missing.filter((one) => shared.some((offered) => containsResource(offered, one)));
}

/** Adds the missing copies of shared volumes to the remaining resources, and charges them to the framework. */
export function takeAdditionalCopies(turn: Turn, accepted: AcceptedOffers, needed: Resources): void {
  const converted = additionalCopies(accepted, needed);
  const agent = turn.state.agents.get(accepted.agentId);
  if (converted.length === 0 || !agent) return;
  const change = { total: agent.total, frameworkId: accepted.framework.id, consumed: [], converted };
  turn.allocator.convert(agent.id, change, turn.nowMs);
  accepted.remaining = [...accepted.remaining, ...converted];
}

/** Returns the shared volumes that an ACCEPT may still use after one of its operations has been applied. */
export function sharedAfter(shared: Resources, { consumed, converted }: Conversion): Resources {
  const kept = shared.filter((one) => !consumed.some((other) => isSameVolume(other, one)));
  return [...kept, ...converted.filter(isShared)];
}
