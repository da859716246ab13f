/** Images in the cluster's artifact store. All hashes are SHA-256 in hexadecimal, without a prefix. */

export const storedImagePrefix = "mesolite.internal/";

export interface StoredImageName {
  /** `GROUP/NAME`. The image has the permissions of that top-level group. */
  readonly name: string;
  /** A reference with neither a tag nor an ID means `latest`. */
  readonly tag?: string | undefined;
  readonly id?: string | undefined;
}

/** The artifacts from which an agent loads an image for its platform. */
export interface ImageManifest {
  readonly id: string;
  readonly config: { readonly sha256: string; readonly sizeBytes: number };
  readonly layers: readonly { readonly diffId: string; readonly sha256: string; readonly sizeBytes: number }[];
  /** Says which content the store has lost. An agent that has the image can still run it. */
  readonly problem?: string | undefined;
}

const component = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
const pattern = new RegExp(`^(${component}(?:/${component})+)(?::(\\w[\\w.-]{0,127}))?(?:@sha256:([0-9a-f]{64}))?$`);
/** Docker's limit is 255 characters, including the prefix. */
const maxNameLength = 230;

export function isStoredImage(reference: string): boolean {
  return reference.startsWith(storedImagePrefix);
}

/** Returns undefined unless the reference is a valid `mesolite.internal/GROUP/NAME[:TAG][@sha256:ID]`. */
export function parseStoredImage(reference: string): StoredImageName | undefined {
  if (!isStoredImage(reference) || reference.length > 512) return undefined;
  const [, name, tag, id] = pattern.exec(reference.slice(storedImagePrefix.length)) ?? [];
  return name === undefined || name.length > maxNameLength ? undefined : { name, tag, id };
}

export function storedImageText({ name, tag, id }: StoredImageName): string {
  return storedImagePrefix + name + (tag === undefined ? "" : `:${tag}`) + (id === undefined ? "" : `@sha256:${id}`);
}

/**
 * The ID differs from the engine's image ID even for one platform. Viewers of a definition must not learn that one, because an
 * engine gives an image that it has to any registry's manifest that names it.
 * @param configHashes one for each platform
 */
export function storedImageId(configHashes: readonly string[], sha256: (text: string) => string): string {
  return sha256(configHashes.toSorted().join("\n"));
}
