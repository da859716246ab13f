/**
 * A blob is an artifact that is named by the SHA-256 hash of its content: a part of an image, or the uploaded files of a mount. Its
 * content cannot change, and Marathon removes it when no kept version uses it.
 */

/** @param owner the ID of an app, group or image. Blobs are shared within its top-level group, and have that group's permissions. */
export function blobPath(owner: string, sha256: string): string {
  return `/${owner.split("/")[1]}/_blobs/${sha256}`;
}

/** A layer is stored with gzip, but named by the hash of the uncompressed archive, because the output of gzip varies. */
export function layerPath(owner: string, diffId: string): string {
  return `${blobPath(owner, diffId)}.gz`;
}

/** Returns undefined for the path of an ordinary artifact. */
export function parseBlobPath(path: string): { readonly sha256: string; readonly isLayer: boolean } | undefined {
  const [, sha256, suffix] = /^\/[^/]+\/_blobs\/([0-9a-f]{64})(\.gz)?$/.exec(path) ?? [];
  return sha256 === undefined ? undefined : { sha256, isLayer: suffix !== undefined };
}
