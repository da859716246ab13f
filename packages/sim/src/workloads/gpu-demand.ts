import { Random } from "@mesolite/base";

/**
 * Makes the batch frameworks compete for the GPUs of an additional machine. Their commands, task groups and custom executors then
 * pass GPUs to each other, also while a removed framework's tasks are still in their grace period.
 */
export class GpuDemand {
  readonly machine: { readonly cpus: number; readonly memMiB: number; readonly gpus: number };
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
    this.machine = { cpus: 8, memMiB: 2048, gpus: 2 + random.int(2) };
  }

  /** Divides the GPUs of an offer among the tasks that are launched on it. */
  divide(offered: number, tasks: number): readonly number[] {
    let left = offered;
    return Array.from({ length: tasks }, () => {
      const count = Math.min(left, this.#random.pick([0, 1, 1, 1, 2]));
      left -= count;
      return count;
    });
  }
}

/** A tenth of the seeds have this workload. */
export function drawGpuDemand(seed: number): GpuDemand | undefined {
  const random = new Random(seed ^ 0x069d0a55);
  return random.chance(0.1) ? new GpuDemand(random) : undefined;
}
