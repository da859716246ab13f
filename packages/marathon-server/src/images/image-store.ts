/** The images in the artifact store, as the leader manages them. The caller checks permissions. */
import { hash } from "node:crypto";
import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import type { ImagePush, StoredImage } from "@mesolite/api";
import {
  blobPath,
  type ImageDetails,
  imageDetailsOf,
  type ImageManifest,
  layerPath,
  storedImageId,
  type StoredImageName,
  storedImageText,
} from "@mesolite/base";
import { type CanView, type Sliced, storeKeys } from "@mesolite/marathon";
import { ArtifactProblem } from "../artifacts/artifact-problem.ts";
import type { ArtifactStore } from "../artifacts/artifact-store.ts";
import type { CatalogChange } from "../artifacts/catalog.ts";
import type { Content } from "../artifacts/replica.ts";
import { inSlices } from "../in-slices.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { type CollectorParts, ContentCollector, type Users } from "./content-collector.ts";
import { EmbeddedBlobs } from "../artifacts/embedded-blobs.ts";
import { blobsOf, ImageCatalog, imagePathOf, type ImageRecord } from "./image-catalog.ts";
import { readImageConfig } from "./image-config.ts";

/** Each computer that builds an image may have its own. */
const maxSources = 8;
/** A pipeline may add a tag to an unchanged image for every commit. */
const maxTags = 1_000;
const collectIntervalMs = 60_000;
const pushAdvice = "Upload it with `mesolite image push`, or with `mesolite apply` if a project builds it";
const repairAdvice = "Run `mesolite apply` or `mesolite image push` again";

type Parts = Pick<CollectorParts, "store" | "uses" | "delayMs" | "log"> & Pick<MarathonOptions, "secrets">;

export class ImageStore {
  readonly artifacts: ArtifactStore;
  readonly catalog = new ImageCatalog();
  readonly embedded: EmbeddedBlobs;
  readonly collector: ContentCollector;
  readonly #delayMs: number;

  private constructor(parts: Parts, restoredAtMs: number | undefined) {
    this.artifacts = parts.store;
    this.embedded = new EmbeddedBlobs(parts.store, parts.secrets);
    this.collector = new ContentCollector({ ...parts, images: this.catalog, embedded: this.embedded, restoredAtMs });
    this.#delayMs = parts.delayMs;
    parts.store.makeSpace = (group) => this.collector.removeOldest(group);
  }

  static async open(parts: Parts, records: ReadonlyMap<string, Uint8Array>): Promise<ImageStore> {
    const restoredAt = records.get(storeKeys.artifactsRestoredAt);
    const store = new ImageStore(parts, restoredAt && Number(Buffer.from(restoredAt).toString()));
    await inSlices(store.catalog.load(records));
    await inSlices(store.embedded.load(records));
    return store;
  }

