/** Calls the isolators for running Docker containers, and polls them for exceeded limits and throttling. */
import type { ContainerSpec, Limitation } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import { type Isolator, notifyStarted, recoverLimits, type RunningContainer } from "../isolators/isolator.ts";
import type { ContainerThrottled, LayerData } from "../containerizer.ts";
import type { DockerContainer } from "./docker-container.ts";
import { engineStorage } from "./engine-storage.ts";
import type { Engine } from "./engine.ts";
import { layerDirOf, LayerWatch } from "./layer-watch.ts";

export interface DockerIsolationOptions {
  readonly engine: Engine;
  readonly isolators: readonly Isolator[];
  readonly onThrottled: (throttled: ContainerThrottled) => void;
  /** Kills a container that has exceeded a limit. */
  readonly onLimit: (containerId: string) => void;
  readonly log: (message: string) => void;
}

/** How often the containers are polled. The interval is the same as for process containers. */
const pollIntervalMs = 2000;

export class DockerIsolation {
  onLayerData: ((found: LayerData) => void) | undefined;
  readonly #options: DockerIsolationOptions;
  readonly #timer: NodeJS.Timeout;
  /** Maps each running container to the limit that it has exceeded, if any. */
  readonly #running = new Map<string, Limitation | undefined>();

  constructor(options: DockerIsolationOptions) {
    this.#options = options;
    this.#timer = setInterval(() => this.#poll(), pollIntervalMs).unref();
  }

  started(spec: ContainerSpec, container: DockerContainer): void {
    notifyStarted(this.#options.isolators, spec, this.#track(container), this.#options.log);
  }

  async recover(spec: ContainerSpec, container: DockerContainer): Promise<void> {
    await recoverLimits(this.#options.isolators, spec, this.#track(container));
  }

  /** Stops polling the container. Returns the limit for which it was killed, if any. */
  exited(containerId: string): Limitation | undefined {
    const limitation = this.#running.get(containerId);
    this.#running.delete(containerId);
    return limitation;
  }

  async release(containerId: string): Promise<void> {
    for (const isolator of this.#options.isolators) await isolator.release?.(containerId);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #track({ containerId, engineId, pid, startedAtMs = Date.now() }: DockerContainer): RunningContainer {
    this.#running.set(containerId, undefined);
    const watch = new LayerWatch(
      () => layerDirOf(pid),
      (directory) => this.onLayerData?.({ containerId, directory }),
    );
    const bytes = async (): Promise<number> => {
      const { layerBytes } = await engineStorage(this.#options.engine, engineId);
      // The search counts as part of the measurement, whose share of the time is limited.
      await watch.measured(layerBytes, startedAtMs, Date.now());
      return layerBytes;
    };
    return { pid, writableLayer: { bytes, onLimit: (limitation) => this.#kill(containerId, limitation) } };
  }

  #kill(containerId: string, limitation: Limitation): void {
    if (!this.#running.has(containerId)) return;
    this.#running.set(containerId, limitation);
    this.#options.onLimit(containerId);
  }

  #poll(): void {
    const { isolators, onThrottled, log } = this.#options;
    for (const containerId of this.#running.keys()) {
      try {
        for (const isolator of isolators) {
          const limitation = isolator.limitation?.(containerId);
          if (limitation) this.#kill(containerId, limitation);
          const message = isolator.throttleNotice?.(containerId);
          if (message !== undefined) onThrottled({ containerId, message });
        }
      } catch (error) {
        log(`cannot check the limits of container ${containerId}: ${errorMessage(error)}`);
      }
    }
  }
}
