import { isatty } from "node:tty";

/**
 * A terminal that is closed, a log collector that ended, a full disk behind a redirection: the lines are lost, the daemon goes on. Without a
 * listener Node takes the failed write for a bug and ends the process. Each write is tried anew: with space again lines come again.
 */
export function outliveOutput(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});
}

/**
 * SIGHUP ends a program whose terminal is closed, unless it was started by `nohup`. Node forgets what nohup asked for, so what nohup leaves
 * behind decides: none of the program's streams is a terminal.
 */
export function outliveHangup(tell: (line: string) => void): void {
  if (![0, 1, 2].some((descriptor) => isatty(descriptor)))
    process.on("SIGHUP", () => tell("SIGHUP is ignored: flags and configuration files are read only at startup"));
}
