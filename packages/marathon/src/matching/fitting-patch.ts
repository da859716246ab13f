import type { Patch } from "@mesolite/api";
import { Random } from "@mesolite/base";
import { fromMillis, toMillis } from "@mesolite/resources";
import type { Offer } from "@mesolite/wire";
import type { App } from "../runspec/app/app.ts";
import { amountOf, matchOffer, type MatchContext } from "./match-offer.ts";
import { OfferPool } from "./offer-pool.ts";
import type { PlacedInstance } from "./placed-instances.ts";
import { applyFit, type FitChange } from "./smallest-fit.ts";

/**
 * Converts suggested changes into a patch for the app definition. Changes to the agent are left out. Returns undefined if the
 * patched app still does not fit the offer.
 */
export function fittingPatch(
  app: App,
  offer: Offer,
  changes: readonly FitChange[],
  placed: readonly PlacedInstance[],
  context: Omit<MatchContext, "random">,
): Patch | undefined {
  if (changes.length === 0) return undefined;
  const patch = changes.reduce<Patch>((made, change) => ({ ...made, ...patchFor({ ...app, ...made }, offer, change) }), {});
  const patched = { ...app, ...patch };
  const isSane = patched.cpus > 0 && patched.mem > 0;
  const result = matchOffer(patched, offer, new OfferPool(offer), placed, { ...context, random: new Random(0) });
  return isSane && result.ok ? patch : undefined;
}

function patchFor(app: App, offer: Offer, change: FitChange): Patch {
  switch (change.kind) {
    case "scalar": {
      const field = change.resource === "network_bandwidth" ? "networkBandwidth" : change.resource;
      return { [field]: Math.max(0, fromMillis(toMillis(amountOf(app, change.resource)) - toMillis(change.by))) };
    }
    case "constraint":
      return { constraints: applyFit({ app, offer }, change).app.constraints };
    case "role":
      return { role: change.to };
    case "acceptRoles":
      return { acceptedResourceRoles: applyFit({ app, offer }, change).app.acceptedResourceRoles ?? [] };
    case "label":
      return { labels: applyFit({ app, offer }, change).app.labels };
    default:
      return {}; // This requires a change to the agent, not to the app.
  }
}
