/** The CPU usage, memory usage and traffic of one period, for each app and for the whole agent, in a fixed amount of memory. */
import {
  sumAmounts,
  type TrafficCounts,
  type TrafficPoint,
  type UsageAmounts,
  type UsagePeriod,
  usagePeriods,
  type UsagePoint,
  usageStepMs,
} from "@mesolite/api";
import type { UsageSample } from "./usage-sample.ts";

/** At this limit, the series that has been idle longest is dropped. A series takes under 6 kB. */
export const maxUsageSeries = 2_000;

/** Each step holds the used CPUs, the used memory, the allocated CPUs and the allocated memory, multiplied by seconds. */
const width = 4;

export interface SeriesOwner {
  readonly frameworkId: string;
  readonly appId: string;
  readonly user: string;
  /** The series has the counts of this machine's proxy instead. It belongs to no framework and no user. */
  readonly isTraffic?: true | undefined;
}

interface Series {
  readonly owner: SeriesOwner;
  /** A ring of steps. NaN marks a value that was not measured. */
  readonly sums: Float32Array;
  lastStepMs: number;
}

type Sums = readonly (number | null | undefined)[];

/** One step in the format in which it is stored. */
export interface StoredStep {
  readonly version: 1;
  readonly atMs: number;
  /** The time that the samples cover. */
  readonly seconds: number;
  readonly agent: Sums;
  readonly apps: readonly (SeriesOwner & { readonly sums: Sums })[];
}

export class UsageStore {
  readonly stepMs: number;
  readonly lengthMs: number;
  /** The start of the step in each slot. */
  readonly #starts: Float64Array;
  /**
   * The time that the samples of each step cover. An app's sums are divided by this time even if the app ran for only a part of
   * it, so that an instance that moves is not counted twice when the histories of several agents are added.
   */
  readonly #seconds: Float64Array;
  readonly #agent: Float32Array;
  /** The series that was written last is at the end. */
  readonly #series = new Map<string, Series>();

