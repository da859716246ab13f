/** Measures persistent volumes on request, whether or not a container uses them. */
import { stat } from "node:fs/promises";
import { DuShell } from "./du-shell.ts";
import { settledSizes } from "./settled-sizes.ts";

interface Measurement {
  readonly size: number | "missing" | undefined;
  readonly atMs: number;
  readonly costMs: number;
}

/** A request gets the previous sizes of the volumes that are not measured within this time. */
const maxWaitMs = 1_000;
/** A volume that is measured this quickly is always measured again for a user. */
const cheapMs = 250;
/** The pause after a measurement, as a multiple of its duration: at most 10% of the time for users, and 1% otherwise. */
const idlePerCost = { fresh: 9, periodic: 99 };

export class VolumeMeter {
  readonly #measured = new Map<string, Measurement>();
  /** A volume with millions of files delays only other such volumes. */
  readonly #lanes = [new Lane(), new Lane()] as const;
  readonly #inProgress = new Map<string, Promise<void>>();

  /**
   * Returns the used bytes of each directory that has been measured.
   * @param paths all volumes of the agent
   */
  async measure(paths: readonly string[], isFresh: boolean): Promise<ReadonlyMap<string, number | "missing">> {
    const wanted = new Set(paths);
    for (const path of this.#measured.keys()) if (!wanted.has(path)) this.#measured.delete(path);
    const totalCostMs = [...this.#measured.values()].reduce((sum, { costMs }) => sum + Math.min(costMs, cheapMs), 0);
    const pauseMs = (costMs: number): number =>
      isFresh ? (costMs < cheapMs ? 0 : idlePerCost.fresh * costMs) : idlePerCost.periodic * Math.max(costMs, totalCostMs);
    for (const path of paths) {
      if (this.#inProgress.has(path)) continue;
      this.#inProgress.set(
        path,
        this.#update(path, isFresh, pauseMs).finally(() => this.#inProgress.delete(path)),
      );
    }
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([
      Promise.all(this.#inProgress.values()),
      new Promise((resolve) => (timer = setTimeout(resolve, maxWaitMs))),
    ]);
    clearTimeout(timer);
    return new Map([...this.#measured].flatMap(([path, { size }]) => (size === undefined ? [] : [[path, size] as const])));
  }

  close(): void {
    for (const lane of this.#lanes) lane.close();
  }

  async #update(path: string, isFresh: boolean, pauseMs: (costMs: number) => number): Promise<void> {
    if (await isMissing(path)) return void this.#measured.set(path, { size: "missing", atMs: 0, costMs: 0 });
    if (this.#measured.get(path)?.size === "missing") this.#measured.delete(path);
    const { atMs = -Infinity, costMs = 0 } = this.#measured.get(path) ?? {};
    if (performance.now() < atMs + pauseMs(costMs)) return;
    let walked: Measurement | undefined;
    const walk = async (): Promise<ReadonlyMap<string, number>> => {
      walked = await this.#lanes[costMs < cheapMs ? 0 : 1].measure(path);
      return new Map(typeof walked.size === "number" ? [[path, walked.size]] : []);
    };
    const sizes = await settledSizes.measure([path], () => isFresh, walk);
    this.#measured.set(path, walked ?? { size: sizes.get(path), atMs, costMs });
  }
}

/** Any other error, such as one of permissions, does not show that the data is lost. */
function isMissing(path: string): Promise<boolean> {
  return stat(path).then(
    (stats) => !stats.isDirectory(),
    ({ code }: NodeJS.ErrnoException) => code === "ENOENT" || code === "ENOTDIR",
  );
}

/** Measures one directory at a time. An agent without volumes never starts the shell. */
class Lane {
  #shell: DuShell | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  measure(path: string): Promise<Measurement> {
    const next = this.#last.then(async () => {
      const startedMs = performance.now();
      const size = await this.#sizeOf(path).catch(() => undefined);
      return { size, atMs: performance.now(), costMs: performance.now() - startedMs };
    });
    this.#last = next;
    return next;
  }

  close(): void {
    this.#isClosed = true;
    this.#shell?.close();
  }

  async #sizeOf(path: string): Promise<number | undefined> {
    if (this.#isClosed || path.includes("\n")) return undefined;
    return (await (this.#shell ??= new DuShell()).measure([path])).get(path);
  }
}
