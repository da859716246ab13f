/** The records of the stored images. Their changes are part of the changes of the artifact catalog, which orders them. */
import { hash } from "node:crypto";
import { blobPath, layerPath, type StoredImageName } from "@mesolite/base";
import { type Sliced, storeKeys } from "@mesolite/marathon";
import type { CatalogChange } from "../artifacts/catalog.ts";
import { StoreFull } from "../artifacts/size-limits.ts";
import type { ImageVariant } from "./image-config.ts";

export interface ImageRecord {
  readonly name: string;
  readonly id: string;
  readonly tags: readonly string[];
  readonly variants: readonly ImageVariant[];
  readonly sources: readonly string[];
  readonly pushedAtMs: number;
  readonly pushedBy?: string | undefined;
  /** Whether a push was not marked as temporary. */
  readonly isManual: boolean;
  /** Whether a definition has used the image since its last manual push. */
  readonly wasDeployed: boolean;
}

/** The records are in ZooKeeper and in every backup. Each counts as at least `minRecordBytes`, which also limits their number. */
const maxBytes = 2 ** 25;
const maxGroupBytes = 2 ** 23;
const minRecordBytes = 2 ** 12;

export class ImageCatalog {
  readonly #byName = new Map<string, Map<string, ImageRecord>>();
  /** By group. The total has the key "". */
  readonly #bytes = new Map<string, number>();
  onChanged = (): void => {};

  *load(store: ReadonlyMap<string, Uint8Array>): Sliced<void> {
    const prefix = storeKeys.storedImage("");
    for (const [key, value] of store) {
      if (key.startsWith(prefix)) this.#count(JSON.parse(Buffer.from(value).toString()) as ImageRecord, 1);
      yield 0.1;
    }
  }

  /** Returns all images, or those of one name, newest first. */
  list(name?: string): readonly ImageRecord[] {
    const maps = name === undefined ? [...this.#byName.values()] : [this.#byName.get(name)];
    return maps.flatMap((images) => [...(images?.values() ?? [])]).sort((a, b) => b.pushedAtMs - a.pushedAtMs);
  }

  find({ name, tag = "latest", id }: StoredImageName): ImageRecord | undefined {
    return id === undefined ? this.list(name).find(({ tags }) => tags.includes(tag)) : this.#byName.get(name)?.get(id);
  }

  /** @throws ArtifactProblem */
  requireCapacity(image: ImageRecord): void {
    const old = this.find(image);
    const exceeds = (key: string, limit: number): boolean =>
      (this.#bytes.get(key) ?? 0) + sizeOf(image) - (old ? sizeOf(old) : 0) > limit;
    const [group, problem] = [groupOf(image), "has too many images. Remove some with `mesolite image remove`"];
    if (exceeds(group, maxGroupBytes)) throw new StoreFull(`/${group}`, `The group ${group} ${problem}`);
    if (exceeds("", maxBytes)) throw new StoreFull(`/${group}`, `The store ${problem}`);
  }

  changeOf(saved: readonly ImageRecord[], removed: readonly ImageRecord[] = []): CatalogChange {
    return {
      puts: [
        ...saved.map((image) => ({ key: imageKey(image), value: Buffer.from(JSON.stringify(image)) })),
        ...removed.map((image) => ({ key: imageKey(image), value: undefined })),
      ],
      onCommitted: () => {
        for (const old of [...saved, ...removed].flatMap((image) => this.find(image) ?? [])) this.#count(old, -1);
        for (const image of saved) this.#count(image, 1);
        if (saved.length + removed.length > 0) this.onChanged();
      },
    };
  }

  #count(image: ImageRecord, sign: 1 | -1): void {
    for (const key of ["", groupOf(image)]) this.#bytes.set(key, (this.#bytes.get(key) ?? 0) + sign * sizeOf(image));
    const images = this.#byName.get(image.name) ?? new Map<string, ImageRecord>();
    if (sign > 0) this.#byName.set(image.name, images.set(image.id, image));
    else if (images.delete(image.id) && images.size === 0) this.#byName.delete(image.name);
  }
}

/** Identifies an image among the paths of blobs. Like them, it starts with the group. */
export function imagePathOf({ name, id }: StoredImageName): string {
  return `/${name}@${id}`;
}

export function blobsOf({ name, variants }: Pick<ImageRecord, "name" | "variants">): readonly string[] {
  const owner = `/${name}`;
  return [...new Set(variants.flatMap((one) => [blobPath(owner, one.config), ...one.diffIds.map((id) => layerPath(owner, id))]))];
}

function groupOf({ name }: ImageRecord): string {
  return name.slice(0, name.indexOf("/"));
}

function sizeOf(image: ImageRecord): number {
  return Math.max(minRecordBytes, JSON.stringify(image).length);
}

function imageKey(image: ImageRecord): string {
  return storeKeys.storedImage(hash("sha256", imagePathOf(image)).slice(0, 32));
}
