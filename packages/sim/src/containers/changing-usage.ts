import type { AgentEvent, OversubscriptionConfig } from "@mesolite/agent";
import { Random } from "@mesolite/base";
import type { EventQueue } from "../platform/event-queue.ts";

/** More than any simulated agent has, so a busy container uses its whole allocation. */
export const busyCpus = 8;

/** Returns the generator of the oversubscription workload, or undefined for the seeds that do not have it. */
export function drawOversubscription(seed: number): Random | undefined {
  const random = new Random(seed ^ 0x00e25b5c);
  return random.chance(0.1) ? random : undefined;
}

/**
 * The CPU usage of the containers on an oversubscribed machine. The machine alternates between long idle periods and short busy
 * ones, and a few measurements fail.
 */
export class ChangingUsage {
  readonly config: OversubscriptionConfig = {
    estimator: { kind: "usage", margin: 0.1, hostCpus: busyCpus },
    reportIntervalMs: 10_000,
    minEvictionIntervalMs: 0,
  };
  readonly #queue: EventQueue;
  readonly #random: Random;
  #samples = new Map<string, { readonly containerId: string; readonly cpuSecs: number; readonly atMs: number }>();
  #isBusy = true;
  #changesAtMs = 0;

  constructor(queue: EventQueue, random: Random) {
    this.#queue = queue;
    this.#random = random;
  }

  /** Returns the result of `measureUsage` for these running containers. */
  measure(containerIds: readonly string[]): AgentEvent {
    const atMs = this.#queue.nowMs;
    if (atMs >= this.#changesAtMs) {
      this.#isBusy = !this.#isBusy;
      this.#changesAtMs = atMs + this.#random.int(this.#isBusy ? 20_000 : 240_000);
    }
    const samples = containerIds.map((containerId) => {
      const last = this.#samples.get(containerId) ?? { cpuSecs: 0, atMs };
      const cpus = this.#isBusy ? busyCpus : this.#random.unit() / 50;
      return { containerId, cpuSecs: last.cpuSecs + (cpus * (atMs - last.atMs)) / 1000, atMs };
    });
    this.#samples = new Map(samples.map((sample) => [sample.containerId, sample]));
    const load = { fiveMinutes: 0, fifteenMinutes: 0 };
    return { kind: "usageMeasured", samples: samples.filter(() => !this.#random.chance(0.002)), load };
  }
}
