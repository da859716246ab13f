/** Decides which image each service of a project runs. Nothing is sent to the cluster's store before `pushImages`. */
import type { ImageList, KeptImage } from "@mesolite/api";
import {
  imageDetailsOf,
  type ImageTarget,
  imageTargetOf,
  isStoredImage,
  must,
  parseStoredImage,
  storedImageText,
} from "@mesolite/base";
import {
  type ConvertedProject,
  type DeployedApp,
  type Inspect,
  pinImage,
  type PinnedImage,
  type ServiceImage,
} from "@mesolite/compose";
import { machineName } from "@mesolite/client";
import { failOnFile } from "../artifact/artifacts-api.ts";
import { print } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";
import type { ImageOptions } from "./image-options.ts";
import { imagesFrom } from "./images-from.ts";
import { platformProblem } from "./images.ts";
import { inspectKept, isKept, isPinOf, keepImage } from "./keep-image.ts";
import { localBuildId } from "./local-build-id.ts";
import { findEngine, inspectLocal, type LocalEngine, type LocalImage, noEngineText } from "./local-engine.ts";
import { type BuiltService, hasBuild, imageError, memoized, missingSource, produces, ProjectBuilds } from "./project-builds.ts";
import type { SavedImage } from "./read-saved-image.ts";
import { noStoreText, PushedImages } from "./stored-images.ts";
import { type ImageUpload, referenceOf, saveImage, sourceOfLocal, uploadImage } from "./upload-image.ts";

interface ChosenImage extends PinnedImage {
  readonly upload?: ImageUpload;
}

interface Cluster {
  readonly marathon: string;
  readonly apps: ReadonlyMap<string, DeployedApp>;
  readonly kept: readonly KeptImage[];
  readonly inspectorOf: (appId: string) => Inspect;
}

type Copy = (image: ServiceImage, local: LocalImage, target: ImageTarget) => Promise<ChosenImage>;

/** A build that has to run. */
interface PendingBuild {
  readonly owner: BuiltService;
  readonly target: ImageTarget;
  readonly source: string | undefined;
}

/** Returns the images by app ID. @throws CommandError */
export async function chooseImages(
  project: ConvertedProject,
  cluster: Cluster,
  options: ImageOptions,
): Promise<ReadonlyMap<string, ChosenImage>> {
  const pushed = new PushedImages(cluster.marathon);
  const [store] = await Promise.all([pushed.list(project.group.id), pushed.list("/")]);
  const platforms = store ? platformsFor(project.group.id, store) : [];
  const stop = new AbortController();
  return withProgress("Inspecting the images", (show) => {
    const builds = new ProjectBuilds([...project.images.values()], platforms, show, stop.signal);
    return new ImageChooser({ ...cluster, project, options, pushed, store, builds }).all();
  })
    .catch(failOnFile)
    .finally(() => stop.abort());
}

/** Includes the platforms of the deployed builds, whose machines may be down. */
function platformsFor(group: string, { platforms, images }: ImageList): readonly string[] {
  const deployed = images.filter(({ name, state }) => state === "inUse" && `/${name}`.startsWith(`${group}/build/`));
  return [...new Set([...platforms.map(({ platform }) => platform), ...deployed.flatMap((image) => image.platforms)])];
}

/** @param project the result of `fitToCluster` @throws CommandError */
export async function pushImages(project: ConvertedProject, marathon: string): Promise<void> {
  const chosen: readonly ChosenImage[] = [...(project.input.cluster?.pins?.values() ?? [])];
  const sentLayers = new Set<string>();
  for (const upload of new Set(chosen.flatMap((image) => image.upload ?? [])))
    await print(await uploadImage(upload, marathon, sentLayers));
}

interface Parts extends Cluster {
  readonly project: ConvertedProject;
  readonly options: ImageOptions;
  readonly pushed: PushedImages;
  readonly store: ImageList | undefined;
  readonly builds: ProjectBuilds;
}

