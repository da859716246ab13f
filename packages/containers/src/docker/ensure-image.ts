import { type DockerSpec, err, isStoredImage, ok, type Result } from "@mesolite/base";
import type { LaunchProgress } from "../containerizer.ts";
import { addLine } from "../sandbox/add-line.ts";
import type { ImageLoader } from "./image-loader.ts";
import { parseImageName } from "./image-name.ts";
import type { ImageDefaults, ImagePuller } from "./pull.ts";
import type { SandboxConfig } from "./sandbox-config.ts";

interface ImageRequest {
  readonly sandboxDir?: string;
  readonly docker: Pick<DockerSpec, "image" | "imageIds" | "owner" | "forcePullImage" | "isConfined">;
  readonly ownConfig: () => SandboxConfig;
  readonly signal: AbortSignal;
  readonly progress: (step: LaunchProgress) => void;
}

export interface ImageProviders {
  readonly puller: ImagePuller;
  /** Undefined without `--marathon`. */
  readonly loader: ImageLoader | undefined;
}

/** Finds, pulls or loads the image of a launch. @throws EngineError */
export function ensureImage(request: ImageRequest, providers: ImageProviders): Promise<Result<ImageDefaults>> {
  return isStoredImage(request.docker.image) ? storedImage(request, providers) : otherImage(request, providers);
}

async function storedImage(
  { docker, signal, progress }: ImageRequest,
  { puller, loader }: ImageProviders,
): Promise<Result<ImageDefaults>> {
  const { image, owner } = docker;
  const onLoad = (): void => void (signal.aborted || progress({ kind: "pulling", image }));
  const loading = loader
    ?.ensure(image, owner, onLoad, (bytes, totalBytes) => progress({ kind: "received", bytes, totalBytes }))
    .catch(({ message }: Error) => err(message));
  const tag = loading
    ? await unlessKilled(loading, signal)
    : err("this agent does not know the artifact store; start it with --marathon");
  return tag.ok ? ok(await puller.defaultsOf(parseImageName(tag.value))) : err(`could not load image ${image}: ${tag.error}`);
}

async function otherImage(request: ImageRequest, { puller }: ImageProviders): Promise<Result<ImageDefaults>> {
  const { docker, ownConfig, signal, progress } = request;
  const { imageIds = [] } = docker;
  const image = parseImageName(docker.image);
  const confinedTo = docker.isConfined && ownConfig;
  if (!docker.forcePullImage) {
    const present = await puller.find(image, confinedTo);
    if (present && (imageIds.length === 0 || imageIds.includes(present.id))) return ok(present);
    for (const id of imageIds) {
      const pinned = await puller.find({ ...image, full: id }, confinedTo);
      if (pinned) return ok(pinned);
    }
    if (imageIds.length > 0 && request.sandboxDir !== undefined)
      addLine(
        request.sandboxDir,
        `This agent lacks the image that was deployed as ${image.full}, so it runs the current image of that name`,
      );
    if (present) return ok(present);
  }
  progress({ kind: "pulling", image: image.full });
  const pulled = await unlessKilled(
    puller.pull(image, ownConfig(), (bytes, totalBytes) => progress({ kind: "received", bytes, totalBytes })),
    signal,
  );
  return pulled.ok ? ok(await puller.defaultsOf(image)) : pulled;
}

function unlessKilled<T>(work: Promise<Result<T>>, signal: AbortSignal): Promise<Result<T>> {
  const cancelled = new Promise<Result<T>>((resolve) => {
    const onAbort = () => resolve(err("the container was killed while its image was being pulled"));
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
  });
  return Promise.race([work, cancelled]);
}
