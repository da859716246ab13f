/** Removes unused images that this agent has pulled, on request or when the engine's disk runs short. */
import { statfs } from "node:fs/promises";
import { errorMessage, isStoredImage } from "@mesolite/base";
import { type Engine, EngineError } from "./engine.ts";
import { type EngineInfo, imageDirectories } from "./image-directories.ts";
import { imagePath } from "./image-name.ts";
import { type PulledImage, PulledImages } from "./pulled-images.ts";
import type { RemoveLater } from "./remove-later.ts";

/** The parsed `--image_gc_config`. */
export interface ImageGcConfig {
  /** The fraction of the disk to keep free. */
  readonly headroom: number;
  /** `--min_free_disk`. No task starts with less, so images are removed below twice this much, whatever the headroom. */
  readonly minFreeBytes?: number | undefined;
  readonly intervalMs: number;
  readonly excludedImages: readonly string[];
}

export interface ImageGcOptions extends ImageGcConfig {
  /** The file that records the pulled images. */
  readonly file: string;
  readonly onRemoved: (image: string) => void;
}

interface ListedImage {
  readonly Id: string;
  readonly ParentId?: string;
  readonly RepoTags?: readonly string[] | null;
}

interface ListedContainer {
  readonly Id: string;
  /** Each name begins with a slash. */
  readonly Names: readonly string[];
  readonly Mounts?: readonly { readonly Type?: string }[] | null;
}

/** Without this limit, an app in a crash loop on a full disk would pull its image for every launch. */
const minIdleMs = 10 * 60_000;
/** A login that is forgotten only causes another pull. */
const maxLogins = 20;

export class ImageGc {
  readonly #engine: Engine;
  readonly #exited: RemoveLater;
  readonly #options: ImageGcOptions;
  readonly #log: (message: string) => void;
  readonly #pulled: PulledImages;
  readonly #timer: NodeJS.Timeout;
  /** The launches in progress. Their images may have no container yet. */
  readonly #launches = new Set<{ readonly image: string }>();
  #removal: Promise<unknown> | undefined;
  #lastRun: Promise<unknown> = Promise.resolve();
  #isChecking = false;
  #lastWarning: string | undefined;

  constructor(engine: Engine, exited: RemoveLater, options: ImageGcOptions, log: (message: string) => void) {
    this.#engine = engine;
    this.#exited = exited;
    this.#options = options;
    this.#log = log;
    this.#pulled = new PulledImages(options.file, log);
    this.#timer = setInterval(() => void this.check(Date.now()), Math.min(options.intervalMs, 2 ** 31 - 1)).unref();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#pulled.save();
  }

  /** Runs a launch and keeps its image meanwhile. The launch first waits for a removal that has already begun. */
  async protect<T>(image: string, launch: () => Promise<T>): Promise<T> {
    const entry = { image };
    this.#launches.add(entry);
    try {
      if (this.#removal) await this.#removal;
      return await launch();
    } finally {
      this.#launches.delete(entry);
    }
  }

  recordOf(imageId: string): PulledImage | undefined {
    return this.#pulled.get(imageId);
  }

  noteLaunch(imageId: string): void {
    const image = this.#pulled.get(imageId);
    if (image) this.#pulled.set({ ...image, launchedMs: Date.now() });
  }

  /** Runs a pull, and records the image unless the engine already had it from another source. */
  async recordPull<T extends { readonly ok: boolean }>(name: string, pull: () => Promise<T>, login?: string): Promise<T> {
    const unrecorded = (error: Error): undefined => void this.#log(`Image ${name} will not be removed: ${error.message}`);
    const before = await this.#list().catch(unrecorded);
    const result = await pull();
    const after = before && result.ok ? await this.#inspect(name).catch(unrecorded) : undefined;
    if (!after) return result;
    const [existing, own] = [before?.find(({ Id }) => Id === after.Id), this.#pulled.get(after.Id)];
    if (existing && !own) return result;
    const added = tagsOf(after).filter((tag) => !existing || !tagsOf(existing).includes(tag));
    const logins = isStoredImage(name) ? own?.logins : loginsAfterPull(own, login);
    this.#pulled.set({ id: after.Id, logins, tags: [...new Set([...(own?.tags ?? []), ...added])], launchedMs: Date.now() });
    await this.#pulled.save();
    return result;
  }

  /** Removes all unused images except the excluded ones. @throws EngineError */
  prune(excludedImages: readonly string[]): Promise<void> {
    return this.#run(
      excludedImages,
      () => true,
      () => Promise.resolve(true),
    );
  }

  /** Removes an image with its exited containers, unless it is in use. @throws EngineError */
  discard(imageId: string): Promise<void> {
    return this.#run(
      [],
      ({ id }) => id === imageId,
      () => Promise.resolve(true),
    );
  }

