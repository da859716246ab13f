/** Converts the engine's statistics to the resource usage of a Docker container. */
import type { ContainerUsage } from "@mesolite/base";
import { transfersV1 } from "../isolators/blkio/transfers.ts";

/** The fields of `GET /containers/{id}/stats` that are used here. Times are in nanoseconds. */
export interface StatsResponse {
  readonly cpu_stats?: {
    readonly cpu_usage?: { readonly usage_in_usermode?: number; readonly usage_in_kernelmode?: number };
    readonly throttling_data?: {
      readonly periods?: number;
      readonly throttled_periods?: number;
      readonly throttled_time?: number;
    };
  };
  readonly memory_stats?: { readonly usage?: number; readonly limit?: number; readonly stats?: Readonly<Record<string, number>> };
  readonly blkio_stats?: Readonly<Record<"io_serviced_recursive" | "io_service_bytes_recursive", readonly Transfer[] | null>>;
  readonly pids_stats?: { readonly current?: number };
  readonly networks?: Readonly<Record<string, { readonly rx_bytes: number; readonly tx_bytes: number }>>;
}

interface Transfer {
  readonly major: number;
  readonly minor: number;
  readonly op: string;
  readonly value: number;
}

export function usageFrom(stats: StatsResponse): Usage {
  const cpu = stats.cpu_stats?.cpu_usage;
  const throttling = stats.cpu_stats?.throttling_data;
  const memory = stats.memory_stats;
  const networks = Object.values(stats.networks ?? {});
  const secs = (nanoseconds: number | undefined) => (nanoseconds === undefined ? undefined : nanoseconds / 1e9);
  return {
    cpusUserSecs: secs(cpu?.usage_in_usermode),
    cpusSystemSecs: secs(cpu?.usage_in_kernelmode),
    // The engine reports zero periods for a container without a hard limit.
    ...(throttling?.periods
      ? {
          cpusPeriods: throttling.periods,
          cpusThrottledPeriods: throttling.throttled_periods,
          cpusThrottledSecs: secs(throttling.throttled_time),
        }
      : {}),
    memRssBytes: memory?.stats?.["total_rss"] ?? memory?.stats?.["anon"], // The key is `total_rss` in cgroup v1 and `anon` in v2.
    memSharedBytes: sharedBytesOf(memory?.stats),
    memTotalBytes: memory?.usage,
    memLimitBytes: memory?.limit,
    ...transfersOf(stats.blkio_stats),
    threads: stats.pids_stats?.current,
    ...(networks.length > 0 && {
      netRxBytes: networks.reduce((sum, one) => sum + one.rx_bytes, 0),
      netTxBytes: networks.reduce((sum, one) => sum + one.tx_bytes, 0),
    }),
  };
}

type Usage = Omit<ContainerUsage, "timestampMs">;

/** Adds the usage of nested containers to the usage of their parent. The result keeps the parent's limits. */
export function withNested(own: Usage, nested: readonly (Usage | undefined)[]): Usage {
  const summed = ["cpusUserSecs", "cpusSystemSecs", "memRssBytes", "memSharedBytes", "memTotalBytes", "threads"] as const;
  const sum = (name: (typeof summed)[number]): number =>
    nested.reduce((total, one) => total + (one?.[name] ?? 0), own[name] ?? 0);
  return nested.length === 0 ? own : { ...own, ...Object.fromEntries(summed.map((name) => [name, sum(name)])) };
}

/** With cgroup v1, the engine omits the counter. The kernel keeps shared memory on its lists of anonymous pages. */
function sharedBytesOf(stats: Readonly<Record<string, number>> = {}): number | undefined {
  const { shmem, total_rss: rss, total_active_anon: active = 0, total_inactive_anon: inactive = 0 } = stats;
  return rss === undefined ? shmem : Math.max(0, active + inactive - rss);
}

function transfersOf(stats: StatsResponse["blkio_stats"]): Pick<ContainerUsage, "transfers"> {
  const lines = (values: readonly Transfer[] | null | undefined): string =>
    (values ?? []).map(({ major, minor, op, value }) => `${major}:${minor} ${op} ${value}`).join("\n");
  const transfers = transfersV1(lines(stats?.io_serviced_recursive), lines(stats?.io_service_bytes_recursive));
  return transfers.length === 0 ? {} : { transfers };
}
