/** Finds and pulls images. Concurrent launches of the same image share one lookup and one pull. */
import { err, ok, type Result } from "@mesolite/base";
import { type Engine, EngineError } from "./engine.ts";
import { ensureHolderImage, holderImage } from "./holder-image.ts";
import type { ImageGc } from "./image-gc.ts";
import { type ImageName, imagePath } from "./image-name.ts";
import { usesCredentialHelpers, registryAuth } from "./registry-auth.ts";
import type { SandboxConfig } from "./sandbox-config.ts";
import { SharedCalls } from "./shared-calls.ts";

/**
 * The maximum length of a line in the engine's pull progress. Each line describes one layer and is normally a few hundred bytes.
 */
const maxLineLength = 1024 * 1024;

/** An image's default working directory and user. Each is empty if the image does not set it. */
export interface ImageDefaults {
  readonly directory: string;
  readonly user: string;
}

interface ImageResponse {
  readonly Id: string;
  readonly Config?: { readonly WorkingDir?: string; readonly User?: string };
}

export class ImagePuller {
  readonly #engine: Engine;
  readonly #agentConfig: () => SandboxConfig;
  readonly #gc: ImageGc | undefined;
  readonly #lookups = new SharedCalls<ImageDefaults>();
  readonly #pulls = new SharedCalls<Result<void>>();

  /** @param agentConfig returns the credentials for tasks that have none of their own */
  constructor(engine: Engine, agentConfig: () => SandboxConfig, gc?: ImageGc) {
    this.#engine = engine;
    this.#agentConfig = agentConfig;
    this.#gc = gc;
  }

  /** Inspects the image, which counts as a use of it. @throws EngineError */
  async defaultsOf(image: ImageName): Promise<ImageDefaults> {
    const { Id, Config } = await this.#engine.call<ImageResponse>({ method: "GET", path: `${imagePath(image.full)}/json` });
    this.#gc?.noteLaunch(Id);
    return { directory: Config?.WorkingDir ?? "", user: Config?.User ?? "" };
  }

  /**
   * Like `defaultsOf`, but returns undefined if the engine does not have the image. Do not use it after a pull, because the result
   * may come from a request that another launch sent before the pull finished.
   */
  async find(image: ImageName): Promise<ImageDefaults | undefined> {
    try {
      return await this.#lookups.run(image.full, () => this.defaultsOf(image));
    } catch (error) {
      if (error instanceof EngineError && error.status === 404) return undefined;
      throw error;
    }
  }

  /**
   * Pulls an image. The pull continues even if the launch that requested it is cancelled. Concurrent launches share one pull only
   * if they have the same credentials, so that a task never gets an image through another task's credentials.
   */
  async pull(image: ImageName, own: SandboxConfig): Promise<Result<void>> {
    const agentConfig = this.#agentConfig();
    const auth = registryAuth(own.config, image.registry) ?? registryAuth(agentConfig.config, image.registry);
    const key = `${image.full} ${auth ?? ""}`;
    const pull = (): Promise<Result<void>> => this.#pull(image, auth);
    const pulled = await this.#pulls.run(key, () => this.#gc?.recordPull(image.full, pull) ?? pull());
    return pulled.ok || auth !== undefined ? pulled : err(pulled.error + credentialHints([own, agentConfig]));
  }

  /** Builds the image for containers without a command, if it is missing. */
  async ensureHolder(): Promise<Result<void>> {
    return this.#pulls.run(holderImage, () => ensureHolderImage(this.#engine));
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
        if (rest.length > maxLineLength) throw new Error("a line of the Docker Engine's progress report is too long");
        const failure = lines.map(errorIn).find((message) => message !== undefined);
        if (failure !== undefined) return err(`could not pull image ${image.full}: ${failure}`);
      }
      const failure = errorIn(rest);
      return failure === undefined ? ok(undefined) : err(`could not pull image ${image.full}: ${failure}`);
    } catch (error) {
      return err(`could not pull image ${image.full}: ${(error as Error).message}`);
    }
  }
}

/** Returns hints on why no credentials were found. */
function credentialHints(configs: readonly SandboxConfig[]): string {
  const hasHelpers = configs.some(({ config }) => config && usesCredentialHelpers(config));
  const hints = [
    ...configs.flatMap(({ warning }) => warning ?? []),
    ...(hasHelpers ? ["credential helpers (credsStore, credHelpers) are not supported: put the credentials into auths"] : []),
  ];
  return hints.map((hint) => `; ${hint}`).join("");
}

/**
 * Returns the error in a line of the pull response, if any. The engine sends status 200 first, and reports a later failure as a
 * line in the stream.
 */
function errorIn(line: string): string | undefined {
  if (line.trim() === "") return undefined;
  try {
    const { error } = JSON.parse(line) as { error?: unknown };
    return typeof error === "string" ? error : undefined;
  } catch {
    return "the Docker Engine's progress report was cut off";
  }
}
