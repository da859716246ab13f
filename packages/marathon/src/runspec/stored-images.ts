import { parseStoredImage, type StoredImageName } from "@mesolite/base";
import type { App } from "./app/app.ts";
import { fileBlobsOf } from "./app/file-blobs.ts";

/** Returns the images of a definition that are in the artifact store. */
export function storedImagesOf({ container, pod }: App): readonly StoredImageName[] {
  const references = pod ? pod.containers.map(({ image }) => image?.id) : [container?.docker?.image];
  return references.flatMap((reference) => parseStoredImage(reference ?? "") ?? []);
}

/** Returns the paths of the `artifact:///` URIs of a definition. */
export function fetchedArtifactsOf({ fetch, pod }: App): readonly string[] {
  return [...fetch, ...(pod?.containers.flatMap(({ artifacts }) => artifacts ?? []) ?? [])].flatMap(({ uri }) => {
    const [, path] = /^artifact:\/+(\/[^?#]*)/i.exec(uri) ?? [];
    try {
      return path === undefined ? [] : decodeURIComponent(path);
    } catch {
      return [];
    }
  });
}

/** @param content IDs of stored images, and paths of project files */
export function needsContent(app: App, content: Readonly<Record<string, true>> | undefined): boolean {
  if (!content) return false;
  return storedImagesOf(app).some(({ id = "" }) => content[id]) || fileBlobsOf(app).some((path) => content[path]);
}
