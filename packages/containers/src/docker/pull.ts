/** Brings an image to the engine, once for all who ask at the same time. */
import { err, ok, type Result } from "@mesolite/base";
import { type Engine, EngineError } from "./engine.ts";
import { ensureHolderImage, holderImage } from "./holder-image.ts";
import type { ImageName } from "./image-name.ts";
import { namesHelpers, registryAuth } from "./registry-auth.ts";
import type { SandboxConfig } from "./sandbox-config.ts";

/** A line reports on one layer and has some hundred bytes. */
const longestLine = 1024 * 1024;

export class ImagePuller {
  readonly #engine: Engine;
  readonly #ofAgent: () => SandboxConfig;
  readonly #running = new Map<string, Promise<Result<void>>>();

  /** @param ofAgent credentials for tasks that bring none */
  constructor(engine: Engine, ofAgent: () => SandboxConfig) {
    this.#engine = engine;
    this.#ofAgent = ofAgent;
  }

  /** The working directory and the user that the image names. Each is empty if it names none. */
  async defaultsOf(image: ImageName): Promise<{ readonly directory: string; readonly user: string }> {
    const { Config } = await this.#inspect(image);
    return { directory: Config?.WorkingDir ?? "", user: Config?.User ?? "" };
  }

  #inspect(image: ImageName): Promise<{ readonly Config?: { readonly WorkingDir?: string; readonly User?: string } }> {
    return this.#engine.call({ method: "GET", path: `/images/${image.full.split("/").map(encodeURIComponent).join("/")}/json` });
  }

  async isPresent(image: ImageName): Promise<boolean> {
    try {
      await this.#inspect(image);
      return true;
    } catch (error) {
      if (error instanceof EngineError && error.status === 404) return false;
      throw error;
    }
  }

  /** A pull that was begun goes on when one of those who wait for it gives up. The credentials of one must not open the door for another. */
  async pull(image: ImageName, own: SandboxConfig): Promise<Result<void>> {
    const ofAgent = this.#ofAgent();
    const auth = registryAuth(own.config, image.registry) ?? registryAuth(ofAgent.config, image.registry);
    const key = `${image.full} ${auth ?? ""}`;
    const pulled = await this.#once(key, () => this.#pull(image, auth));
    return pulled.ok || auth !== undefined ? pulled : err(pulled.error + missing([own, ofAgent]));
  }

  /** The image of containers without a command, which is made here. */
  async ensureHolder(): Promise<Result<void>> {
    return this.#once(holderImage, () => ensureHolderImage(this.#engine));
  }

  #once(key: string, bring: () => Promise<Result<void>>): Promise<Result<void>> {
    const running = this.#running.get(key) ?? bring().finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running;
  }

  async #pull(image: ImageName, auth: string | undefined): Promise<Result<void>> {
    try {
      const stream = await this.#engine.stream({
        method: "POST",
        path: "/images/create",
        query: { fromImage: image.repository, tag: image.tag },
        headers: auth === undefined ? {} : { "X-Registry-Auth": auth },
      });
      let rest = "";
      const decoder = new TextDecoder();
      for await (const chunk of stream) {
        const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
        rest = lines.pop() ?? "";
        if (rest.length > longestLine) throw new Error("a line of the Docker Engine's progress report is too long");
        const refused = lines.map(errorIn).find((message) => message !== undefined);
        if (refused !== undefined) return err(`could not pull image ${image.full}: ${refused}`);
      }
      const refused = errorIn(rest);
      return refused === undefined ? ok(undefined) : err(`could not pull image ${image.full}: ${refused}`);
    } catch (error) {
      return err(`could not pull image ${image.full}: ${(error as Error).message}`);
    }
  }
}

/** What may be the reason that no credentials were found. */
function missing(configs: readonly SandboxConfig[]): string {
  const hasHelpers = configs.some(({ config }) => config && namesHelpers(config));
  const hints = [
    ...configs.flatMap(({ trouble }) => trouble ?? []),
    ...(hasHelpers ? ["credential helpers (credsStore, credHelpers) are not supported: put the credentials into auths"] : []),
  ];
  return hints.map((hint) => `; ${hint}`).join("");
}

/** Failures come as a line of the stream, after status 200. */
function errorIn(line: string): string | undefined {
  if (line.trim() === "") return undefined;
  try {
    const { error } = JSON.parse(line) as { error?: unknown };
    return typeof error === "string" ? error : undefined;
  } catch {
    return "the Docker Engine's progress report was cut off";
  }
}