class ImageChooser {
  readonly #parts: Parts;
  readonly #locals = new Map<string, Promise<LocalImage | undefined>>();
  readonly #copies = new Map<string, Promise<ChosenImage>>();
  #foundEngine: Promise<LocalEngine | undefined> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async #fromFiles(): Promise<[string, ChosenImage][]> {
    const { project } = this.#parts;
    const builders = [...project.images.values()].filter(hasBuild);
    const [planned, others]: [Promise<[string, ChosenImage | PendingBuild]>[], Promise<[string, ChosenImage]>[]] = [[], []];
    for (const [id, image] of project.images) {
      const builder = hasBuild(image) ? image : builders.find((one) => produces(one, image.name));
      if (builder) planned.push(this.#planBuild(id, builder).then((plan) => [id, plan]));
      else others.push(this.#keptOrNamed(id, image).then((chosen) => [id, chosen]));
    }
    const built = Promise.all(planned).then(async (plans) => this.#inspected(await this.#build(plans)));
    return (await Promise.all([built, Promise.all(others)])).flat();
  }

  #inspected(chosen: readonly [string, ChosenImage][]): Promise<[string, ChosenImage][]> {
    const inspected = chosen.map(async ([id, image]): Promise<[string, ChosenImage]> => [
      id,
      "inspection" in image ? image : { ...image, inspection: await this.#parts.inspectorOf(id)(image.reference) },
    ]);
    return Promise.all(inspected);
  }

  async all(): Promise<ReadonlyMap<string, ChosenImage>> {
    const { project, options, marathon, inspectorOf } = this.#parts;
    const chosen: [string, ChosenImage][] = await (options.imagesFrom === undefined
      ? this.#fromFiles()
      : imagesFrom(options.imagesFrom, project, marathon));
    const images = new Map(await this.#inspected(chosen));
    // Marathon compares the versions of PostgreSQL that it has seen, and it may not have seen the previous image.
    for (const [id, image] of images)
      for (const kept of image.inspection?.image?.postgresVersion ? this.#keptFor(id) : [])
        if (!isKept(kept, image)) await inspectKept(kept, inspectorOf(id));
    return images;
  }

  /** A new service may be one that has left the file, under another name. */
  #keptFor(appId: string): readonly KeptImage[] {
    const { project, apps, kept } = this.#parts;
    const own = kept.filter((one) => one.appId === appId);
    return own.length > 0 || apps.has(appId) ? own : kept.filter((one) => !project.images.has(one.appId));
  }

  async #keptOrNamed(appId: string, image: ServiceImage): Promise<ChosenImage> {
    const { project, apps, options, pushed, inspectorOf } = this.#parts;
    const { name } = image;
    if ((options.pull ?? image.policy) !== "missing" || name.includes("@")) return this.#named(appId, image);
    const names = [
      name,
      storedImageText(imageTargetOf(`${project.group.id}/local`, name)),
      (await pushed.find(project.group.id, name)) ?? name,
    ];
    const kept = this.#keptFor(appId).find((one) => names.some((each) => isPinOf(one, each)));
    if (!kept) return this.#named(appId, image);
    const findCopy: Copy = async (_, local, target) =>
      this.#stored(target, sourceOfLocal(local)) ?? { reference: "", inspection: undefined };
    const pin = await keepImage(name, kept, await this.#named(appId, image, undefined, findCopy), inspectorOf(appId));
    // The cluster's store drops the images of a removed project after a while.
    if (!apps.has(appId) && isStoredImage(kept.image) && pin.inspection?.state === "failed")
      throw imageError(
        image,
        `the image that wrote the service's data is not available: ${pin.inspection.message}. To run the current ${name} on that data, add --pull`,
      );
    return pin;
  }

  async #planBuild(appId: string, image: BuiltService): Promise<ChosenImage | PendingBuild> {
    const { project, apps, options, store, builds, inspectorOf } = this.#parts;
    const current = this.#deployed(appId);
    // With this policy, Compose builds only if the pull fails.
    if (image.hasImageKey && image.policy === "always" && options.build !== true && options.pull !== "never") {
      const pin = await pinImage(image.name, "always", apps.get(appId), inspectorOf(appId), machineName);
      if (pin.reference.includes("@")) return pin;
    }
    const owner = builds.ownerOf(image);
    const ownerId = [...project.images].find(([, other]) => other === owner)?.[0] ?? appId;
    const target = imageTargetOf(`${project.group.id}/build`, ownerId.slice(project.group.id.length + 1));
    let obstacle = store ? missingSource(image) : noStoreText;
    if (store?.platforms.length === 0) obstacle ??= "no active agent can run stored images (that needs Docker)";
    if (obstacle === undefined && !(options.build === false && image.hasImageKey)) {
      const engine = await this.#engine();
      const source = await builds.sourceOf(owner, engine);
      const stored = (options.build ?? image.policy === "build") ? undefined : this.#stored(target, source);
      if (stored) return stored;
      if (engine && options.build !== false) return { owner, target, source };
      obstacle = noEngineText;
    }
    const isRefused = options.build === false;
    if (!isRefused && (options.build || !image.hasImageKey))
      throw imageError(image, `cannot build the image, because ${obstacle}`);
    const existing = await this.#withoutBuild(appId, image, target);
    if (isRefused) return existing;
    const result = existing.reference === current ? "keeps its image" : `uses the existing image ${image.name}`;
    return { warning: `not built, because ${obstacle}; the service ${result}`, ...existing };
  }

  /** Prefers a registry's image, then the local one, and then the deployed build. */
  async #withoutBuild(appId: string, image: BuiltService, target: ImageTarget): Promise<ChosenImage> {
    const current = this.#deployed(appId);
    const named = image.hasImageKey ? await this.#named(appId, image, target) : undefined;
    const isMissing = !named || named.inspection?.state === "failed";
    const local = !named && (await this.#local(image.name));
    if (local) return this.#copy(image, local, target);
    if (isMissing && parseStoredImage(current)?.name === target.name) return { reference: current };
    if (named) return named;
    throw imageError(image, `there is no image ${image.name} yet; run the command without --no-build`);
  }

  async #build(plans: readonly [string, ChosenImage | PendingBuild][]): Promise<[string, ChosenImage][]> {
    const { builds, marathon } = this.#parts;
    const pending = new Map(
      plans.flatMap(([, plan]) => ("owner" in plan ? [[plan.owner, { ...plan, saved: [] as SavedImage[] }]] : [])),
    );
    if (pending.size > 0) {
      const engine = must(await this.#engine(), "engine");
      for (const platform of new Set([...pending.keys()].flatMap((owner) => builds.platformsOf(owner)))) {
        const saves = [...pending.values()].map(async ({ owner, target, saved }) => {
          if (builds.platformsOf(owner).includes(platform))
            saved.push(await saveImage(engine, await builds.build(owner, engine, platform), target, marathon));
        });
        await Promise.all(saves);
      }
      // After an edit during the build, the image may match neither version of the source.
      builds.forgetSources();
      for (const plan of pending.values())
        if (plan.source !== (await builds.sourceOf(plan.owner, engine))) plan.source = undefined;
    }
    const built = new Map(
      [...pending].map(([owner, { target, saved, source }]) => [
        owner,
        uploaded({ ...target, title: `the image of ${owner.service}`, saved, source, temporary: true }),
      ]),
    );
    return plans.map(([id, plan]) => [id, "owner" in plan ? must(built.get(plan.owner), "built image") : plan]);
  }

  /** @param built where to store the local image of a service that has `build` */
  async #named(
    appId: string,
    image: ServiceImage,
    built?: ImageTarget,
    copy: Copy = this.#copy.bind(this),
  ): Promise<ChosenImage> {
    const { project, apps, options, pushed, inspectorOf } = this.#parts;
    const { name } = image;
    const policy = options.pull ?? image.policy;
    const reference = await pushed.find(project.group.id, name);
    if (reference !== undefined) return { reference };
    const target = built ?? imageTargetOf(`${project.group.id}/local`, name);
    const current = this.#deployed(appId);
    const isCopied = !built && !name.includes("@") && current.startsWith(`${storedImageText(target)}@`);
    const pinning = isCopied && policy !== "always" ? undefined : pinImage(name, policy, apps.get(appId), inspectorOf(appId));
    const [pin, local] = await Promise.all([pinning, name.includes("@") || isStoredImage(name) ? undefined : this.#local(name)]);
    if (!pin || (isCopied && !pin.reference.includes("@"))) return local ? copy(image, local, target) : { reference: current };
    if (!local || !pin.inspection) return pin;
    const { image: found, copies = [] } = pin.inspection;
    if (!found) return pin.reference.includes("@") || pin.imageId ? pin : copy(image, local, target);
    if ([found, ...copies].some(({ id }) => id === local.id))
      return this.#shouldUnify(appId, pin) ? copy(image, local, target) : pin;
    if (policy === "never") return copy(image, local, target);
    if (policy === "always" || found.digest === local.id) return pin;
    const buildId = await localBuildId(must(await this.#engine(), "engine"), local);
    const warning = `the cluster's ${name} differs from the one that was built on this computer; to deploy that one, run "mesolite image push ${name}"`;
    return buildId === undefined || buildId === found.id ? pin : { warning, ...pin };
  }

  /** Whether an update would run different images under one name, although all those agents could run the same stored one. */
  #shouldUnify(appId: string, { imageId, inspection }: PinnedImage): boolean {
    const { apps, store } = this.#parts;
    const copies = inspection?.copies ?? [];
    const [platform, other] = store?.platforms ?? [];
    const isUpdate = imageId !== undefined && imageId !== apps.get(appId)?.compose?.imageId;
    return isUpdate && new Set(copies.map(({ id }) => id)).size > 1 && !other && (platform?.agents ?? 0) >= copies.length;
  }

  #copy(image: ServiceImage, local: LocalImage, target: ImageTarget): Promise<ChosenImage> {
    const { store, marathon } = this.#parts;
    return memoized(this.#copies, storedImageText(target), async () => {
      const problem = store && platformProblem(image.name, local, store);
      if (problem !== undefined) throw imageError(image, `the cluster does not have the image, and ${problem}`);
      const source = sourceOfLocal(local);
      const stored = this.#stored(target, source);
      if (stored) return stored;
      const saved = [await saveImage(must(await this.#engine(), "engine"), local, target, marathon)];
      return uploaded({ ...target, title: `${image.name} from this computer`, saved, source, temporary: true });
    });
  }

  #stored(target: ImageTarget, source: string | undefined): ChosenImage | undefined {
    const found = this.#parts.store?.images.find(
      ({ name, sources, isComplete, state }) =>
        // Marathon may remove an unused image before this release is sent.
        name === target.name && isComplete && state !== "unused" && sources.some((one) => one === source),
    );
    return found && { reference: storedImageText({ ...target, id: found.id }) };
  }

  /** Returns undefined also if the cluster could not store or run the image. */
  #local(name: string): Promise<LocalImage | undefined> {
    return memoized(this.#locals, name, async () => {
      const engine = this.#parts.store?.platforms[0] && (await this.#engine());
      return engine && inspectLocal(engine, name);
    });
  }

  #engine(): Promise<LocalEngine | undefined> {
    return (this.#foundEngine ??= findEngine());
  }

  #deployed(appId: string): string {
    return this.#parts.apps.get(appId)?.container?.docker?.image ?? "";
  }
}

function uploaded(upload: ImageUpload): ChosenImage {
  const reference = referenceOf(upload);
  const { config } = JSON.parse(upload.saved[0]?.config ?? "{}") as { config?: unknown };
  return { reference, upload, inspection: { state: "found", image: imageDetailsOf(reference.replace(/.*@/, ""), config) } };
}
