import { mismatchReasons, type RejectStep } from "@mesolite/api";
import type { MismatchReason } from "../model/mismatch.ts";
import type { OfferStats } from "../state/offer-stats.ts";

/** Returns the stages of offer matching in Marathon's order, each with the number of offers that it processed and declined. */
export function rejectFunnel(processed: number, declined: ReadonlyMap<MismatchReason, number>): readonly RejectStep[] {
  let left = processed;
  return mismatchReasons.flatMap((reason) => {
    const step = { reason, declined: declined.get(reason) ?? 0, processed: left };
    left -= step.declined;
    // Omit the entry for network bandwidth if no offer was declined for that reason. Apache Marathon has no such check, so
    // clients may not expect the entry.
    return step.declined === 0 && reason === "InsufficientNetworkBandwidth" ? [] : [step];
  });
}

/** Like `rejectFunnel`, but counts only the last unused offer of each agent. */
export function lastOffersFunnel(stats: OfferStats): readonly RejectStep[] {
  const declined = new Map<MismatchReason, number>();
  for (const { mismatches } of stats.lastOffers.values()) {
    const first = mismatches[0]?.reason;
    if (first) declined.set(first, (declined.get(first) ?? 0) + 1);
  }
  return rejectFunnel(stats.lastOffers.size, declined);
}
