/** The Prometheus metrics of tasks. A value that was not measured has no series. */
import { prometheusLabelValue } from "@mesolite/http-api";
import type { TaskIdentity } from "./measured-tasks.ts";
import { cpuSecondsOf, diskUsedBytesOf, type SampledTask } from "./usage-sample.ts";

interface TaskMetric {
  /** The name of a counter ends in `_total`. */
  readonly name: string;
  readonly help: string;
  readonly value: (task: SampledTask) => number | undefined;
}

function metric(name: string, help: string, value: TaskMetric["value"]): TaskMetric {
  return { name: `mesos_task_${name}`, help, value };
}

function transferredBytes(operation: "read" | "write"): TaskMetric["value"] {
  return ({ usage }) => {
    const devices = usage?.transfers?.filter(({ device }) => device !== undefined);
    return devices?.reduce((sum, { bytes }) => sum + (bytes[operation] ?? 0), 0);
  };
}

function bytesOf(mebibytes: number | undefined): number | undefined {
  return mebibytes && Math.round(mebibytes * 2 ** 20);
}

const oomKills = metric(
  "oom_kills_total",
  "1 for ten minutes after the task was killed for exceeding its memory limit, and 0 while it runs.",
  ({ usage }) => (usage?.memLimitBytes === undefined ? undefined : 0),
);

export const taskMetrics: readonly TaskMetric[] = [
  metric("cpu_seconds_total", "CPU time in user and kernel mode.", ({ usage }) => cpuSecondsOf(usage)),
  metric("cpu_allocated_cores", "The CPUs that the task requested.", ({ allocated }) => allocated.cpus),
  metric("cpu_limit_cores", "The hard CPU limit.", ({ usage }) => usage?.cpusLimit),
  metric("cpu_periods_total", "Periods of the CPU limit in which the task was runnable.", ({ usage }) => usage?.cpusPeriods),
  metric("cpu_throttled_periods_total", "Periods in which the task was throttled.", ({ usage }) => usage?.cpusThrottledPeriods),
  metric("cpu_throttled_seconds_total", "Time for which the task was throttled.", ({ usage }) => usage?.cpusThrottledSecs),
  metric("memory_rss_bytes", "Resident memory, without the page cache.", ({ usage }) => usage?.memRssBytes),
  metric("memory_usage_bytes", "Memory including the page cache.", ({ usage }) => usage?.memTotalBytes),
  metric("memory_allocated_bytes", "The memory that the task requested.", ({ allocated }) => bytesOf(allocated.memMiB)),
  metric(
    "memory_limit_bytes",
    "The enforced memory limit, including the allowance for a command executor.",
    ({ usage }) => usage?.memLimitBytes,
  ),
  oomKills,
  metric("disk_used_bytes", "The size of the sandbox and the persistent volumes.", ({ usage }) => diskUsedBytesOf(usage)),
  metric("disk_allocated_bytes", "The disk space that the task requested.", ({ allocated }) => bytesOf(allocated.diskMiB)),
  metric("disk_read_bytes_total", "Bytes read from block devices.", transferredBytes("read")),
  metric("disk_written_bytes_total", "Bytes written to block devices.", transferredBytes("write")),
  metric("network_receive_bytes_total", "Bytes received.", ({ usage }) => usage?.netRxBytes),
  metric("network_transmit_bytes_total", "Bytes sent.", ({ usage }) => usage?.netTxBytes),
];

function labelsOf({ appId, taskId, frameworkId }: TaskIdentity): string {
  const app = appId === undefined ? "" : `app_id="${prometheusLabelValue(appId)}",`;
  return `{${app}task_id="${prometheusLabelValue(taskId)}",framework_id="${prometheusLabelValue(frameworkId)}"}`;
}

/** Yields the metrics line by line, because 1,000 tasks have about 2 MB of them. */
export function* taskMetricLines(tasks: readonly SampledTask[], oomKilled: readonly TaskIdentity[]): Generator<string> {
  const labels = tasks.map(labelsOf);
  for (const family of taskMetrics) {
    const { name, help, value } = family;
    // A map, because a killed task can still be in the sample, and Prometheus rejects duplicate series.
    const series = new Map(tasks.map((task, index) => [labels[index], value(task)]));
    if (family === oomKills) for (const task of oomKilled) series.set(labelsOf(task), 1);
    let header = `# HELP ${name} ${help}\n# TYPE ${name} ${name.endsWith("_total") ? "counter" : "gauge"}\n`;
    for (const [label, number] of series) {
      if (number === undefined) continue;
      yield `${header}${name}${label} ${number}\n`;
      header = "";
    }
  }
}
