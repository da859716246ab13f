/** Samples the resource usage of all tasks once a minute and on request, and records the samples in the history. */
import { type MeasuredTask, takeSample, type UsageSample, UsageStore } from "@mesolite/agent";
import type { TrafficCounts } from "@mesolite/api";
import type { Containerizer } from "@mesolite/containers";
import { fetchText } from "@mesolite/net";
import { measure } from "../containers/container-usage.ts";
import { UsageFiles } from "./usage-files.ts";

export interface UsageSamplerParts {
  readonly dir: string;
  readonly proxyAdminUrl?: string | undefined;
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
  readonly stores = { day: new UsageStore("day"), month: new UsageStore("month") };
  readonly #parts: UsageSamplerParts;
  readonly #files: ReadonlyMap<UsageStore, UsageFiles>;
  readonly #loaded: Promise<unknown>;
  readonly #startedAtMs: number;
  readonly #timer: NodeJS.Timeout;
  #last: UsageSample | undefined;
  #lastAtMs: number;
  #reuseMs = minReuseMs;
  #sampling: Promise<void> | undefined;
  #saving: Promise<unknown> | undefined;
  #traffic: TrafficCounts | undefined;

  constructor(parts: UsageSamplerParts) {
    this.#parts = parts;
    const { day, month } = this.stores;
    this.#files = new Map([
      [day, new UsageFiles(parts.dir, day, parts.warn)],
      [month, new UsageFiles(`${parts.dir}-month`, month, parts.warn)],
    ]);
    this.#lastAtMs = this.#startedAtMs = parts.nowMs();
    this.#loaded = Promise.all([...this.#files.values()].map((files) => files.load(this.#lastAtMs))).then(() =>
      this.#sampleTraffic().catch(() => {}),
    );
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
    const saveAll = (): Promise<unknown> =>
      Promise.all([...this.#files.values()].map((files) => files.save(this.#parts.nowMs())));
    await (this.#saving ??= saveAll().finally(() => (this.#saving = undefined)));
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#saving;
    await this.save();
  }

  async #sampleTraffic(): Promise<void> {
    const { proxyAdminUrl, nowMs } = this.#parts;
    if (proxyAdminUrl === undefined) return;
    const { text } = await fetchText(`${proxyAdminUrl}/traffic`, { deadlineMs: 1_000, maxBytes: 2 ** 21, maxRedirects: 0 });
    const counts = JSON.parse(text) as TrafficCounts;
    // The agent's previous process has recorded the counts of a proxy that is older than this one.
    const before = this.#traffic ?? (counts.startedAtMs < this.#startedAtMs ? counts : undefined);
    for (const [store, files] of this.#files) files.markChanged(store.recordTraffic(nowMs(), counts, before));
    this.#traffic = counts;
  }

  async #sample(): Promise<void> {
    await this.#loaded;
    const { containerizer, nowMs } = this.#parts;
    const tasks = this.#parts.tasks();
    if (!tasks) return;
    await this.#sampleTraffic().catch(() => {}); // The next sample includes what the proxy has counted meanwhile.
    const startMs = nowMs();
    const ids = tasks.flatMap(({ containerId, sharedContainerId }) => [containerId, sharedContainerId ?? []].flat());
    const usages = await measure(containerizer, ids);
    const sample = takeSample(this.#last, tasks, usages, nowMs());
    const elapsedMs = Math.min(sample.atMs - this.#lastAtMs, maxAgeMs);
    // After a restart, the CPU rate of recovered tasks is unknown until the second sample.
    const hasRates = this.#last !== undefined || tasks.every(({ startedAtMs }) => startedAtMs >= this.#lastAtMs);
    if (elapsedMs > 0 && hasRates)
      for (const [store, files] of this.#files) files.markChanged(store.record(sample, elapsedMs / 1000));
    this.#last = sample;
    this.#lastAtMs = sample.atMs;
    this.#reuseMs = Math.min(Math.max(minReuseMs, (sample.atMs - startMs) * reuseFactor), intervalMs / 2);
  }
}
