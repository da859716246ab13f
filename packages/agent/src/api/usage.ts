import type { ContainerResources, ContainerUsage, DeviceTransfers } from "@mesolite/base";
import {
  type agent,
  CgroupInfo_Blkio_Operation,
  type CgroupInfo_Blkio_Throttling_Statistics,
  type CgroupInfo_Blkio_Value,
  ContainerStatus,
  ResourceStatistics,
} from "@mesolite/wire";
import { containerResources } from "../containers/container-spec.ts";
import { scopeOf, userOfExecutor } from "./permissions/users.ts";
import type { ApiContext } from "./context.ts";
import { type ExecutorView, type ShownExecutor, viewExecutor } from "./executor-view.ts";
import { readableExecutor, snapshotFramework } from "./snapshot.ts";

/** Combines the measured usage of an executor's container with the limits that the agent set. */
export function resourceStatistics(view: ExecutorView, usage: ContainerUsage | undefined, nowMs: number): ResourceStatistics {
  const { resources, held, memLimitMiB } = view;
  return measuredStatistics({ ...containerResources({ resources: [...resources, ...held] }, 0), memLimitMiB }, usage, nowMs);
}

/**
 * Builds the statistics of any container. `given` holds the container's allocated resources. If `given` is undefined, or the amount
 * of a resource is 0, no limit is reported for that resource.
 */
export function measuredStatistics(
  given: Pick<ContainerResources, "cpus" | "memMiB" | "memLimitMiB" | "diskMiB"> | undefined,
  usage: ContainerUsage | undefined,
  nowMs: number,
): ResourceStatistics {
  const { cpus = 0, memMiB = 0, memLimitMiB = memMiB, diskMiB = 0 } = given ?? {};
  const finite = Number.isFinite(memLimitMiB) && memLimitMiB > 0;
  return {
    timestamp: (usage?.timestampMs ?? nowMs) / 1000,
    processes: usage?.processes,
    threads: usage?.threads,
    cpus_user_time_secs: usage?.cpusUserSecs,
    cpus_system_time_secs: usage?.cpusSystemSecs,
    cpus_limit: usage?.cpusLimit,
    cpus_soft_limit: cpus > 0 ? Math.round(cpus * 1000) / 1000 : undefined,
    mem_total_bytes: usage?.memTotalBytes,
    mem_limit_bytes: finite ? Math.round(memLimitMiB * 2 ** 20) : usage?.memLimitBytes,
    mem_soft_limit_bytes: memMiB > 0 ? Math.round(memMiB * 2 ** 20) : undefined,
    // The kernel counts shared memory, such as a database's buffers, as anonymous but not as resident.
    mem_anon_bytes: usage?.memSharedBytes ? usage.memSharedBytes + (usage.memRssBytes ?? 0) : undefined,
    mem_rss_bytes: usage?.memRssBytes,
    // As in Mesos, this is the allocation even if it is not enforced.
    disk_limit_bytes: usage?.diskLimitBytes ?? (diskMiB > 0 ? Math.round(diskMiB * 2 ** 20) : undefined),
    disk_used_bytes: usage?.diskUsedBytes,
    disk_statistics: usage?.volumes?.map(({ id, limitBytes, usedBytes }) => ({
      persistence: { id },
      limit_bytes: limitBytes,
      used_bytes: usedBytes,
    })),
    blkio_statistics: usage?.transfers && { throttling: usage.transfers.map(throttlingStatistics) },
    net_rx_packets: usage?.netRxPackets,
    net_rx_bytes: usage?.netRxBytes,
    net_rx_dropped: usage?.netRxDropped,
    net_tx_packets: usage?.netTxPackets,
    net_tx_bytes: usage?.netTxBytes,
    net_tx_dropped: usage?.netTxDropped,
    net_tx_rate_limit: usage?.netTxRateLimit,
    net_tx_burst_rate_limit: usage?.netTxBurstRateLimit,
    net_rx_rate_limit: usage?.netRxRateLimit,
    ...(usage?.netQueue && { net_traffic_control_statistics: [{ id: "bw_limit", ...usage.netQueue }] }),
  };
}

