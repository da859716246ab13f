import type { UsageHours, UsageReport, UsageRow } from "@mesolite/api";
import { columns } from "../terminal/columns.ts";
import { cleanText } from "../terminal/print.ts";

type Grouping = "role" | "framework";

const amounts: readonly { field: keyof UsageHours; title: string; csvTitle: string; isOptional?: true }[] = [
  { field: "cpuHours", title: "CPU HOURS", csvTitle: "cpu_hours" },
  { field: "memGiBHours", title: "MEMORY GiB HOURS", csvTitle: "mem_gib_hours" },
  { field: "gpuHours", title: "GPU HOURS", csvTitle: "gpu_hours" },
  { field: "revocableCpuHours", title: "REVOCABLE CPU HOURS", csvTitle: "revocable_cpu_hours", isOptional: true },
  { field: "revocableMemGiBHours", title: "REVOCABLE GiB HOURS", csvTitle: "revocable_mem_gib_hours", isOptional: true },
];

/** Formats the report as a table with a total. Columns for revocable resources appear only if any were used. */
export function usageText({ sinceMs, untilMs, recordedSinceMs, rows, total }: UsageReport, by: Grouping): string {
  const period = `from ${timeText(sinceMs)} to ${timeText(untilMs)} UTC`;
  const records =
    recordedSinceMs !== undefined && recordedSinceMs > sinceMs ? ` The records begin at ${timeText(recordedSinceMs)}.` : "";
  if (rows.length === 0) return `No usage ${period}.${records}\n`;
  const labelCount = by === "role" ? 1 : 3;
  const labels = [
    ["ROLE", "FRAMEWORK", "FRAMEWORK ID"],
    ...rows.map((row) => [row.role ?? "(other roles)", frameworkText(row), cleanText(row.frameworkId ?? "")]),
    ["TOTAL", "", ""],
  ];
  const numbers = amounts
    .filter(({ field, isOptional }) => !isOptional || total[field] > 0)
    .map(({ field, title }) => {
      const width = Math.max(title.length, hoursText(total[field]).length);
      return [title, ...[...rows, total].map((row) => hoursText(row[field]))].map((cell) => cell.padStart(width));
    });
  const table = labels.map((cells, line) => [...cells.slice(0, labelCount), ...numbers.map((column) => column[line] ?? "")]);
  return `Usage ${period}.${records}\n\n${columns(table)}`;
}

/** Formats the rows as CSV. The columns do not depend on the data, and each row has the period, so that files can be merged. */
export function usageCsv({ sinceMs, untilMs, rows }: UsageReport, by: Grouping): string {
  const labelCount = by === "role" ? 1 : 3;
  const period = [sinceMs, untilMs].map((timeMs) => new Date(timeMs).toISOString());
  const lines = [
    ["since", "until", ...["role", "framework", "framework_id"].slice(0, labelCount), ...amounts.map(({ csvTitle }) => csvTitle)],
    ...rows.map((row) => [
      ...period,
      ...[row.role, row.frameworkName, row.frameworkId].slice(0, labelCount).map((text) => csvCell(text ?? "")),
      ...amounts.map(({ field }) => row[field].toFixed(6)),
    ]),
  ];
  return lines.map((cells) => `${cells.join(",")}\n`).join("");
}

/** Frameworks choose their own names, so a name that a spreadsheet would run as a formula gets a leading apostrophe. */
function csvCell(text: string): string {
  const safe = cleanText(text).replace(/^(?=\s*[-=+@])/, "'");
  return /[",]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

function frameworkText({ frameworkName }: UsageRow): string {
  return frameworkName === undefined ? "(other frameworks)" : cleanText(frameworkName);
}

function hoursText(hours: number): string {
  return hours > 0 && hours < 0.005 ? "<0.01" : hours.toFixed(2);
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 16).replace("T", " ");
}
