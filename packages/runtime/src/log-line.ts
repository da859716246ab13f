import { inspect } from "node:util";
import type { LogLevel } from "./log.ts";
import { escapeControls } from "@mesolite/base";

export interface LogRecord {
  readonly level: LogLevel;
  readonly timeMs: number;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** The numeric rank of each level. */
export const severity: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 };

/**
 * Formats a line like `12:34:56.789 WARN  message key=value`. On a TTY, the line is colored. Otherwise the line includes the
 * date, because such output is usually stored.
 */
export function terminalLine(record: LogRecord, isTty: boolean): string {
  const [date = "", clock = ""] = new Date(record.timeMs).toISOString().split(/[TZ]/);
  const time = isTty ? clock : `${date} ${clock}`;
  const name = record.level.toUpperCase().padEnd(5);
  const colour = { debug: undefined, info: undefined, warn: 33, error: 31 }[record.level];
  const shown = isTty && colour !== undefined ? `\u001b[${colour}m${name}\u001b[0m` : name;
  return `${time} ${shown} ${textOf(record)}\n`;
}

/**
 * Formats a line in glog's format, in UTC, for log viewers and collectors: `W0131 12:34:56.789000 4711 mesos-master:0] message
 * key=value`. These tools expect a `file:line` field, so the program name is used as the file. They accept only the levels I, W,
 * E and F.
 */
export function glogLine(record: LogRecord, program: string): string {
  const [date = "", time = ""] = new Date(record.timeMs).toISOString().split("T");
  const letter = { debug: "I", info: "I", warn: "W", error: "E" }[record.level];
  return `${letter}${date.slice(5).replace("-", "")} ${time.slice(0, 12)}000 ${process.pid} ${program}:0] ${textOf(record)}\n`;
}

function textOf({ message, fields: { stack, ...fields } }: LogRecord): string {
  const shown = Object.entries(fields).map(([key, value]) => (value === undefined ? "" : ` ${key}=${fieldText(value)}`));
  // Keep each record on one line for tail and grep. Only a stack trace may add more lines.
  const line = `${message}${shown.join("")}`.replaceAll("\n", "\\n");
  return escapeControls(typeof stack === "string" ? `${line}\n${stack}` : line);
}

function fieldText(value: unknown): string {
  if (typeof value === "string") return /[\s"=]/.test(value) || value === "" ? JSON.stringify(value) : value;
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return JSON.stringify(inspect(value)); // The value is circular or contains a bigint. Logging must not throw.
  }
}