/** Mesos calls these I/O counters "throttling" statistics, after the kernel layer that collects them. */
function throttlingStatistics({ device, requests, bytes }: DeviceTransfers): CgroupInfo_Blkio_Throttling_Statistics {
  return {
    device: device && { major_number: device[0], minor_number: device[1] },
    io_serviced: valuesOf(requests),
    io_service_bytes: valuesOf(bytes),
  };
}

function valuesOf(counts: DeviceTransfers["bytes"]): readonly CgroupInfo_Blkio_Value[] {
  return Object.entries(counts).map(([operation, value]) => ({ op: wireOperation(operation.toUpperCase()), value }));
}

function wireOperation(name: string): CgroupInfo_Blkio_Operation {
  return name in CgroupInfo_Blkio_Operation ? (name as CgroupInfo_Blkio_Operation) : "UNKNOWN";
}

/** Returns the executors, including command tasks, that have a running container and that the viewer may see. */
export function measurable({ state, viewer }: Pick<ApiContext, "state" | "viewer">): readonly ExecutorView[] {
  const viewOptions = { workDir: state.config.workDir, sees: () => true };
  const isShown = (shown: ShownExecutor): boolean => {
    const owner = "executor" in shown ? shown.executor : shown;
    return (
      owner.phase === "running" &&
      (viewer.seesAll || viewer.may("view_containers", userOfExecutor(state, owner), scopeOf(state, owner)))
    );
  };
  return [...state.frameworks.values()].flatMap((framework) =>
    snapshotFramework(framework)
      .executors.filter(isShown)
      .map((shown) => viewExecutor(readableExecutor(state, viewer, shown), viewOptions)),
  );
}

/**
 * Serializes an object with its fields sorted by name, as v0 responses require. The protobuf message's own JSON serializer uses
 * schema order.
 */
function sortedJson(json: unknown, doubles: ReadonlySet<string>): string {
  const object = json as Readonly<Record<string, unknown>>;
  const members = Object.keys(object)
    .sort()
    .map((name) => `"${name}":${valueJson(object[name], doubles, doubles.has(name))}`);
  return `{${members.join(",")}}`;
}

function valueJson(value: unknown, doubles: ReadonlySet<string>, isDouble: boolean): string {
  if (Array.isArray(value)) return `[${value.map((one) => valueJson(one, doubles, false)).join(",")}]`;
  if (typeof value === "object" && value !== null) return sortedJson(value, doubles);
  return isDouble && Number.isInteger(value) ? `${String(value)}.0` : JSON.stringify(value);
}

const doubleMembers: ReadonlySet<string> = new Set(
  ResourceStatistics.schema.fields.filter((field) => field.kind === "double").map((field) => field.name),
);

/** Serializes the `statistics` field of `/monitor/statistics` and `/containers`. */
export function statisticsJson(statistics: ResourceStatistics): string {
  return sortedJson(ResourceStatistics.toJson(statistics), doubleMembers);
}

/**
 * Serializes the `status` field of `/containers`. The status has no network information, as for process containers in Apache
 * Mesos.
 */
export function statusJson(view: ExecutorView): string {
  return ContainerStatus.toJsonText(statusOf(view));
}

function statusOf({ containerId, pid }: ExecutorView): ContainerStatus {
  return { container_id: { value: containerId }, executor_pid: pid };
}

export function containerMessage(
  view: ExecutorView,
  usage: ContainerUsage | undefined,
  nowMs: number,
): agent.Response_GetContainers_Container {
  return {
    framework_id: { value: view.frameworkId },
    executor_id: { value: view.executorId },
    executor_name: view.name,
    container_id: { value: view.containerId },
    container_status: statusOf(view),
    resource_statistics: resourceStatistics(view, usage, nowMs),
  };
}
