/** Attributes that the master adds to an agent in offers and listings. They are never written to the registry. */
import { fullDiskAttribute, hasMarker, noVolumesAttribute } from "@mesolite/resources";
import type { AgentInfo, Attribute, Offer } from "@mesolite/wire";
import type { AgentRecord } from "./agent.ts";

type Marked = Pick<AgentRecord, "info" | "mayIgnoreVolumes" | "isDiskFull">;

function markersOf({ mayIgnoreVolumes, isDiskFull }: Marked): readonly Attribute[] {
  return [...(mayIgnoreVolumes ? [noVolumesAttribute] : []), ...(isDiskFull ? [fullDiskAttribute] : [])];
}

export function advertisedInfo(agent: Marked): AgentInfo {
  const { info } = agent;
  const markers = markersOf(agent);
  return markers.length === 0 ? info : { ...info, attributes: [...(info.attributes ?? []), ...markers] };
}

/** Returns whether an offer has a marker that its agent no longer has. */
export function hasStaleMarker(offer: Offer, agent: Marked): boolean {
  return [noVolumesAttribute, fullDiskAttribute].some(
    (marker) => hasMarker(offer, marker) && !hasMarker(advertisedInfo(agent), marker),
  );
}
