/** Loads images from the cluster's artifact store into the engine, and removes those that the store no longer has. */
import { Readable } from "node:stream";
import { err, type FetchOwner, type ImageManifest, ok, parseStoredImage, type Result, storedImageText } from "@mesolite/base";
import { DownloadProgress, type OnBytes } from "../download-progress.ts";
import type { ImageSource } from "../fetcher/artifact-source.ts";
import { type Engine, EngineError } from "./engine.ts";
import { imageArchive } from "./image-archive.ts";
import type { ImageGc } from "./image-gc.ts";
import { imagePath, parseImageName } from "./image-name.ts";
import { progressFailure } from "./progress-failure.ts";
import { SharedCalls } from "./shared-calls.ts";

const collectIntervalMs = 300_000;

interface EngineImage {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RootFS?: { readonly Layers?: readonly string[] };
}

export class ImageLoader {
  readonly #engine: Engine;
  readonly #source: ImageSource;
  readonly #gc: ImageGc | undefined;
  readonly #progress = new DownloadProgress();
  readonly #loads = new SharedCalls<Result<void>>();
  readonly #lookups = new SharedCalls<readonly string[]>();
  /** The loads in progress, by the first layer that each of them downloads. */
  readonly #downloads = new Map<string | undefined, Promise<unknown>>();
  /** The layers of the engine's images, by image ID. */
  readonly #layers = new Map<string, readonly string[]>();
  readonly #closing = new AbortController();
  // A failed collection needs no report: the next one repeats it, and `ImageGc` protects the disk meanwhile.
  readonly #timer = setInterval(() => void this.collect().catch(() => {}), collectIntervalMs).unref();

  constructor(engine: Engine, source: ImageSource, gc?: ImageGc) {
    this.#engine = engine;
    this.#source = source;
    this.#gc = gc;
  }

