/** Samples the resource usage of all tasks once a minute and on request, and records the samples in the history. */
import { type MeasuredTask, takeSample, type UsageSample, UsageStore } from "@mesolite/agent";
import type { Containerizer } from "@mesolite/containers";
import { measure } from "../containers/container-usage.ts";
import { UsageFiles } from "./usage-files.ts";

export interface UsageSamplerParts {
  readonly dir: string;
  readonly containerizer: Pick<Containerizer, "usage">;
  /** Returns undefined while the agent is recovering its containers. */
  readonly tasks: () => readonly MeasuredTask[] | undefined;
  readonly nowMs: () => number;
  /** While this returns true, the history is not written, so that the remaining space is left for the agent's state. */
  readonly isDiskFull: () => boolean;
  readonly warn: (message: string) => void;
}

const intervalMs = 60_000;
/** Requests share a sample for at least this long. */
const minReuseMs = 2_000;
/** A sample is also reused for this multiple of the time that it took, so that sampling runs for at most 5% of the time. */
const reuseFactor = 20;
/** How long a request waits for a new sample. An unresponsive Docker Engine must not make the agent's own metrics time out. */
const maxWaitMs = 3_000;
/** An older sample is not reported, and the history has a gap between samples that are further apart. */
const maxAgeMs = 150_000;

export class UsageSampler {
  readonly store = new UsageStore();
  readonly #parts: UsageSamplerParts;
  readonly #files: UsageFiles;
  readonly #loaded: Promise<void>;
  readonly #timer: NodeJS.Timeout;
  #last: UsageSample | undefined;
  #lastAtMs: number;
  #reuseMs = minReuseMs;
  #sampling: Promise<void> | undefined;
  #saving: Promise<void> | undefined;

  constructor(parts: UsageSamplerParts) {
    this.#parts = parts;
    this.#files = new UsageFiles(parts.dir, this.store, parts.warn);
    this.#lastAtMs = parts.nowMs();
    this.#loaded = this.#files.load(this.#lastAtMs);
    this.#timer = setInterval(() => void this.current().then(() => this.save()), intervalMs).unref();
  }

  /** Returns a recent sample. If there is none, the tasks are listed without usage. Never rejects. */
  async current(): Promise<UsageSample> {
    const { nowMs, tasks } = this.#parts;
    const sampleWithin = (ageMs: number): UsageSample | undefined =>
      this.#last && Math.abs(nowMs() - this.#last.atMs) < ageMs ? this.#last : undefined;
    if (!sampleWithin(this.#reuseMs)) {
      this.#sampling ??= this.#sample().finally(() => (this.#sampling = undefined));
      let timer: NodeJS.Timeout | undefined;
      await Promise.race([this.#sampling, new Promise((resolve) => (timer = setTimeout(resolve, maxWaitMs).unref()))]);
      clearTimeout(timer);
    }
    return sampleWithin(maxAgeMs) ?? takeSample(undefined, tasks() ?? [], new Map(), nowMs());
  }

  /** Writes the new samples to disk. Never rejects. */
  async save(): Promise<void> {
    if (this.#parts.isDiskFull()) return;
    await (this.#saving ??= this.#files.save(this.#parts.nowMs()).finally(() => (this.#saving = undefined)));
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#saving;
    await this.save();
  }

  async #sample(): Promise<void> {
    await this.#loaded;
    const { containerizer, nowMs } = this.#parts;
    const tasks = this.#parts.tasks();
    if (!tasks) return;
    const startMs = nowMs();
    const ids = tasks.flatMap(({ containerId, sharedContainerId }) => [containerId, sharedContainerId ?? []].flat());
    const usages = await measure(containerizer, ids);
    const sample = takeSample(this.#last, tasks, usages, nowMs());
    const elapsedMs = Math.min(sample.atMs - this.#lastAtMs, maxAgeMs);
    // After a restart, the CPU rate of recovered tasks is unknown until the second sample.
    const hasRates = this.#last !== undefined || tasks.every(({ startedAtMs }) => startedAtMs >= this.#lastAtMs);
    if (elapsedMs > 0 && hasRates) this.#files.markChanged(this.store.record(sample, elapsedMs / 1000));
    this.#last = sample;
    this.#lastAtMs = sample.atMs;
    this.#reuseMs = Math.min(Math.max(minReuseMs, (sample.atMs - startMs) * reuseFactor), intervalMs / 2);
  }
}
