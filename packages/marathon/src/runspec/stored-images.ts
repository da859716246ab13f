import { parseStoredImage, type StoredImageName } from "@mesolite/base";
import type { App } from "./app/app.ts";

/** Returns the images of a definition that are in the artifact store. */
export function storedImagesOf({ container, pod }: App): readonly StoredImageName[] {
  const references = pod ? pod.containers.map(({ image }) => image?.id) : [container?.docker?.image];
  return references.flatMap((reference) => parseStoredImage(reference ?? "") ?? []);
}
