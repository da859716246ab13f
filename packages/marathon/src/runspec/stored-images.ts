import { parseStoredImage, type StoredImageName } from "@mesolite/base";
import type { App } from "./app/app.ts";
import { fileBlobsOf } from "./app/file-blobs.ts";

/** Returns the images of a definition that are in the artifact store. */
export function storedImagesOf({ container, pod }: App): readonly StoredImageName[] {
  const references = pod ? pod.containers.map(({ image }) => image?.id) : [container?.docker?.image];
  return references.flatMap((reference) => parseStoredImage(reference ?? "") ?? []);
}

/** @param content IDs of stored images, and paths of project files */
export function needsContent(app: App, content: Readonly<Record<string, true>> | undefined): boolean {
  if (!content) return false;
  return storedImagesOf(app).some(({ id = "" }) => content[id]) || fileBlobsOf(app).some((path) => content[path]);
}
