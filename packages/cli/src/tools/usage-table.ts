import type { Statistics, TaskUsage } from "./task-usages.ts";

interface Column {
  readonly title: string;
  /** Includes the padding. Scripts cut the lines at these positions. */
  readonly width: number;
  readonly text: (usage: TaskUsage) => string | undefined;
}

const columns: readonly Column[] = [
  { title: "USER", width: 8, text: ({ user }) => user },
  { title: "FRAMEWORK", width: 13, text: ({ framework }) => framework },
  { title: "TASK", width: 10, text: ({ task }) => task },
  { title: "SLAVE", width: 19, text: ({ host }) => host },
  { title: "MEM", width: 19, text: ({ statistics }) => memory(statistics) },
  { title: "TIME", width: 18, text: ({ statistics }) => cpuTime(statistics) },
  { title: "CPU (allocated)", width: 15, text: ({ statistics }) => decimal(statistics?.cpus_limit) },
];

/** Formats the running tasks like Apache Mesos, with a trailing line break. */
export function usageTable(usages: readonly TaskUsage[]): string {
  const lines = usages.map((usage) => columns.map(({ width, text }) => cell(text(usage) ?? "", width)).join(""));
  return `${[columns.map(({ title, width }) => title.padEnd(width)).join(""), ...lines].join("\n")}\n`;
}

function cell(text: string, width: number): string {
  const shown = text.replace(/\p{Cc}/gu, " "); // Frameworks choose these names, so they may contain terminal control characters.
  return shown.length < width ? shown.padEnd(width) : `${shown.slice(0, width - 4)}... `;
}

function memory({ mem_rss_bytes: used, mem_limit_bytes: limit }: Statistics = {}): string | undefined {
  return used === undefined || limit === undefined ? undefined : `${size(used)}/${size(limit)}`;
}

function size(bytes: number): string {
  const power = Math.min(3, Math.max(0, Math.floor(Math.log2(bytes) / 10)));
  return `${(bytes / 1024 ** power).toFixed(1)} ${["B", "KB", "MB", "GB"][power]}`;
}

/** Formats hours, minutes and seconds with six decimals. Days are omitted, as in Apache Mesos. */
function cpuTime({ cpus_system_time_secs: system, cpus_user_time_secs: user }: Statistics = {}): string | undefined {
  if (system === undefined || user === undefined) return undefined;
  const microseconds = Math.round((system + user) * 1e6);
  const clock = new Date(Math.floor(microseconds / 1_000)).toISOString().slice(11, 23);
  return `${clock}${String(microseconds % 1_000).padStart(3, "0")}`;
}

function decimal(value: number | undefined): string | undefined {
  return value === undefined || !Number.isInteger(value) ? value?.toString() : `${value}.0`;
}
