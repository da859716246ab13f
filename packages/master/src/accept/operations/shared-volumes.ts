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

// A shared volume is offered once, and each task of the ACCEPT may have it.

/** What `needed` has of shared volumes beyond what remains of the offers. */
export function furtherCopies({ shared, remaining }: Pick<AcceptedOffers, "shared" | "remaining">, needed: Resources): Resources {
  if (shared.length === 0) return [];
  const missing = subtractResources(needed.filter(isShared), remaining);
  return missing.filter((one) => shared.some((offered) => containsResource(offered, one)));
}

/** Puts them among what remains: the framework holds one more of each from now on. */
export function takeFurtherCopies(turn: Turn, accepted: AcceptedOffers, needed: Resources): void {
  const converted = furtherCopies(accepted, needed);
  const agent = turn.state.agents.get(accepted.agentId);
  if (converted.length === 0 || !agent) return;
  const change = { total: agent.total, frameworkId: accepted.framework.id, consumed: [], converted };
  turn.allocator.convert(agent.id, change, turn.nowMs);
  accepted.remaining = [...accepted.remaining, ...converted];
}

/** The shared volumes of an ACCEPT after one of its operations. */
export function sharedAfter(shared: Resources, { consumed, converted }: Conversion): Resources {
  const kept = shared.filter((one) => !consumed.some((other) => isSameVolume(other, one)));
  return [...kept, ...converted.filter(isShared)];
}
