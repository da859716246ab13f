import type { Log } from "@mesolite/runtime";
import { busyWith } from "./current-work.ts";

/** The last sentence of a fatal error message. Tasks survive the loss of the master, of their agent and of Marathon. */
export const restartAdvice = "Tasks keep running; restart the daemon";

/**
 * Handles uncaught exceptions and unhandled rejections of this process or thread. It logs the stack trace and then a final
 * summary line. That line contains the program name, the work in progress, the error and the advice.
 * @param exit receives the summary without the advice
 */
export function logUncaughtErrors(
  program: string,
  log: Pick<Log, "error">,
  exit: (reason: string) => never,
  advice = restartAdvice,
): void {
  process.on("uncaughtException", (error: unknown) => {
    if (isLeakedFile(error)) return log.error(`${program} has left a file open, which is a bug: ${error.message}`);
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    const reason = `${program} crashed while ${busyWith()}: ${message.split("\n")[0]}`;
    log.error("Uncaught exception", error instanceof Error ? { stack: error.stack } : {});
    log.error(`${reason}. ${advice}`);
    exit(reason);
  });
}

/** Node.js has already closed the file, and no code was interrupted, so the daemon can go on. */
function isLeakedFile(error: unknown): error is Error {
  return error instanceof Error && error.message.startsWith("A FileHandle object was closed during garbage collection");
}
