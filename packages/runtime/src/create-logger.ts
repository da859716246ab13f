import { join } from "node:path";
import { redactUrls } from "@mesolite/base";
import type { Log, LogLevel } from "./log.ts";
import { openLogFile } from "./log-file.ts";
import { glogLine, type LogRecord, severity, terminalLine } from "./log-line.ts";

export interface LoggerOptions {
  /** The program name, which is used in the log file names. */
  readonly program: string;
  readonly level?: LogLevel;
  /**
   * If set, lines are also written in glog's format to `<logDir>/<program>.INFO`, and warnings and errors also to
   * `<program>.WARNING`. See `AppendedFile` for rotation.
   */
  readonly logDir?: string;
  /** Print nothing to the terminal. */
  readonly quiet?: boolean;
  /** The stream for terminal output. Defaults to stderr, as in Mesos. */
  readonly terminal?: { write(line: string): void; readonly isTTY?: boolean };
  readonly nowMs?: () => number;
}

export interface Logger extends Log {
  /** The current level, which /logging/toggle can change. `startLevel` is the level at startup. */
  level: LogLevel;
  readonly startLevel: LogLevel;
  /** Path of the log file, for /master/log and /slave/log. */
  readonly file: string | undefined;
  /** Returns a logger that adds these fields to every line and shares this logger's level. */
  child(fields: Readonly<Record<string, unknown>>): Log;
}

/**
 * Creates a logger that writes readable lines to the terminal and glog lines to a file. The file has the same name as in Mesos,
 * such as `mesos-master.INFO`, but it is a regular file rather than a symlink. While the file cannot be written, for example
 * because the disk is full, its lines are lost. The daemon keeps running and prints a warning to the terminal once a minute.
 * @throws if the log file cannot be opened at startup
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

/** An Error would serialize to `{}`, so replace it with its message and add its stack, which is printed below the line. */
function withErrors(fields: Fields): Fields {
  const errors = Object.entries(fields).filter((entry): entry is [string, Error] => entry[1] instanceof Error);
  if (errors.length === 0) return fields;
  const messages = Object.fromEntries(errors.map(([key, error]) => [key, error.message]));
  return { ...fields, ...messages, stack: errors[0]?.[1].stack };
}
