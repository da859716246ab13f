/** Finds and pulls images. Concurrent launches of the same image share one lookup and one pull. */
import { hash } from "node:crypto";
import { err, errorMessage, expiringLoginProblem, isStoredImage, ok, type Result, imageDetailsOf } from "@mesolite/base";
import { ecrLogin } from "@mesolite/net/aws";
import { DownloadProgress, type OnBytes } from "../download-progress.ts";
import { type Engine, EngineError } from "./engine.ts";
import { ensureHolderImage, holderImage } from "./holder-image.ts";
import type { ImageGc } from "./image-gc.ts";
import { type ImageName, imagePath, shortName } from "./image-name.ts";
import { progressFailure } from "./progress-failure.ts";
import { authHeader, registryAuth, type RegistryLogin, registryLogin, usesCredentialHelpers } from "./registry-auth.ts";
import type { SandboxConfig } from "./sandbox-config.ts";
import { SharedCalls } from "./shared-calls.ts";

/** An image's default working directory and user. Each is empty if the image does not set it. */
export interface ImageDefaults {
  readonly id: string;
  /** The name or ID under which the engine has the image. */
  readonly reference: string;
  readonly directory: string;
  readonly user: string;
  readonly volumes: readonly string[];
}

interface ImageResponse {
  readonly Id: string;
  readonly RepoTags?: readonly string[] | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly Config?: { readonly WorkingDir?: string; readonly User?: string };
}

export class ImagePuller {
  readonly #engine: Engine;
  readonly #agentConfig: () => SandboxConfig;
  readonly #gc: ImageGc | undefined;
  readonly #isIsolated: () => boolean;
  readonly #lookups = new SharedCalls<ImageResponse>();
  readonly #privatePulls = new Set<ImageName>();
  readonly #progress = new DownloadProgress();
  readonly #pulls = new SharedCalls<Result<void>>();

  /**
   * @param agentConfig returns the credentials for tasks that have none of their own
   * @param isIsolated whether a team needs its own password for a pulled image. Earlier releases shared all images.
   */
  constructor(engine: Engine, agentConfig: () => SandboxConfig, gc?: ImageGc, isIsolated = (): boolean => false) {
    this.#engine = engine;
    this.#agentConfig = agentConfig;
    this.#gc = gc;
    this.#isIsolated = isIsolated;
  }

  /** Inspects the image, which counts as a use of it. @throws EngineError */
  async defaultsOf(image: ImageName): Promise<ImageDefaults> {
    return defaultsIn(await this.#inspect(image), image);
  }

  /**
   * Like `defaultsOf`, but returns undefined if the engine does not have the image, or if the caller must prove its access with a
   * pull. Do not use it after a pull, because the result may come from a request that another launch sent before the pull finished.
   * @param confinedTo returns the credentials of a team's task
   */
  async find(image: ImageName, confinedTo?: () => SandboxConfig): Promise<ImageDefaults | undefined> {
    const found = await this.#lookups
      .run(image.full, () => this.#inspect(image))
      .catch((error: unknown) => {
        if (error instanceof EngineError && error.status === 404) return undefined;
        throw error;
      });
    if (!found) return undefined;
    // Engines also find an image by its ID or by the end of its name, which would bypass the permissions of a stored image.
    const names = [...(found.RepoTags ?? []), ...(found.RepoDigests ?? [])];
    const isOwnName = (name: string): boolean => !isStoredImage(name) && shortName(name) === shortName(image.full);
    if (names.some(isStoredImage) && !names.some(isOwnName)) return undefined;
    if (confinedTo && this.#isIsolated()) {
      const logins = this.#gc?.recordOf(found.Id)?.logins;
      if (logins ? !logins.includes(loginOf(image, confinedTo()) ?? "") : this.#isPullingPrivately(found.Id, image))
        return undefined;
    }
    return defaultsIn(found, image);
  }

  /** Whether this agent has pulled the image with this ID. */
  hasPulled(id: string): boolean {
    return this.#gc?.recordOf(id) !== undefined;
  }

  /** The engine has an image a moment before its pull is recorded. */
  #isPullingPrivately(id: string, { repository }: ImageName): boolean {
    return !this.hasPulled(id) && [...this.#privatePulls].some((one) => shortName(one.repository) === shortName(repository));
  }

  async #inspect(image: ImageName): Promise<ImageResponse> {
    const found = await this.#engine.call<ImageResponse>({ method: "GET", path: `${imagePath(image.full)}/json` });
    this.#gc?.noteLaunch(found.Id);
    return found;
  }

  /**
   * Pulls an image. The pull continues even if the launch that requested it is cancelled. Concurrent launches share one pull only
   * if they have the same credentials, so that a task never gets an image through another task's credentials.
   */
  async pull(image: ImageName, own: SandboxConfig, onBytes?: OnBytes): Promise<Result<void>> {
    if (isStoredImage(image.full))
      return err(`${image.full} is a stored image, which this Marathon does not support; upgrade it`);
    const agentConfig = this.#agentConfig();
    const auth = registryLogin(own.config, image.registry) ?? registryLogin(agentConfig.config, image.registry);
    const key = `${image.full} ${auth ? authHeader(auth) : ""}`;
    const login = loginOf(image, own);
    if (login !== undefined) this.#privatePulls.add(image);
    const pulled = await this.#progress
      .during(key, onBytes, (report) => {
        const pull = (): Promise<Result<void>> => this.#pull(image, auth, report);
        return this.#pulls.run(key, () => this.#gc?.recordPull(image.full, pull, login) ?? pull());
      })
      .finally(() => this.#privatePulls.delete(image));
    if (pulled.ok) return pulled;
    const expiry = expiringLoginProblem(image.registry, auth?.username);
    return err(pulled.error + (auth ? (expiry === undefined ? "" : `; ${expiry}`) : credentialHints([own, agentConfig])));
  }

  /** Builds the image for containers without a command, if it is missing. */
  async ensureHolder(): Promise<Result<void>> {
    return this.#pulls.run(holderImage, () => ensureHolderImage(this.#engine));
  }

  async #pull(image: ImageName, auth: RegistryLogin | undefined, onBytes: OnBytes): Promise<Result<void>> {
    const { username, password = "" } = auth ?? {};
    const issued = username === undefined ? undefined : await ecrLogin(image.registry, { username, password });
    if (issued?.ok === false) return err(`could not pull image ${image.full}: cannot log in to ECR: ${issued.error.message}`);
    try {
      const stream = await this.#engine.stream({
        method: "POST",
        path: "/images/create",
        query: { fromImage: image.repository, tag: image.tag },
        headers: auth === undefined ? {} : { "X-Registry-Auth": authHeader({ ...auth, ...issued?.value }) },
      });
      const failure = await progressFailure(stream, onBytes);
      return failure === undefined ? ok(undefined) : err(`could not pull image ${image.full}: ${failure}`);
    } catch (error) {
      return err(`could not pull image ${image.full}: ${errorMessage(error)}`);
    }
  }
}

function defaultsIn({ Id, Config }: ImageResponse, { full }: ImageName): ImageDefaults {
  return {
    id: Id,
    reference: full,
    directory: Config?.WorkingDir ?? "",
    user: Config?.User ?? "",
    volumes: imageDetailsOf(Id, Config).volumes,
  };
}

/** Identifies a task's own credentials for an image. Those of the agent are available to every task. */
function loginOf({ registry }: ImageName, { config }: SandboxConfig): string | undefined {
  const auth = registryAuth(config, registry);
  return auth && hash("sha256", auth);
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
