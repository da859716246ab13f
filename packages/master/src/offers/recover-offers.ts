import type { Filters, OfferID } from "@mesolite/wire";
import { type DeclineFilter, declineFilterOf, discardOffer, isOutstanding, outstandingOffer } from "../accounting/offers.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { sliceOf } from "../state/flags.ts";
import { addressOf, type FrameworkRecord } from "../state/framework.ts";
import type { OfferRecord, ReturningOffer } from "../state/offer.ts";
import { count, log, type Turn } from "../turn.ts";

/** The number of offers that are returned to the allocator in one slice, which takes a few milliseconds. */
const sliceSize = 200;

/**
 * Returns the offers' resources to the allocator. The offers are queued and processed in slices, because 10,000 offers take about
 * 50 ms. A queued offer stays in the state but can no longer be accepted. The queue needs no size limit, because it cannot hold
 * more than all outstanding offers.
 */
export function recoverOffers(turn: Turn, offers: readonly OfferRecord[], filter?: DeclineFilter): void {
  const how = { filter };
  enqueue(turn, offers, () => how);
}

/**
 * Like `recoverOffers`, but also sends RESCIND to each framework, unless the framework's connection changes before the offer is
 * processed.
 */
export function rescindOffers(turn: Turn, offers: readonly OfferRecord[]): void {
  enqueue(turn, offers, ({ frameworkId }) => {
    const framework = turn.state.frameworks.get(frameworkId);
    if (framework) framework.metrics.offersRescinded++;
    const toldOn = framework && addressOf(framework.connection);
    return toldOn === undefined ? {} : { toldOn };
  });
}

/**
 * Drops the decline filters of offers that are still queued for recovery. Call it whenever the allocator's filters are cleared:
 * when the framework revives or disconnects, or the agent changes.
 */
export function forgetDeclineFilters(turn: Turn, offers: readonly OfferRecord[]): void {
  const { returningOffers } = turn.state;
  for (const { id } of offers) {
    const how = returningOffers.get(id);
    // Replacing the entry keeps the offer's position in the queue.
    if (how?.filter) returningOffers.set(id, { ...how, filter: undefined });
  }
}

/**
 * Rescinds one offer immediately. If the offer is already queued for recovery, the options in its queue entry apply instead of
 * `filter`. An offer record may also hold the unused resources of an ACCEPT in progress. In that case no RESCIND is sent, and the
 * ACCEPT's remaining tasks are dropped.
 */
export function rescindOffer(turn: Turn, offer: OfferRecord, filter?: DeclineFilter): void {
  const how = turn.state.returningOffers.get(offer.id);
  if (how) return finish(turn, offer, how);
  if (offer.accepted) return discardOffer(turn, offer);
  discardOffer(turn, offer, filter);
  const framework = turn.state.frameworks.get(offer.frameworkId);
  if (!framework) return;
  framework.metrics.offersRescinded++;
  sendEvent(turn, framework, { type: "RESCIND", rescind: { offer_id: { value: offer.id } } });
}

function enqueue(turn: Turn, offers: readonly OfferRecord[], howOf: (offer: OfferRecord) => ReturningOffer): void {
  const { returningOffers } = turn.state;
  const isInProgress = returningOffers.size > 0;
  for (const offer of offers) if (isOutstanding(turn.state, offer)) returningOffers.set(offer.id, howOf(offer));
  if (!isInProgress) continueOfferRecovery(turn);
}

export function continueOfferRecovery(turn: Turn): void {
  let left = sliceOf(turn.state.flags, sliceSize);
  for (const [id, how] of turn.state.returningOffers) {
    if (left-- === 0) return enqueueJob(turn, { kind: "giveBack" });
    const offer = turn.state.offers.get(id);
    if (offer) finish(turn, offer, how);
  }
}

function finish(turn: Turn, offer: OfferRecord, { filter, toldOn }: ReturningOffer): void {
  discardOffer(turn, offer, filter);
  const framework = turn.state.frameworks.get(offer.frameworkId);
  if (!framework || toldOn === undefined || addressOf(framework.connection) !== toldOn) return;
  sendEvent(turn, framework, { type: "RESCIND", rescind: { offer_id: { value: offer.id } } });
}

/**
 * Handles DECLINE. The resources are not offered again until the next periodic allocation round. Otherwise, a framework that
 * declines without a filter could keep the allocator busy.
 */
export function declineOffers(
  turn: Turn,
  framework: FrameworkRecord,
  ids: readonly OfferID[],
  filters: Filters | undefined,
): void {
  count(turn, "messages_decline_offers");
  const declined = new Set<OfferRecord>();
  for (const { value: id } of ids) {
    const offer = outstandingOffer(turn, framework, id);
    if (offer && !declined.has(offer)) declined.add(offer);
    else log(turn, "warn", `Framework ${framework.id} declined offer ${id}, which is not one of its outstanding offers`);
  }
  framework.metrics.offersDeclined += declined.size;
  recoverOffers(turn, [...declined], declineFilterOf(filters));
}
