/**
 * A busy cluster sends many offers of agents that are almost full. Matching each of them against each app of a long queue would
 * leave little time for launches. An app therefore only counts such an offer, if it already has enough recent examples to explain
 * why it is waiting.
 */
import { wantedAmount } from "../matching/match-offer.ts";
import type { MismatchReason } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { isResident } from "../runspec/app/resident.ts";
import { countUnused, hasRecentExamples } from "../state/offer-stats.ts";
import type { Turn } from "../turn.ts";
import type { MatchRound, OfferUse } from "./use-offer.ts";

/** Up to this number of waiting apps, each offer is matched in full, so that the statistics always have its first mismatch. */
const maxShortQueue = 100;
/** After a REVIVE, each agent is offered again, so fewer apps are a long queue in a large cluster. */
const maxMatchesPerRevive = 3_000;

function isLong({ agents }: Turn["state"], { candidates: { length } }: MatchRound): boolean {
  return length > maxShortQueue || (length > 1 && length * agents.byId.size > maxMatchesPerRevive);
}

/** Whether a long queue skips the app, because the offer is for another role. Each role's backlog would otherwise slow all others. */
export function isForOtherRole({ state }: Turn, round: MatchRound, app: App, { offer }: OfferUse): boolean {
  return isLong(state, round) && (offer.allocation_info?.role ?? app.role) !== app.role;
}

/** Returns whether the offer has been counted as unused, and need not be matched against the app. */
export function skipIfTooSmall({ state, nowMs }: Turn, round: MatchRound, app: App, use: OfferUse): boolean {
  const reason = isLong(state, round) ? shortageOf(app, use) : undefined;
  const entry = reason && state.queue.get(app.id);
  if (!reason || !entry || !hasRecentExamples(entry.stats, use.offer, nowMs)) return false;
  // An update that is on hold also launches the stable definition, which may be smaller. `specs` of an unsettled app may be stale.
  if (entry.specs || state.unsettledApps.has(app.id)) return false;
  countUnused(entry.stats, reason);
  return true;
}

function shortageOf(app: App, { pool }: OfferUse): MismatchReason | undefined {
  const lacksCpus = wantedAmount(app, "cpus") > pool.total("cpus");
  if (!lacksCpus && wantedAmount(app, "mem") <= pool.total("mem")) return undefined;
  // The total includes neither revocable CPUs nor the reservations of instances. Apps with `spread` record their own offers.
  if (app.revocable || isResident(app) || app.spread?.length) return undefined;
  return lacksCpus ? "InsufficientCpus" : "InsufficientMemory";
}
