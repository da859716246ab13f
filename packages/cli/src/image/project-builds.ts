/** Builds the images of a Compose project. Independent builds run concurrently, and equal ones run once. */
import { existsSync, statSync } from "node:fs";
import { isAbsolute } from "node:path";
import { isSameJson, parseImageReference } from "@mesolite/base";
import { problemLine, type ServiceBuild, type ServiceImage } from "@mesolite/compose";
import { CommandError } from "../report.ts";
import { terminalText, writeErr } from "../terminal/print.ts";
import { buildCommand, type Builder, builderOf } from "./build-command.ts";
import { dockerfilePath, readDockerfile } from "./dockerfile.ts";
import { localBuildId } from "./local-build-id.ts";
import { basePlatform, inspectLocal, type LocalEngine, type LocalImage, runProgram } from "./local-engine.ts";
import { sourceHash } from "./source-hash.ts";

export type BuiltService = ServiceImage & { readonly build: ServiceBuild };

/** More would slow down a laptop, and finish no sooner. */
const concurrentBuilds = 4;
const shownLines = 200;

export function hasBuild(image: ServiceImage): image is BuiltService {
  return image.build !== undefined;
}

export function imageError({ position: { file, line, path } }: ServiceImage, message: string): CommandError {
  return new CommandError(problemLine({ file, line, path, severity: "error", message }));
}

function isSameName(a: string, b: string): boolean {
  return isSameJson(parseImageReference(a), parseImageReference(b));
}

/** Whether the service's build produces an image of this name. */
export function produces({ name, build }: BuiltService, image: string): boolean {
  return [name, ...build.tags].some((own) => isSameName(own, image));
}

/** Returns the reason why this computer lacks the source. */
export function missingSource({ build }: BuiltService): string | undefined {
  const path = dockerfilePath(build);
  if (isAbsolute(build.context) && !existsSync(build.context)) return `the directory ${build.context} does not exist`;
  return path === undefined || (existsSync(path) && statSync(path).isFile()) ? undefined : `the file ${path} does not exist`;
}

export function memoized<K, V>(results: Map<K, V>, key: K, compute: () => V): V {
  const result = results.get(key) ?? compute();
  results.set(key, result);
  return result;
}

export class ProjectBuilds {
  readonly #services: readonly BuiltService[];
  readonly #platforms: readonly string[];
  readonly #show: (text: string) => void;
  readonly #signal: AbortSignal;
  readonly #sources = new Map<BuiltService, Promise<string | undefined>>();
  readonly #builds = new Map<string, Promise<LocalImage>>();
  readonly #running = new Map<BuiltService, Promise<unknown>>();
  #builder: Promise<Builder> | undefined;

  /** @param platforms those of the machines @param signal stops the running builds */
  constructor(images: readonly ServiceImage[], platforms: readonly string[], show: (text: string) => void, signal: AbortSignal) {
    this.#services = images.filter(hasBuild).filter((image) => missingSource(image) === undefined);
    this.#platforms = platforms;
    this.#show = show;
    this.#signal = signal;
  }

  /** Returns the first service that has the same build. */
  ownerOf(image: BuiltService): BuiltService {
    return this.#services.find(({ build, platform }) => platform === image.platform && isSameJson(build, image.build)) ?? image;
  }

  /** @throws CommandError */
  platformsOf(image: BuiltService): readonly string[] {
    const wanted = image.platform === undefined ? image.build.platforms : [image.platform];
    if (wanted.length === 0) return this.#platforms.toSorted();
    const usable = this.#platforms.flatMap((own) => wanted.find((one) => basePlatform(one) === basePlatform(own)) ?? []);
    if (usable.length > 0) return usable.toSorted();
    throw imageError(image, `no machine runs ${wanted.join(" or ")}; set the platform to ${this.#platforms.join(" or ")}`);
  }

