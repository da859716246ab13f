/** The names that images from a local engine have in the cluster's store. */
import { parseImageReference } from "./image-reference.ts";
import { storedImageText } from "./stored-image.ts";

/** The group of the images that an administrator pushes for the apps outside all teams. */
export const sharedImageGroup = "library";

export interface ImageTarget {
  readonly name: string;
  readonly tag: string;
}

export function imageTargetOf(group: string, image: string): ImageTarget {
  const { repository, tag } = parseImageReference(image);
  // Podman puts localhost/ before the names of the images that it builds.
  const name = repository
    .toLowerCase()
    .replace(/^localhost\//, "")
    .replace(":", "_");
  return { name: `${group.replace(/^\/+|\/+$/g, "") || sharedImageGroup}/${name}`, tag };
}

/** Returns the image with this name and tag in the nearest group. */
export function findPushedImage(
  images: readonly { readonly name: string; readonly id: string; readonly tags: readonly string[] }[],
  group: string,
  image: string,
): { readonly reference: string; readonly isShared: boolean } | undefined {
  const segments = group.split("/").filter(Boolean);
  for (let depth = segments.length; depth >= 0; depth--) {
    const target = imageTargetOf(segments.slice(0, depth).join("/"), image);
    const found = images.find(({ name, tags }) => name === target.name && tags.includes(target.tag));
    if (found) return { reference: storedImageText({ ...target, id: found.id }), isShared: depth === 0 };
  }
  return undefined;
}
