/** Attributes that the master adds to an agent in offers and listings. They are never written to the registry. */
import { fullDiskAttribute, hasMarker, noImagesAttribute, noVolumesAttribute } from "@mesolite/resources";
import type { AgentInfo, Attribute, Offer } from "@mesolite/wire";
import type { AgentRecord } from "./agent.ts";

type Marked = Pick<AgentRecord, "info" | "mayIgnoreVolumes" | "isDiskFull" | "cannotRunImages">;

function markersOf({ mayIgnoreVolumes, isDiskFull, cannotRunImages }: Marked, isImageAware: boolean): readonly Attribute[] {
  return [
    ...(mayIgnoreVolumes ? [noVolumesAttribute] : []),
    ...(isDiskFull ? [fullDiskAttribute] : []),
    ...(cannotRunImages && isImageAware ? [noImagesAttribute] : []),
  ];
}

export function advertisedInfo(agent: Marked, { isImageAware = true } = {}): AgentInfo {
  const { info } = agent;
  const markers = markersOf(agent, isImageAware);
  return markers.length === 0 ? info : { ...info, attributes: [...(info.attributes ?? []), ...markers] };
}

/** Returns whether an offer has a marker that its agent no longer has. */
export function hasStaleMarker(offer: Offer, agent: Marked): boolean {
  return [noVolumesAttribute, fullDiskAttribute, noImagesAttribute].some(
    (marker) => hasMarker(offer, marker) && !hasMarker(advertisedInfo(agent), marker),
  );
}
