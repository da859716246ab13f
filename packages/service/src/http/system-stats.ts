import { availableParallelism, freemem, loadavg, totalmem } from "node:os";

const cpus = availableParallelism();

/**
 * The host's load and memory, for /system/stats.json and the `system/*` metrics. The values are read lazily, because every API
 * call receives this object but few use it. Reading /proc on every call took a tenth of the master's time during launches.
 */
export const systemStats: {
  readonly load: readonly [number, number, number];
  readonly cpus: number;
  readonly memTotalBytes: number;
  readonly memFreeBytes: number;
} = {
  cpus,
  get load() {
    const [one = 0, five = 0, fifteen = 0] = loadavg();
    return [one, five, fifteen] as const;
  },
  get memTotalBytes() {
    return totalmem();
  },
  get memFreeBytes() {
    return freemem();
  },
};
