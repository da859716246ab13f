import type { Recovery } from "@mesolite/allocator";
import { addResources, subtractResources } from "@mesolite/resources";
import type { Filters, OfferID } from "@mesolite/wire";
import { hasStaleMarker } from "../state/agent-markers.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import type { OfferRecord } from "../state/offer.ts";
import { clearTimer, type Turn } from "../turn.ts";
import { patchAgent } from "./agents.ts";

/** Puts an offer into the books. */
export function enterOffer(turn: Turn, offer: OfferRecord): void {
  const { state } = turn;
  state.offers.set(offer.id, offer);
  addTo(state.offersByAgent, offer.agentId, offer.id);
  addTo(state.offersByFramework, offer.frameworkId, offer.id);
  const agent = state.agents.get(offer.agentId);
  if (agent) patchAgent(turn, agent.id, { offered: addResources(agent.offered, offer.resources) });
}

/** Forgets an offer without giving its resources back: for whoever then says what becomes of them. */
export function takeOffer(turn: Turn, offer: OfferRecord): void {
  const { state } = turn;
  state.offers.delete(offer.id);
  state.returningOffers.delete(offer.id);
  removeFrom(state.offersByAgent, offer.agentId, offer.id);
  removeFrom(state.offersByFramework, offer.frameworkId, offer.id);
  const agent = state.agents.get(offer.agentId);
  if (agent) patchAgent(turn, agent.id, { offered: subtractResources(agent.offered, offer.resources) });
  if (state.flags.offerTimeoutMs !== undefined) clearTimer(turn, { kind: "offerTimedOut", offerId: offer.id });
}

/**
 * The offer's resources are free again.
 * @param filter given when the framework declined them: it does not get them again for a while, others only with the next batch
 */
export function discardOffer(turn: Turn, offer: OfferRecord, filter?: DeclineFilter): void {
  takeOffer(turn, offer);
  const { frameworkId, agentId, resources } = offer;
  const agent = turn.state.agents.get(agentId);
  // The framework may have declined the offer for that marker, so its filter does not apply.
  const filters = agent && hasStaleMarker(offer.offer, agent) ? undefined : filter;
  turn.allocator.recover({ frameworkId, agentId, resources, filters }, turn.nowMs);
}

/** What a declined offer leaves behind, in the allocator's form: its framework does not get the resources again for so long. */
export type DeclineFilter = NonNullable<Recovery["filters"]>;

/** The filter that a call asks for. Without any wish in it the default one. */
export function declineFilterOf(filters: Filters | undefined): DeclineFilter {
  return filters?.refuse_seconds === undefined ? {} : { refuseSeconds: filters.refuse_seconds };
}

export function offersOnAgent(turn: Turn, agentId: string): OfferRecord[] {
  return pick(turn, turn.state.offersByAgent.get(agentId));
}

export function offersOfFramework(turn: Turn, frameworkId: string): OfferRecord[] {
  return pick(turn, turn.state.offersByFramework.get(frameworkId));
}

/** False for one that is gone, on its way back, or accepted. */
export function isOutstanding({ returningOffers }: MasterState, offer: OfferRecord | undefined): offer is OfferRecord {
  return offer !== undefined && offer.accepted !== true && !returningOffers.has(offer.id);
}

/** The framework's own offer of this id, if it is outstanding. */
export function outstandingOffer(turn: Turn, framework: FrameworkRecord, id: string): OfferRecord | undefined {
  const offer = turn.state.offers.get(id);
  return isOutstanding(turn.state, offer) && offer.frameworkId === framework.id ? offer : undefined;
}

/** The framework's own outstanding offers among `ids`, each once: what an ACCEPT uses up whether it is valid or not. */
export function outstandingOffers(turn: Turn, framework: FrameworkRecord, ids: readonly OfferID[]): OfferRecord[] {
  const wanted = new Set(ids.map((id) => id.value));
  return [...wanted].flatMap((id) => outstandingOffer(turn, framework, id) ?? []);
}

function addTo(index: Map<string, Set<string>>, key: string, id: string): void {
  const ids = index.get(key);
  if (ids) ids.add(id);
  else index.set(key, new Set([id]));
}

function pick(turn: Turn, ids: ReadonlySet<string> | undefined): OfferRecord[] {
  return [...(ids ?? [])].flatMap((id) => turn.state.offers.get(id) ?? []);
}

function removeFrom(index: Map<string, Set<string>>, key: string, id: string): void {
  const ids = index.get(key);
  ids?.delete(id);
  if (ids?.size === 0) index.delete(key);
}
