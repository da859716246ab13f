/** Attributes that the master adds to an agent in offers and listings, so that frameworks can avoid it. */
import type { Attribute } from "./types.ts";

/** The agent rejects launches until its work directory has free space. */
export const fullDiskAttribute: Attribute = { name: "mesolite_disk", type: "TEXT", text: { value: "full" } };

/** The machine has little available memory, whatever its tasks have reserved. It still accepts launches. */
export const lowMemoryAttribute: Attribute = { name: "mesolite_memory", type: "TEXT", text: { value: "low" } };

/**
 * The agent cannot run images. This is the normal state of an agent with default flags, so only frameworks that have
 * `imageAwareLabel` get this attribute in their offers.
 */
export const noImagesAttribute: Attribute = { name: "mesolite_images", type: "TEXT", text: { value: "unsupported" } };

/** The platform of an agent that can load stored images, such as `linux/amd64`. It also requires `imageAwareLabel`. */
export const platformAttributeName = "mesolite_platform";

/** A framework label. A capability would be rejected by masters that do not know it. */
export const imageAwareLabel = { key: "mesolite_image_aware", value: "true" } as const;

/** Returns whether an offer or an agent has one of these attributes. */
export function hasMarker(
  { attributes = [] }: { readonly attributes?: readonly Attribute[] | undefined },
  marker: Attribute,
): boolean {
  return attributes.some(({ name, text }) => name === marker.name && text?.value === marker.text?.value);
}

/** The name of the attribute in which an agent lists the volume directories that its checkpoint has lost, each as ROLE/ID. */
export const unclaimedVolumesAttributeName = "mesolite_unclaimed_volumes";

/** The agent itself adds these while it runs without its GPUs or its Docker Engine. */
export const failedPartAttributes: Readonly<Record<"gpus" | "docker", Attribute>> = {
  gpus: { name: "mesolite_gpus", type: "TEXT", text: { value: "failed" } },
  docker: { name: "mesolite_docker", type: "TEXT", text: { value: "failed" } },
};

/** The product name of an agent's GPUs, if they all have the same. */
export const gpuModelAttributeName = "mesolite_gpu_model";