  /** Call it when the core has recovered. The work ends when the artifact store stops. */
  start(): void {
    this.artifacts.repeat(() => this.collector.collect(), Math.max(1_000, Math.min(collectIntervalMs, this.#delayMs)));
  }

  /** Returns the platforms of each image, by its ID. */
  platforms(): Record<string, readonly string[]> {
    return Object.fromEntries(this.catalog.list().map((image) => [image.id, platformsOf(image)]));
  }

  /** Returns the paths of some blobs and the IDs of the images that contain them, or undefined if there are none. */
  contentWith(paths: ReadonlySet<string> | undefined): Record<string, true> | undefined {
    if (!paths?.size) return undefined;
    const images = this.catalog.list().filter((image) => blobsOf(image).some((path) => paths.has(path)));
    return Object.fromEntries([...paths, ...images.map(({ id }) => id)].map((key) => [key, true]));
  }

  /** Whether the store has an image, or the blob with a path. It keeps the content long enough for the caller to use it. */
  has(content: StoredImageName | string): boolean {
    if (typeof content !== "string") return this.lease(content) !== undefined;
    const isStored = this.artifacts.blob(content) !== undefined;
    if (isStored) this.artifacts.leases.renew([content]);
    return isStored;
  }

  /** Finds an image, and keeps it long enough for the caller to use it. */
  lease(name: StoredImageName): ImageRecord | undefined {
    const image = this.catalog.find(name);
    if (image) this.artifacts.leases.renew([imagePathOf(image)]);
    return image;
  }

  /** @throws ArtifactProblem */
  async put({ name, tag = "latest" }: StoredImageName, push: ImagePush, principal: string | undefined): Promise<ImageRecord> {
    const { artifacts, catalog } = this;
    const variants = push.configs.map(readImageConfig);
    if (new Set(platformsOf({ variants })).size < variants.length)
      throw new ArtifactProblem(400, "Two configurations of the image have the same platform");
    const paths = blobsOf({ name, variants });
    const lacking = (path: string): Error =>
      new ArtifactProblem(409, `The image needs ${path}, which is not uploaded. ${repairAdvice}`);
    const configs = new Map(push.configs.map((text) => [blobPath(`/${name}`, hash("sha256", text)), Buffer.from(text)]));
    const missing = await artifacts.missingBlobs(paths);
    for (const path of missing) if (!configs.has(path)) throw lacking(path);
    for (const path of missing) await artifacts.save({ path, data: Readable.from([configs.get(path)]), principal });
    const id = storedImageId(
      variants.map(({ config }) => config),
      (text) => hash("sha256", text),
    );
    let image!: ImageRecord;
    const addition = (): CatalogChange => {
      for (const path of paths) if (!artifacts.blob(path)) throw lacking(path);
      const old = catalog.find({ name, id });
      image = {
        name,
        id,
        variants,
        tags: [...new Set([tag, ...(old?.tags ?? [])])].slice(0, maxTags),
        sources: [...new Set([push.source ?? [], old?.sources ?? []].flat())].slice(0, maxSources),
        pushedAtMs: Date.now(),
        pushedBy: principal,
        isManual: !push.temporary || old?.isManual === true,
        wasDeployed: push.temporary === true && old?.wasDeployed === true,
      };
      catalog.requireCapacity(image);
      artifacts.leases.renew([...paths, imagePathOf(image)]);
      const previous = catalog.list(name).filter((other) => other.id !== id && other.tags.includes(tag));
      return catalog.changeOf([image, ...previous.map((other) => withoutTag(other, tag))]);
    };
    await artifacts.withSpace(() => artifacts.catalog.change(addition));
    return image;
  }

  /** Removes a tag. Removes the image too if that was its last tag, or if the name has an ID. @throws ArtifactProblem */
  async remove(name: StoredImageName, force: boolean, canView: CanView): Promise<void> {
    const { artifacts, catalog, collector } = this;
    const image = catalog.find(name);
    if (!image) throw notFound(name);
    const [path, startMs] = [imagePathOf(image), performance.now()];
    const users = await inSlices(collector.users());
    const ofOthers = await inSlices(collector.blobsOfImages((other) => other !== image));
    await artifacts.catalog.change(() => {
      const subject = `The image ${storedImageText(name)}`;
      if (catalog.find(name) !== image) throw new ArtifactProblem(409, `${subject} has just changed. Retry later`);
      if (name.id === undefined && image.tags.length > 1) return catalog.changeOf([withoutTag(image, name.tag ?? "latest")]);
      const { state, usedBy } = this.#describe(image, users, canView);
      const who = usedBy.slice(0, 5).join(", ") || "an app, pod or job";
      if (state === "inUse") throw new ArtifactProblem(409, `${subject} is in use by ${who}`);
      if (state === "rollback" && !force)
        throw new ArtifactProblem(409, `${subject} is needed to roll back ${who}. To remove it anyway, use --force`);
      if (artifacts.leases.renewedAtMs(path) > startMs)
        throw new ArtifactProblem(409, `${subject} has just been used. Retry later`);
      return collector.removalOfImage(image, users, ofOthers, artifacts.leases.renewedAtMs(path));
    });
  }

  *describe(images: readonly ImageRecord[], canView: CanView): Sliced<StoredImage[]> {
    if (images.length === 0) return [];
    const users = yield* this.collector.users();
    const described: StoredImage[] = [];
    for (const image of images) {
      described.push(this.#describe(image, users, canView));
      yield 2;
    }
    return described;
  }

  /** @throws ArtifactProblem: 404 if agents may remove their copies of the image, and 409 if they should keep them */
  async manifest(name: StoredImageName, platform: string): Promise<ImageManifest> {
    const { artifacts, collector } = this;
    const image = this.catalog.find(name);
    if (!image) {
      const isNeeded = name.id && (collector.isHeld(0) || (await inSlices(collector.users())).current.has(imagePathOf(name)));
      throw new ArtifactProblem(isNeeded ? 409 : 404, `The cluster does not have it. ${pushAdvice}`);
    }
    const variant = image.variants.find((one) => one.platform === platform);
    if (!variant)
      throw new ArtifactProblem(400, `The image is built for ${platformsOf(image).join(" and ")}, and not for ${platform}`);
    await artifacts.replication.surveyed();
    const contentOf = (path: string): Content => {
      const { sha256 = "", sizeBytes = 0 } = artifacts.blob(path) ?? {};
      return { sha256, sizeBytes };
    };
    const lost = blobsOf({ ...image, variants: [variant] }).filter((path) => artifacts.copiesOf(path) === 0).length;
    return {
      id: image.id,
      config: contentOf(blobPath(`/${image.name}`, variant.config)),
      layers: variant.diffIds.map((diffId) => ({ diffId, ...contentOf(layerPath(`/${image.name}`, diffId)) })),
      problem: lost > 0 ? `No available master has ${lost} of the image's parts. ${repairAdvice}` : undefined,
    };
  }

  /** @throws ArtifactProblem */
  async details(name: StoredImageName): Promise<ImageDetails> {
    const image = this.lease(name);
    if (!image) throw notFound(name);
    const { config } = (await json(await this.artifacts.replication.read(image.variants[0]?.config ?? ""))) as {
      config?: unknown;
    };
    return { ...imageDetailsOf(`sha256:${image.id}`, config), digest: `sha256:${image.id}` };
  }

  #describe(image: ImageRecord, users: Users, canView: CanView): StoredImage {
    const { name, id, tags, sources, pushedBy } = image;
    const [path, blobs] = [imagePathOf(image), blobsOf(image)];
    return {
      name,
      id,
      tags,
      reference: storedImageText({ name, tag: tags[0], id }),
      platforms: platformsOf(image),
      sizeBytes: blobs.reduce((sum, blob) => sum + (this.artifacts.catalog.get(blob)?.sizeBytes ?? 0), 0),
      pushedAt: new Date(image.pushedAtMs).toISOString(),
      pushedBy,
      sources,
      state: this.collector.stateOf(image, users),
      usedBy: [...(users.current.get(path) ?? users.earlier.get(path) ?? [])].filter(canView).sort(),
      isComplete: blobs.every((blob) => this.artifacts.copiesOf(blob) > 0),
    };
  }
}

export function notFound(name: StoredImageName): ArtifactProblem {
  return new ArtifactProblem(404, `The cluster has no image ${storedImageText(name)}. ${pushAdvice}`);
}

function platformsOf({ variants }: Pick<ImageRecord, "variants">): readonly string[] {
  return variants.map(({ platform }) => platform);
}

function withoutTag(image: ImageRecord, tag: string): ImageRecord {
  return { ...image, tags: image.tags.filter((other) => other !== tag) };
}
