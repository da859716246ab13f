/** Parses Docker image references. */
import { isStoredImage } from "@mesolite/base";

export interface ImageName {
  /** The registry and repository, in the format of `docker pull`. */
  readonly repository: string;
  readonly tag: string;
  /** `repository:tag` or `repository@digest`. */
  readonly full: string;
  /** The key of the registry's credentials in a Docker configuration file. */
  readonly registry: string;
}

const dockerHub = "https://index.docker.io/v1/";

/** The tag defaults to `latest` if the reference has neither a tag nor a digest. */
export function parseImageName(image: string): ImageName {
  const at = image.indexOf("@");
  const registry = registryOf(image);
  if (at >= 0) {
    // A tag in front of a digest is only a comment.
    const [{ repository }, tag] = [parseImageName(image.slice(0, at)), image.slice(at + 1)];
    // An engine records a digest only for an image that it has pulled, so a stored image has its ID as its tag.
    const suffix = isStoredImage(image) ? tag.replace(/^sha256/, "") : `@${tag}`;
    return { repository, tag, full: repository + suffix, registry };
  }
  const colon = image.lastIndexOf(":");
  // A colon before a slash belongs to the registry's port.
  if (colon > image.lastIndexOf("/"))
    return { repository: image.slice(0, colon), tag: image.slice(colon + 1), full: image, registry };
  return { repository: image, tag: "latest", full: `${image}:latest`, registry };
}

/** Only the part before a slash can be a registry. The colon in `nginx:1.25` introduces a tag, not a port. */
function registryOf(image: string): string {
  const slash = image.indexOf("/");
  const first = image.slice(0, Math.max(0, slash));
  return first === "localhost" || /[.:]/.test(first) ? first : dockerHub;
}

/** Removes the prefixes that engines add to a short name. */
export function shortName(reference: string): string {
  return reference.replace(/^((index\.)?docker\.io\/|localhost\/)?(library\/)?/, "");
}

/** Returns the path of an image in the engine's API. */
export function imagePath(reference: string): string {
  return `/images/${reference.split("/").map(encodeURIComponent).join("/")}`;
}
