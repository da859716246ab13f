import { err, ok, type Result } from "@mesolite/base";
import { sumResources } from "@mesolite/resources";
import type { OfferID, scheduler } from "@mesolite/wire";
import { isOutstanding, outstandingOffers, takeOffer } from "../accounting/offers.ts";
import { declineOffers, recoverOffers } from "../offers/recover-offers.ts";
import type { Accept } from "../state/accept.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { OfferRecord } from "../state/offer.ts";
import { count, log, type Turn } from "../turn.ts";
import { applyAccept } from "./apply-accept.ts";

/**
 * Handles ACCEPT. Always consumes the offers, applies the operations in order to their combined resources, and returns the unused
 * resources to the allocator. A call that launches many tasks is processed in slices, with other events in between.
 */
export function acceptOffers(turn: Turn, framework: FrameworkRecord, call: scheduler.Call_Accept): void {
  const inProgress = begin(turn, framework, call);
  if (!inProgress) return;
  const waiting = turn.state.accepting.get(framework.id)?.waiting ?? [];
  turn.state.accepting.set(framework.id, { underWay: inProgress, waiting });
}

/** @returns the work that remains for later slices */
function begin(turn: Turn, framework: FrameworkRecord, accept: scheduler.Call_Accept): Accept | undefined {
  const { offer_ids: ids = [], operations = [], filters } = accept;
  if (operations.length === 0) {
    declineOffers(turn, framework, ids, filters);
    return undefined;
  }
  if (operations.some((o) => o.type === "LAUNCH" || o.type === "LAUNCH_GROUP")) count(turn, "messages_launch_tasks");
  const begun = { operations, operation: 0, task: 0, isHeld: false, filters };
  const bundle = bundleOffers(turn, framework, ids);
  if (!bundle.ok) {
    log(turn, "warn", `ACCEPT of framework ${framework.id} uses invalid offers: ${bundle.error}`);
    // Return the offers to the allocator as if they were declined for 0 seconds, which delays the next offer until the periodic
    // allocation round. Otherwise, a framework that keeps sending invalid ACCEPT calls could keep the allocator busy.
    recoverOffers(turn, outstandingOffers(turn, framework, ids), { refuseSeconds: 0 });
    return applyAccept(turn, framework, { ...begun, problem: bundle.error }, []);
  }
  const { offers } = bundle.value;
  framework.metrics.offersAccepted += offers.length;
  for (const offer of offers) takeOffer(turn, offer);
  const resources = sumResources(offers.map((offer) => offer.resources));
  return applyAccept(turn, framework, { ...begun, offered: resources, first: bundle.value.first }, resources);
}

/** Offers that one ACCEPT may combine: they share one agent and one role. Never empty. */
interface OfferBundle {
  readonly offers: readonly OfferRecord[];
  readonly first: OfferRecord;
}

/** Returns the offers of an ACCEPT, or an error if they cannot be used. */
function bundleOffers(turn: Turn, framework: FrameworkRecord, ids: readonly OfferID[]): Result<OfferBundle> {
  const seen = new Set<string>();
  const offers: OfferRecord[] = [];
  for (const { value: id } of ids) {
    if (seen.has(id)) return err(`Offer ${id} is listed more than once`);
    seen.add(id);
    const offer = turn.state.offers.get(id);
    if (!isOutstanding(turn.state, offer)) return err(`Offer ${id} is no longer valid`);
    if (offer.frameworkId !== framework.id) return err(`Offer ${id} was made to another framework`);
    offers.push(offer);
  }
  const [first] = offers;
  if (!first) return err("No offers specified");
  const otherAgentOffer = offers.find((offer) => offer.agentId !== first.agentId);
  if (otherAgentOffer) return err(`Offers ${first.id} and ${otherAgentOffer.id} belong to different agents`);
  const other = offers.find((offer) => offer.role !== first.role);
  if (other) return err(`Offers ${first.id} and ${other.id} are allocated to different roles`);
  return ok({ offers, first });
}
