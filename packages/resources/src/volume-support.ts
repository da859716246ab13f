import type { Attribute } from "./types.ts";

/** The master adds this attribute to an agent on which it rejects reservations and persistent volumes. */
export const noVolumesAttribute: Attribute = {
  name: "mesolite_persistent_volumes",
  type: "TEXT",
  text: { value: "unsupported" },
};

/** Returns whether the attributes of an offer or an agent include {@link noVolumesAttribute}. */
export function lacksVolumeSupport({ attributes = [] }: { readonly attributes?: readonly Attribute[] | undefined }): boolean {
  return attributes.some(({ name, text }) => name === noVolumesAttribute.name && text?.value === noVolumesAttribute.text?.value);
}