  /** Call this before `build`, because it rejects cycles. @throws CommandError */
  sourceOf(
    image: BuiltService,
    engine: LocalEngine | undefined,
    users: readonly BuiltService[] = [],
  ): Promise<string | undefined> {
    if (users.includes(image))
      throw imageError(image, `the builds of ${users.map(({ service }) => service).join(" and ")} need each other's images`);
    return memoized(this.#sources, image, async () => {
      const needed = this.#needs(image);
      const sources = await Promise.all(needed.map(async (other) => this.sourceOf(other, engine, [...users, image])));
      const names = this.#baseImagesOf(image).filter((base) => !needed.some((other) => produces(other, base)));
      const bases = engine ? await Promise.all(names.map((name) => inspectLocal(engine, name))) : [];
      // A registry's image is left out, because another computer may not have pulled it yet.
      const found = await Promise.all(bases.map(async (base) => engine && base && localBuildId(engine, base)));
      const ids = found.filter((id) => id !== undefined);
      if (sources.includes(undefined)) return undefined;
      const builder = engine ? await this.#builderOf(engine) : "buildx";
      const hash = await sourceHash(image.build, builder, this.platformsOf(image), [sources, ids]);
      return hash && `build:${hash}`;
    });
  }

  /** Makes `sourceOf` read the files again. */
  forgetSources(): void {
    this.#sources.clear();
  }

  /** The engine has one image for each name, so finish with one platform before the next. @throws CommandError */
  build(image: BuiltService, engine: LocalEngine, platform: string): Promise<LocalImage> {
    return memoized(this.#builds, `${image.service} ${platform}`, async () => {
      await Promise.all(this.#needs(image).map((other) => this.build(other, engine, platform)));
      const running = this.#running;
      while (running.size >= concurrentBuilds || [...running.keys()].some(({ name }) => isSameName(name, image.name)))
        await Promise.race(running.values());
      const built = this.#run(image, engine, platform).finally(() => running.delete(image));
      running.set(image, built);
      return built;
    });
  }

  #builderOf(engine: LocalEngine): Promise<Builder> {
    return (this.#builder ??= builderOf(engine));
  }

  #baseImagesOf(image: BuiltService): readonly string[] {
    return readDockerfile(image.build, this.platformsOf(image)).baseImages.filter((base) => !produces(image, base));
  }

  #needs(image: BuiltService): readonly BuiltService[] {
    const bases = this.#baseImagesOf(image);
    const contexts = Object.values(image.build.contexts);
    return this.#services
      .filter((other) => contexts.includes(`service:${other.service}`) || bases.some((base) => produces(other, base)))
      .map((other) => this.ownerOf(other));
  }

  async #run(image: BuiltService, engine: LocalEngine, platform: string): Promise<LocalImage> {
    const { service, build } = image;
    const builder = await this.#builderOf(engine);
    const tagOf = ({ name }: BuiltService): string => name.replace(/@.*/, "");
    const tags = new Set(this.#services.filter((other) => this.ownerOf(other) === image).map(tagOf));
    const contexts = Object.entries(build.contexts).map(([key, value]) => {
      const other = this.#services.find((one) => value === `service:${one.service}`);
      return [key, other ? `docker-image://${tagOf(other)}` : value] as const;
    });
    const foreign = platform === engine.platform ? undefined : platform;
    const command = buildCommand(builder, { ...build, contexts: Object.fromEntries(contexts) }, [...tags], foreign);
    if (!command.ok) throw imageError(image, command.error);
    writeErr(`Building ${service}${foreign ? ` for ${foreign}` : ""}\n`);
    const { isSuccess, output } = await runProgram(engine.program, command.value.args, {
      env: command.value.env,
      input: build.inline,
      signal: this.#signal,
      onOutput: (text) => this.#show(`Building ${service}: ${text.trim().split("\n").at(-1)}`),
    });
    const built = isSuccess ? await inspectLocal(engine, tagOf(image)) : undefined;
    if (built?.platform === basePlatform(platform)) return built;
    if (built)
      throw imageError(image, `the built image is for ${built.platform}, but the machines run ${platform}; check its base image`);
    const advice = [
      "the build failed, so nothing was changed",
      ...(foreign && /exec format error/i.test(output) ? [`Install QEMU's emulation of ${platform}, or set "platform"`] : []),
      ...(image.hasImageKey ? [`To deploy ${image.name} without building it, use --no-build`] : []),
    ];
    const shown = terminalText(output).trim().split("\n").slice(-shownLines).join("\n");
    throw new CommandError(`${shown}\n${imageError(image, advice.join(". ")).message}`);
  }
}
