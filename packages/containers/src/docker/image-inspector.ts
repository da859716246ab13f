import { imageDetailsOf, type ImageQuery, type ImageReport } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";
import type { Engine } from "./engine.ts";
import { imagePath, parseImageName, shortName } from "./image-name.ts";
import type { ImagePuller } from "./pull.ts";
import { parsePullConfig } from "./sandbox-config.ts";

/** A request waits only this long, because it passes through proxies with short timeouts. */
const waitMs = 1_500;
/** How long a result waits for the client to repeat its query. */
const resultTtlMs = 15_000;
/** Limits the memory and the pulls that clients can cause. */
const maxInspections = 64;

interface ImageResponse {
  readonly Id: string;
  readonly RepoDigests?: readonly string[] | null;
  /** Only the containerd image store sets it. */
  readonly Descriptor?: object;
  readonly Config?: unknown;
}

/** Reads what an image declares, and pulls the image first if the query allows it. */
export class ImageInspector {
  readonly #engine: Engine;
  readonly #puller: ImagePuller;
  readonly #inspections = new Map<string, Promise<ImageReport>>();

  constructor(engine: Engine, puller: ImagePuller) {
    this.#engine = engine;
    this.#puller = puller;
  }

  async inspect(query: ImageQuery): Promise<ImageReport> {
    const key = JSON.stringify([query.image, query.pull, query.pullConfig, query.isConfined]);
    const started = this.#inspections.get(key);
    if (!started && this.#inspections.size >= maxInspections)
      return { state: "failed", message: `the agent is already inspecting ${maxInspections} images; retry later` };
    const work = started ?? this.#read(query).catch(({ message }: Error): ImageReport => ({ state: "failed", message }));
    const forget = (): boolean => this.#inspections.get(key) === work && this.#inspections.delete(key);
    this.#inspections.set(key, work);
    const report = await within(waitMs, (signal) => unlessAborted(work, signal)).catch(() => undefined);
    if (report) forget();
    else if (!started) void work.then(() => setTimeout(forget, resultTtlMs).unref());
    return report ?? { state: "pending" };
  }

  async #read({ image, pull, pullConfig, isConfined }: ImageQuery): Promise<ImageReport> {
    const name = parseImageName(image);
    const own = parsePullConfig(pullConfig) ?? {};
    if (pull === "always" || !(await this.#puller.find(name, isConfined ? () => own : undefined))) {
      if (pull === "never") return { state: "missing" };
      const pulled = await this.#puller.pull(name, own);
      if (!pulled.ok) return { state: "failed", message: pulled.error };
    }
    const found = await this.#engine.call<ImageResponse>({ method: "GET", path: `${imagePath(name.full)}/json` });
    const digests = (found.RepoDigests ?? []).filter((one) => shortName(one).startsWith(`${shortName(name.repository)}@`));
    const digest = name.full.includes("@") ? name.tag : digests[0]?.split("@")[1];
    // Podman and the containerd image store also give a digest to an image that no registry has.
    const isFromRegistry = async (): Promise<boolean> =>
      pull === "always" || this.#puller.hasPulled(found.Id) || !(found.Descriptor ?? (await this.#engine.ping()).isPodman);
    const details = imageDetailsOf(found.Id, found.Config);
    return { state: "found", image: digest !== undefined && (await isFromRegistry()) ? { ...details, digest } : details };
  }
}
