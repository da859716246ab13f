/** The cumulative usage of a container, as reported by an agent's /monitor/statistics. */
export interface ContainerUsage {
  readonly executor_id: string;
  readonly framework_id: string;
  readonly statistics?: {
    readonly timestamp: number;
    readonly cpus_user_time_secs?: number;
    readonly cpus_system_time_secs?: number;
    readonly mem_rss_bytes?: number;
    readonly mem_anon_bytes?: number;
  };
}

/** The total usage of an agent's containers at one point in time. */
export interface Sample {
  /** Seconds since the epoch. */
  readonly at: number;
  readonly cpus: number;
  /** In MiB. */
  readonly mem: number;
}

/**
 * CPU usage is computed from the processor time since the previous sample, so a new container is not included until its second
 * sample.
 */
export function sampleOf(before: readonly ContainerUsage[], now: readonly ContainerUsage[], at: number): Sample {
  const known = new Map(before.map((usage) => [keyOf(usage), usage.statistics]));
  let [cpus, mem] = [0, 0];
  for (const usage of now) {
    const { statistics } = usage;
    const last = known.get(keyOf(usage));
    mem += (statistics?.mem_anon_bytes ?? statistics?.mem_rss_bytes ?? 0) / 2 ** 20;
    const seconds = (statistics?.timestamp ?? 0) - (last?.timestamp ?? 0);
    if (last && statistics && seconds > 0) cpus += Math.max(0, cpuSeconds(statistics) - cpuSeconds(last)) / seconds;
  }
  return { at, cpus, mem };
}

function keyOf({ framework_id, executor_id }: ContainerUsage): string {
  return `${framework_id} ${executor_id}`;
}

function cpuSeconds({ cpus_user_time_secs = 0, cpus_system_time_secs = 0 }: NonNullable<ContainerUsage["statistics"]>): number {
  return cpus_user_time_secs + cpus_system_time_secs;
}