  /** Removes images until the disk has the configured headroom. Never rejects. */
  async check(nowMs: number): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      await this.#run(
        [],
        ({ launchedMs }) => launchedMs <= nowMs - minIdleMs,
        () => this.#isShort(),
      );
    } catch (error) {
      this.#warn(`Cannot remove unused images: ${errorMessage(error)}`);
    } finally {
      this.#isChecking = false;
    }
  }

  #run(
    excludedImages: readonly string[],
    isCandidate: (image: PulledImage) => boolean,
    isNeeded: () => Promise<boolean>,
  ): Promise<void> {
    const run = this.#lastRun.then(async () => {
      const candidates = this.#pulled.list().filter(isCandidate);
      if (candidates.length === 0) return;
      const listed = await this.#list();
      const present = new Set(listed.map(({ Id }) => Id));
      for (const { id } of candidates) if (!present.has(id)) this.#pulled.delete(id);
      if (!(await isNeeded())) return;
      const kept = await this.#idsOf([...this.#options.excludedImages, ...excludedImages]);
      for (const { ParentId } of listed) if (ParentId) kept.add(ParentId);
      for (const image of candidates) {
        if (!present.has(image.id) || kept.has(image.id)) continue;
        const removal = this.#removeIfUnused(image);
        this.#removal = removal.catch(() => {});
        const isRemoved = await removal.finally(() => (this.#removal = undefined));
        if (isRemoved && !(await isNeeded())) return;
      }
    });
    this.#lastRun = run.catch(() => {}).then(() => this.#pulled.save());
    return this.#lastRun.then(() => run);
  }

  /** Never forces a removal, so the engine also refuses to remove an image that another client has just begun to use. */
  async #removeIfUnused(image: PulledImage): Promise<boolean> {
    if ((await this.#idsOf([...this.#launches].map((launch) => launch.image))).has(image.id)) return false;
    if (this.#pulled.get(image.id) !== image) return false; // The image has been launched since the run began.
    const current = await this.#inspect(image.id);
    if (!current || tagsOf(current).some((tag) => !image.tags.includes(tag))) return false;
    const containers = await this.#containersOf(image.id);
    const exited = containers.flatMap(
      ({ Id, Names }) => [Id, ...Names.map((name) => name.slice(1))].find((key) => this.#exited.has(key)) ?? [],
    );
    if (exited.length < containers.length) return false;
    // Until `--docker_remove_delay` has passed, the operator can still save the data in an anonymous volume.
    if (containers.some(({ Mounts }) => Mounts?.some(({ Type }) => Type === "volume"))) return false;
    for (const key of exited) await this.#exited.addNow(key);
    const name = image.tags[0] ?? image.id;
    // Removing the last tag removes the image. An image without tags is removed by its ID.
    for (const reference of [...tagsOf(current), image.id]) {
      try {
        await this.#engine.call({ method: "DELETE", path: imagePath(reference) });
      } catch (error) {
        if (!(error instanceof EngineError) || error.status === undefined) throw error;
        if (error.status === 404) continue;
        this.#warn(`Cannot remove image ${name}: ${error.message}`);
        return false;
      }
    }
    this.#pulled.delete(image.id);
    this.#options.onRemoved(name);
    return true;
  }

  #containersOf(imageId: string): Promise<readonly ListedContainer[]> {
    // Podman finds no container by an ID with the prefix.
    const query = { all: "1", filters: JSON.stringify({ ancestor: [imageId, imageId.replace("sha256:", "")] }) };
    return this.#engine.call({ method: "GET", path: "/containers/json", query });
  }

  async #isShort(): Promise<boolean> {
    const { headroom, minFreeBytes = 0 } = this.#options;
    if (headroom === 0 && minFreeBytes === 0) return false;
    const directories = await imageDirectories(await this.#engine.call<EngineInfo>({ method: "GET", path: "/info" }));
    const disks = await Promise.all(directories.map((directory) => statfs(directory)));
    return disks.some(
      ({ bavail, blocks, bsize }) => bavail < Math.max(headroom * blocks, Math.min((2 * minFreeBytes) / bsize, blocks / 10)),
    );
  }

  #list(): Promise<readonly ListedImage[]> {
    return this.#engine.call({ method: "GET", path: "/images/json", query: { all: "1" } });
  }

  /** Returns undefined if the engine has no such image, or if the name is invalid. */
  async #inspect(name: string): Promise<ListedImage | undefined> {
    try {
      return await this.#engine.call<ListedImage | undefined>({ method: "GET", path: `${imagePath(name)}/json` });
    } catch (error) {
      if (error instanceof EngineError && (error.status === 404 || error.status === 400)) return undefined;
      throw error;
    }
  }

  async #idsOf(names: readonly string[]): Promise<Set<string>> {
    const ids = new Set<string>();
    for (const name of new Set(names)) {
      const image = await this.#inspect(name);
      if (image) ids.add(image.Id);
    }
    return ids;
  }

  /** Omits repetitions, because the check runs every minute. */
  #warn(message: string): void {
    if (message !== this.#lastWarning) this.#log(message);
    this.#lastWarning = message;
  }
}

/** Loading an image from the artifact store does not show that its registry is open to all. */
function loginsAfterPull(before: PulledImage | undefined, login: string | undefined): PulledImage["logins"] {
  const wasPulled = before && (before.tags.length === 0 || !before.tags.every(isStoredImage));
  if (login === undefined || (wasPulled && !before.logins)) return undefined;
  return [...new Set([login, ...(before?.logins ?? [])])].slice(0, maxLogins);
}

function tagsOf({ RepoTags }: ListedImage): readonly string[] {
  return (RepoTags ?? []).filter((tag) => tag !== "<none>:<none>");
}
