/** Attributes that the master adds to an agent in offers and listings, so that frameworks can avoid it. */
import type { Attribute } from "./types.ts";

/** The master rejects reservations and persistent volumes on this agent. */
export const noVolumesAttribute: Attribute = {
  name: "mesolite_persistent_volumes",
  type: "TEXT",
  text: { value: "unsupported" },
};

/** The agent rejects launches until its work directory has free space. */
export const fullDiskAttribute: Attribute = { name: "mesolite_disk", type: "TEXT", text: { value: "full" } };

/** Returns whether an offer or an agent has one of these attributes. */
export function hasMarker(
  { attributes = [] }: { readonly attributes?: readonly Attribute[] | undefined },
  marker: Attribute,
): boolean {
  return attributes.some(({ name, text }) => name === marker.name && text?.value === marker.text?.value);
}
