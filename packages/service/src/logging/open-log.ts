import { errorMessage } from "@mesolite/base/error-message";
import { createLogger, type Logger, type LogLevel } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";
import { OptionalParts } from "../lifecycle/optional-parts.ts";

/** The logging flags. Marathon has only `--logging_level`. */
export interface LogFlags {
  readonly logging_level: string | undefined;
  readonly log_dir?: string | undefined;
  readonly quiet?: boolean;
  readonly work_dir?: string | undefined;
}

const levels: Readonly<Record<string, LogLevel>> = {
  INFO: "info",
  WARNING: "warn",
  ERROR: "error",
  debug: "debug",
  info: "info",
  warn: "warn",
  error: "error",
  all: "debug",
  trace: "debug",
  fatal: "error",
};

/**
 * Opens a daemon's log as its flags specify.
 * @param program determines the file name
 * @param fixed overrides the flags
 * @throws StartError that names the invalid flag
 */
export function openLog(
  program: string,
  flags: LogFlags,
  fixed: { readonly logDir?: string; readonly quiet?: boolean } = {},
): Logger {
  const logDir = fixed.logDir ?? (flags.log_dir || undefined);
  const levelText = flags.logging_level ?? "info";
  const level = levels[levelText];
  if (level === undefined)
    throw new StartError(`${program}: --logging_level=${levelText}: expected one of ${Object.keys(levels).join(", ")}`);
  const quiet = fixed.quiet ?? flags.quiet ?? false;
  const open = (): Logger => {
    try {
      return createLogger({ program, level, quiet, ...(logDir === undefined ? {} : { logDir }) });
    } catch (error) {
      throw new StartError(
        `${program}: --log_dir=${logDir}: ${errorMessage(error)}; choose a directory that this user can write to`,
      );
    }
  };
  const terminal = createLogger({ program, level });
  return (
    new OptionalParts(fixed.logDir === undefined ? flags.work_dir : undefined, terminal).open("log_dir", logDir, open) ?? terminal
  );
}
