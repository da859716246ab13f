/** Attributes that the master adds to an agent in offers and listings. They are never written to the registry. */
import {
  fullDiskAttribute,
  hasMarker,
  lowMemoryAttribute,
  noImagesAttribute,
  platformAttributeName,
  failedPartAttributes,
} from "@mesolite/resources";
import type { AgentInfo, Attribute, Offer } from "@mesolite/wire";
import type { AgentRecord } from "./agent.ts";

type Marked = Pick<AgentRecord, "info" | "isDiskFull" | "isShortOfMemory" | "cannotRunImages" | "imagePlatform">;

function markersOf(
  { isDiskFull, isShortOfMemory, cannotRunImages, imagePlatform }: Marked,
  isImageAware: boolean,
): readonly Attribute[] {
  return [
    ...(isDiskFull ? [fullDiskAttribute] : []),
    ...(isShortOfMemory ? [lowMemoryAttribute] : []),
    ...(cannotRunImages && isImageAware ? [noImagesAttribute] : []),
    ...(imagePlatform && isImageAware
      ? [{ name: platformAttributeName, type: "TEXT", text: { value: imagePlatform } } as const]
      : []),
  ];
}

export function advertisedInfo(agent: Marked, { isImageAware = true } = {}): AgentInfo {
  const { info } = agent;
  const markers = markersOf(agent, isImageAware);
  return markers.length === 0 ? info : { ...info, attributes: [...(info.attributes ?? []), ...markers] };
}

/** Returns whether an offer has a marker that its agent no longer has. */
export function hasStaleMarker(offer: Offer, agent: Marked): boolean {
  return [fullDiskAttribute, noImagesAttribute, ...Object.values(failedPartAttributes)].some(
    (marker) => hasMarker(offer, marker) && !hasMarker(advertisedInfo(agent), marker),
  );
}
