import { inspect } from "node:util";
import type { LogLevel } from "./log.ts";
import { escapeControls } from "@mesolite/base";

export interface LogRecord {
  readonly level: LogLevel;
  readonly timeMs: number;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** How much a level matters, from 0. */
export const severity: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 };

/** `12:34:56.789 WARN  what happened key=value`, in colours where a person looks; elsewhere it is kept, and needs a date. */
export function terminalLine(record: LogRecord, isWatched: boolean): string {
  const [date = "", clock = ""] = new Date(record.timeMs).toISOString().split(/[TZ]/);
  const time = isWatched ? clock : `${date} ${clock}`;
  const name = record.level.toUpperCase().padEnd(5);
  const colour = { debug: undefined, info: undefined, warn: 33, error: 31 }[record.level];
  const shown = isWatched && colour !== undefined ? `\u001b[${colour}m${name}\u001b[0m` : name;
  return `${time} ${shown} ${textOf(record)}\n`;
}

/**
 * glog's form, which log viewers and collectors know: `W0131 12:34:56.789000 4711 mesos-master:0] what happened key=value`. UTC. They expect a
 * source's file and line where the program stands, and no letters but I, W, E and F.
 */
export function glogLine(record: LogRecord, program: string): string {
  const [date = "", time = ""] = new Date(record.timeMs).toISOString().split("T");
  const letter = { debug: "I", info: "I", warn: "W", error: "E" }[record.level];
  return `${letter}${date.slice(5).replace("-", "")} ${time.slice(0, 12)}000 ${process.pid} ${program}:0] ${textOf(record)}\n`;
}

function textOf({ message, fields: { stack, ...fields } }: LogRecord): string {
  const shown = Object.entries(fields).map(([key, value]) => (value === undefined ? "" : ` ${key}=${fieldText(value)}`));
  // One line a record: whoever tails or greps sees it whole. Only the stack of a bug may take more.
  const line = `${message}${shown.join("")}`.replaceAll("\n", "\\n");
  return escapeControls(typeof stack === "string" ? `${line}\n${stack}` : line);
}

function fieldText(value: unknown): string {
  if (typeof value === "string") return /[\s"=]/.test(value) || value === "" ? JSON.stringify(value) : value;
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return JSON.stringify(inspect(value)); // It holds itself, or a bigint: no reason for a log to throw.
  }
}
