import { posix } from "node:path";
import type { ImageDetails, ImageQuery, ImageReport } from "@mesolite/base";
import { unlessAborted, within } from "../deadline.ts";
import type { Engine } from "./engine.ts";
import { imagePath, parseImageName } from "./image-name.ts";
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
  readonly Config?: {
    readonly Volumes?: object | null;
    readonly ExposedPorts?: object | null;
    /** Durations are in nanoseconds, and 0 selects the default. */
    readonly Healthcheck?: Partial<Record<"Interval" | "Timeout" | "StartPeriod" | "Retries", number> & { Test: string[] }>;
  };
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
    const key = JSON.stringify([query.image, query.pull, query.pullConfig]);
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

  async #read({ image, pull, pullConfig }: ImageQuery): Promise<ImageReport> {
    const name = parseImageName(image);
    if (pull === "always" || !(await this.#puller.find(name))) {
      if (pull === "never") return { state: "missing" };
      const pulled = await this.#puller.pull(name, parsePullConfig(pullConfig) ?? {});
      if (!pulled.ok) return { state: "failed", message: pulled.error };
    }
    return { state: "found", image: detailsOf(await this.#engine.call({ method: "GET", path: `${imagePath(name.full)}/json` })) };
  }
}

function detailsOf({ Id, Config }: ImageResponse): ImageDetails {
  const { Test: test, Interval, Timeout, StartPeriod, Retries } = Config?.Healthcheck ?? {};
  const seconds = (ns: number | undefined): number | undefined => (ns ? ns / 1e9 : undefined);
  const times = {
    intervalSeconds: seconds(Interval),
    timeoutSeconds: seconds(Timeout),
    startPeriodSeconds: seconds(StartPeriod),
  };
  return {
    id: Id,
    volumes: Object.keys(Config?.Volumes ?? {}).map((path) => posix.resolve("/", path)),
    ports: Object.keys(Config?.ExposedPorts ?? {}),
    ...(test && test.length > 1 && { healthCheck: { test, ...times, retries: Retries || undefined } }),
  };
}
