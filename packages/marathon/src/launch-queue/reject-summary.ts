import { mismatchReasons, type RejectStep } from "@mesolite/api";
import type { MismatchReason } from "../model/mismatch.ts";
import type { OfferStats } from "../state/offer-stats.ts";

/** A funnel: each step in Marathon's order, with how many offers came to it and how many it stopped. */
export function rejectFunnel(processed: number, declined: ReadonlyMap<MismatchReason, number>): readonly RejectStep[] {
  let left = processed;
  return mismatchReasons.flatMap((reason) => {
    const step = { reason, declined: declined.get(reason) ?? 0, processed: left };
    left -= step.declined;
    // Clients know Marathon's own steps.
    return step.declined === 0 && reason === "InsufficientNetworkBandwidth" ? [] : [step];
  });
}

/** The funnel of the last unused offer of each agent. */
export function lastOffersFunnel(stats: OfferStats): readonly RejectStep[] {
  const declined = new Map<MismatchReason, number>();
  for (const { mismatches } of stats.lastOffers.values()) {
    const first = mismatches[0]?.reason;
    if (first) declined.set(first, (declined.get(first) ?? 0) + 1);
  }
  return rejectFunnel(stats.lastOffers.size, declined);
}