  constructor(period: UsagePeriod = "day") {
    ({ stepMs: this.stepMs, lengthMs: this.lengthMs } = usagePeriods[period]);
    const slots = this.lengthMs / this.stepMs + 1;
    [this.#starts, this.#seconds, this.#agent] = [new Float64Array(slots), new Float64Array(slots), emptySums(slots)];
  }

  get seriesCount(): number {
    return this.#series.size;
  }

  /**
   * Adds a sample that stands for the preceding `seconds`.
   * @returns the start of the step that changed
   */
  record({ atMs, tasks }: UsageSample, seconds: number): number {
    const stepMs = atMs - (atMs % this.stepMs);
    const slot = this.#open(stepMs);
    this.#seconds[slot] = (this.#seconds[slot] ?? 0) + seconds;
    if (tasks.length === 0) add(this.#agent, slot, [0, 0, 0, 0]);
    for (const { frameworkId, appId, user, used, allocated, startedAtMs } of tasks) {
      const ran = Math.max(0, Math.min(seconds, (atMs - startedAtMs) / 1000));
      const sums = [used.cpus, used.memMiB, allocated.cpus, allocated.memMiB].map((value) => value && value * ran);
      add(this.#agent, slot, sums);
      if (appId !== undefined) this.#addToApp({ frameworkId, appId, user }, stepMs, sums);
    }
    return stepMs;
  }

  /** Adds what the proxy has counted since `before`. @returns the start of the step that changed */
  recordTraffic(atMs: number, counts: TrafficCounts, before: TrafficCounts | undefined): number {
    const stepMs = atMs - (atMs % this.stepMs);
    this.#open(stepMs);
    for (const [appId, sums] of Object.entries(counts.services)) {
      const earlier = before?.startedAtMs === counts.startedAtMs ? before.services[appId] : undefined;
      // A service that is deleted and created again starts at 0.
      const added = earlier && earlier[0] <= sums[0] ? sums.map((sum, i) => Math.max(0, sum - (earlier[i] ?? 0))) : sums;
      if (added[0]) this.#addToApp({ frameworkId: "", appId, user: "", isTraffic: true }, stepMs, added);
    }
    return stepMs;
  }

  traffic(nowMs: number, selects: (owner: SeriesOwner) => boolean): readonly TrafficPoint[] {
    const series = [...this.#series.values()].find(({ owner }) => owner.isTraffic && selects(owner));
    return [...this.#starts.toSorted()].flatMap((atMs) => {
      if (!series || atMs > nowMs || nowMs - atMs >= this.lengthMs + this.stepMs) return [];
      const [requests, errors = 0, timed = 0, seconds = 0] = read(series.sums, this.#slotOf(atMs));
      return requests ? { atMs, requests, errors, timed, seconds } : [];
    });
  }

  /** @param selects chooses the series to add up. Without it, the result covers all tasks of the agent */
  points(nowMs: number, selects?: (owner: SeriesOwner) => boolean): readonly UsagePoint[] {
    const all = selects
      ? [...this.#series.values()].flatMap(({ owner, sums }) => (!owner.isTraffic && selects(owner) ? [sums] : []))
      : [this.#agent];
    const points: UsagePoint[] = [];
    for (let atMs = nowMs - (nowMs % this.stepMs) - this.lengthMs; atMs <= nowMs; atMs += this.stepMs) {
      const slot = this.#slotOf(atMs);
      const seconds = this.#starts[slot] === atMs ? this.#seconds[slot] : 0;
      if (!seconds) continue;
      const average = (offset: number): UsageAmounts =>
        sumAmounts(
          all.map((sums) => {
            const [cpus, memMiB] = read(sums, slot).slice(offset);
            return { cpus: cpus && cpus / seconds, memMiB: memMiB && memMiB / seconds };
          }),
        );
      const allocated = average(2);
      if (allocated.cpus !== undefined) points.push({ atMs, allocated, used: average(0) });
    }
    return points;
  }

  /** Returns undefined if the step has been overwritten. */
  stored(atMs: number): StoredStep | undefined {
    const slot = this.#slotOf(atMs);
    if (this.#starts[slot] !== atMs) return undefined;
    const apps = [...this.#series.values()]
      .map(({ owner, sums }) => ({ ...owner, sums: read(sums, slot) }))
      .filter(({ sums }) => sums.some((sum) => sum !== undefined));
    return { version: 1, atMs, seconds: this.#seconds[slot] ?? 0, agent: read(this.#agent, slot), apps };
  }

  /** Adds a stored step. Restore the oldest step first. */
  restore({ atMs, seconds, agent, apps }: StoredStep): void {
    const slot = this.#open(atMs);
    this.#seconds[slot] = (this.#seconds[slot] ?? 0) + seconds;
    add(this.#agent, slot, agent);
    for (const { sums, ...owner } of apps) this.#addToApp(owner, atMs, sums);
  }

  /** Returns the slot of a step. If the slot holds another step, it is cleared, and the expired series are dropped. */
  #open(stepMs: number): number {
    const slot = this.#slotOf(stepMs);
    if (this.#starts[slot] === stepMs) return slot;
    this.#starts[slot] = stepMs;
    this.#seconds[slot] = 0;
    clear(this.#agent, slot);
    for (const [key, { sums, lastStepMs }] of this.#series)
      if (stepMs - lastStepMs > this.lengthMs) this.#series.delete(key);
      else clear(sums, slot);
    return slot;
  }

  #addToApp(owner: SeriesOwner, stepMs: number, sums: Sums): void {
    const key = `${owner.frameworkId}\n${owner.appId}\n${owner.user}`;
    let series = this.#series.get(key);
    if (!series && this.#series.size >= maxUsageSeries) {
      const [oldest] = this.#series;
      // If all series are in use, the new app is not recorded. Replacing them in turn would leave no app with a history.
      if (!oldest || stepMs - oldest[1].lastStepMs <= this.stepMs) return;
      this.#series.delete(oldest[0]);
    }
    series ??= { owner, sums: emptySums(this.#starts.length), lastStepMs: NaN };
    if (series.lastStepMs !== stepMs) {
      series.lastStepMs = stepMs;
      this.#series.delete(key);
      this.#series.set(key, series);
    }
    add(series.sums, this.#slotOf(stepMs), sums);
  }

  #slotOf(stepMs: number): number {
    return (stepMs / this.stepMs) % this.#starts.length;
  }
}

function emptySums(slots: number): Float32Array {
  return new Float32Array(slots * width).fill(NaN);
}

function clear(sums: Float32Array, slot: number): void {
  sums.fill(NaN, slot * width, (slot + 1) * width);
}

function add(sums: Float32Array, slot: number, values: Sums): void {
  for (let index = 0; index < width; index++) {
    const value = values[index];
    if (typeof value === "number") sums[slot * width + index] = (sums[slot * width + index] || 0) + value;
  }
}

function read(sums: Float32Array, slot: number): readonly (number | undefined)[] {
  return Array.from(sums.subarray(slot * width, (slot + 1) * width), (sum) => (Number.isNaN(sum) ? undefined : sum));
}

/** Whether parsed JSON has the format of a step. */
export function isStoredStep(json: unknown): json is StoredStep {
  const { version, atMs, seconds, agent, apps } = (json ?? {}) as Readonly<Record<string, unknown>>;
  const isApp = (app: Readonly<Record<string, unknown>> | null): boolean =>
    ["frameworkId", "appId", "user"].every((name) => typeof app?.[name] === "string") && Array.isArray(app?.["sums"]);
  const isStep = typeof atMs === "number" && atMs % usageStepMs === 0 && typeof seconds === "number";
  return version === 1 && isStep && Array.isArray(agent) && Array.isArray(apps) && apps.every(isApp);
}
