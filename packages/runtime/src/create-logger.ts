import { join } from "node:path";
import { redactUrls } from "@mesolite/base";
import type { Log, LogLevel } from "./log.ts";
import { openLogFile } from "./log-file.ts";
import { glogLine, type LogRecord, severity, terminalLine } from "./log-line.ts";

export interface LoggerOptions {
  /** Program name: part of the file's name. */
  readonly program: string;
  readonly level?: LogLevel;
  /**
   * With a directory, lines also go to `<logDir>/<program>.INFO`, and warnings and errors to `<program>.WARNING` too, in glog's format. How large
   * they get: see `AppendedFile`.
   */
  readonly logDir?: string;
  /** Print nothing to the terminal. */
  readonly quiet?: boolean;
  /** Where terminal lines go; default stderr, as in Mesos. */
  readonly terminal?: { write(line: string): void; readonly isTTY?: boolean };
  readonly nowMs?: () => number;
}

export interface Logger extends Log {
  /** Changed by /logging/toggle; the level at start is `startLevel`. */
  level: LogLevel;
  readonly startLevel: LogLevel;
  /** Path of the log file, for /master/log and /slave/log. */
  readonly file: string | undefined;
  /** A logger whose lines carry further fields; it shares this one's level. */
  child(fields: Readonly<Record<string, unknown>>): Log;
}

/**
 * A logger that writes readable lines to the terminal and glog's lines to a file. The file has the name under which Mesos's own
 * logs are found, `mesos-master.INFO`, but is a plain file. While it can't be written (full disk) its lines are lost;
 * the daemon goes on, and says so on the terminal once a minute.
 * @throws when the log file can't be opened at the start
 */
export function createLogger(options: LoggerOptions): Logger {
  const { program, level: startLevel = "info", logDir, quiet = false, terminal = process.stderr, nowMs = Date.now } = options;
  const file = logDir === undefined ? undefined : join(logDir, `${program}.INFO`);
  const open = (path: string) => openLogFile(path, (line) => terminal.write(line), nowMs);
  const destination = file === undefined ? undefined : open(file);
  const warnings = logDir === undefined ? undefined : open(join(logDir, `${program}.WARNING`));
  const write = (record: LogRecord): void => {
    if (!quiet) terminal.write(redactUrls(terminalLine(record, terminal.isTTY === true)));
    if (!destination) return;
    const line = redactUrls(glogLine(record, program));
    destination.write(line);
    if (severity[record.level] >= severity.warn) warnings?.write(line);
  };
  let level = startLevel;
  const logWith = (common: Fields): Log => {
    const at =
      (own: LogLevel) =>
      (message: string, fields: Fields = {}): void => {
        if (severity[own] < severity[level]) return;
        write({ level: own, timeMs: nowMs(), message, fields: withErrors({ ...common, ...fields }) });
      };
    return { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
  };
  return {
    ...logWith({}),
    get level() {
      return level;
    },
    set level(next: LogLevel) {
      level = next;
    },
    startLevel,
    file,
    child: logWith,
  };
}

type Fields = LogRecord["fields"];

/** An Error is `{}` as JSON: its message stands for it, and its stack goes below the line. */
function withErrors(fields: Fields): Fields {
  const errors = Object.entries(fields).filter((entry): entry is [string, Error] => entry[1] instanceof Error);
  if (errors.length === 0) return fields;
  const messages = Object.fromEntries(errors.map(([key, error]) => [key, error.message]));
  return { ...fields, ...messages, stack: errors[0]?.[1].stack };
}
