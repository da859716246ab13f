/**
 * A blob is an artifact that is named by the SHA-256 hash of its content: a part of an image, or the uploaded files of a mount. Its
 * content cannot change, and Marathon removes it when no kept version uses it.
 */

/** @param owner the ID of an app, group or image. Blobs are shared within its top-level group, and have that group's permissions. */
export function blobPath(owner: string, sha256: string): string {
  return `/${owner.split("/")[1]}/_blobs/${sha256}`;
}
