import { addResources, subtractResources } from "@mesolite/resources";
import type { Offer, Offer_Operation } from "@mesolite/wire";
import type { MarathonState } from "../state/marathon-state.ts";

/**
 * While a volume operation starts its users on the agent, returns the offer as it is after its UNRESERVE operations. The users
 * then get the resources that were held for them in the same ACCEPT, before the master can offer those to anything else.
 */
export function releasedOffer({ volumeOperations }: MarathonState, offer: Offer, operations: readonly Offer_Operation[]): Offer {
  if (operations.length === 0 || volumeOperations.find("starting", offer.agent_id.value).length === 0) return offer;
  const held = operations.flatMap(({ unreserve }) => unreserve?.resources ?? []);
  const freed = held.map((resource) => ({ ...resource, reservations: resource.reservations?.slice(0, -1) }));
  return { ...offer, resources: addResources(subtractResources(offer.resources ?? [], held), freed) };
}

/** Returns the apps that have the first claim on such an offer. */
export function startingUsers({ volumeOperations }: MarathonState): readonly string[] {
  return [...volumeOperations.active.values()].flatMap(({ step, stops }) => (step === "starting" ? stops : []));
}