  close(): void {
    clearInterval(this.#timer);
    this.#closing.abort();
  }

  /**
   * Has Marathon check the task's access, even if the engine has the image. A load continues if the launch is cancelled.
   * @returns the image's tag in the engine
   */
  async ensure(reference: string, owner: FetchOwner | undefined, onLoad: () => void, onBytes?: OnBytes): Promise<Result<string>> {
    const name = parseStoredImage(reference);
    if (!name) return err("expected mesolite.internal/GROUP/NAME:TAG");
    if (!owner) return err("only tasks and executors can use a stored image");
    const found = await this.#source.manifest(name, owner, this.#closing.signal);
    if (!found.ok && name.id === undefined) return err(found.error.message);
    const tag = parseImageName(storedImageText({ ...name, id: found.ok ? found.value.id : name.id })).full;
    if (!(await this.#inspect(tag))) onLoad();
    // An engine may show the tag before the load has finished, so the deciding lookup is part of the shared call.
    const provide = async (report: OnBytes): Promise<Result<void>> => {
      if (await this.#inspect(tag)) return ok(undefined);
      if (!found.ok) return err(found.error.message);
      if (found.value.problem !== undefined) return err(found.value.problem);
      const load = (): Promise<Result<void>> => this.#load(tag, found.value, report);
      return this.#gc?.recordPull(tag, load) ?? load();
    };
    // An image waits for the load of another one with the same lower layers.
    const key = (found.ok && found.value.layers[0]?.diffId) || tag;
    const loaded = await this.#progress.during(key, onBytes, (report) => this.#loads.run(tag, () => provide(report)));
    return loaded.ok ? ok(tag) : loaded;
  }

  /** Removes the images that have left the cluster's store. The engine refuses if one still has a container. */
  async collect(): Promise<void> {
    const tagged = (await this.#list()).flatMap((image) => image.RepoTags?.map((tag) => ({ image, tag })) ?? []);
    for (const { image, tag } of tagged) {
      const { name = "", tag: id = "" } = parseStoredImage(tag) ?? {};
      if (!/^[0-9a-f]{64}$/.test(id)) continue;
      const found = await this.#source.manifest({ name, id }, undefined, this.#closing.signal);
      if (found.ok || !found.error.isRemoved) continue;
      if (image.RepoTags?.length === 1) await this.#gc?.discard(image.Id);
      await this.#remove(tag);
    }
  }

  async #load(tag: string, manifest: ImageManifest, onBytes: OnBytes): Promise<Result<void>> {
    const info = await this.#engine.call<{ DriverStatus?: readonly (readonly string[])[] | null }>({
      method: "GET",
      path: "/info",
    });
    const isOci = info.DriverStatus?.some(([, value]) => value?.startsWith("io.containerd.snapshotter")) === true;
    for (;;) {
      // containerd needs the same compressed layers, which only the images of the same group have.
      const present = await this.#presentLayers(manifest, isOci ? `${tag.split("/", 2).join("/")}/` : undefined);
      const first = manifest.layers[present]?.diffId;
      const other = this.#downloads.get(first);
      if (!other) {
        const sending = this.#send(tag, manifest, present, isOci, onBytes).finally(() => this.#downloads.delete(first));
        this.#downloads.set(first, sending);
        return sending;
      }
      await other;
    }
  }

  /** Never rejects. */
  async #send(
    tag: string,
    manifest: ImageManifest,
    presentLayers: number,
    isOci: boolean,
    onBytes: OnBytes,
  ): Promise<Result<void>> {
    const { signal } = this.#closing;
    const archive = imageArchive(manifest, { tag, presentLayers, isOci, read: (blob) => this.#source.read(blob, signal) });
    const body = Readable.from(counted(archive, onBytes), { objectMode: false });
    const failure = await this.#engine
      .stream({ method: "POST", path: "/images/load", query: { quiet: "1" }, body, signal })
      .then(progressFailure)
      .then(async (message) => message ?? ((await this.#inspect(tag)) ? undefined : "the Docker Engine did not create the image"))
      .catch(({ message }: Error) => message);
    const { errored } = body;
    body.destroy();
    if (failure === undefined) return ok(undefined);
    await this.#remove(tag);
    // The engine may have lost a layer since it was asked.
    return presentLayers > 0 && !errored ? this.#send(tag, manifest, 0, isOci, onBytes) : err(errored?.message ?? failure);
  }

  /** An engine can reuse a layer only on top of the same lower layers. */
  async #presentLayers({ layers }: ImageManifest, tagPrefix: string | undefined): Promise<number> {
    const images = await this.#list();
    const ids = new Set(images.map(({ Id }) => Id));
    for (const id of this.#layers.keys()) if (!ids.has(id)) this.#layers.delete(id);
    let most = 0;
    for (const { Id, RepoTags } of images) {
      if (tagPrefix !== undefined && !RepoTags?.some((tag) => tag.startsWith(tagPrefix))) continue;
      const own =
        this.#layers.get(Id) ?? (await this.#lookups.run(Id, async () => (await this.#inspect(Id))?.RootFS?.Layers ?? []));
      this.#layers.set(Id, own);
      const shared = layers.findIndex(({ diffId }, index) => own[index] !== `sha256:${diffId}`);
      most = Math.max(most, shared < 0 ? layers.length : shared);
    }
    return most;
  }

  #list(): Promise<readonly EngineImage[]> {
    return this.#engine.call({ method: "GET", path: "/images/json" });
  }

  #inspect(reference: string): Promise<EngineImage | undefined> {
    return this.#engine.call<EngineImage>({ method: "GET", path: `${imagePath(reference)}/json` }).catch((error: unknown) => {
      if (error instanceof EngineError && error.status === 404) return undefined;
      throw error;
    });
  }

  async #remove(tag: string): Promise<void> {
    await this.#engine.call({ method: "DELETE", path: imagePath(tag) }).catch(() => {});
  }
}

async function* counted(chunks: AsyncIterable<Uint8Array>, onBytes: OnBytes): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    onBytes((bytes += chunk.length), undefined);
    yield chunk;
  }
}
