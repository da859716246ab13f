import type { Recovery } from "@mesolite/allocator";
import { addResources, subtractResources } from "@mesolite/resources";
import type { Filters, OfferID } from "@mesolite/wire";
import { hasStaleMarker } from "../state/agent-markers.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import type { OfferRecord } from "../state/offer.ts";
import { clearTimer, type Turn } from "../turn.ts";
import { patchAgent } from "./agents.ts";

/** Records an offer. */
export function addOffer(turn: Turn, offer: OfferRecord): void {
  const { state } = turn;
  state.offers.set(offer.id, offer);
  addTo(state.offersByAgent, offer.agentId, offer.id);
  addTo(state.offersByFramework, offer.frameworkId, offer.id);
  const agent = state.agents.get(offer.agentId);
  if (agent) patchAgent(turn, agent.id, { offered: addResources(agent.offered, offer.resources) });
}

/** Removes an offer without returning its resources to the allocator. The caller must use or return them. */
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
 * Removes an offer and frees its resources.
 * @param filter set when the framework declined the offer. That framework is not offered the resources again for a while, and
 * other frameworks get them only in the next periodic allocation round.
 */
export function discardOffer(turn: Turn, offer: OfferRecord, filter?: DeclineFilter): void {
  takeOffer(turn, offer);
  const { frameworkId, agentId, resources } = offer;
  const agent = turn.state.agents.get(agentId);
  // Skip the filter if the offer had a marker attribute (such as "full disk") that the agent no longer has, because the framework
  // may have declined the offer for that reason.
  const filters = agent && hasStaleMarker(offer.offer, agent) ? undefined : filter;
  turn.allocator.recover({ frameworkId, agentId, resources, filters }, turn.nowMs);
}

/** A decline filter in the allocator's format. It says how long the declined resources are not offered to the framework again. */
export type DeclineFilter = NonNullable<Recovery["filters"]>;

/** Returns the filter that a call requests, or the default filter if it specifies no duration. */
export function declineFilterOf(filters: Filters | undefined): DeclineFilter {
  return filters?.refuse_seconds === undefined ? {} : { refuseSeconds: filters.refuse_seconds };
}

export function offersOnAgent(turn: Turn, agentId: string): OfferRecord[] {
  return pick(turn, turn.state.offersByAgent.get(agentId));
}

export function offersOfFramework(turn: Turn, frameworkId: string): OfferRecord[] {
  return pick(turn, turn.state.offersByFramework.get(frameworkId));
}

/** False for an offer that has been removed or accepted, or is being returned to the allocator. */
export function isOutstanding({ returningOffers }: MasterState, offer: OfferRecord | undefined): offer is OfferRecord {
  return offer !== undefined && offer.accepted !== true && !returningOffers.has(offer.id);
}

/** Returns the offer if it is outstanding and belongs to the framework. */
export function outstandingOffer(turn: Turn, framework: FrameworkRecord, id: string): OfferRecord | undefined {
  const offer = turn.state.offers.get(id);
  return isOutstanding(turn.state, offer) && offer.frameworkId === framework.id ? offer : undefined;
}

/** Returns the framework's outstanding offers among `ids`, without duplicates. Even an invalid ACCEPT consumes these offers. */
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
