import { isatty } from "node:tty";

/**
 * Ignores SIGHUP if the daemon was started with `nohup`, so that the daemon survives when its terminal closes. nohup makes the
 * process ignore SIGHUP, but Node resets that setting at startup, so nohup cannot be detected directly. This function assumes that
 * nohup was used if none of the standard streams is a terminal.
 */
export function ignoreHangup(log: (line: string) => void): void {
  if (![0, 1, 2].some((descriptor) => isatty(descriptor)))
    process.on("SIGHUP", () => log("SIGHUP is ignored: flags and configuration files are read only at startup"));
}
