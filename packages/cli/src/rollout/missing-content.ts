import type { Plan } from "@mesolite/api";
import { blobPath, parseStoredImage } from "@mesolite/base";
import { bestEffort } from "../cluster/request.ts";
import { imagesAt } from "../image/stored-images.ts";

/** Returns an error for each app that a rollback would give a stored image or an upload that the cluster no longer has. */
export async function missingContent({ apps }: Pick<Plan, "apps">, marathon: string): Promise<readonly string[]> {
  const wanted = apps.map(({ id, differences }) => {
    const values = differences.flatMap(({ path, after }) => textsIn(path, after));
    const images = values.flatMap(([path, text]) => (/\/image(\/id)?$/.test(path) ? (parseStoredImage(text) ?? []) : []));
    return { id, images, blobs: values.flatMap(([path, text]) => (path.endsWith("/files/sha256") ? blobPath(id, text) : [])) };
  });
  if (wanted.every(({ images, blobs }) => images.length + blobs.length === 0)) return [];
  const client = imagesAt(marathon);
  const [list, missing] = await Promise.all([
    bestEffort(client.list()),
    bestEffort(client.missingBlobs(wanted.flatMap(({ blobs }) => blobs))),
  ]);
  return wanted.flatMap(({ id, images, blobs }) => {
    const lacksImage = list && images.some((image) => !list.images.some((one) => one.name === image.name && one.id === image.id));
    if (!lacksImage && !blobs.some((path) => missing?.includes(path))) return [];
    return `${id}: the cluster no longer has the ${lacksImage ? "image" : "files"} of that version, so nothing was changed. Run "mesolite apply" with its source, or use --force`;
  });
}

function textsIn(path: string, value: unknown): readonly (readonly [string, string])[] {
  if (typeof value === "string") return [[path, value]];
  return Object.entries(value ?? {}).flatMap(([key, inner]) => textsIn(`${path}/${key}`, inner));
}
